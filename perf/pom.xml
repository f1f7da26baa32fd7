<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.beaconrelay</groupId>
    <artifactId>beacon-parent</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>beacon-perf</artifactId>

  <name>Beacon Relay: load and comparison</name>

  <dependencies>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-client</artifactId>
    </dependency>
    <!-- Checks the relay's certificate. -->
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-endpoint</artifactId>
    </dependency>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-protocol</artifactId>
    </dependency>
    <!-- The relay's own rules for descriptors and pipes, by which a plan is made. -->
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-server</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-testing</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>ci</id>
      <dependencies>
        <!-- The slow tests start the program. This makes a parallel build finish it first. -->
        <dependency>
          <groupId>org.beaconrelay</groupId>
          <artifactId>beacon-app</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
