<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lockstep</groupId>
    <artifactId>lockstep</artifactId>
    <version>0.10.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>lockstep-isolated</artifactId>
  <name>Lockstep isolated cluster for tests</name>
  <description>A cluster for tests that runs in a class loader of its own, and brings no dependencies.</description>

  <properties>
    <module.name>lockstep.isolated</module.name>
    <maven.source.skip>false</maven.source.skip>
    <maven.javadoc.skip>false</maven.javadoc.skip>
    <bundled.jars>${project.build.outputDirectory}/META-INF/lockstep-server</bundled.jars>
  </properties>

  <!-- An application gets none of these. The optional ones are bundled: docs/internals/adr/0026-isolated-cluster.md -->
  <dependencies>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>lockstep-kvnode</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- For CertificateAuthority. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>bundle-the-server</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${bundled.jars}"/>
                <copy todir="${bundled.jars}" flatten="true">
                  <restrict>
                    <path refid="maven.runtime.classpath"/>
                    <name name="*.jar"/>
                  </restrict>
                </copy>
                <delete>
                  <fileset dir="${bundled.jars}" includes="lockstep-kvnode-*.jar"/>
                </delete>
                <java classname="io.lockstep.isolated.build.RocksDbSymbolIsolator" classpath="${project.build.outputDirectory}" failonerror="true" fork="true">
                  <arg file="${bundled.jars}/rocksdbjni-${rocksdb.version}.jar"/>
                </java>
                <!-- The classes of this module that run next to the server. -->
                <echo file="${project.build.directory}/configurator" message="io.lockstep.node.embedded.IsolatedLogConfigurator"/>
                <zip destfile="${bundled.jars}/lockstep-isolated-server.jar" modificationtime="${project.build.outputTimestamp}">
                  <fileset dir="${project.build.outputDirectory}" includes="io/lockstep/node/**"/>
                  <zipfileset file="${project.build.directory}/configurator" fullpath="META-INF/services/ch.qos.logback.classic.spi.Configurator"/>
                </zip>
                <pathconvert property="index" pathsep="${line.separator}">
                  <sort>
                    <fileset dir="${bundled.jars}"/>
                  </sort>
                  <flattenmapper/>
                </pathconvert>
                <echo file="${bundled.jars}/index.txt" message="${index}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would start from the finished jar of the first. -->
          <forceCreation>true</forceCreation>
          <archive>
            <compress>false</compress>
          </archive>
          <excludes>
            <exclude>io/lockstep/node/**</exclude>
            <exclude>io/lockstep/isolated/build/**</exclude>
          </excludes>
        </configuration>
      </plugin>
      <!-- Copies the extension's lifecycle under another name, so that lockstep-kvnode can be on the same class path. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>io.lockstep:lockstep-kvnode</include>
                </includes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>io.lockstep:lockstep-kvnode</artifact>
                  <includes>
                    <include>io/lockstep/node/junit/internal/**</include>
                  </includes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>io.lockstep.node.junit.internal</pattern>
                  <shadedPattern>io.lockstep.isolated.internal</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The tests see the finished jar and none of its dependencies, as an application does. So they need "mvn verify". -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <classesDirectory>${project.build.directory}/${project.build.finalName}.jar</classesDirectory>
          <classpathDependencyScopeExclude>runtime</classpathDependencyScopeExclude>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <phase>integration-test</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes combine.children="append">
              <include>samples/*/src/*/java/**/*.java</include>
            </includes>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <sourceFileIncludes>
            <include>io/lockstep/isolated/*.java</include>
          </sourceFileIncludes>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>packages</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>license-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>third-party</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>add-third-party</goal>
                </goals>
                <configuration>
                  <excludedGroups>io\.lockstep</excludedGroups>
                  <excludedScopes>test,provided</excludedScopes>
                  <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
