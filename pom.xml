<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- The versions of what a client or a server needs at run time stand there. -->
  <parent>
    <groupId>io.lockstep</groupId>
    <artifactId>lockstep-bom</artifactId>
    <version>0.10.0-SNAPSHOT</version>
    <relativePath>bom/pom.xml</relativePath>
  </parent>
  <artifactId>lockstep</artifactId>
  <packaging>pom</packaging>
  <name>Lockstep</name>
  <description>A distributed key-value store for the JVM that speaks the etcd v3 API.</description>

  <modules>
    <module>bom</module>
    <module>proto</module>
    <module>kvnode</module>
    <module>kvnode/s3</module>
    <module>kvnode/testing</module>
    <module>kvnode/isolated</module>
    <module>kvclient</module>
    <module>kvclient/examples</module>
    <module>kvclient/shaded</module>
    <module>kvclient/spring-boot-starter</module>
    <module>cli</module>
    <module>cli/charts</module>
    <module>cli/console</module>
    <module>jepsen-style-tests</module>
    <module>bench</module>
    <module>dist</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2027-01-09T00:00:00Z</project.build.outputTimestamp>

    <!-- Its code runs with every later gRPC, so it matches the oldest one that the client supports. -->
    <grpc.generator.version>1.83.0</grpc.generator.version>
    <logback.version>1.6.10</logback.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <jline.version>4.7.1</jline.version>
    <!-- What applications may add to the client; lockstep-bom leaves these versions to them. -->
    <micrometer.version>1.18.1</micrometer.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <jackson2.version>2.23.1</jackson2.version>
    <jackson3.version>3.3.1</jackson3.version>
    <jmh.version>1.37</jmh.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <nullaway.version>0.14.4</nullaway.version>
    <!-- The published extensions must also run with JUnit 5.12, as they do in kvnode/isolated/samples/rocksdb and in the
         sample for Spring Boot 3.5. So lockstep-bom does not name JUnit, and no module passes it on. -->
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <archunit.version>1.5.1</archunit.version>
    <lincheck.version>3.7</lincheck.version>
    <japicmp.version>1.1.0</japicmp.version>
    <jetcd.version>0.8.8</jetcd.version>

    <!-- The build has no compiler warnings: a check is an error, or off. These are off, being matters of taste, or right here by
         design: arrays in records that never leave a package, futures that are only followed, identity where it is meant. -->
    <errorprone.off>-Xep:AddressSelection:OFF -Xep:AnnotateFormatMethod:OFF -Xep:ArrayRecordComponent:OFF -Xep:CanonicalDuration:OFF
      -Xep:ClosingStandardOutputStreams:OFF
      -Xep:EnumOrdinal:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:IdentityHashMapUsage:OFF -Xep:ImmutableEnumChecker:OFF
      -Xep:InlineMeSuggester:OFF -Xep:IntLongMath:OFF -Xep:JavaTimeDefaultTimeZone:OFF -Xep:JavaUtilDate:OFF -Xep:LongDoubleConversion:OFF
      -Xep:MissingSummary:OFF -Xep:ReferenceEquality:OFF -Xep:StringConcatToTextBlock:OFF -Xep:StringSplitter:OFF
      -Xep:SystemConsoleNull:OFF -Xep:ThreadPriorityCheck:OFF -Xep:TypeParameterUnusedInFormals:OFF -Xep:UnnecessaryLambda:OFF</errorprone.off>

    <!-- The profile "checks" sets these to false. -->
    <spotless.check.skip>true</spotless.check.skip>
    <enforcer.skip>true</enforcer.skip>

    <!-- Modules that others use set these to false. -->
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <!-- They also set this, to the name that Java derives from the jar's file name: programs may already require that. -->
    <module.name>lockstep.internal</module.name>

    <!-- Tests have three levels. The default level leaves out these JUnit tags, and the profiles "full" and "soak" add them. -->
    <higher.levels>full|soak</higher.levels>
    <!-- The phase of the executions that have only full tests, so that the default level does not start them. -->
    <full.tests.phase>none</full.tests.phase>
    <!-- The share of their seeds that the simulations run. -->
    <seeds.percent>10</seeds.percent>
    <!-- Soak tests also need this system property, because an IDE may ignore excludedGroups. -->
    <lockstep.soak>false</lockstep.soak>
    <!-- The limit for a test, or a method that runs before or after it, unless @Timeout sets another. -->
    <tests.timeout>10m</tests.timeout>
    <!-- With -am, most modules lack the test that -Dtest names. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>

    <!-- Tests don't see these variables of the user: the settings of Lockstep, etcd and AWS, proxies, the locale, and options for Java.
         The three exceptions are meant for the tests. -->
    <tests.hidden.pattern>(?!ETCD_BIN|ETCD_AS_SUBJECT|LOCKSTEP_VECTORS)(LOCKSTEP|KV|ETCD|ETCDCTL|ETCDUTL|AWS|GRPC|LC)_.*|.*_(PROXY|proxy)|LANGUAGE|.*JAVA_(TOOL_)?OPTIONS|NO_COLOR|NOTIFY_SOCKET</tests.hidden.pattern>

    <!-- The execution "prepare-tests" passes its results to Surefire in this file. -->
    <tests.properties>${project.build.directory}/tests.properties</tests.properties>

    <!-- JVMs of tests for each core; the lower, the less memory they need. -->
    <tests.at.once>1.5C</tests.at.once>
    <!-- The tests with clusters come first: their packages are early in the alphabet. -->
    <surefire.runOrder>alphabetical</surefire.runOrder>

    <!-- JRaft ships gencode of protoc 3.5: without the first flag protobuf builds a warning text for every parsed message.
         The other two are the launcher's: libraries such as RocksDB and protobuf load native code or use sun.misc.Unsafe. -->
    <lockstep.jvm.flags>-Dcom.google.protobuf.use_unsafe_pre22_gencode=true --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</lockstep.jvm.flags>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- jetcd, which the tools use, brings an older one. -->
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>${jackson2.version}</version>
      </dependency>
      <!-- jetcd is built for Vert.x 4.5, and asks for 4.5.32, which does not resolve. This is the latest release of that line. -->
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-grpc</artifactId>
        <version>4.5.38</version>
      </dependency>
      <!-- The AWS SDK brings older ones. -->
      <dependency>
        <groupId>org.apache.httpcomponents.client5</groupId>
        <artifactId>httpclient5</artifactId>
        <version>5.7</version>
      </dependency>
      <dependency>
        <groupId>org.apache.httpcomponents.core5</groupId>
        <artifactId>httpcore5</artifactId>
        <version>5.5.1</version>
      </dependency>
      <dependency>
        <groupId>org.apache.httpcomponents.core5</groupId>
        <artifactId>httpcore5-h2</artifactId>
        <version>5.5.1</version>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-proto</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-charts</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-console</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-examples</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-jepsen</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-bench</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- gRPC logs by java.util.logging: an operator has one log. -->
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>jul-to-slf4j</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <!-- Signs the certificates of "kv certs" and of tests, which the JDK can only by running keytool; no part of a node. -->
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcutil-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline-reader</artifactId>
        <version>${jline.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline-terminal</artifactId>
        <version>${jline.version}</version>
        <exclusions>
          <!-- Native code for what stty does as well. -->
          <exclusion>
            <groupId>org.jline</groupId>
            <artifactId>jline-native</artifactId>
          </exclusion>
        </exclusions>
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
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <!-- The profile "checks" turns each warning into an error. -->
            <showDeprecation>true</showDeprecation>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <!-- Most tests wait for a cluster most of the time, so more of them run than there are cores: classes side by
                 side, each in one of so many JVMs. -->
            <forkCount>${tests.at.once}</forkCount>
            <reuseForks>true</reuseForks>
            <excludedGroups>${higher.levels}</excludedGroups>
            <!-- Test JVMs live too short for the second compiler or a concurrent collector to pay, or for collections that only
                 make space for classes. Huge pages save page faults; only Linux knows the option. Netty puts each TLS key into a
                 key store in memory, where 10,000 rounds of PBKDF2 protect nothing. YearTest measures the live heap, and needs fewer
                 collections if each one compacts. -->
            <argLine>-Xmx1g -XX:MetaspaceSize=256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MarkSweepAlwaysCompactCount=1 -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -XX:ReservedCodeCacheSize=240m -Dkeystore.pkcs12.keyPbeIterationCount=1 -Duser.language=en -Duser.country=US "-Djava.io.tmpdir=${surefire.tmp}" ${lockstep.jvm.flags}</argLine>
            <!-- LeftoverCheck fails a test that leaves a node, a thread or a process behind. -->
            <additionalClasspathElements>
              <element>${maven.multiModuleProjectDirectory}/proto/target/test-classes</element>
            </additionalClasspathElements>
            <properties>
              <configurationParameters>
                junit.jupiter.extensions.autodetection.enabled = true
                junit.jupiter.execution.timeout.default = ${tests.timeout}
                junit.jupiter.execution.timeout.mode = disabled_on_debug
              </configurationParameters>
            </properties>
            <excludedEnvironmentVariables>${surefire.hidden.variables}</excludedEnvironmentVariables>
            <environmentVariables>
              <LANG>C.UTF-8</LANG>
              <STARTED_BY_TESTS>${surefire.tmp} ${surefire.forkNumber}</STARTED_BY_TESTS>
            </environmentVariables>
            <systemPropertyVariables>
              <lockstep.soak>${lockstep.soak}</lockstep.soak>
              <seeds.percent>${seeds.percent}</seeds.percent>
            </systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <!-- The jars only have the name of a module, which the plugin would take for a real one. -->
            <legacyMode>true</legacyMode>
            <doclint>none</doclint>
            <show>protected</show>
            <excludePackageNames>*.internal:*.internal.*</excludePackageNames>
            <quiet>true</quiet>
            <notimestamp>true</notimestamp>
            <doctitle>${project.name} ${project.version}</doctitle>
            <windowtitle>${project.name}</windowtitle>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>license-maven-plugin</artifactId>
          <version>2.11.1</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>rules</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <dependencyConvergence/>
                <bannedDependencies>
                  <excludes>
                    <!-- An unauthenticated remote code execution surface on the Raft port. -->
                    <exclude>com.alipay.sofa:bolt</exclude>
                    <exclude>com.alipay.sofa:hessian</exclude>
                    <exclude>com.caucho:hessian</exclude>
                    <exclude>io.netty:netty-all</exclude>
                    <!-- Four safety bugs are in what is older: docs/internals/adr/0001-jraft.md -->
                    <exclude>com.alipay.sofa:jraft-core:(,1.4.1)</exclude>
                    <!-- These cannot parse messages of JRaft's gencode. -->
                    <exclude>com.google.protobuf:protobuf-java:[3.25.6,3.25.7]</exclude>
                    <exclude>com.google.protobuf:protobuf-java:[4.26,4.32)</exclude>
                    <exclude>io.grpc:grpc-netty-shaded</exclude>
                  </excludes>
                  <searchTransitive>true</searchTransitive>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>prepare-tests</id>
            <phase>generate-test-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:if="ant:if" xmlns:unless="ant:unless">
                <condition property="tests.skipped">
                  <or>
                    <istrue value="${skipTests}"/>
                    <istrue value="${maven.test.skip}"/>
                  </or>
                </condition>
                <sequential unless:set="tests.skipped">
                  <!-- Tests keep their data in memory, where there is enough: synchronising files is a third of their work, and says
                       nothing. Each module has its own folder, to which target/tmp links. It lies outside the checkout, whose path
                       may be too long for a Unix socket. A module that needs a real disk sets tests.folder. -->
                  <property name="tests.link" location="${project.build.directory}/tmp"/>
                  <available property="tests.have.tmp" file="${tests.link}/.lockstep-tests-path"/>
                  <loadfile if:set="tests.have.tmp" property="tests.tmp" srcfile="${tests.link}/.lockstep-tests-path"/>
                  <sequential unless:set="tests.have.tmp">
                    <condition property="tests.folder" value="/dev/shm" else="${java.io.tmpdir}">
                      <and>
                        <available file="/dev/shm" type="dir"/>
                        <hasfreespace partition="/dev/shm" needed="3G"/>
                      </and>
                    </condition>
                    <tempfile property="tests.tmp" destdir="${tests.folder}" prefix="lockstep-tests-"/>
                    <echo file="${tests.tmp}/.lockstep-tests-path" message="${tests.tmp}"/>
                    <!-- kv looks no further up for a local cluster. -->
                    <mkdir dir="${tests.tmp}/.lockstep"/>
                    <symlink link="${tests.link}" resource="${tests.tmp}" overwrite="true"/>
                  </sequential>
                  <!-- Surefire takes only whole names. -->
                  <property environment="tests.env"/>
                  <pathconvert property="tests.hidden.variables" pathsep=",">
                    <mappedresources>
                      <propertyset>
                        <propertyref regex="^tests\.env\.(${tests.hidden.pattern})$"/>
                      </propertyset>
                      <globmapper from="tests.env.*" to="*"/>
                    </mappedresources>
                  </pathconvert>
                  <propertyfile file="${tests.properties}" jdkproperties="true">
                    <entry key="surefire.tmp" value="${tests.tmp}"/>
                    <entry key="surefire.hidden.variables" value="${tests.hidden.variables}"/>
                  </propertyfile>
                  <!-- Surefire would report success for a named class that the level leaves out. -->
                  <sequential if:set="test">
                    <loadresource property="tests.named">
                      <propertyresource name="test"/>
                      <filterchain>
                        <replaceregex pattern="#[^,]*|[^,]*[!*][^,]*" replace="" flags="g"/>
                        <replaceregex pattern="[\w.]*?(\w+)(,|$)" replace="**/\1.java," flags="g"/>
                      </filterchain>
                    </loadresource>
                    <pathconvert property="tests.left.out" pathsep=", " setonempty="false">
                      <fileset dir="src/test/java" includes="${tests.named}" erroronmissingdir="false">
                        <containsregexp expression="^@Tag\(&quot;(${higher.levels})&quot;\)"/>
                      </fileset>
                      <flattenmapper/>
                    </pathconvert>
                    <fail if="tests.left.out" message="${tests.left.out} belongs to a higher level of tests: add -Pfull, or -Psoak if it has the tag soak"/>
                  </sequential>
                </sequential>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>properties-maven-plugin</artifactId>
        <version>1.5.0</version>
        <executions>
          <execution>
            <id>read-prepared-tests</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>read-project-properties</goal>
            </goals>
            <configuration>
              <files>
                <file>${tests.properties}</file>
              </files>
              <!-- A build without tests has no such file. -->
              <quiet>true</quiet>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Sources and javadoc are made where they are needed: just before a module is installed. So that takes the place of
           default-install, which Maven would run first. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <executions>
          <execution>
            <id>sources</id>
            <phase>install</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <executions>
          <execution>
            <id>javadoc</id>
            <phase>install</phase>
            <goals>
              <goal>jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <executions>
          <execution>
            <id>default-install</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>install</id>
            <phase>install</phase>
            <goals>
              <goal>install</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <includes>
              <include>src/*/java/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>2.103.0</version>
            </palantirJavaFormat>
          </java>
        </configuration>
        <executions>
          <execution>
            <id>check</id>
            <phase>validate</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Adds the tests that are slow, need root or other programs, or run several sites. It also adds one application as a user's
         project, with Spring Boot 4 and with 3.5. -->
    <profile>
      <id>full</id>
      <properties>
        <higher.levels>soak</higher.levels>
        <full.tests.phase>test</full.tests.phase>
        <seeds.percent>100</seeds.percent>
      </properties>
      <modules>
        <module>kvclient/spring-boot-starter/sample</module>
        <module>kvclient/spring-boot-starter/sample/boot-3.xml</module>
      </modules>
    </profile>
    <!-- Only those full tests that each change must pass. The sample has another parent, so all its tests run. -->
    <profile>
      <id>core</id>
      <properties>
        <higher.levels>soak</higher.levels>
        <groups>core</groups>
      </properties>
      <modules>
        <module>kvclient/spring-boot-starter/sample</module>
        <module>kvclient/spring-boot-starter/sample/boot-3.xml</module>
      </modules>
    </profile>
    <!-- Adds the full tests and the long runs, which take hours. It comes after "full", so its properties win. -->
    <profile>
      <id>soak</id>
      <properties>
        <higher.levels>nothing</higher.levels>
        <full.tests.phase>test</full.tests.phase>
        <seeds.percent>100</seeds.percent>
        <lockstep.soak>true</lockstep.soak>
        <tests.timeout>1d</tests.timeout>
      </properties>
    </profile>
    <!-- For modules that .ci/build has compiled. Nothing is compiled again, because other runs of Maven use the same classes. -->
    <profile>
      <id>built</id>
      <properties>
        <protobuf.skip>true</protobuf.skip>
        <maven.resources.skip>true</maven.resources.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <skipMain>true</skipMain>
                <skip>true</skip>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- The formatter, the linter, the null check, and the rules for dependencies. With the linter, a compilation takes several times
         as long. -->
    <profile>
      <id>checks</id>
      <properties>
        <spotless.check.skip>false</spotless.check.skip>
        <enforcer.skip>false</enforcer.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <showWarnings>true</showWarnings>
                <compilerArgs>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated-.* -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.lockstep -XepOpt:NullAway:UnannotatedSubPackages=io.lockstep.api,io.lockstep.proto ${errorprone.off}</arg>
                  <arg>-Werror</arg>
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
              <executions>
                <execution>
                  <id>default-testCompile</id>
                  <configuration>
                    <!-- Tests set fields in @BeforeEach: null checks there cost more than they find. -->
                    <compilerArgs combine.self="override">
                      <arg>-XDcompilePolicy=simple</arg>
                      <arg>--should-stop=ifError=FLOW</arg>
                      <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -Xep:NullAway:OFF ${errorprone.off} -Xep:CollectionUndefinedEquality:OFF -Xep:JdkObsolete:OFF -Xep:LoopOverCharArray:OFF -Xep:NonApiType:OFF -Xep:NonAtomicVolatileUpdate:OFF</arg>
                      <arg>-Werror</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
