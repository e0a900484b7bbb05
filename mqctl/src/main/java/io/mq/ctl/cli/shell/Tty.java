package io.mq.ctl.cli.shell;

import java.io.IOException;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/** The terminal of the process, which a shell shares with the commands that it runs. */
public final class Tty implements AutoCloseable {

  private final Terminal terminal;
  private final boolean owner;

  private Tty(Terminal terminal, boolean owner) {
    this.terminal = terminal;
    this.owner = owner;
  }

  /** Opens the terminal. */
  public static Tty open() throws IOException {
    // Otherwise JLine delivers one Ctrl-C twice: as a key and as a signal.
    System.setProperty(TerminalBuilder.PROP_SOFTWARE_SIGNALS, "false");
    // The probe for grapheme clusters would discard all that was typed or pasted so far.
    return new Tty(
        TerminalBuilder.builder().system(true).dumb(true).graphemeCluster(false).build(), true);
  }

  /** Returns the same terminal for another user, whose {@link #close} has no effect. */
  public Tty share() {
    return new Tty(terminal, false);
  }

  public Terminal terminal() {
    return terminal;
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
