package io.mq.docs;

import static io.mq.docs.ExampleFolder.TUTORIAL;
import static io.mq.docs.ExampleFolder.find;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.words.report.JunitXml;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Types the commands of the README and the tutorial unchanged, so their bugs show by chance. */
class TutorialSoak {

  @TempDir Path folder;

  @Test
  void the_tutorial_convicts_the_shop_shrinks_the_run_and_acquits_the_fix() throws Exception {
    ExampleFolder shop = ExampleFolder.orders(folder);
    List<String> commands = find(TUTORIAL, "(?m)^\\$ (.*)");
    assertEquals(3, commands.size());

    shop.run(4, commands.get(0));
    String log = Files.readString(folder.resolve("runs/latest/logs/n1.log"));
    assertTrue(log.contains("failed: TimeoutError"), log);

    String shrunk = shop.run(0, commands.get(1));
    assertTrue(shrunk.matches("(?s).*FAULTS LEFT +1\n.*"), shrunk);

    shop.run(0, commands.get(2));
    assertEquals(
        Collections.nCopies(10, "pass"), JunitXml.results(folder.resolve("runs/junit.xml")));
  }

  @Test
  void the_short_search_of_the_tutorial_convicts_the_shop() throws Exception {
    String output = ExampleFolder.orders(folder).run(4, ExampleFolder.searchCommand());

    assertTrue(output.contains("charged twice"), output);
  }

  @Test
  void the_command_of_the_readme_convicts_the_registers() throws Exception {
    String output = ExampleFolder.registers(folder).run(4, ExampleFolder.registersCommand());

    assertTrue(output.contains("VIOLATION A read missed an earlier write"), output);
  }
}
