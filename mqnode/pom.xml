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
    <dependency>
      <groupId>org.openjdk.jol</groupId>
      <artifactId>jol-core</artifactId>
      <scope>test</scope>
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
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>prepare-package</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- The module in simulations/ runs these. -->
          <excludes>
            <exclude>**/sim/**</exclude>
          </excludes>
          <!-- Many tests wait for timers. -->
          <forkCount>4</forkCount>
          <!-- The longest are not the last. -->
          <runOrder>reversealphabetical</runOrder>
          <properties>
            <configurationParameters>${test.concurrency}</configurationParameters>
          </properties>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
