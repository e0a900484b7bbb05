package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/**
 * Nothing disappears from the interface by accident. With {@code -Dinterface.add=true}, adds what
 * is new to the list; it never removes an entry.
 */
class InterfaceIT {

  private static final Path LIST = Tool.root().resolve("mqctl/src/test/releases/interface.txt");

  @Test
  void every_entry_of_the_list_still_exists(@TempDir Path folder) throws Exception {
    SortedSet<String> found = new TreeSet<>();
    try (DeclaredInterface declared = new DeclaredInterface(found)) {
      declared.addCommands();
      declared.addRoutes(folder);
      declared.addErrors();
      declared.addPeerFields();
      declared.addInputFields();
      declared.addJavaApi();
    }
    try (Tool mqctl = new Tool()) {
      // A reading that the node has not answered in time would lack its fields.
      ObservedInterface.Commands answered =
          words -> words.contains(" chaos ") ? mqctl.run(words) : mqctl.look(words);
      new ObservedInterface(mqctl, found).add(answered, Tool.root().resolve("mqnode/bin/mqnode"));
    }

    List<String> gone = new ArrayList<>(Files.readAllLines(LIST));
    gone.removeAll(found);
    assertEquals(
        "",
        String.join("\n", gone),
        "keep these, or delete them from the list and give the upgrade step in the changelog");
    if (Boolean.getBoolean("interface.add")) {
      Files.write(LIST, found);
    }
  }

  @Test
  @Execution(CONCURRENT)
  void the_example_of_the_java_client_compiles_and_runs() throws Exception {
    String page = Files.readString(Tool.root().resolve("docs/queue/java-client.md"));
    try (Tool mqctl = new Tool()) {
      Files.writeString(mqctl.state().resolve("Orders.java"), page.split("```(java)?\n")[1]);
      mqctl.run("cluster up -n 1").done();

      Tool.Ended ended =
          mqctl.runProgram(
              Path.of(System.getProperty("java.home"), "bin/java"),
              "-cp",
              Tool.root() + "/mqctl/target/lib/*",
              "Orders.java",
              mqctl.clientUrls("default").getFirst());

      assertEquals("first order", ended.done());
    }
  }
}
