<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.incumbent</groupId>
  <artifactId>incumbent-client-parent</artifactId>
  <version>0.2.0</version>
  <packaging>pom</packaging>
  <name>Incumbent clients for Java</name>
  <description>The parent POM of the Java clients for Incumbent, a leader election service.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>client</module>
    <module>quarkus</module>
    <module>spring-boot</module>
    <module>spring-boot-4</module>
    <module>../../examples/quarkus</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <quarkus.version>3.33.2</quarkus.version>
    <jackson.version>2.23.1</jackson.version>
    <netty.version>4.1.142.Final</netty.version>
    <spring-boot.version>3.5.16</spring-boot.version>
    <spring-boot-4.version>4.2.1</spring-boot-4.version>

    <compiler-plugin.version>3.16.0</compiler-plugin.version>
    <surefire.version>3.7.0</surefire.version>
    <resources-plugin.version>3.5.0</resources-plugin.version>
    <jar-plugin.version>3.5.1</jar-plugin.version>
    <source-plugin.version>3.5.0</source-plugin.version>
    <javadoc-plugin.version>3.12.0</javadoc-plugin.version>
    <build-helper.version>3.9.1</build-helper.version>
    <error-prone.version>2.54.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <spotless.version>3.12.0</spotless.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>

    <argLine>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</argLine>
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>

    <!-- The same checks as in the root project. -->
    <error-prone.checks>
      -Xep:MissingSummary:OFF
      -Xep:InlineFormatString:OFF
      -Xep:NullAway:ERROR
      -XepOpt:NullAway:AnnotatedPackages=io.incumbent
      -XepOpt:NullAway:JSpecifyMode=true
      -XepOpt:NullAway:ExcludedFieldAnnotations=org.junit.jupiter.api.io.TempDir
    </error-prone.checks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <version>3.27.7</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <version>4.4.1</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless.version}</version>
        <configuration>
          <java>
            <includes>
              <include>src/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>${palantir-java-format.version}</version>
            </palantirJavaFormat>
            <!-- An empty order sorts imports alphabetically in one group, after the static imports. -->
            <importOrder/>
            <removeUnusedImports/>
            <endWithNewline/>
          </java>
          <!-- Skips unchanged files, which keeps repeated builds fast. -->
          <upToDateChecking>
            <enabled>true</enabled>
          </upToDateChecking>
        </configuration>
        <executions>
          <execution>
            <!-- Runs before compilation, so that a formatting error fails the build immediately. -->
            <id>format-check</id>
            <phase>validate</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>${resources-plugin.version}</version>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>${jar-plugin.version}</version>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>${compiler-plugin.version}</version>
        <configuration>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <!-- processing: Quarkus annotations are intentionally not processed at compile time.
                 classfile: libraries refer to annotations that are deliberately not on the class path.
                 serial: all exceptions are Serializable, but this project never serializes them. -->
            <arg>-Xlint:all,-processing,-classfile,-serial</arg>
            <arg>-Werror</arg>
            <!-- Error Prone requires the next two options. -->
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <arg>-Xplugin:ErrorProne ${error-prone.checks}</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path>
              <groupId>com.google.errorprone</groupId>
              <artifactId>error_prone_core</artifactId>
              <version>${error-prone.version}</version>
            </path>
            <path>
              <groupId>com.uber.nullaway</groupId>
              <artifactId>nullaway</artifactId>
              <version>${nullaway.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>${build-helper.version}</version>
        <executions>
          <execution>
            <!-- The tests of all modules share the scripted and the real instance. -->
            <id>fixtures</id>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>../client/src/fixtures/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire.version}</version>
        <configuration>
          <excludedEnvironmentVariables>
            <variable>INCUMBENT_APPLICATION_SOCKET</variable>
            <variable>INCUMBENT_APPLICATION_ALWAYS_ACTIVE</variable>
          </excludedEnvironmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Used by make client-packages. The tests and checks run in make test SUITE=clients. -->
      <id>release</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <spotless.check.skip>true</spotless.check.skip>
        <error-prone.checks>-XepDisableAllChecks</error-prone.checks>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>${source-plugin.version}</version>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>${javadoc-plugin.version}</version>
            <configuration>
              <doclint>all,-missing</doclint>
              <!-- The modules have no Javadoc site to link to. -->
              <detectOfflineLinks>false</detectOfflineLinks>
              <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
