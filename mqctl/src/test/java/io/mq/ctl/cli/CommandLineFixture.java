package io.mq.ctl.cli;

import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.output.Terminals;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

/** Runs command lines in this JVM, without a cluster. */
abstract class CommandLineFixture {
  @TempDir Path temporary;

  final StringWriter out = new StringWriter();
  final StringWriter err = new StringWriter();

  int mqctl(String... words) {
    return mqctl(InputStream.nullInputStream(), words);
  }

  int mqctl(InputStream in, String... words) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    try (Context context =
        new Context(
            Map.of("XDG_STATE_HOME", temporary.toString()),
            in,
            new PrintWriter(out),
            new PrintWriter(err),
            Terminals.NONE)) {
      return new CommandTree(context).run(List.of(words));
    }
  }

  static InputStream input(String text) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
  }
}
