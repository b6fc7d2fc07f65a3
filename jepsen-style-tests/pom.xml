<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lockstep</groupId>
    <artifactId>lockstep</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>lockstep-jepsen</artifactId>
  <name>Lockstep fault tests</name>

  <properties>
    <!-- The members' disks are real ones, and are made to fail. -->
    <tests.folder>${java.io.tmpdir}</tests.folder>
    <!-- The lab and the runs with real faults take longest: first come packages that are late in the alphabet. -->
    <surefire.runOrder>reversealphabetical</surefire.runOrder>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>lockstep-proto</artifactId>
    </dependency>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>lockstep-charts</artifactId>
    </dependency>
    <!-- The lab: the shop, and a whole cluster in this process where there can be no hosts. -->
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>lockstep-examples</artifactId>
    </dependency>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>lockstep-kvclient</artifactId>
    </dependency>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>lockstep-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>lockstep-s3</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>lockstep-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>${jetcd.version}</version>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- One JVM runs two clusters at a time. With more, nodes spend their time on elections, and all tests take longer. -->
          <forkCount>2</forkCount>
          <!-- What was tested with which faults, and what was skipped and why, must be seen in the build. -->
          <redirectTestOutputToFile>false</redirectTestOutputToFile>
          <environmentVariables>
            <!-- The archive would obey the user's proxy. -->
            <no_proxy>127.0.0.1,localhost</no_proxy>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The package io.lockstep.fixtures. A build without tests does not make its jar. -->
    <profile>
      <id>fixtures-for-tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.lockstep</groupId>
          <artifactId>lockstep-proto</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <!-- mvn -Ppit -pl jepsen-style-tests -am process-test-classes: do the checkers' tests notice
         a change of a checker? Without the published histories, which take seconds each and may not be there. -->
    <profile>
      <id>pit</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>1.30.2</version>
            <dependencies>
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>1.2.3</version>
              </dependency>
            </dependencies>
            <executions>
              <execution>
                <phase>process-test-classes</phase>
                <goals>
                  <goal>mutationCoverage</goal>
                </goals>
              </execution>
            </executions>
            <configuration>
              <targetClasses>
                <param>io.lockstep.jepsen.check.*</param>
                <param>io.lockstep.jepsen.participant.*Checker*</param>
              </targetClasses>
              <targetTests>
                <param>io.lockstep.jepsen.check.*</param>
                <param>io.lockstep.jepsen.participant.*</param>
              </targetTests>
              <excludedTestClasses>
                <param>*HistoriesTest</param>
              </excludedTestClasses>
              <!-- PIT would otherwise take Surefire's exclusions, and the checkers' tests have the tag "full". -->
              <parseSurefireConfig>false</parseSurefireConfig>
              <excludedGroups>
                <param>soak</param>
              </excludedGroups>
              <threads>2</threads>
              <timestampedReports>false</timestampedReports>
              <outputFormats>
                <param>HTML</param>
                <param>CSV</param>
              </outputFormats>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
