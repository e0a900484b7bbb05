package io.mq.ctl.os.sandbox.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.sidecar.Contact;
import io.mq.shared.id.NodeId;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ContactTrackerTest {
  private static final NodeId NODE = NodeId.parse("n1").orElseThrow();
  private static final String GET = "GET /orders/1 HTTP/1.1\r\n\r\n";
  private static final String HEAD = "HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\n";

  /** The sequence numbers wrap around within the first request, and within its answer. */
  private static final int FIRST = Integer.MAX_VALUE - 5;

  private final ContactTracker tracker = new ContactTracker(_ -> false);

  @BeforeEach
  void connect() {
    testSends(Packet.SYN, -1, "");
    nodeSends(Packet.SYN | Packet.ACK, -1, "");
    testSends(Packet.ACK, 0, GET);
    nodeSends(Packet.ACK, 0, HEAD);
  }

  private void testSends(int flags, int offset, String data) {
    byte[] bytes = segment(flags, offset, data);
    assertTrue(tracker.sent(NODE, new Packet(bytes), MemorySegment.ofArray(bytes)));
  }

  private void nodeSends(int flags, int offset, String data) {
    byte[] bytes = segment(flags, offset, data);
    tracker.received(new Packet(bytes), MemorySegment.ofArray(bytes));
  }

  /** Both ends have one address and one port, so a segment fits either direction. */
  private static byte[] segment(int flags, int offset, String data) {
    ByteBuffer out = ByteBuffer.allocate(40 + data.length());
    out.put((byte) 0x45).putChar(2, (char) out.capacity()).put(Packet.PROTOCOL_AT, (byte) 6);
    out.position(Packet.MIN_BYTES).putChar((char) 80).putChar((char) 80).putInt(FIRST + offset);
    out.putInt(0).put((byte) 0x50).put((byte) flags);
    return out.put(40, data.getBytes(StandardCharsets.US_ASCII)).array();
  }

  private List<Contact.Exchange> exchanges() {
    return tracker.log().since(0).contacts().getFirst().exchanges();
  }

  @Test
  void an_answer_is_the_same_however_often_tcp_has_resent_its_parts() {
    testSends(Packet.ACK, 0, GET);
    nodeSends(Packet.ACK, HEAD.length(), "wait");
    nodeSends(Packet.ACK, HEAD.length(), "wait");
    nodeSends(Packet.ACK, 0, HEAD + "waiting");

    assertEquals(
        List.of("waiting".hashCode()), exchanges().stream().map(Contact.Exchange::answer).toList());
  }

  @Test
  void a_resent_answer_does_not_answer_the_next_request() {
    nodeSends(Packet.ACK, HEAD.length(), "waiting");
    testSends(Packet.ACK, GET.length(), GET);
    nodeSends(Packet.ACK, 0, HEAD + "waiting");

    assertEquals(1, exchanges().size());
  }

  @Test
  void a_segment_that_fills_a_gap_completes_its_answer() {
    nodeSends(Packet.ACK, HEAD.length() + 4, "ing");
    nodeSends(Packet.ACK, HEAD.length(), "wait");

    assertEquals(200, exchanges().getFirst().status());
  }
}
