package io.mq.ctl.os.sidecar;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Probes ports, accepts connections and forwards them, on virtual threads. */
public final class Tcp {

  private static final int PROBE_MILLIS = 300;
  private static final int BUFFER_BYTES = 16 * 1024;

  /** Sees each piece and the end of one direction before they are passed on. */
  public record Listener(Consumer<Supplier<String>> onData, Consumer<Contact.End> onEnd) {
    public static final Listener NONE = new Listener(_ -> {}, _ -> {});
  }

  private Tcp() {}

  /** Returns true if a port accepts connections. */
  public static boolean accepts(InetSocketAddress address) {
    try (Socket probe = new Socket()) {
      probe.connect(address, PROBE_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Accepts connections until the server is closed, and serves each on a thread of its own.
   *
   * @param slots one for each connection; further ones wait in the backlog until one ends
   * @param service is called in the order of the connections, and returns the work of that thread
   */
  public static void serve(
      ServerSocket server, Semaphore slots, Function<Socket, Runnable> service) {
    while (!server.isClosed()) {
      slots.acquireUninterruptibly();
      try {
        Runnable work = service.apply(server.accept());
        Thread.startVirtualThread(() -> {
          try {
            work.run();
          } finally {
            slots.release();
          }
        });
      } catch (IOException e) {
        slots.release();
      }
    }
  }

  /**
   * Copies both directions. The client's socket must be set to reset when it is closed; both close
   * in order only after both directions have ended.
   */
  public static void forward(Socket client, Socket server, Listener requests, Listener answers)
      throws IOException, InterruptedException {
    server.setSoLinger(true, 0);
    Thread asking = Thread.startVirtualThread(() -> copy(client, server, requests));
    copy(server, client, answers);
    asking.join();
    client.setSoLinger(false, 0);
    server.setSoLinger(false, 0);
  }

  private static void copy(Socket from, Socket to, Listener listener) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      to.setTcpNoDelay(true);
      InputStream in = from.getInputStream();
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        int length = count;
        listener.onData.accept(() -> new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
        to.getOutputStream().write(buffer, 0, count);
      }
      listener.onEnd.accept(Contact.End.BY_NODE);
      to.shutdownOutput();
    } catch (IOException | UncheckedIOException e) {
      listener.onEnd.accept(Contact.End.BROKEN);
      try (from;
          to) {
        // Closing both passes the failure to the other side, and ends the other direction.
      } catch (IOException alreadyClosed) {
        // Nothing is left to do.
      }
    }
  }
}
