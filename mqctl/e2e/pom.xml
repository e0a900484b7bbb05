<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.mq</groupId>
    <artifactId>mq</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>mq-e2e</artifactId>
  <packaging>pom</packaging>
  <name>end to end</name>
  <description>The steps that need both programs: the start-up caches, mqctl's end-to-end tests and the archive.</description>

  <properties>
    <!-- "forbidden" fails the build if a test was skipped, as .ci/run does. -->
    <skipping>allowed</skipping>
    <!-- -Dtrain.skip leaves out the training runs behind the caches for a fast start. -->
    <train.skip>false</train.skip>
    <soak.messages>2000000</soak.messages>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mqctl</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <!-- Only for the order: the training run needs mqnode and an idle machine. -->
      <groupId>io.mq</groupId>
      <artifactId>mq-simulations</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>

    <!-- The libraries of mqctl's tests. -->
    <dependency>
      <groupId>io.javalin</groupId>
      <artifactId>javalin</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.pty4j</groupId>
      <artifactId>pty4j</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sqs</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>url-connection-client</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>${maven-surefire.version}</version>
        <configuration>
          <testClassesDirectory>${project.basedir}/../${output.directory}/test-classes</testClassesDirectory>
          <workingDirectory>${project.basedir}/..</workingDirectory>
          <failIfNoTests>true</failIfNoTests>
          <includes>
            <include>${e2e.tests}</include>
          </includes>
          <argLine>${test.jvm}</argLine>
          <trimStackTrace>false</trimStackTrace>
          <excludedGroups>${tests.left.out}</excludedGroups>
          <systemPropertyVariables>
            <!-- The tests find the launchers there. -->
            <mq.home>${maven.multiModuleProjectDirectory}</mq.home>
            <mq.soak.messages>${soak.messages}</mq.soak.messages>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>end-to-end</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <forkCount>${e2e.forks}</forkCount>
              <!-- The nodes do the work; the test JVMs need no second compiler. -->
              <argLine>${test.jvm} -XX:TieredStopAtLevel=1</argLine>
              <properties>
                <configurationParameters>${test.concurrency}</configurationParameters>
              </properties>
              <!-- The longest tests start first. -->
              <runOrder>alphabetical</runOrder>
              <environmentVariables>
                <MQ_JAVA_OPTS>${e2e.java.options}</MQ_JAVA_OPTS>
              </environmentVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>train</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${maven.multiModuleProjectDirectory}/build/train</executable>
              <skip>${train.skip}</skip>
              <arguments>
                <argument>${maven.multiModuleProjectDirectory}</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <!-- In the last module, after all tests. -->
            <id>skipped</id>
            <phase>verify</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>java</executable>
              <arguments>
                <argument>-XX:+UseSerialGC</argument>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>${maven.multiModuleProjectDirectory}/.ci/Skipped.java</argument>
                <argument>${skipping}</argument>
                <argument>${maven.multiModuleProjectDirectory}</argument>
                <argument>${maven.build.timestamp}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Only to have the playground built before the tests that open it. -->
      <id>page</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.mq</groupId>
          <artifactId>mq-page</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>dist</id>
      <properties>
        <!-- The archive's own Java runtime needs caches of its own. -->
        <train.skip>true</train.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>archive</id>
                <phase>package</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${maven.multiModuleProjectDirectory}/build/dist</executable>
                  <arguments>
                    <argument>${project.version}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
