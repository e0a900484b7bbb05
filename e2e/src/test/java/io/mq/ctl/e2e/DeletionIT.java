package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** mqctl deletes only what it made. */
class DeletionIT {

  private Tool mqctl;
  private Path mine;
  private Path file;

  @BeforeEach
  void start() throws IOException {
    mqctl = new Tool();
    mine = Files.createDirectory(mqctl.state().resolve("mine")).toRealPath();
    file = Files.writeString(mqctl.state().resolve("c.yaml"), "nodes: [{data: mine}]\n");
  }

  @AfterEach
  void stop() throws IOException {
    mqctl.close();
  }

  private static List<String> names(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(each -> each.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void other_clusters_leave_the_data_alone_and_a_purge_leaves_the_users_files() throws Exception {

    mqctl.run("cluster up --name real -f " + file).done();
    mqctl.run("topic create t").done();
    mqctl.run("put t precious").done();
    mqctl.run("cluster down").done();
    Files.writeString(mine.resolve("after.log"), "mine");
    Files.createSymbolicLink(mine.resolve("link"), mqctl.state());

    mqctl.run("cluster up --temporary -f " + file + "\ntopic create t\n", "run", "-").done();
    Ended second = mqctl.run("cluster up --name second -f " + file);
    assertEquals(2, second.status(), second.toString());
    assertTrue(second.err().contains("the data folder of n1 of cluster real"), second.err());
    try (Tool otherUser = new Tool()) {
      Ended refused = otherUser.run("cluster up -f " + file);
      assertTrue(refused.err().contains("already holds a file"), refused.toString());
    }

    mqctl.run("cluster up --name real").done();
    assertEquals("precious", mqctl.run("get t").done());
    Files.writeString(mine.resolve("refused"), "as a refused node leaves it");
    Ended purged = mqctl.run("cluster down real --purge");
    assertEquals(List.of("after.log", "link"), names(mine));
    assertTrue(purged.err().contains("Removed from " + mine + ": "), purged.toString());
    assertTrue(purged.err().contains("Kept in " + mine + ": after.log"), purged.toString());
  }

  @Test
  void a_wiped_node_does_not_start_as_new_although_its_first_start_timed_out() {
    assertEquals(3, mqctl.run("cluster up -n 1 --timeout 1ms").status());
    mqctl.run("wait leader 2m").done();
    mqctl.run("wipe n1").done();

    Ended started = mqctl.run("start n1");

    assertTrue(started.err().contains("must not start without it"), started.toString());
  }

  @Test
  void a_purge_keeps_the_data_of_another_cluster_that_an_earlier_release_linked() throws Exception {
    mqctl.run("cluster up --name real -f " + file).done();
    mqctl.run("cluster down").done();
    final List<String> before = names(mine);
    mqctl.run("cluster up --name twin -n 1").done();
    mqctl.run("wipe n1 --cluster twin").done();
    Files.createSymbolicLink(mqctl.folder("twin").resolve("n1/data"), mine);

    mqctl.run("cluster down --purge --cluster twin").done();

    assertEquals(before, names(mine));
  }

  @Test
  void nodes_are_recognized_after_a_step_of_the_clock_and_locked_data_stays() throws Exception {
    mqctl.run("cluster up -n 1 --name demo").done();
    Path state = mqctl.folder("demo").resolve("cluster.json");
    Path pid = mqctl.folder("demo").resolve("n1/pid");
    String saved = Files.readString(state);
    Files.delete(pid);

    String stepped = saved.replaceAll("(\"startMillis\" : )[0-9]+", "$1" + 1_000);
    if (saved.contains("startTicks")) { // Other systems do not derive start times from the clock.
      for (String text : List.of(stepped, stepped.replace("startTicks", "unknownBefore"))) {
        Files.writeString(state, text);
        waitFor("the node").untilAsserted(() -> assertEquals(1, mqctl.voters(), text));
      }
    }

    Files.writeString(state, saved.replace("\"pid\"", "\"lost\""));
    Ended refused = mqctl.run("cluster down demo --purge");
    assertEquals(1, refused.status(), refused.toString());
    assertTrue(refused.err().contains("is locked by a running process"), refused.err());
    assertTrue(names(mqctl.folder("demo").resolve("n1/data")).contains("identity"));

    Files.writeString(state, saved);
    mqctl.run("cluster down demo --purge").done();
    assertFalse(Files.exists(mqctl.folder("demo")));
  }

  @Test
  void a_node_rejoins_beside_the_users_files() throws Exception {
    Files.writeString(file, "nodes: [{data: mine}, {}]\n");
    mqctl.run("cluster up -f " + file).done();
    Files.writeString(mine.resolve("notes"), "mine");

    mqctl.run("node rejoin n1").done();

    assertEquals(List.of("n3", "notes", "replaced-n1"), names(mine));
    assertTrue(names(mine.resolve("replaced-n1")).contains("identity"));
    mqctl.run("cluster down --purge").done();
    assertEquals(List.of("notes", "replaced-n1"), names(mine));
  }
}
