<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.mq</groupId>
    <artifactId>mq</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>mqnode</artifactId>
  <name>mqnode</name>
  <description>The daemon: one replica of the queue.</description>

  <properties>
    <main.class>io.mq.node.main.MqNode</main.class>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mq-shared</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.javalin</groupId>
      <artifactId>javalin</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>mqnode</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- Nodes with a planted bug each; the end-to-end tests run them as processes. -->
            <id>mutants</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <classifier>mutants</classifier>
              <includes>
                <include>io/mq/node/main/MutantNode*</include>
                <include>io/mq/node/main/NodeMutants*</include>
                <include>io/mq/node/main/NextVersionNode*</include>
                <include>io/mq/node/main/CorruptingLinks*</include>
                <include>io/mq/node/main/LateLog*</include>
                <include>io/mq/node/raft/Mutants*</include>
              </includes>
              <archive>
                <manifest>
                  <mainClass>io.mq.node.main.MutantNode</mainClass>
                  <addClasspath>false</addClasspath>
                </manifest>
              </archive>
            </configuration>
          </execution>
        </executions>
        <configuration>
          <archive>
            <!-- The jar names its libraries itself, so their order never changes. -->
            <manifest>
              <mainClass>${main.class}</mainClass>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib/</classpathPrefix>
              <useUniqueVersions>false</useUniqueVersions>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>prepare-package</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The tests of the simulator share one JVM, which compiles it once, with both compilers. They
           use all cores by themselves. Not with -Dtest, which would run the tests twice. -->
      <id>simulator-apart</id>
      <activation>
        <property>
          <name>!test</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <configuration>
                  <excludes>
                    <exclude>**/sim/**</exclude>
                  </excludes>
                  <!-- The longest are not the last. -->
                  <runOrder>reversealphabetical</runOrder>
                  <properties>
                    <configurationParameters>${test.concurrency}</configurationParameters>
                  </properties>
                </configuration>
              </execution>
              <execution>
                <id>simulator</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <includes combine.self="override">
                    <include>**/sim/**/*Test.java</include>
                  </includes>
                  <forkCount>1</forkCount>
                  <!-- With less inlining, the simulator reaches its full speed much sooner. -->
                  <argLine>${test.jvm} -XX:FreqInlineSize=50 -XX:InlineSmallCode=1000</argLine>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
