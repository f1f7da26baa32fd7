<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>org.beaconrelay</groupId>
  <artifactId>beacon-parent</artifactId>
  <version>0.8.0</version>
  <packaging>pom</packaging>

  <name>Beacon Relay</name>
  <description>Pairs two outbound connections and moves ciphertext between them inside the kernel</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <modules>
    <module>relay</module>
    <module>bench</module>
    <module>perf</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- The packages contain the JDK that builds them. A release needs at least this update (deploy/check-jdk). -->
    <release.jdk.version>25.0.5.0.3</release.jdk.version>
    <project.build.outputTimestamp>2027-01-09T00:00:00Z</project.build.outputTimestamp>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>

    <japicmp.version>0.27.0</japicmp.version>
    <archunit.version>1.5.0</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <corretto-crypto.version>2.5.0</corretto-crypto.version>
    <errorprone.version>2.52.0</errorprone.version>
    <google-java-format.version>1.37.0</google-java-format.version>
    <gson.version>2.13.2</gson.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <helm.version>0.0.19</helm.version>
    <jackson.version>2.23.1</jackson.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jmh.version>1.37</jmh.version>
    <jspecify.version>1.0.0</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <kubernetes.version>25.0.0</kubernetes.version>
    <!-- Before an update, read docs/decisions/0027: it names the internals of Netty that we rely on. -->
    <netty.version>4.2.22.Final</netty.version>
    <nullaway.version>0.14.3</nullaway.version>
    <picocli.version>4.7.7</picocli.version>
    <prometheus.version>1.10.0</prometheus.version>
    <snakeyaml.version>2.5</snakeyaml.version>
    <uplot.version>1.6.30</uplot.version>

    <toolchain.phase>initialize</toolchain.phase>
    <!-- check or apply -->
    <format>check</format>
    <excludedGroups>slow,tools,system</excludedGroups>
    <!-- Only packages need the list of libraries. -->
    <cyclonedx.skip>true</cyclonedx.skip>
    <!-- With more than one, a further JVM first lists the tests. That pays only for large modules. -->
    <unit.forks>1</unit.forks>
    <it.forks>2</it.forks>
    <!-- Without two lines for each class, a failure is on the last screen. -->
    <test.isBrief>true</test.isBrief>
    <!-- A fixed order, in which the longest classes of a module start early. -->
    <it.order>reversealphabetical</it.order>
    <io_uring.skip>true</io_uring.skip>
    <!-- The tests of a module may take this long; 0 = no limit. -->
    <unit.timeoutS>1200</unit.timeoutS>
    <it.timeoutS>7200</it.timeoutS>
    <!-- One test may take this long, unless it has a timeout of its own. -->
    <unit.testTimeout>2 m</unit.testTimeout>
    <it.testTimeout>5 m</it.testTimeout>
    <!-- Some tests of the third tier compute for minutes. A test that you run by name gets this timeout too. -->
    <test.longTimeout>20 m</test.longTimeout>
    <!-- Most of these JVMs end before the optimizing compiler pays off. -->
    <unit.compiler>-XX:TieredStopAtLevel=1</unit.compiler>
    <it.compiler>-XX:TieredStopAtLevel=1</it.compiler>
    <!-- Native access as in the manifest of the packaged relay; assertions as everywhere in tests; and
      the list of virtual threads opened, of which none may outlive its test. SLF4J comes with a library
      of the tests, and needs no provider. Libc.splice can allocate once it is inlined, so that is
      forbidden, as in native-config/jvm.options. -->
    <test.jvmArgs>-ea -XX:+UseSerialGC -XX:CompileCommand=quiet -XX:CompileCommand=dontinline,org.beaconrelay.server.linux.Libc::splice --enable-native-access=ALL-UNNAMED -Dcom.sun.net.ssl.requireCloseNotify=true --add-opens=java.base/jdk.internal.vm=ALL-UNNAMED -Dslf4j.internal.verbosity=ERROR</test.jvmArgs>
    <test.moduleArgs/>
    <!-- JaCoCo sets it during a build with the profile coverage, so argLine reads it late. -->
    <coverage.agent/>
    <!-- The share of their random cases that property tests run. -->
    <test.casesPercent>10</test.casesPercent>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Fuzzing that is guided by coverage, in JVMs of its own; no code of ours is written against it. -->
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
      <!-- Parses the answers of a relay's admin port. -->
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <!-- Results of the load generator and of JMH are read with it; the relay itself reads no JSON. -->
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.marcnuri.helm-java</groupId>
        <artifactId>helm-java</artifactId>
        <version>${helm.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kubernetes</groupId>
        <artifactId>client-java-api</artifactId>
        <version>${kubernetes.version}</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- The format of the admin port's answers to Prometheus, without instruments: the relay has its own. -->
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-model</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp</artifactId>
        <version>${japicmp.version}</version>
        <exclusions>
          <!-- For its XML reports. -->
          <exclusion>
            <groupId>org.glassfish.jaxb</groupId>
            <artifactId>jaxb-runtime</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.beaconrelay</groupId>
        <artifactId>beacon-base</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.beaconrelay</groupId>
        <artifactId>beacon-machines</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.beaconrelay</groupId>
        <artifactId>beacon-endpoint</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.beaconrelay</groupId>
        <artifactId>beacon-identity</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.beaconrelay</groupId>
        <artifactId>beacon-protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.beaconrelay</groupId>
        <artifactId>beacon-watch</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.beaconrelay</groupId>
        <artifactId>beacon-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.beaconrelay</groupId>
        <artifactId>beacon-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.beaconrelay</groupId>
        <artifactId>beacon-cluster</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.beaconrelay</groupId>
        <artifactId>beacon-testing</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>${snakeyaml.version}</version>
      </dependency>
      <!-- Draws the charts of the admin page; its script goes into the page, so that a page needs no network. -->
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>uplot</artifactId>
        <version>${uplot.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Annotations only: nothing of it is needed at run time. -->
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.21.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.9.0</version>
        </plugin>
        <!-- The list of libraries for the packages, completed by deploy/sbom.
          The plugin warns of two keywords in its own schema, so .mvn/jvm.config turns that warning off. -->
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <executions>
            <execution>
              <id>sbom</id>
              <phase>package</phase>
              <goals>
                <goal>makeBom</goal>
              </goals>
              <configuration>
                <includeBomSerialNumber>false</includeBomSerialNumber>
                <outputFormat>json</outputFormat>
                <outputName>libraries.cdx</outputName>
                <skipAttach>true</skipAttach>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.3.0</version>
          <configuration>
            <archive>
              <addMavenDescriptor>false</addMavenDescriptor>
              <manifest>
                <!-- They name the building JDK, which differs from machine to machine. -->
                <addDefaultEntries>false</addDefaultEntries>
              </manifest>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <!-- Not by invokedynamic: the classes that it makes at run time would be a part of each start. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>@{coverage.agent} ${test.jvmArgs} ${test.moduleArgs} ${unit.compiler}</argLine>
            <useModulePath>false</useModulePath>
            <environmentVariables>
              <!-- As the launcher sets it: see native-config/find-java. -->
              <LC_ALL>C.UTF-8</LC_ALL>
            </environmentVariables>
            <forkCount>${unit.forks}</forkCount>
            <statelessTestsetInfoReporter>
              <disable>${test.isBrief}</disable>
            </statelessTestsetInfoReporter>
            <!-- The default is the order of the file system, which differs between hosts. -->
            <runOrder>alphabetical</runOrder>
            <forkedProcessTimeoutInSeconds>${unit.timeoutS}</forkedProcessTimeoutInSeconds>
            <systemPropertyVariables>
              <beacon.cases.percent>${test.casesPercent}</beacon.cases.percent>
              <!-- StoreConnection sets it too late if another test has used the HTTP client. -->
              <jdk.httpclient.allowRestrictedHeaders>host</jdk.httpclient.allowRestrictedHeaders>
              <!-- Each answer of a stand-in would otherwise wait 40 ms for an ACK. -->
              <sun.net.httpserver.nodelay>true</sun.net.httpserver.nodelay>
              <junit.jupiter.execution.timeout.default>${unit.testTimeout}</junit.jupiter.execution.timeout.default>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>@{coverage.agent} ${test.jvmArgs} ${test.moduleArgs} ${it.compiler}</argLine>
            <useModulePath>false</useModulePath>
            <environmentVariables>
              <!-- As the launcher sets it: see native-config/find-java. -->
              <LC_ALL>C.UTF-8</LC_ALL>
            </environmentVariables>
            <forkCount>${it.forks}</forkCount>
            <statelessTestsetInfoReporter>
              <disable>${test.isBrief}</disable>
            </statelessTestsetInfoReporter>
            <runOrder>${it.order}</runOrder>
            <forkedProcessTimeoutInSeconds>${it.timeoutS}</forkedProcessTimeoutInSeconds>
            <systemPropertyVariables>
              <beacon.cases.percent>${test.casesPercent}</beacon.cases.percent>
              <beacon.compiler>${it.compiler}</beacon.compiler>
              <jdk.httpclient.allowRestrictedHeaders>host</jdk.httpclient.allowRestrictedHeaders>
              <sun.net.httpserver.nodelay>true</sun.net.httpserver.nodelay>
              <junit.jupiter.execution.timeout.default>${it.testTimeout}</junit.jupiter.execution.timeout.default>
            </systemPropertyVariables>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <!-- Maven itself may run on an older Java: whatever compiles and tests is a JDK 25 found here.
        This goal is not marked as thread-safe, because it writes a cache of the JDKs. It does so for this project,
        before any other has begun. So .mvn/jvm.config turns that warning off. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <phase>${toolchain.phase}</phase>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[25,)</version>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- A build whose tests fail ends with their names. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>failed-tests</id>
            <inherited>false</inherited>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <skipMain>${maven.test.skip}</skipMain>
              <compileSourceRoots>${project.basedir}/.mvn/src</compileSourceRoots>
              <release>11</release>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>failed-tests</id>
            <phase>test</phase>
            <goals>
              <goal>java</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <mainClass>support.FailedTests</mainClass>
              <arguments>
                <argument>${project.basedir}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- A module in which no test runs would fail again for the failures of an earlier run. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>old-results</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}/failsafe-reports</directory>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.8.7,)</version>
                </requireMavenVersion>
                <requireOS>
                  <name>linux</name>
                  <message>beacon: runs only on Linux, and so do its tests: use a virtual machine or a container</message>
                </requireOS>
                <dependencyConvergence/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <!-- The tiers of tests: see CONTRIBUTING.md. Without a profile, the first one runs. -->
  <profiles>
    <profile>
      <id>ci</id>
      <properties>
        <excludedGroups>system</excludedGroups>
        <test.isBrief>false</test.isBrief>
        <unit.forks>2</unit.forks>
        <!-- Most slow tests wait for processes and for time to pass. -->
        <it.forks>5</it.forks>
        <io_uring.skip>false</io_uring.skip>
        <cyclonedx.skip>false</cyclonedx.skip>
      </properties>
    </profile>
    <!-- The checkers of Java code. .ci/lint runs them beside the second tier. -->
    <profile>
      <id>lint</id>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-Werror</arg>
                  <!-- processing: annotations that no processor claims are no mistake. -->
                  <arg>-Xlint:all,-processing,-try</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated-sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -XepOpt:NullAway:AssertsEnabled=true -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.Spec -Xep:EnumOrdinal:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:MissingSummary:OFF</arg>
                  <!-- Error Prone needs javac's internals. For a javac inside Maven, .mvn/jvm.config opens them. -->
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <!-- The format of all modules is checked once, at the top, before anything is compiled. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>formatter</id>
                <phase>validate</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>com.google.googlejavaformat</groupId>
                      <artifactId>google-java-format</artifactId>
                      <version>${google-java-format.version}</version>
                      <classifier>all-deps</classifier>
                      <destFileName>google-java-format.jar</destFileName>
                    </artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>format</id>
                <phase>validate</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${project.basedir}/.mvn/format</executable>
                  <arguments>
                    <argument>${format}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>system</id>
      <properties>
        <!-- The tags of a part: see .ci/run. -->
        <part>any()</part>
        <groups>(system | long) &amp; (${part})</groups>
        <test.isBrief>false</test.isBrief>
        <unit.forks>2</unit.forks>
        <io_uring.skip>false</io_uring.skip>
        <cyclonedx.skip>false</cyclonedx.skip>
        <excludedGroups/>
        <it.compiler/>
        <!-- A module takes longer than that limit. Each test has its own. -->
        <it.timeoutS>0</it.timeoutS>
        <unit.timeoutS>0</unit.timeoutS>
        <unit.testTimeout>${test.longTimeout}</unit.testTimeout>
        <it.testTimeout>${test.longTimeout}</it.testTimeout>
        <unit.compiler/>
        <test.casesPercent>100</test.casesPercent>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-failsafe-plugin</artifactId>
              <configuration>
                <!-- The sizes of the tests that are tagged "long". -->
                <systemPropertyVariables>
                  <beacon.connections>10000</beacon.connections>
                  <beacon.fuzz.seconds>30</beacon.fuzz.seconds>
                  <beacon.mebibytes>1024</beacon.mebibytes>
                  <beacon.reloads>1000</beacon.reloads>
                  <beacon.rounds>12</beacon.rounds>
                  <beacon.transfers>20000</beacon.transfers>
                </systemPropertyVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- Tests that are asked for by name run alone, whatever their tier. -->
    <profile>
      <id>named-unit-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups/>
        <test.isBrief>false</test.isBrief>
        <skipITs>true</skipITs>
        <unit.timeoutS>0</unit.timeoutS>
        <unit.testTimeout>${test.longTimeout}</unit.testTimeout>
        <unit.compiler/>
        <test.casesPercent>100</test.casesPercent>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <profile>
      <id>named-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups/>
        <cyclonedx.skip>false</cyclonedx.skip>
        <test.isBrief>false</test.isBrief>
        <skipITs>false</skipITs>
        <it.timeoutS>0</it.timeoutS>
        <it.testTimeout>${test.longTimeout}</it.testTimeout>
        <it.compiler/>
        <test.casesPercent>100</test.casesPercent>
        <test>none</test>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <!-- Maven runs on an older Java. A javac that is a process ends before the optimizing compiler pays off. -->
    <profile>
      <id>older-java</id>
      <activation>
        <jdk>(,25)</jdk>
      </activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-J-XX:TieredStopAtLevel=1</arg>
                  <arg>-J-XX:+UseSerialGC</arg>
                </compilerArgs>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- One process then compiles all modules. Its scripts cannot find a JDK that only a toolchains.xml names. -->
    <profile>
      <id>javac-server</id>
      <activation>
        <jdk>(,25)</jdk>
        <file>
          <missing>${user.home}/.m2/toolchains.xml</missing>
        </file>
      </activation>
      <properties>
        <!-- Behind the compiler, which would warn that it ignores the toolchain. -->
        <toolchain.phase>process-test-classes</toolchain.phase>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <fork>true</fork>
                <executable>${maven.multiModuleProjectDirectory}/.mvn/javac</executable>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <!-- Ant makes the script's advice the error that Maven prints last, without a stack trace. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>check-java</id>
                <phase>validate</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <exec executable="${project.basedir}/.mvn/check-java" errorproperty="advice" resultproperty="status"/>
                    <fail message="${advice}">
                      <condition>
                        <isfailure code="${status}"/>
                      </condition>
                    </fail>
                    <exec executable="${project.basedir}/.mvn/start-javac" failonerror="true"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
