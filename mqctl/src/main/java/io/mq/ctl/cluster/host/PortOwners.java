package io.mq.ctl.cluster.host;

import io.mq.ctl.os.sidecar.Sockets;
import io.mq.ctl.support.Excerpt;
import java.util.List;
import java.util.Optional;

/** Finds the process that listens on a port; see {@link Sockets}. */
public final class PortOwners {

  private PortOwners() {}

  /** A process and its command line. */
  public record Owner(long pid, List<String> command) {

    private static final int MAX_LENGTH = 90;

    /** Returns the pid and a shortened command line, such as {@code pid 42 (python3 -m pip)}. */
    public String describe() {
      return "pid "
          + pid
          + " ("
          + Excerpt.of(String.join(" ", withoutJvmOptions()), MAX_LENGTH)
          + ")";
    }

    private List<String> withoutJvmOptions() {
      if (!command.getFirst().endsWith("java")) {
        return command;
      }
      for (int i = 1; i < command.size(); i++) {
        if (List.of("-cp", "-classpath", "--class-path").contains(command.get(i))) {
          i++;
        } else if (!command.get(i).startsWith("-")) {
          return command.subList(i, command.size());
        }
      }
      return command;
    }
  }

  /** Returns the process that listens on a port, if it can be seen. */
  static Optional<Owner> find(int port) {
    return Sockets.listeners(port)
        .findFirst()
        .map(process ->
            new Owner(
                Long.parseLong(process.getFileName().toString()),
                List.of(String.join(" ", Sockets.lines(process.resolve("cmdline"))).split("\0"))));
  }
}
