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

  <artifactId>mq-simulations</artifactId>
  <packaging>pom</packaging>
  <name>simulations</name>
  <description>Runs mqnode's simulation tests, while the page compiles.</description>

  <dependencies>
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mqnode</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>simulator</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <testClassesDirectory>${project.basedir}/../${output.directory}/test-classes</testClassesDirectory>
              <workingDirectory>${project.basedir}/..</workingDirectory>
              <includes combine.self="override">
                <include>**/sim/**/*Test.java</include>
              </includes>
              <failIfNoTests>true</failIfNoTests>
              <!-- One JVM compiles the simulator once, with both compilers. The tests use all cores. -->
              <forkCount>1</forkCount>
              <!-- With less inlining, the simulator reaches its full speed much sooner. -->
              <argLine>${test.jvm} -XX:FreqInlineSize=50 -XX:InlineSmallCode=1000</argLine>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- mqnode itself runs the tests that -Dtest names. -->
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
  </profiles>
</project>
