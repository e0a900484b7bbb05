package io.mq.ctl.os.sidecar;

import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * The latest GET requests of the tests, so that one can be sent again. Their headers may hold
 * credentials, so they stay in the memory of this process. The oldest are forgotten first.
 * Thread-safe.
 */
public final class KeptRequests {

  /** A request with a longer head is not kept. */
  static final int MAX_HEAD = 1 << 14;

  private static final int MAX_CHARS = 1 << 21;
  private static final int TIMEOUT_MILLIS = 5_000;

  /** Leads to a port of a node, on a way that is not recorded as a contact of the tests. */
  public interface Route {
    InetSocketAddress to(NodeId node, int port) throws IOException;
  }

  /** The status of an answer and the hash of its body, as a {@link Contact.Exchange} has them. */
  public record Reply(int status, int answer) {
    /** Stands for a request that is not known, or got no answer. */
    public static final Reply NONE = new Reply(Contact.Exchange.CUT_SHORT, 0);
  }

  private record Key(String node, int request) {}

  private record Request(int port, String head) {}

  private final SequencedMap<Key, Request> requests = new LinkedHashMap<>();
  private int chars;

  synchronized void add(String node, int port, int request, String head) {
    Request old = requests.putLast(new Key(node, request), new Request(port, head));
    chars += head.length() - (old == null ? 0 : old.head().length());
    while (chars > MAX_CHARS) {
      chars -= requests.pollFirstEntry().getValue().head().length();
    }
  }

  private synchronized Optional<Request> find(Key key) {
    return Optional.ofNullable(requests.get(key));
  }

  /** Sends the request with that hash again, on a new connection. */
  public Reply repeat(NodeId node, int request, Route route) {
    Optional<Request> known = find(new Key(node.toString(), request));
    if (known.isEmpty()) {
      return Reply.NONE;
    }
    try (Socket socket = new Socket()) {
      socket.connect(route.to(node, known.get().port()), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write(known.get().head().getBytes(StandardCharsets.ISO_8859_1));
      return read(socket.getInputStream());
    } catch (IOException e) {
      return Reply.NONE;
    }
  }

  private static Reply read(InputStream in) throws IOException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    String start = new String(in.readNBytes("HTTP/1.1 200".length()), StandardCharsets.ISO_8859_1);
    HttpAnswer answer =
        HttpAnswer.begunBy(start, "GET").orElseThrow(() -> new IOException("not HTTP"));
    byte[] buffer = new byte[MAX_HEAD];
    while (!answer.hasEnded()) {
      int count = in.read(buffer);
      if (count < 0 || System.nanoTime() - endNanos > 0) {
        break;
      }
      answer.add(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
    }
    return new Reply(answer.status(), answer.bodyHash());
  }
}
