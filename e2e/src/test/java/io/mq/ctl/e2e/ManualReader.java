package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Types the commands of the manual into a shell, as a reader who already has two clusters: {@code
 * default} runs, and {@code shop} is stopped. The first is selected, so it gets every command that
 * names no cluster.
 */
public final class ManualReader implements AutoCloseable {

  private static final Pattern ASSIGNMENT = Pattern.compile("(\\w+)=(\\$\\(.*\\)|'.*')");

  private final Tool mqctl = new Tool();
  private final Map<String, Object> belongings;
  private String variables = "";

  /** Creates the reader's clusters, each with a message in the topic that most guides use. */
  public ManualReader() throws IOException {
    try {
      for (String name : List.of("shop", "default")) {
        mqctl.run("cluster up -n 1 --name " + name).done();
        mqctl.run("topic create orders --cluster " + name).done();
        mqctl.run("put orders mine --cluster " + name).done();
      }
      mqctl.run("cluster down shop").done();
      mqctl.run("cluster use default").done();
      belongings = belongings();
    } catch (IOException | AssertionError e) {
      mqctl.close();
      throw e;
    }
  }

  /** Returns the code blocks of a page that have this language. */
  public static List<String> blocks(String page, String language) throws IOException {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(Files.readString(Tool.root().resolve(page)))
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  /** Runs a line that must succeed, and returns its output. Later lines see its variables. */
  public String type(String line) throws IOException, InterruptedException {
    Matcher assignment = ASSIGNMENT.matcher(line);
    if (assignment.matches()) {
      String name = assignment.group(1);
      variables += "%s='%s'\n".formatted(name, paste(line + "; echo \"$" + name + '"'));
      return "";
    }
    if (line.startsWith("export ")) {
      variables += line + "\n";
      return "";
    }
    return paste(line);
  }

  /** Runs lines that must all succeed, and returns their stdout and stderr. */
  public String paste(String lines) throws IOException, InterruptedException {
    return mqctl.shell(Tool.root(), "set -e; exec 2>&1\n" + variables + lines).done();
  }

  /** Checks that the reader's clusters are as they were, and that no other cluster is left. */
  public void assertNothingChanged() throws IOException {
    assertEquals(belongings, belongings());
  }

  private Map<String, Object> belongings() throws IOException {
    Map<String, Object> found = new TreeMap<>();
    try (Stream<Path> clusters = Files.list(mqctl.folder("shop").getParent())) {
      found.put("clusters", clusters.map(Path::getFileName).sorted().toList());
    }
    try (Stream<Path> files = Files.walk(mqctl.folder("shop"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        found.put(file.toString(), Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    found.put("settings and pids", mqctl.written("default").fields());
    for (String look : List.of("cluster use", "topic list", "peek orders", "fault list")) {
      found.put(look, mqctl.look("-o tsv " + look).done());
    }
    return found;
  }

  @Override
  public void close() throws IOException {
    mqctl.close();
  }
}
