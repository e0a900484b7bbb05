package io.mq.ctl.cluster.host;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mq.ctl.os.sidecar.Tcp;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Finds free ports below the ephemeral range: the system must not give the port of a node that is
 * down to an outgoing connection.
 */
public final class FreePorts {

  private static final int LOWEST = 10_000;
  private static final long LOCK_MILLIS = 2_000;
  private static final long POLL_MILLIS = 5;
  private static final int USUAL_EPHEMERAL_START = 32_768;
  private static final Path RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
  private static final Path CURSOR =
      Path.of(
          System.getProperty("java.io.tmpdir"), "mqctl-port-" + System.getProperty("user.name"));

  private FreePorts() {}

  /**
   * Returns free ports that follow those of this user's last search.
   *
   * <p>A chosen port looks free until its node starts and while the node is down, and clusters in
   * other state folders are unknown here. So all searches continue at one cursor, kept in a file.
   *
   * @param ips each port is free at all these addresses
   * @param taken ports to skip
   * @throws ClusterException if there are not enough
   */
  public static synchronized List<Integer> find(int count, Set<String> ips, Set<Integer> taken) {
    ips.forEach(FreePorts::requireLocal);
    ByteBuffer last = ByteBuffer.allocate(Integer.BYTES);
    int anywhere = ThreadLocalRandom.current().nextInt();
    try (FileChannel cursor = FileChannel.open(CURSOR, CREATE, READ, WRITE, NOFOLLOW_LINKS)) {
      lock(cursor);
      int after = cursor.read(last, 0) == Integer.BYTES ? last.getInt(0) : anywhere;
      List<Integer> found = search(after, count, ips, taken);
      if (!found.isEmpty()) {
        cursor.write(last.clear().putInt(0, found.getLast()), 0);
      }
      return found;
    } catch (IOException e) {
      return search(anywhere, count, ips, taken); // A random start makes a conflict unlikely.
    }
  }

  /** Rejects an address at which nothing can listen, before each port is tried at it. */
  static void requireLocal(String ip) {
    if (!isFree(ip, 0)) {
      String advice =
          ip.startsWith("127.")
              ? "only Linux has all of 127.x.x.x; on macOS, run sudo ifconfig lo0 alias " + ip
              : "set ip to one that is";
      throw ClusterException.failed(ip + " is not an address of this machine: " + advice + ".");
    }
  }

  /** Locks the file until it is closed. Gives up, because the holder may be suspended. */
  private static void lock(FileChannel file) throws IOException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LOCK_MILLIS);
    while (file.tryLock() == null) {
      if (System.nanoTime() - end >= 0) {
        throw new IOException(CURSOR + " is locked");
      }
      Threads.sleep(POLL_MILLIS);
    }
  }

  private static List<Integer> search(int after, int count, Set<String> ips, Set<Integer> taken) {
    int span = ephemeralStart() - LOWEST;
    List<Integer> found = new ArrayList<>();
    for (long step = 1; step <= span && found.size() < count; step++) {
      int port = LOWEST + Math.floorMod(after + step - LOWEST, span);
      if (!taken.contains(port) && ips.stream().allMatch(ip -> isFree(ip, port))) {
        found.add(port);
      }
    }
    if (found.size() < count) {
      throw ClusterException.failed(
          "there are not " + count + " free ports below " + (LOWEST + span));
    }
    return found;
  }

  /** Returns true if a connection to the port succeeds. */
  public static boolean isListening(String ip, int port) {
    return Tcp.accepts(new InetSocketAddress(ip, port));
  }

  /**
   * Returns true if the port can be bound. Binds it for a moment, so do not call this while another
   * process is about to bind it.
   */
  public static boolean isFree(String ip, int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.getByName(ip), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static int ephemeralStart() {
    try {
      int start = Integer.parseInt(Files.readString(RANGE).strip().split("\\s+")[0]);
      return start > LOWEST + 1_000 ? start : USUAL_EPHEMERAL_START;
    } catch (IOException | NumberFormatException e) {
      return USUAL_EPHEMERAL_START;
    }
  }
}
