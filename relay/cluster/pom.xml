<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.beaconrelay</groupId>
    <artifactId>beacon-relay</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>beacon-cluster</artifactId>

  <name>Beacon Relay: several replicas as one relay</name>

  <dependencies>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-base</artifactId>
    </dependency>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-server</artifactId>
    </dependency>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-testing</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
