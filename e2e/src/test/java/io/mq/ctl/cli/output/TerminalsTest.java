package io.mq.ctl.cli.output;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.pty4j.unix.Pty;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Without /proc, a shell tells which streams are terminals. */
class TerminalsTest {

  @Test
  void pipes_are_no_terminals() {
    assertEquals(Terminals.NONE, Terminals.askShell(new ProcessBuilder()));
  }

  @Test
  void each_stream_is_told_apart() throws IOException {
    Pty terminal = new Pty();
    try {
      ProcessBuilder streams =
          new ProcessBuilder().redirectError(Path.of(terminal.getSlaveName()).toFile());

      assertEquals(new Terminals(false, false, true), Terminals.askShell(streams));
    } finally {
      terminal.close();
    }
  }
}
