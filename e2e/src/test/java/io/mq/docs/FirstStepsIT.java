package io.mq.docs;

import static io.mq.ctl.e2e.ManualReader.blocks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.ManualReader;
import io.mq.ctl.e2e.TerminalReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the first pages of the manual as a reader who has clusters already. */
class FirstStepsIT {

  @TempDir private Path folder;

  @Test
  void a_reader_who_has_clusters_already_loses_no_message() throws Exception {
    try (TerminalReader reader = new TerminalReader()) {
      List<String> clusters = List.of("shop", "default");
      for (String name : clusters) {
        reader.run("cluster up --name " + name + (name.equals("shop") ? " -n 1" : " -n 5"));
        reader.run("topic create orders --cluster " + name);
        reader.run("put orders mine --cluster " + name);
      }
      reader.run("cluster down shop");

      ReadmeTourTest.takeTheTour(reader, folder);

      for (String name : clusters) {
        reader.run("cluster up --name " + name);
        assertEquals("mine", reader.run("get orders -n 9 --cluster " + name));
      }
    }
  }

  @Test
  void the_message_of_the_tutorials_first_chapter_survives() throws Exception {
    try (ManualReader reader = new ManualReader()) {
      String printed = reader.paste(blocks("docs/start/tutorial.md", "sh").getFirst());

      assertTrue(printed.lines().anyMatch("first order"::equals), printed);
      reader.assertNothingChanged();
    }
  }

  @Test
  void the_scripts_in_the_manual_pass() throws Exception {
    List<String> scripts = blocks("docs/start/scripts.md", "mq");
    assertEquals(3, scripts.size());
    try (ManualReader reader = new ManualReader()) {
      for (String script : scripts) {
        reader.type("mqctl run '" + Files.writeString(folder.resolve("script.mq"), script) + "'");
      }
      reader.assertNothingChanged();
    }
  }
}
