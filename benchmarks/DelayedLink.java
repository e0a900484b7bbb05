import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;

/** Relays connections to a port on loopback, and makes each byte take half a round trip. */
final class DelayedLink {

  /** Far more than any row has under way, so that the relay limits no rate. */
  private static final int MAX_CHUNKS = 1 << 16;

  /** No bytes stand for the end of the stream. */
  private record Chunk(long due, byte[] bytes) {}

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private final ServerSocket server;
  private final int target;
  private final long roundTripNanos;

  DelayedLink(int target, long roundTripNanos) throws IOException {
    this.server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    this.target = target;
    this.roundTripNanos = roundTripNanos;
    start(this::accept);
  }

  int port() {
    return server.getLocalPort();
  }

  private void accept() throws IOException {
    while (true) {
      Socket client = server.accept();
      Socket node = new Socket(InetAddress.getLoopbackAddress(), target);
      // Over a real link, TCP's handshake takes a round trip.
      long connected = System.nanoTime() + roundTripNanos;
      relay(client, node, connected);
      relay(node, client, connected);
    }
  }

  private void relay(Socket from, Socket to, long connected) throws IOException {
    to.setTcpNoDelay(true);
    BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(MAX_CHUNKS);
    start(
        () -> {
          byte[] buffer = new byte[256 << 10];
          try {
            for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
              long due = Math.max(System.nanoTime(), connected) + roundTripNanos / 2;
              chunks.put(new Chunk(due, Arrays.copyOf(buffer, count)));
            }
          } finally {
            chunks.put(new Chunk(0, new byte[0]));
          }
        });
    start(
        () -> {
          try (to) {
            for (Chunk chunk = chunks.take(); chunk.bytes().length > 0; chunk = chunks.take()) {
              while (System.nanoTime() < chunk.due()) {
                LockSupport.parkNanos(chunk.due() - System.nanoTime());
              }
              to.getOutputStream().write(chunk.bytes());
            }
          }
        });
  }

  private static void start(Task task) {
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                task.run();
              } catch (IOException | InterruptedException e) {
                // One side has closed its connection, which the other one now learns.
              }
            });
  }
}
