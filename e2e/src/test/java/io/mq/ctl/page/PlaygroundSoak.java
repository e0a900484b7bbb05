package io.mq.ctl.page;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the playground with the command line for more seeds than {@link PlaygroundIT} does. */
class PlaygroundSoak {

  @BeforeAll
  static void start() throws Exception {
    PlaygroundIT.start();
  }

  @AfterAll
  static void close() throws Exception {
    PlaygroundIT.close();
  }

  @Test
  void a_hundred_seeds_have_the_same_trace_as_on_the_command_line(@TempDir Path folder)
      throws Exception {
    PlaygroundIT.assertSameTraces(100, folder);
  }
}
