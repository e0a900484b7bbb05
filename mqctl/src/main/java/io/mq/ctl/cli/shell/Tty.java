package io.mq.ctl.cli.shell;

import java.io.IOException;
import org.jline.terminal.Attributes;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.InfoCmp.Capability;

/** The terminal of the process, which a shell shares with the commands that it runs. */
public final class Tty implements AutoCloseable {

  private final Terminal terminal;
  private final Attributes original;
  private final boolean owner;

  private Tty(Terminal terminal, Attributes original, boolean owner) {
    this.original = original;
    this.terminal = terminal;
    this.owner = owner;
  }

  /** Opens the terminal. */
  public static Tty open() throws IOException {
    // Otherwise JLine delivers one Ctrl-C twice: as a key and as a signal.
    System.setProperty(TerminalBuilder.PROP_SOFTWARE_SIGNALS, "false");
    // The probe for grapheme clusters would discard all that was typed or pasted so far.
    Terminal terminal =
        TerminalBuilder.builder().system(true).dumb(true).graphemeCluster(false).build();
    return new Tty(terminal, terminal.getAttributes(), true);
  }

  /** Returns the same terminal for another user, whose {@link #close} has no effect. */
  public Tty share() {
    return new Tty(terminal, original, false);
  }

  public Terminal terminal() {
    return terminal;
  }

  /**
   * Does what Ctrl-Z does outside of raw mode: stops this job, and returns when it is continued.
   * Nodes are in other process groups, and keep running.
   */
  public void suspend() {
    Attributes raw = terminal.getAttributes();
    terminal.puts(Capability.keypad_local);
    terminal.flush();
    terminal.setAttributes(original);
    try {
      // The child belongs to the job, so it stops too, and ends only after fg.
      new ProcessBuilder("sh", "-c", "kill -s TSTP 0").start().onExit().join();
    } catch (IOException e) {
      terminal.puts(Capability.bell);
    }
    terminal.setAttributes(raw);
    terminal.puts(Capability.keypad_xmit);
  }

  /** Returns whether the terminal can only print lines. */
  public boolean isDumb() {
    return terminal.getType().startsWith(Terminal.TYPE_DUMB);
  }

  @Override
  public void close() throws IOException {
    if (owner) {
      terminal.close();
    }
  }
}
