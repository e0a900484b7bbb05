<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.mq</groupId>
    <artifactId>mq</artifactId>
    <version>0.13.0</version>
  </parent>

  <artifactId>mq-e2e</artifactId>
  <name>e2e</name>
  <description>The tests that need the built programs.</description>

  <properties>
    <!-- "forbidden" fails the build if a test was skipped, as .ci/run does. -->
    <skipping>allowed</skipping>
    <!-- The build fails if its tests start more JVMs than this. .ci/run sets it. -->
    <jvm.budget>none</jvm.budget>
    <soak.messages>2000000</soak.messages>
    <!-- The module has nothing but tests. -->
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mqctl</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mqctl</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mqnode</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mq-junit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mq-testing</artifactId>
    </dependency>
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mq-client</artifactId>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mq-train</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.pty4j</groupId>
      <artifactId>pty4j</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sqs</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>url-connection-client</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
      <plugin>
        <!-- Failsafe runs all tests of this module, because the programs are packed only after Surefire's phase. -->
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <skip>true</skip>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>${maven-surefire.version}</version>
        <executions>
          <execution>
            <id>end-to-end</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <!--
            Many tests run mqctl inside their JVM, and so in this folder. It would take a report that appears here
            meanwhile for one of the command that it is testing.
          -->
          <reportsDirectory>${maven.multiModuleProjectDirectory}/target/failsafe-reports</reportsDirectory>
          <failIfNoTests>true</failIfNoTests>
          <includes>
            <include>%regex[.*(${tests})\.class]</include>
          </includes>
          <forkCount>${e2e.forks}</forkCount>
          <!-- The nodes do the work; the test JVMs need no second compiler. -->
          <argLine>${test.jvm} ${e2e.compilers}</argLine>
          <properties>
            <configurationParameters>${test.concurrency}</configurationParameters>
          </properties>
          <!-- This order ends with short tests, so that no core idles while the last long one runs. -->
          <runOrder>reversealphabetical</runOrder>
          <trimStackTrace>false</trimStackTrace>
          <systemPropertyVariables>
            <!-- The tests find the launchers there. -->
            <mq.home>${maven.multiModuleProjectDirectory}</mq.home>
            <mq.costs>${test.costs}</mq.costs>
            <mq.soak.messages>${soak.messages}</mq.soak.messages>
            <!-- The runs and logs of a test that has failed are its only evidence. -->
            <junit.jupiter.tempdir.cleanup.mode.default>ON_SUCCESS</junit.jupiter.tempdir.cleanup.mode.default>
          </systemPropertyVariables>
          <environmentVariables>
            <!-- A launcher that saw a source newer than the jars would replace them under the tests. -->
            <MQ_BUILT>${maven.multiModuleProjectDirectory}</MQ_BUILT>
            <MQ_JAVA_OPTS>${e2e.java.options}</MQ_JAVA_OPTS>
            <TEST_JVM>${project.basedir}/${surefire.forkNumber}</TEST_JVM>
          </environmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- Before Failsafe ends a build in which a test has failed. -->
            <id>summary</id>
            <phase>post-integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>java</executable>
              <classpathScope>test</classpathScope>
              <arguments>
                <argument>-XX:+UseSerialGC</argument>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-cp</argument>
                <classpath/>
                <argument>io.mq.testing.Summary</argument>
                <argument>${test.costs}</argument>
                <argument>${maven.build.timestamp}</argument>
                <argument>${skipping}</argument>
                <argument>${jvm.budget}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>e2e</id>
      <dependencies>
        <dependency>
          <groupId>io.mq</groupId>
          <artifactId>mq-dist</artifactId>
          <type>pom</type>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
