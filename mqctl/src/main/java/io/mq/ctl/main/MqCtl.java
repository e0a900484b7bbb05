package io.mq.ctl.main;

import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.StandardStream;
import io.mq.ctl.cli.output.Terminals;
import io.mq.ctl.cli.shell.LineLimit;
import io.mq.ctl.support.Threads;
import io.mq.shared.wire.Version;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.net.ProxySelector;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.util.List;

/** The program {@code mqctl}. */
public final class MqCtl {

  private static final Duration CLOSE_TIME = Duration.ofSeconds(3);

  private MqCtl() {}

  public static void main(String[] args) {
    if (args.length == 1 && (args[0].equals("version") || args[0].equals("--version"))) {
      // Answers quickly, without building the command line.
      System.out.println(Version.of("mqctl"));
      return;
    }
    List<String> words;
    try {
      words = Arguments.of(args);
    } catch (CharacterCodingException e) {
      System.err.println(
          "mqctl: an argument is not UTF-8; convert it, and use a locale such as C.UTF-8.");
      System.exit(ExitCode.USAGE.status());
      return;
    }
    ProxySelector.setDefault(new LocalProxyBypass(ProxySelector.getDefault()));
    Terminals terminals = Terminals.detect();
    Context context =
        new Context(
            System.getenv(),
            terminals.in() ? new LineLimit(new FileInputStream(FileDescriptor.in)) : System.in,
            new StandardStream(FileDescriptor.out, terminals.out()),
            new StandardStream(FileDescriptor.err, terminals.err()),
            terminals);
    // Also after Ctrl-C: closes the session, which the cluster would otherwise keep for minutes.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> close(context), "close"));
    System.exit(new CommandTree(context).run(words));
  }

  /** The client waits for puts in flight, which would hold up Ctrl-C until their timeout. */
  private static void close(Context context) {
    Threads.untilInterrupted(() -> Threads.daemon("close", context::close).join(CLOSE_TIME));
  }
}
