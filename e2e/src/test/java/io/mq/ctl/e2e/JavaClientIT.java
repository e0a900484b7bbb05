package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** mq-client, as a project outside the checkout gets it. */
class JavaClientIT {

  private static final Path BUILT = Tool.root().resolve("client/target");
  private static final Path JAR = BUILT.resolve("mq-client.jar");
  private static final int CLASS_VERSION_OF_JAVA_21 = 65;

  @TempDir private Path folder;
  private final List<Path> links = new ArrayList<>();

  /** JUnit would print a warning for each. */
  @AfterEach
  void deleteLinks() throws IOException {
    for (Path link : links) {
      Files.delete(link);
    }
  }

  @Test
  void the_jar_has_the_whole_api_for_java_21() throws IOException {
    try (JarFile jar = new JarFile(JAR.toFile())) {
      for (String entry :
          Files.readAllLines(Tool.root().resolve("mqctl/src/test/releases/interface.txt"))) {
        if (entry.startsWith("java io.mq.shared.")) {
          String type = entry.substring("java ".length(), entry.indexOf(':'));
          assertNotNull(jar.getEntry(type.replace('.', '/') + ".class"), type);
        }
      }
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (entry.getName().endsWith(".class")) {
          ByteBuffer header = ByteBuffer.wrap(jar.getInputStream(entry).readNBytes(8));
          assertEquals(CLASS_VERSION_OF_JAVA_21, header.getShort(6), entry.getName());
        }
      }
    }
  }

  @Test
  void the_jar_needs_no_class_beyond_its_libraries() throws IOException {
    List<String> libraries = children(BUILT.resolve("lib")).stream().map(Path::toString).toList();
    StringWriter missing = new StringWriter();
    PrintWriter out = new PrintWriter(missing, true);

    int status =
        ToolProvider.findFirst("jdeps")
            .orElseThrow()
            .run(
                out,
                out,
                "--missing-deps",
                "--no-recursive",
                "--multi-release=21",
                "--class-path=" + String.join(":", libraries),
                JAR.toString());

    assertEquals("", missing.toString(), "add the sources to client/pom.xml");
    assertEquals(0, status);
  }

  /** Maven runs offline, so it gets the versions of plugins and of Kotlin that this build has. */
  @Test
  void the_project_of_the_page_puts_and_gets_a_message() throws Exception {
    String page = Files.readString(Tool.root().resolve("docs/queue/java-client.md"));
    String build = Files.readString(Tool.root().resolve("pom.xml"));
    Path sources = Files.createDirectories(folder.resolve("src/main/java"));
    Files.writeString(sources.resolve("Orders.java"), find(page, "```java\n(.*?)```"));
    String kotlin =
        """
        <dependencyManagement><dependencies><dependency>
          <groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-stdlib</artifactId>
          <version>%s</version>
        </dependency></dependencies></dependencyManagement>
        """
            .formatted(version(build, "kotlin"));
    Path pom = folder.resolve("pom.xml");
    Files.writeString(
        pom, find(page, "```xml\n(.*?)```").replace("</project>", kotlin + "</project>"));

    try (Tool tool = new Tool(Map.of("MAVEN_OPTS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1"))) {
      Tool.Ended built =
          tool.runProgram(
              RequiredProgram.find("mvn"),
              "--batch-mode",
              "--offline",
              "--file=" + pom,
              "-Dmaven.repo.local=" + repositoryWithClient(find(build, "<version>(.*?)<")),
              "-Dmaven.compiler.fork",
              "-Dmaven.compiler.executable=" + jdk("javac"),
              "-Dmaven.compiler.release=21",
              goal(build, "maven-compiler-plugin", "compile"),
              goal(build, "maven-dependency-plugin", "copy-dependencies"));
      assertEquals(0, built.status(), built.toString());
      tool.run("cluster up -n 1").done();

      Tool.Ended ended =
          tool.runProgram(
              jdk("java"),
              "-cp",
              folder + "/target/classes:" + folder + "/target/dependency/*",
              "Orders",
              tool.clientUrls("default").getFirst());

      assertEquals("first order", ended.done());
    }
    assertEquals(
        List.of(
            "annotations", "jackson-core", "kotlin-stdlib", "mq-client", "okhttp-jvm", "okio-jvm"),
        children(folder.resolve("target/dependency")).stream()
            .map(jar -> jar.getFileName().toString().replaceFirst("-\\d.*", ""))
            .toList());
  }

  /** Returns a repository with the files of the archive, and links to all else in the real one. */
  private Path repositoryWithClient(String version) throws Exception {
    Path junit = Path.of(Test.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path real = junit.resolve("../../../../../..").normalize();
    Path own = folder.resolve("repository");
    Path client = Files.createDirectories(own.resolve("io/mq/mq-client").resolve(version));
    Files.copy(JAR, client.resolve("mq-client-" + version + ".jar"));
    Files.copy(BUILT.resolve("mq-client.pom"), client.resolve("mq-client-" + version + ".pom"));
    for (Path parent : List.of(real, real.resolve("io"))) {
      for (Path group : children(parent)) {
        Path link = own.resolve(real.relativize(group));
        if (!Files.exists(link)) {
          links.add(Files.createSymbolicLink(link, group));
        }
      }
    }
    return own;
  }

  private static List<Path> children(Path parent) throws IOException {
    try (Stream<Path> files = Files.list(parent)) {
      return files.sorted().toList();
    }
  }

  private static Path jdk(String program) {
    return Path.of(System.getProperty("java.home"), "bin", program);
  }

  private static String goal(String build, String plugin, String goal) {
    return "org.apache.maven.plugins:" + plugin + ":" + version(build, plugin) + ":" + goal;
  }

  private static String version(String build, String name) {
    return find(build, "<" + name + "\\.version>(.*?)<");
  }

  private static String find(String text, String pattern) {
    Matcher found = Pattern.compile(pattern, Pattern.DOTALL).matcher(text);
    assertTrue(found.find(), pattern);
    return found.group(1);
  }
}
