<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.engramdb</groupId>
  <artifactId>engram</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>
  <name>Engram</name>
  <description>A durable, Redis-compatible in-memory database</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>integration-tests/support</module>
    <module>txlog</module>
    <module>snapshot</module>
    <module>node/core</module>
    <module>node/client</module>
    <module>node/server</module>
    <module>node/search</module>
    <module>node/changes</module>
    <module>node/regions</module>
    <module>node/tools</module>
    <module>node</module>
    <module>client-compat</module>
    <module>integration-tests</module>
    <module>deploy</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- Failsafe ignores -DskipTests by itself. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- A JUnit tag expression for "mvn verify". -->
    <test.tags>!long &amp; !specimen</test.tags>
    <!-- The long suite leaves the linters and the format check to the default run. -->
    <lint.skip>false</lint.skip>
    <formatter.phase>validate</formatter.phase>
    <compiler.warnings>all,-processing,-serial,-options,-classfile,-requires-automatic</compiler.warnings>

    <!-- Every version stands here and nowhere else. -->
    <netty.version>4.2.22.Final</netty.version>
    <!-- Before 3.3.0, followers advance matchIndex from heartbeats (RATIS-2605). -->
    <ratis.version>3.3.1</ratis.version>
    <!-- The admin API. grpc-netty runs on the Netty version above. -->
    <grpc.version>1.86.0</grpc.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- Reads the annotation-driven command line; no reflection surprises, no dependencies. -->
    <picocli.version>4.7.7</picocli.version>
    <slf4j.version>2.0.20</slf4j.version>
    <!-- Logging backend: asynchronous appender with a bounded queue, JSON when wanted. -->
    <logback.version>1.6.10</logback.version>
    <!-- JSON for status output and for the command documentation files. The operator SDK needs Jackson 2, and shares the server's class path. -->
    <jackson.version>2.23.1</jackson.version>
    <!-- Makes the CA and the certificates that the local TLS cluster uses; the JDK has no public API for it. -->
    <bouncycastle.version>1.87</bouncycastle.version>
    <!-- Prometheus' text format. Our counters exist already, so neither a registry nor Micrometer, which is eight times the size with what it needs; the JDK's own HTTP server carries it. -->
    <prometheus.version>1.10.0</prometheus.version>
    <!-- Nullness annotations only; no code at run time. -->
    <jspecify.version>1.0.1</jspecify.version>
    <!-- LuaJIT 2.1 for scripts, MIT. Only luajava's native binaries are used; see docs/internals/scripting.md. -->
    <luajava.version>4.0.2</luajava.version>
    <junit.version>6.1.3</junit.version>
    <jedis.version>8.0.2</jedis.version>
    <redisson.version>4.9.0</redisson.version>
    <spring-data-redis.version>4.2.1</spring-data-redis.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <!-- Microbenchmarks, profile "bench" of node/core only. -->
    <jmh.version>1.37</jmh.version>
    <!-- S3 and SNS. -->
    <awssdk.version>2.61.10</awssdk.version>
    <!-- The newest published build of this service, for tests; it runs on the core above. -->
    <awssdk.memorydb.version>2.40.2</awssdk.memorydb.version>
    <!-- The control plane's HTTP server and embedded store. -->
    <javalin.version>7.3.0</javalin.version>
    <sqlite.version>3.55.0.0</sqlite.version>
    <!-- The flash tier. -->
    <rocksdb.version>11.14.0</rocksdb.version>
    <!-- Search: stemmers, Chinese words, phonetics, shapes and sets of documents. -->
    <lucene.version>10.6.1</lucene.version>
    <icu.version>79.1</icu.version>
    <commons-codec.version>1.23.0</commons-codec.version>
    <jts.version>1.20.0</jts.version>
    <roaring.version>2.0.0</roaring.version>
    <!-- Verifies the tokens of OpenID Connect. -->
    <nimbus-jose-jwt.version>10.11.2</nimbus-jose-jwt.version>
    <!-- The Kubernetes operator and its client. The SDK needs fabric8 7, because 8 uses Jackson 3; 7.9.1 lacks its generator jars in the registry. -->
    <operator-sdk.version>5.5.0</operator-sdk.version>
    <fabric8.version>7.9.0</fabric8.version>
    <!-- The API of the Kafka Connect source, and the servers of its tests. -->
    <kafka.version>4.4.0</kafka.version>
    <!-- Writes the image and the archives without Docker or dpkg. -->
    <commons-compress.version>1.28.0</commons-compress.version>
    <!-- An S3 server that checks signatures, for tests. -->
    <s3proxy.version>4.4.0</s3proxy.version>
    <!-- What s3proxy's own JSON library needs and Maven would not choose. -->
    <s3proxy.jackson.version>2.23</s3proxy.jackson.version>
    <!-- Coverage-guided fuzzing, profile "fuzz" of snapshot only. -->
    <jazzer.version>0.30.0</jazzer.version>
    <!-- Version 2 wraps lambdas differently, and would rewrite the files that are exempt from such passes. -->
    <google-java-format.version>1.37.0</google-java-format.version>
    <!-- Linters; see .mvn/lint. -->
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>

    <enforcer.plugin.version>3.8.0</enforcer.plugin.version>
    <toolchains.plugin.version>3.3.0</toolchains.plugin.version>
    <resources.plugin.version>3.5.0</resources.plugin.version>
    <compiler.plugin.version>3.16.0</compiler.plugin.version>
    <surefire.plugin.version>3.7.0</surefire.plugin.version>
    <jar.plugin.version>3.5.1</jar.plugin.version>
    <dependency.plugin.version>3.11.0</dependency.plugin.version>
    <helper.plugin.version>3.9.1</helper.plugin.version>
    <shade.plugin.version>3.6.2</shade.plugin.version>
    <exec.plugin.version>3.8.1</exec.plugin.version>
    <protobuf.plugin.version>5.1.14</protobuf.plugin.version>

    <!-- Flags that the tests share with the launcher. -->
    <test.jvm.flags>-Xss8m -XX:+UseCompactObjectHeaders --enable-native-access=ALL-UNNAMED --add-exports=java.management/sun.management=ALL-UNNAMED --add-exports=java.base/jdk.internal.module=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Djava.net.preferIPv4Stack=true</test.jvm.flags>
    <!-- A module whose tests mostly wait may run more at once, or without the optimizing compiler. -->
    <test.forks>2</test.forks>
    <test.jit.flags/>
    <!-- For the unit tier, and for JVMs that only drive a cluster of processes. They end before
         the optimizing compiler has repaid its CPU time. The sizes avoid full collections. -->
    <test.short.flags>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:NewSize=256m -XX:MetaspaceSize=256m -XX:ReservedCodeCacheSize=240m</test.short.flags>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>${awssdk.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Maven may run under JDK 17; compiler and tests use JDK 25 all the same. -->
      <id>other-jdk</id>
      <activation>
        <jdk>!25</jdk>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-toolchains-plugin</artifactId>
            <version>${toolchains.plugin.version}</version>
            <executions>
              <execution>
                <phase>validate</phase>
                <goals>
                  <goal>select-jdk-toolchain</goal>
                </goals>
                <configuration>
                  <version>[25,26)</version>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The launcher builds with -Dmaven.test.skip=true, loads no plugin for tests, and shows no warning. -->
      <id>without-tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <formatter.phase>none</formatter.phase>
        <compiler.warnings>none</compiler.warnings>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <executions>
                <execution>
                  <id>default-test</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- Maven fetches test libraries even if it compiles no test, so modules name them in a profile
         like this one. -->
    <profile>
      <id>with-tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>org.junit.jupiter</groupId>
          <artifactId>junit-jupiter</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>has-tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
        <file>
          <exists>src/test/java</exists>
        </file>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.engramdb</groupId>
          <artifactId>test-support</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- "./engram test" starts the tests and the linters itself, with these class paths.
           Modules copy their libraries in an earlier phase, so tests can start once it is written. -->
      <id>class-paths</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>test-class-path</id>
                <phase>package</phase>
                <goals>
                  <goal>build-classpath</goal>
                </goals>
                <configuration>
                  <outputFile>${project.build.directory}/test.classpath</outputFile>
                </configuration>
              </execution>
              <execution>
                <!-- The runner waits for this step's line in the log. The previous step logs
                     its own before it has closed the file. -->
                <id>module-is-built</id>
                <phase>package</phase>
                <goals>
                  <goal>build-classpath</goal>
                </goals>
                <configuration>
                  <skip>true</skip>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${resources.plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${jar.plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>${dependency.plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>${exec.plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.plugin.version}</version>
          <configuration>
            <forkCount>${test.forks}</forkCount>
            <argLine>${test.jvm.flags} ${test.jit.flags}</argLine>
            <groups>${test.tags}</groups>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <engram.root>${maven.multiModuleProjectDirectory}</engram.root>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <!-- Tests that start the packaged server as processes. Full-size runs set their
               properties with -Dengram.test.NAME=VALUE; see docs/internals/fault-tests.md. -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.plugin.version}</version>
          <configuration>
            <argLine>${test.jvm.flags}</argLine>
            <groups>${test.tags}</groups>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <engram.root>${maven.multiModuleProjectDirectory}</engram.root>
              <engram.target>${project.build.directory}</engram.target>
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
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${compiler.plugin.version}</version>
          <configuration>
            <compilerArgs>
              <arg>-Xlint:${compiler.warnings}</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${protobuf.plugin.version}</version>
          <configuration>
            <protoc>${protobuf.version}</protoc>
            <ignoreProjectDependencies>true</ignoreProjectDependencies>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>generate</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${enforcer.plugin.version}</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Engram needs Maven 3.10 or newer. ./engram up and ./engram test install it.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>formatter</id>
            <inherited>false</inherited>
            <phase>${formatter.phase}</phase>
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
              <outputDirectory>${project.build.directory}/tools</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <!-- The linters run after "package", so the launcher's build does not wait for them. -->
          <execution>
            <id>lint-scripts</id>
            <inherited>false</inherited>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${lint.skip}</skip>
              <executable>${maven.multiModuleProjectDirectory}/.mvn/lint/check.py</executable>
              <arguments>
                <argument>scripts</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <id>lint-java</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${lint.skip}</skip>
              <executable>${maven.multiModuleProjectDirectory}/.mvn/lint/check.py</executable>
              <classpathScope>test</classpathScope>
              <arguments>
                <argument>java</argument>
                <argument>${project.basedir}</argument>
                <classpath/>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <id>check-format</id>
            <inherited>false</inherited>
            <phase>verify</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${lint.skip}</skip>
              <executable>${project.basedir}/.mvn/format</executable>
              <arguments>
                <argument>check</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
