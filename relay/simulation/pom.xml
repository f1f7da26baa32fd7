<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.beaconrelay</groupId>
    <artifactId>beacon-relay</artifactId>
    <version>0.8.0</version>
  </parent>

  <!-- These tests compute for long. In a module of their own, they run while Maven builds the others. -->
  <artifactId>beacon-simulation</artifactId>

  <name>Beacon Relay: simulation</name>

  <dependencies>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-endpoint</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-testing</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- The fixtures that the tests with real sockets use too. A build without tests does not make their jar. -->
    <profile>
      <id>with-tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>org.beaconrelay</groupId>
          <artifactId>beacon-endpoint</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.beaconrelay</groupId>
          <artifactId>beacon-machines</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
