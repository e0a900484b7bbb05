package io.mq.ctl.cluster.kube;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A {@code kubectl port-forward} to one port of a pod, started on demand. kubectl ends as soon as
 * one connection fails in the pod, so each port has its own. Thread-safe.
 */
final class Tunnel {

  /** Ends kubectl at the end of its input, which comes with the end of mqctl, even by SIGKILL. */
  private static final String SCRIPT =
      "exec 3<&0; (read -r _ <&3; kill $$) >/dev/null 2>&1 & exec \"$@\"";

  private static final Pattern LISTENING =
      Pattern.compile("Forwarding from 127\\.0\\.0\\.1:([0-9]{1,5}) .*");

  private static final long OPEN_SECONDS = 20;

  /** Keeps clients that retry from starting a process each time. */
  private static final long REOPEN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT, "sh"));
  private Process process;
  private CompletableFuture<Integer> localPort;
  private long startedNanos;

  Tunnel(Kubectl kubectl, String pod, int port) {
    command.addAll(
        kubectl.command("port-forward", "--address=127.0.0.1", "pod/" + pod, ":" + port));
  }

  /** Returns the local end, and opens the tunnel first if necessary. */
  InetSocketAddress address() throws IOException {
    try {
      int port = open().get(OPEN_SECONDS, TimeUnit.SECONDS);
      return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
    } catch (ExecutionException e) {
      throw new ConnectException("kubectl port-forward failed: " + e.getCause().getMessage());
    } catch (TimeoutException e) {
      close();
      throw new ConnectException("kubectl port-forward hung for " + OPEN_SECONDS + " s");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private synchronized CompletableFuture<Integer> open() throws IOException {
    if (process != null && process.isAlive()) {
      return localPort;
    }
    if (process != null && System.nanoTime() - startedNanos < REOPEN_NANOS) {
      throw new ConnectException("connection refused");
    }
    Process started = new ProcessBuilder(command).redirectErrorStream(true).start();
    CompletableFuture<Integer> port = new CompletableFuture<>();
    Thread.ofPlatform().daemon().name("port-forward").start(() -> read(started, port));
    process = started;
    localPort = port;
    startedNanos = System.nanoTime();
    return port;
  }

  /** Reads to the end, because kubectl prints a line for each connection. */
  private static void read(Process kubectl, CompletableFuture<Integer> port) {
    String last = "it printed nothing";
    try (BufferedReader lines = kubectl.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        Matcher listening = LISTENING.matcher(line);
        if (listening.matches()) {
          port.complete(Integer.parseInt(listening.group(1)));
        }
        last = line;
      }
    } catch (IOException e) {
      // It was closed.
    }
    port.completeExceptionally(new IOException(last));
  }

  /** Ends kubectl. The next connection starts it again. */
  synchronized void close() {
    if (process != null) {
      process.destroyForcibly();
      process = null;
    }
  }
}
