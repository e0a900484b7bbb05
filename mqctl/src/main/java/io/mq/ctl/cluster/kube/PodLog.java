package io.mq.ctl.cluster.kube;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.concurrent.TimeUnit;

/**
 * Appends a pod's new output to a local file, which so outlives the pod. The file {@code log-until}
 * next to it has the time of the last line. For one thread.
 */
public final class PodLog {

  private static final long FETCH_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int MAX_LINES = 10_000;

  private final Kubectl kubectl;
  private final String pod;
  private final Path file;
  private long fetchedNanos = System.nanoTime() - FETCH_NANOS;

  /** Creates the copy of a pod's output. */
  public PodLog(Kubectl kubectl, String pod, Path file) {
    this.kubectl = kubectl;
    this.pod = pod;
    this.file = file;
  }

  /** Fetches new lines, at most once a second. */
  public void fetch() {
    if (System.nanoTime() - fetchedNanos < FETCH_NANOS) {
      return;
    }
    try {
      append(
          file,
          kubectl.run(
              "logs",
              pod,
              "--container=" + ReleaseStatus.CONTAINER,
              "--timestamps",
              "--tail=" + MAX_LINES,
              "--since-time=" + until(file)));
    } catch (IOException e) {
      throw ClusterException.failed("cannot write " + file + ": " + e.getMessage() + ".");
    } finally {
      fetchedNanos = System.nanoTime();
    }
  }

  /** Kubernetes rounds {@code --since-time} down to seconds, so some lines come twice. */
  static void append(Path file, String stampedLines) throws IOException {
    Instant before = until(file);
    Instant last = before;
    StringBuilder text = new StringBuilder();
    for (String line : stampedLines.lines().toList()) {
      String[] parts = line.split(" ", 2);
      Instant time = time(parts[0]);
      if (time.isAfter(before)) {
        text.append(parts.length == 2 ? parts[1] : "").append('\n');
        last = time.isAfter(last) ? time : last;
      }
    }
    if (!text.isEmpty()) {
      Files.createDirectories(file.getParent());
      Files.writeString(file, text, CREATE, APPEND);
      ClusterFolder.writePrivately(untilFile(file), last.toString());
    }
  }

  private static Path untilFile(Path file) {
    return file.resolveSibling("log-until");
  }

  private static Instant until(Path file) throws IOException {
    return Files.exists(untilFile(file)) ? time(Files.readString(untilFile(file))) : Instant.EPOCH;
  }

  private static Instant time(String text) {
    try {
      return Instant.parse(text);
    } catch (DateTimeParseException e) {
      return Instant.EPOCH;
    }
  }
}
