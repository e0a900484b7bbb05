package io.mq.ctl.cli.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jline.utils.NonBlocking;
import org.jline.utils.NonBlockingPumpReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class KeyReaderTest {

  private static void assertReads(String... keys) throws IOException {
    try (NonBlockingPumpReader terminal = NonBlocking.nonBlockingPumpReader()) {
      terminal.getWriter().write(String.join("", keys));
      terminal.getWriter().flush();
      KeyReader reader = new KeyReader(terminal);
      for (String key : keys) {
        assertEquals(Optional.of(key), reader.next(60_000));
      }
      assertEquals(Optional.empty(), reader.next(1));
    }
  }

  @Test
  void a_sequence_that_never_ends_is_a_key() throws IOException {
    for (String begun : List.of("\u001b", "\u001b[", "\u001bO", "\u001b[5")) {
      assertReads(begun);
    }
  }

  @Test
  void no_part_of_a_function_key_is_taken_for_quit_or_a_digit() throws IOException {
    assertReads("\u001bOQ", "\u001b[15~", "\u001b[1;5A", "\u001b[[A", "\u001b", "\u001b[A", "k");
    assertReads("\u001b", "q", "\u001b[", "\u0003");
  }
}
