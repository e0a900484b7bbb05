package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.os.sidecar.NodeStart;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records how a node exited, unless mqctl stopped it. Each start recreates the file, and the parent
 * of the node writes the exit code to it. mqctl deletes it before it stops the node, and the parent
 * keeps it open from the start, so a deliberate end can leave no record.
 */
public record ExitFile(ClusterFolder folder, NodeId node) {

  private static final int LAST_LINES = 1_000;
  private static final int MAX_EXITS = 1_000;

  /** What {@code container.sh} appends: the time, the size of the log, the code, and the policy. */
  private static final Pattern OF_CONTAINER =
      Pattern.compile("([0-9]{1,12})[.,]([0-9]{3}) ([0-9]{1,18}) ([0-9]{1,3}) (restarts|stays)");

  /**
   * An end of a node's program.
   *
   * @param atMillis since the epoch. Without a code, it is the time of the start
   * @param code empty if no parent has seen it, as for mqnode
   * @param isRestarted whether the policy of its container has started it again
   * @param logStart where the output of this start begins in the node's log, or less
   * @param logSize of the node's log by then, or more
   */
  public record End(
      long atMillis, OptionalInt code, boolean isRestarted, long logStart, long logSize) {

    /** Returns what the program printed last. An error of an earlier start is not its cause. */
    public List<String> lastLines(NodeLog log) {
      return log.tail(logStart, logSize, LAST_LINES + 1).stream()
          .filter(line -> !line.isBlank() && !line.startsWith("mqctl: "))
          .toList();
    }
  }

  private Path path() {
    return folder.nodeFolder(node).resolve(NodeStart.EXIT_FILE);
  }

  private Path logStartFile() {
    return folder.nodeFolder(node).resolve("log-start");
  }

  /** Returns the size of the log at the last start; 0 if an earlier release has made that start. */
  private long logStart() throws IOException {
    String text = Files.exists(logStartFile()) ? Files.readString(logStartFile()) : "";
    long start = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    // The user may have emptied the log.
    return start <= logSize() ? start : 0;
  }

  private long logSize() {
    return new NodeLog(folder.logFile(node)).size();
  }

  /** Is called before a start. */
  void create() {
    ClusterFolder.writePrivately(path(), "");
    ClusterFolder.writePrivately(logStartFile(), Long.toString(logSize()));
  }

  /** Returns true if mqctl has started the node, and has not ended it since. */
  public boolean exists() {
    return Files.exists(path());
  }

  /** Is called before mqctl ends a node that runs. */
  public void delete() {
    ClusterFolder.deleteFile(path());
  }

  /**
   * Returns the ends that mqctl has not caused, oldest first: the latest ones of a container, and
   * otherwise that of the last start.
   */
  public List<End> read(ClusterState state) {
    try {
      if (Containers.of(state, node).isPresent()) {
        List<End> ends = ofContainer(new Containers(folder, state).own(node).resolve("exits"));
        // After a start that mqctl has ended, an earlier exit is no longer why the node is down.
        return exists() ? ends : ends.stream().filter(End::isRestarted).toList();
      }
      String code = Files.readString(path()).strip();
      long millis = Files.getLastModifiedTime(path()).toMillis();
      if (code.matches("[0-9]{1,3}")) {
        return List.of(
            new End(
                millis, OptionalInt.of(Integer.parseInt(code)), false, logStart(), Long.MAX_VALUE));
      }
      return state.kind().isMqnode()
              && LocalHost.stateOf(state.node(node).process()) == RunState.DOWN
          ? List.of(new End(millis, OptionalInt.empty(), false, logStart(), Long.MAX_VALUE))
          : List.of();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot tell how " + Containers.nameOf(state, node) + " has ended: " + e + ".");
    }
  }

  private List<End> ofContainer(Path file) throws IOException {
    List<End> ends = new ArrayList<>();
    long started = logStart();
    for (String text : new NodeLog(file).tail(0, MAX_EXITS)) {
      Matcher line = OF_CONTAINER.matcher(text);
      if (line.matches()) {
        long size = Long.parseLong(line.group(3));
        // A restart by the container's own policy does not pass through mqctl.
        long previous = ends.isEmpty() ? 0 : ends.getLast().logSize();
        ends.add(
            new End(
                Long.parseLong(line.group(1) + line.group(2)),
                OptionalInt.of(Integer.parseInt(line.group(4))),
                line.group(5).equals("restarts"),
                Math.max(previous < size ? previous : 0, started < size ? started : 0),
                size));
      }
    }
    return ends;
  }
}
