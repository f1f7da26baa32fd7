<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.beaconrelay</groupId>
    <artifactId>beacon-parent</artifactId>
    <version>0.4.0</version>
  </parent>

  <artifactId>beacon-relay</artifactId>
  <packaging>pom</packaging>

  <name>Beacon Relay: the product</name>

  <modules>
    <module>protocol</module>
    <module>client</module>
    <module>testing</module>
    <module>watch</module>
    <module>server</module>
    <module>cluster</module>
    <module>endpoint</module>
    <module>identity</module>
    <module>app</module>
  </modules>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
