package io.mq.ctl.cli.output;

import io.mq.ctl.support.ExternalCommand;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntSupplier;

/** Whether stdin, stdout and stderr are terminals. */
public record Terminals(boolean in, boolean out, boolean err) {

  public static final Terminals NONE = new Terminals(false, false, false);

  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  /** Detects terminals without loading a terminal library, which would be slow. */
  public static Terminals detect() {
    return Files.exists(DESCRIPTORS)
        ? new Terminals(isTerminal(0), isTerminal(1), isTerminal(2))
        : askShell(new ProcessBuilder().inheritIO());
  }

  /** Java itself only tells whether both stdin and stdout are terminals. */
  static Terminals askShell(ProcessBuilder streams) {
    String script =
        "s=0; for d in 2 1 0; do s=$((s * 2)); [ -t $d ] && s=$((s + 1)); done; exit $((s + 64))";
    try {
      int bits =
          ExternalCommand.ask(streams.command("/bin/sh", "-c", script)).exitCode().orElse(0) - 64;
      return bits >> 3 == 0
          ? new Terminals((bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0)
          : NONE;
    } catch (IOException e) {
      return NONE;
    }
  }

  /**
   * Returns a function for the width of the terminal on stdout, or no limit if it has none. Asking
   * takes a process, so the function asks only at its first call.
   */
  public static IntSupplier columns() {
    return columns(1);
  }

  /** Like {@link #columns()}, for stdout (1) or stderr (2). */
  static IntSupplier columns(int descriptor) {
    return new IntSupplier() {
      private int columns;

      @Override
      public int getAsInt() {
        columns = columns == 0 ? askColumns(descriptor) : columns;
        return columns;
      }
    };
  }

  private static int askColumns(int descriptor) {
    try {
      // The answer comes on the other one of the two.
      String script =
          "exec stty size <&" + descriptor + (descriptor == 1 ? " >&2" : " 2>/dev/null");
      ProcessBuilder stty = new ProcessBuilder("/bin/sh", "-c", script);
      String size =
          descriptor == 1
              ? ExternalCommand.ask(stty.redirectOutput(Redirect.INHERIT)).errors().strip()
              : ExternalCommand.ask(stty.redirectError(Redirect.INHERIT)).output().strip();
      return size.matches("[0-9]+ [1-9][0-9]{0,4}")
          ? Integer.parseInt(size.substring(size.indexOf(' ') + 1))
          : Integer.MAX_VALUE;
    } catch (IOException e) {
      return Integer.MAX_VALUE;
    }
  }

  private static boolean isTerminal(int descriptor) {
    try {
      String target = Files.readSymbolicLink(DESCRIPTORS.resolve("" + descriptor)).toString();
      return target.startsWith("/dev/pts/")
          || target.startsWith("/dev/tty")
          || target.equals("/dev/console");
    } catch (IOException e) {
      return false;
    }
  }
}
