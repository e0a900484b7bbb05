<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.mq</groupId>
  <artifactId>mq</artifactId>
  <version>0.13.0</version>
  <packaging>pom</packaging>
  <name>mq</name>
  <description>A durable FIFO message queue replicated by Raft, and the tool that runs and tests it.</description>

  <!-- Two modules are built at a time (.mvn/maven.config). Maven would warn that the toolchains plugin is not marked
       as thread-safe (.mvn/jvm.config). It writes its cache in this module, before any other starts.
       That file also hides the warning for each library that a build copies again. -->
  <modules>
    <module>build/testing</module>
    <module>shared</module>
    <module>build/picocli</module>
    <module>junit</module>
    <module>mqctl</module>
    <module>mqnode</module>
    <module>client</module>
    <module>build/train</module>
    <module>e2e</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>

    <!-- Libraries. slf4j follows what Javalin is built against. -->
    <archunit.version>1.5.1</archunit.version>
    <awaitility.version>4.4.1</awaitility.version>
    <awssdk.version>2.61.10</awssdk.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jackson.version>3.3.1</jackson.version>
    <javalin.version>7.3.0</javalin.version>
    <jline.version>4.7.1</jline.version>
    <jol.version>0.17</jol.version>
    <junit.version>5.14.5</junit.version>
    <kotlin.version>2.5.0</kotlin.version>
    <okhttp.version>5.5.1</okhttp.version>
    <picocli.version>4.7.7</picocli.version>
    <prometheus.version>1.10.0</prometheus.version>
    <pty4j.version>0.14.0</pty4j.version>
    <slf4j.version>2.0.20</slf4j.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <source-sans.version>5.2.5</source-sans.version>
    <teavm.version>0.16.0</teavm.version>

    <!-- Build tools. -->
    <errorprone.version>2.54.0</errorprone.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <jib-maven-plugin.version>3.5.4</jib-maven-plugin.version>
    <license-maven-plugin.version>2.11.1</license-maven-plugin.version>
    <maven-clean-plugin.version>3.5.0</maven-clean-plugin.version>
    <maven-compiler-plugin.version>3.16.0</maven-compiler-plugin.version>
    <maven-dependency-plugin.version>3.11.0</maven-dependency-plugin.version>
    <maven-deploy-plugin.version>3.2.0</maven-deploy-plugin.version>
    <maven-enforcer-plugin.version>3.8.0</maven-enforcer-plugin.version>
    <maven-install-plugin.version>3.2.0</maven-install-plugin.version>
    <maven-jar-plugin.version>3.5.1</maven-jar-plugin.version>
    <maven-resources-plugin.version>3.5.0</maven-resources-plugin.version>
    <maven-site-plugin.version>3.22.0</maven-site-plugin.version>
    <maven-surefire.version>3.7.0</maven-surefire.version>
    <maven-toolchains-plugin.version>3.3.0</maven-toolchains-plugin.version>
    <exec-maven-plugin.version>3.8.1</exec-maven-plugin.version>

    <!-- Where a module's jar and its libraries go. -->
    <product.directory>${project.basedir}/target</product.directory>

    <!-- Which files build/lint checks: "changed" or "all". "format" rewrites them (see .ci/format). -->
    <lint>changed</lint>
    <!-- Which kinds of tests run, by the end of their classes' names: Test, IT or Soak. -->
    <tests>Test</tests>
    <!-- Where build/testing records what each class of tests has cost. -->
    <test.costs>${maven.multiModuleProjectDirectory}/target/test-costs</test.costs>
    <!-- End-to-end tests often wait, so more run at a time than there are cores. Three JVMs keep two cores busy. More would
         only slow each node down, toward the time limits of the product. -->
    <e2e.forks>3</e2e.forks>
    <!-- Most of their nodes run for seconds: too short for the second compiler. The first one still takes almost a third of their
         processor time, so it inlines only trivial methods, and the one without which SHA-256 takes twice as long: each search
         hashes for a second or two. It also waits until a method is hot, and does not compile what was hot in the training run.
         A start-up cache at a fixed address needs no relocation. -->
    <e2e.java.options>-XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=6 -XX:CompileCommand=quiet -XX:CompileCommand=inline,java.lang.Integer::rotateRight -XX:CompileThresholdScaling=4 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining -XX:ArchiveRelocationMode=0</e2e.java.options>
    <e2e.compilers>-XX:TieredStopAtLevel=1</e2e.compilers>
    <test.jvm>-XX:+UseSerialGC --enable-native-access=ALL-UNNAMED</test.jvm>
    <!-- With less inlining, the second compiler brings a test to its full speed much sooner. -->
    <both.compilers>-XX:FreqInlineSize=50 -XX:InlineSmallCode=1000</both.compilers>
    <!-- The second compiler pays only with the long tests. -->
    <unit.compilers>-XX:TieredStopAtLevel=1</unit.compilers>
    <!-- Each JVM loads and compiles the program again, and two modules are tested at a time. -->
    <unit.forks>2</unit.forks>
    <!-- Tests that mostly wait are marked CONCURRENT and run beside the others of their class. -->
    <test.concurrency>
      junit.jupiter.execution.parallel.enabled = true
      junit.jupiter.execution.parallel.config.strategy = fixed
      junit.jupiter.execution.parallel.config.fixed.parallelism = 2
      junit.jupiter.execution.parallel.config.fixed.max-pool-size = 2
    </test.concurrency>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.mq</groupId>
        <artifactId>mq-shared</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.mq</groupId>
        <artifactId>mq-junit</artifactId>
        <version>${project.version}</version>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>io.mq</groupId>
        <artifactId>mq-testing</artifactId>
        <version>${project.version}</version>
        <scope>test</scope>
      </dependency>
      <!-- These four decide the order of the modules, and add nothing to a class path. -->
      <dependency>
        <groupId>io.mq</groupId>
        <artifactId>mq-client</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
        <scope>test</scope>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.mq</groupId>
        <artifactId>mqnode</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
        <scope>test</scope>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.mq</groupId>
        <artifactId>mq-page</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
        <scope>test</scope>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.mq</groupId>
        <artifactId>mq-dist</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
        <scope>test</scope>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>

      <dependency>
        <groupId>tools.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.squareup.okhttp3</groupId>
        <artifactId>okhttp-jvm</artifactId>
        <version>${okhttp.version}</version>
      </dependency>
      <dependency>
        <groupId>com.squareup.okhttp3</groupId>
        <artifactId>okhttp-tls</artifactId>
        <version>${okhttp.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bc-jdk18on-bom</artifactId>
        <version>${bouncycastle.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.mq</groupId>
        <artifactId>mq-picocli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.javalin</groupId>
        <artifactId>javalin</artifactId>
        <version>${javalin.version}</version>
        <exclusions>
          <exclusion>
            <!-- Looks for annotations in web applications, of which there are none; with what it
                 brings it is a third of all jars, and each start opens every jar. -->
            <groupId>org.eclipse.jetty.ee10</groupId>
            <artifactId>jetty-ee10-annotations</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-core</artifactId>
        <version>${prometheus.version}</version>
        <exclusions>
          <exclusion>
            <!-- Links samples to traces, of which there are none. -->
            <groupId>io.prometheus</groupId>
            <artifactId>prometheus-metrics-tracer-initializer</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <!-- OkHttp and Javalin ask for older ones, which vulnerability scanners flag. -->
        <groupId>org.jetbrains.kotlin</groupId>
        <artifactId>kotlin-stdlib</artifactId>
        <version>${kotlin.version}</version>
      </dependency>
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>${snakeyaml.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jetbrains.pty4j</groupId>
        <artifactId>pty4j</artifactId>
        <version>${pty4j.version}</version>
        <exclusions>
          <exclusion>
            <!-- Would replace the older version that mqctl ships with Kotlin. -->
            <groupId>org.jetbrains</groupId>
            <artifactId>annotations</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline-reader</artifactId>
        <version>${jline.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline-terminal-ffm</artifactId>
        <version>${jline.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-simple</artifactId>
        <version>${slf4j.version}</version>
      </dependency>

      <dependency>
        <!-- The judge of the SQS API. Its other HTTP clients are not needed. -->
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sqs</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>url-connection-client</artifactId>
        <version>${awssdk.version}</version>
      </dependency>

      <dependency>
        <groupId>org.openjdk.jol</groupId>
        <artifactId>jol-core</artifactId>
        <version>${jol.version}</version>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <version>${awaitility.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <version>${archunit.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>${maven-clean-plugin.version}</version>
          <executions>
            <execution>
              <!-- After an update, a class path such as lib/* must not find the jars of the version before. -->
              <id>other-versions</id>
              <phase>none</phase>
              <goals>
                <goal>clean</goal>
              </goals>
              <configuration>
                <excludeDefaultDirectories>true</excludeDefaultDirectories>
                <filesets>
                  <fileset>
                    <directory>${product.directory}/lib</directory>
                    <includes>
                      <include>mq-*.jar</include>
                    </includes>
                    <excludes>
                      <exclude>*-${project.version}.jar</exclude>
                    </excludes>
                  </fileset>
                </filesets>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>${maven-deploy-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>${maven-install-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${maven-resources-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>${maven-site-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${maven-compiler-plugin.version}</version>
          <configuration>
            <parameters>true</parameters>
            <proc>none</proc>
            <!-- Forked, so that the JVM that runs javac takes these flags. They halve its time. -->
            <fork>true</fork>
            <compilerArgs>
              <arg>-J-XX:+UseSerialGC</arg>
              <!-- The second compiler would cost more processor time than it saves. -->
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <!-- javac starts with 8 MiB, and would spend a sixth of its time growing its heap. -->
              <arg>-J-Xms768m</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${maven-jar-plugin.version}</version>
          <configuration>
            <outputDirectory>${product.directory}</outputDirectory>
            <archive>
              <addMavenDescriptor>false</addMavenDescriptor>
              <manifest>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${maven-surefire.version}</version>
          <configuration>
            <includes>
              <include>%regex[.*(${tests})\.class]</include>
            </includes>
            <forkCount>${unit.forks}</forkCount>
            <argLine>${test.jvm} ${unit.compilers}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <!-- Many tests provoke errors, whose stack traces would hide a real failure. -->
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <systemPropertyVariables>
              <mq.costs>${test.costs}</mq.costs>
            </systemPropertyVariables>
            <environmentVariables>
              <TEST_JVM>${project.basedir}/${surefire.forkNumber}</TEST_JVM>
            </environmentVariables>
            <properties>
              <configurationParameters>${test.concurrency}</configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>${maven-dependency-plugin.version}</version>
          <executions>
            <execution>
              <!-- Both programs run it before their jar is written, so that a jar has all it needs. -->
              <id>libraries</id>
              <phase>none</phase>
              <goals>
                <goal>copy-dependencies</goal>
              </goals>
              <configuration>
                <includeScope>runtime</includeScope>
                <outputDirectory>${product.directory}/lib</outputDirectory>
                <overWriteReleases>true</overWriteReleases>
                <overWriteSnapshots>true</overWriteSnapshots>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>${exec-maven-plugin.version}</version>
          <executions>
            <execution>
              <!-- Both programs run it. In shared, each commit would make Maven compile all modules again. -->
              <id>commit</id>
              <phase>none</phase>
              <goals>
                <goal>exec</goal>
              </goals>
              <configuration>
                <executable>${maven.multiModuleProjectDirectory}/scripts/record-commit</executable>
                <arguments>
                  <argument>${project.build.outputDirectory}/io/mq/commit.txt</argument>
                </arguments>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-toolchains-plugin</artifactId>
          <version>${maven-toolchains-plugin.version}</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${maven-enforcer-plugin.version}</version>
        <!-- All other modules wait for this one, so one check is enough. -->
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>maven</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>mq cannot be built with Maven ${maven.version}; install Maven 3.10 or later.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Finds a JDK 25 by itself, whichever JDK runs Maven. -->
        <artifactId>maven-toolchains-plugin</artifactId>
        <executions>
          <execution>
            <id>jdk</id>
            <phase>validate</phase>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[25,)</version>
              <!-- Also when Maven's own JDK fits: exec:exec would take another java from PATH. -->
              <useJdk>Never</useJdk>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>e2e</id>
      <modules>
        <module>mqnode/page</module>
        <module>build/dist</module>
      </modules>
      <properties>
        <tests>Test|IT</tests>
        <unit.compilers>${both.compilers}</unit.compilers>
      </properties>
    </profile>
    <profile>
      <!-- Use it as -Pe2e,soak. Soak tests may measure time, so they run alone, with the nodes as users run them. -->
      <id>soak</id>
      <properties>
        <tests>Soak</tests>
        <e2e.forks>1</e2e.forks>
        <e2e.compilers/>
        <e2e.java.options/>
        <unit.forks>1</unit.forks>
      </properties>
    </profile>
    <profile>
      <!-- mvn -Pdist package: one archive that needs no JDK. No test can stop an installation. -->
      <id>dist</id>
      <modules>
        <module>mqnode/page</module>
        <module>build/dist</module>
      </modules>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>
    <profile>
      <!-- The playground takes 20 seconds to build, so only -Dpage and the profiles above include it. -->
      <id>page</id>
      <activation>
        <property>
          <name>page</name>
        </property>
      </activation>
      <modules>
        <module>mqnode/page</module>
      </modules>
    </profile>
    <profile>
      <!-- -Dquick leaves out the linters, for inner loops and a launcher's first build. -->
      <id>checked</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <modules>
        <module>build/lint</module>
      </modules>
    </profile>
    <profile>
      <!-- -Dquick=test leaves the tests in. -->
      <id>quick-without-tests</id>
      <activation>
        <property>
          <name>quick</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>
  </profiles>
</project>
