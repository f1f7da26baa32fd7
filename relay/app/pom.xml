<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.beaconrelay</groupId>
    <artifactId>beacon-relay</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>beacon-app</artifactId>

  <name>Beacon Relay: command line</name>

  <properties>
    <unit.forks>2</unit.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-base</artifactId>
    </dependency>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-endpoint</artifactId>
    </dependency>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-identity</artifactId>
    </dependency>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-server</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-model</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.cryptools</groupId>
      <artifactId>AmazonCorrettoCryptoProvider</artifactId>
      <version>${corretto-crypto.version}</version>
      <classifier>linux-x86_64</classifier>
    </dependency>
    <dependency>
      <groupId>software.amazon.cryptools</groupId>
      <artifactId>AmazonCorrettoCryptoProvider</artifactId>
      <version>${corretto-crypto.version}</version>
      <classifier>linux-aarch_64</classifier>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.beaconrelay</groupId>
      <artifactId>beacon-testing</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>beacon</finalName>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
        <includes>
          <include>**/build.properties</include>
        </includes>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
        <excludes>
          <exclude>**/build.properties</exclude>
        </excludes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration>
              <archive>
                <manifest>
                  <addClasspath>true</addClasspath>
                  <classpathPrefix>lib/</classpathPrefix>
                  <mainClass>org.beaconrelay.app.Main</mainClass>
                </manifest>
                <manifestEntries>
                  <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
          <!-- For the module integration-tests. -->
          <execution>
            <id>fixtures</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>**/fixtures/**</include>
              </includes>
            </configuration>
          </execution>
        </executions>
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
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <!--
          Takes the signatures off the jars of BouncyCastle, which matter only to a JCE provider: with them the
          JVM checks 6,000 digests before it gives the first class, and cannot put a class into an archive.
          Unpacks Netty's native libraries: found where -Djava.library.path points to, they are not looked for in
          all jars, nor unpacked at each start, for which the relay would have to write a file.
          Corretto's provider loses its signature too, and its library is unpacked. That has the same name on each
          architecture, so each has a folder.
        -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- A running process keeps the old jars open. It would fail if they were overwritten. After an update of
            a library, its old version must not stay beside the new one. -->
          <execution>
            <id>remove-old-jars</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete>
                  <fileset dir="${project.build.directory}" includes="${project.build.finalName}.jar lib/*.jar"/>
                </delete>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>unsign-and-unpack</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="manifest" location="src/main/unsigned/MANIFEST.MF"/>
                <macrodef name="unsign">
                  <attribute name="artifact"/>
                  <sequential>
                    <property name="@{artifact}" location="${project.build.directory}/lib/@{artifact}-${bouncycastle.version}.jar"/>
                    <move file="${@{artifact}}" tofile="${project.build.directory}/@{artifact}-signed.jar"/>
                    <zip destfile="${@{artifact}}" modificationtime="${project.build.outputTimestamp}">
                      <zipfileset file="${manifest}" fullpath="META-INF/MANIFEST.MF"/>
                      <zipfileset src="${project.build.directory}/@{artifact}-signed.jar">
                        <exclude name="META-INF/MANIFEST.MF"/>
                        <exclude name="META-INF/*.SF"/>
                        <exclude name="META-INF/*.RSA"/>
                      </zipfileset>
                    </zip>
                    <delete file="${project.build.directory}/@{artifact}-signed.jar"/>
                  </sequential>
                </macrodef>
                <unsign artifact="bcprov-jdk18on"/>
                <unsign artifact="bcutil-jdk18on"/>
                <unsign artifact="bcpkix-jdk18on"/>
                <macrodef name="split">
                  <attribute name="architecture"/>
                  <sequential>
                    <local name="jar"/>
                    <property name="jar" location="${project.build.directory}/lib/AmazonCorrettoCryptoProvider-${corretto-crypto.version}-linux-@{architecture}.jar"/>
                    <move file="${jar}" tofile="${project.build.directory}/whole.jar"/>
                    <unzip src="${project.build.directory}/whole.jar" dest="${project.build.directory}/native-@{architecture}">
                      <patternset includes="**/*.so"/>
                      <flattenmapper/>
                    </unzip>
                    <zip destfile="${jar}" modificationtime="${project.build.outputTimestamp}">
                      <zipfileset file="${manifest}" fullpath="META-INF/MANIFEST.MF"/>
                      <zipfileset src="${project.build.directory}/whole.jar" includes="com/**" excludes="**/*.so"/>
                    </zip>
                    <delete file="${project.build.directory}/whole.jar"/>
                  </sequential>
                </macrodef>
                <split architecture="x86_64"/>
                <split architecture="aarch_64"/>
                <condition property="host" value="aarch_64" else="x86_64">
                  <os arch="aarch64"/>
                </condition>
                <copy todir="${project.build.directory}/native.new">
                  <fileset dir="${project.build.directory}/native-${host}"/>
                </copy>
                <!-- New files in place of the old ones: a running process has the old ones mapped, and would crash. -->
                <unzip dest="${project.build.directory}/native.new">
                  <fileset dir="${project.build.directory}/lib" includes="netty-t*native-*-linux-*.jar"/>
                  <patternset includes="META-INF/native/*.so"/>
                  <flattenmapper/>
                </unzip>
                <move todir="${project.build.directory}/native" overwrite="true">
                  <fileset dir="${project.build.directory}/native.new"/>
                </move>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>coverage</id>
      <!-- The report has only direct dependencies. -->
      <dependencies>
        <dependency>
          <groupId>org.beaconrelay</groupId>
          <artifactId>beacon-client</artifactId>
        </dependency>
        <dependency>
          <groupId>org.beaconrelay</groupId>
          <artifactId>beacon-protocol</artifactId>
        </dependency>
        <dependency>
          <groupId>org.beaconrelay</groupId>
          <artifactId>beacon-machines</artifactId>
        </dependency>
        <dependency>
          <groupId>org.beaconrelay</groupId>
          <artifactId>beacon-watch</artifactId>
        </dependency>
        <dependency>
          <groupId>org.beaconrelay</groupId>
          <artifactId>beacon-simulation</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>report</id>
                <phase>post-integration-test</phase>
                <goals>
                  <goal>report-aggregate</goal>
                </goals>
                <configuration>
                  <includeCurrentProject>true</includeCurrentProject>
                  <outputDirectory>${project.build.directory}/coverage</outputDirectory>
                  <title>Beacon Relay</title>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
