package io.mq.ctl.os.sandbox.net;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * An IPv4 packet (RFC 791), and as much of TCP (RFC 9293) and UDP as faults need. A header that is
 * cut short counts as missing. Immutable.
 */
final class Packet {

  static final int MIN_BYTES = 20;
  static final int PROTOCOL_AT = 9;
  static final int DESTINATION_AT = 16;

  // The flags of TCP.
  static final int FIN = 0x01;
  static final int SYN = 0x02;
  static final int RST = 0x04;
  static final int ACK = 0x10;

  private static final int LENGTH_AT = 2;
  private static final int ID_AT = 4;
  private static final int FRAGMENT_AT = 6;
  private static final int CHECKSUM_AT = 10;
  private static final int SOURCE_AT = 12;
  private static final int MORE_FRAGMENTS = 0x2000;
  private static final int FRAGMENT_OFFSET = 0x1fff;
  private static final byte ICMP = 1;
  private static final byte TCP = 6;
  private static final byte UDP = 17;

  private static final int TCP_BYTES = 20;
  private static final int SEQUENCE_AT = 4;
  private static final int ACKNOWLEDGED_AT = 8;
  private static final int DATA_OFFSET_AT = 12;
  private static final int FLAGS_AT = 13;
  private static final int WINDOW_AT = 14;
  private static final int TCP_CHECKSUM_AT = 16;
  private static final int UDP_CHECKSUM_AT = 6;
  private static final int ICMP_BYTES = 8;

  /** The type and the code of an ICMP message. */
  private static final char HOST_UNREACHABLE = 0x0301;

  private static final Pattern HTTP_REQUEST =
      Pattern.compile("[A-Z]{3,9} \\S+ HTTP/1[.][01]\\r?\\n");

  private final byte[] array;
  private final ByteBuffer bytes;

  /** The source port in the high half and the destination port in the low half; 0 without any. */
  private final int ports;

  /** Takes over an array of at least {@link #MIN_BYTES}. */
  Packet(byte[] array) {
    this.array = array;
    bytes = ByteBuffer.wrap(array);
    boolean hasPorts =
        (protocol() == TCP || protocol() == UDP)
            && !isLaterFragment()
            && size() >= headerBytes() + Integer.BYTES;
    ports = hasPorts ? bytes.getInt(headerBytes()) : 0;
  }

  private Packet(byte[] array, int ports) {
    this.array = array;
    this.bytes = ByteBuffer.wrap(array);
    this.ports = ports;
  }

  byte[] array() {
    return array;
  }

  int size() {
    return bytes.capacity();
  }

  private int headerBytes() {
    return (bytes.get(0) & 0xf) * Integer.BYTES;
  }

  private byte protocol() {
    return bytes.get(PROTOCOL_AT);
  }

  int source() {
    return bytes.getInt(SOURCE_AT);
  }

  int destination() {
    return bytes.getInt(DESTINATION_AT);
  }

  int typeOfService() {
    return Byte.toUnsignedInt(bytes.get(1));
  }

  boolean isTcp() {
    return protocol() == TCP;
  }

  /** Returns true for a TCP segment with one of these flags. */
  boolean has(int flags) {
    return isTcp()
        && !isLaterFragment()
        && size() >= headerBytes() + TCP_BYTES
        && (bytes.get(headerBytes() + FLAGS_AT) & flags) != 0;
  }

  /** Returns true if it comes from or goes to that TCP or UDP port. */
  boolean hasPort(int port) {
    return ports >>> Short.SIZE == port || (ports & 0xffff) == port;
  }

  boolean isFirstFragment() {
    return (bytes.getChar(FRAGMENT_AT) & (MORE_FRAGMENTS | FRAGMENT_OFFSET)) == MORE_FRAGMENTS;
  }

  boolean isLaterFragment() {
    return (bytes.getChar(FRAGMENT_AT) & FRAGMENT_OFFSET) != 0;
  }

  /** Returns what the fragments of one datagram have in common, among those of one sender. */
  long datagram() {
    return (long) bytes.getInt(DESTINATION_AT) << Integer.SIZE
        | (long) bytes.getChar(ID_AT) << Byte.SIZE
        | Byte.toUnsignedLong(protocol());
  }

  int ports() {
    return ports;
  }

  int sourcePort() {
    return ports >>> Short.SIZE;
  }

  int destinationPort() {
    return ports & 0xffff;
  }

  private int dataAt() {
    return headerBytes() + (bytes.get(headerBytes() + DATA_OFFSET_AT) >> 4 & 0xf) * 4;
  }

  /** Returns the sequence number after the data of a TCP segment. */
  int dataEnd() {
    return sequence() + bytes.getChar(LENGTH_AT) - dataAt();
  }

  /** Returns the first bytes of the data of a TCP segment, one character for each. */
  String dataAsText(int maxBytes) {
    int from = Math.min(dataAt(), size());
    return new String(array, from, Math.min(maxBytes, size() - from), StandardCharsets.ISO_8859_1);
  }

  // These tell from the raw bytes of a packet, since the switch asks them of every one.

  static boolean acceptsConnection(MemorySegment packet) {
    return (tcpFlags(packet) & (SYN | ACK)) == (SYN | ACK);
  }

  static boolean opensConnection(MemorySegment packet) {
    return (tcpFlags(packet) & (SYN | ACK)) == SYN;
  }

  static boolean isDatagram(MemorySegment packet) {
    return packet.get(ValueLayout.JAVA_BYTE, PROTOCOL_AT) == UDP;
  }

  static boolean carriesData(MemorySegment packet) {
    if ((tcpFlags(packet) & ACK) == 0) {
      return isDatagram(packet);
    }
    return packet.byteSize() > dataOffset(packet);
  }

  /** Returns true for a TCP segment that begins a request of HTTP/1. */
  static boolean asksInHttp(MemorySegment packet) {
    if (isDatagram(packet) || !carriesData(packet)) {
      return false;
    }
    MemorySegment data = packet.asSlice(dataOffset(packet));
    return "DGHOP".indexOf(data.get(ValueLayout.JAVA_BYTE, 0)) >= 0
        && HTTP_REQUEST
            .matcher(StandardCharsets.ISO_8859_1.decode(data.asByteBuffer()))
            .lookingAt();
  }

  private static int dataOffset(MemorySegment packet) {
    int tcp = headerBytes(packet);
    return tcp + (packet.get(ValueLayout.JAVA_BYTE, tcp + DATA_OFFSET_AT) >> 4 & 0xf) * 4;
  }

  private static int tcpFlags(MemorySegment packet) {
    int flagsAt = headerBytes(packet) + FLAGS_AT;
    return packet.get(ValueLayout.JAVA_BYTE, PROTOCOL_AT) == TCP && flagsAt < packet.byteSize()
        ? packet.get(ValueLayout.JAVA_BYTE, flagsAt)
        : 0;
  }

  private static int headerBytes(MemorySegment packet) {
    return (packet.get(ValueLayout.JAVA_BYTE, 0) & 0xf) * Integer.BYTES;
  }

  /** Returns this fragment with the ports that only the first one has in its bytes. */
  Packet withPorts(int ofFirstFragment) {
    return new Packet(array, ofFirstFragment);
  }

  /** Returns a copy with other addresses. */
  Packet between(int from, int to) {
    ByteBuffer copy =
        ByteBuffer.wrap(array.clone()).putInt(SOURCE_AT, from).putInt(DESTINATION_AT, to);
    correctChecksum(copy, CHECKSUM_AT);
    int at = headerBytes() + (isTcp() ? TCP_CHECKSUM_AT : UDP_CHECKSUM_AT);
    // For UDP, 0 stands for no checksum.
    if (ports != 0 && !isLaterFragment() && at + 1 < size() && (isTcp() || copy.getChar(at) != 0)) {
      correctChecksum(copy, at);
    }
    return new Packet(copy.array());
  }

  /** Takes the old addresses out of a checksum and adds the new ones, as RFC 1624 describes. */
  private void correctChecksum(ByteBuffer copy, int at) {
    ByteBuffer change =
        ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(~bytes.getLong(SOURCE_AT))
            .putLong(copy.getLong(SOURCE_AT));
    copy.putChar(at, checksum(change, 0, change.capacity(), (char) ~copy.getChar(at)));
  }

  /** Returns true for a segment with data of an established TCP connection. */
  boolean hasTcpData() {
    int tcp = headerBytes();
    return protocol() == TCP
        && !isLaterFragment()
        && size() > tcp + TCP_BYTES
        && (bytes.get(tcp + FLAGS_AT) & (ACK | RST)) == ACK
        && bytes.getChar(LENGTH_AT) > dataAt();
  }

  /** Returns the reset that the receiver of this TCP segment accepts in its place. */
  Packet resetForReceiver() {
    return segment(false, RST, "");
  }

  /** Returns the end of the stream, which the receiver of this TCP segment accepts in its place. */
  Packet endForReceiver() {
    return segment(false, FIN | ACK, "");
  }

  /** Returns a segment that acknowledges this one, with further flags and a text of ASCII. */
  Packet answer(int flags, String data) {
    return segment(true, flags | ACK, data);
  }

  /**
   * Returns true for the reset of a socket that was closed with unread data. It answers no packet.
   */
  boolean abortsConnection() {
    return has(RST) && has(ACK) && sequence() != 0;
  }

  int sequence() {
    return bytes.getInt(headerBytes() + SEQUENCE_AT);
  }

  /** Returns the reset that the sender of this TCP segment accepts as the answer. */
  Packet resetForSender() {
    return segment(true, RST, "");
  }

  /** Returns what the sender of this packet gets on a network where no host has its address. */
  Packet hostUnreachable() {
    int quoted = Math.min(size(), headerBytes() + Long.BYTES);
    ByteBuffer error = ByteBuffer.allocate(MIN_BYTES + ICMP_BYTES + quoted + quoted % 2);
    putHeader(error, ICMP, DESTINATION_AT, SOURCE_AT);
    error.putChar(MIN_BYTES, HOST_UNREACHABLE).put(MIN_BYTES + ICMP_BYTES, array, 0, quoted);
    error.putChar(MIN_BYTES + Character.BYTES, checksum(error, MIN_BYTES, error.capacity(), 0));
    return new Packet(error.array());
  }

  /** Begins a packet between the addresses that this one has at two places. */
  private void putHeader(ByteBuffer packet, byte protocol, int fromAt, int toAt) {
    packet.put(0, (byte) 0x45); // Version 4, and a header of 5 words.
    packet.putChar(LENGTH_AT, (char) packet.capacity());
    packet.put(PROTOCOL_AT - 1, Byte.MAX_VALUE); // The time to live.
    packet.put(PROTOCOL_AT, protocol);
    packet.putInt(SOURCE_AT, bytes.getInt(fromAt));
    packet.putInt(DESTINATION_AT, bytes.getInt(toAt));
    packet.putChar(CHECKSUM_AT, checksum(packet, 0, MIN_BYTES, 0));
  }

  /** Builds a segment with exactly the sequence number that its receiver expects next. */
  private Packet segment(boolean isAnswer, int flags, String data) {
    int acknowledged = bytes.getInt(headerBytes() + ACKNOWLEDGED_AT);
    ByteBuffer out = ByteBuffer.allocate(MIN_BYTES + TCP_BYTES + data.length());
    putHeader(
        out, TCP, isAnswer ? DESTINATION_AT : SOURCE_AT, isAnswer ? SOURCE_AT : DESTINATION_AT);
    out.putInt(MIN_BYTES, isAnswer ? Integer.rotateLeft(ports, Short.SIZE) : ports);
    out.putInt(MIN_BYTES + SEQUENCE_AT, isAnswer ? acknowledged : sequence());
    if ((flags & ACK) != 0) {
      out.putInt(
          MIN_BYTES + ACKNOWLEDGED_AT, isAnswer ? dataEnd() + (has(FIN) ? 1 : 0) : acknowledged);
      out.putChar(MIN_BYTES + WINDOW_AT, Character.MAX_VALUE);
    }
    out.put(MIN_BYTES + DATA_OFFSET_AT, (byte) 0x50); // A header of 5 words.
    out.put(MIN_BYTES + FLAGS_AT, (byte) flags);
    out.put(MIN_BYTES + TCP_BYTES, data.getBytes(StandardCharsets.US_ASCII));
    // TCP's checksum also covers both addresses, the protocol and the length.
    out.putChar(
        MIN_BYTES + TCP_CHECKSUM_AT,
        checksum(out, SOURCE_AT, out.capacity(), TCP + TCP_BYTES + data.length()));
    return new Packet(out.array());
  }

  private static char checksum(ByteBuffer words, int from, int to, int start) {
    int sum = start;
    for (int at = from; at < to; at += Character.BYTES) {
      sum += at + 1 < to ? words.getChar(at) : Byte.toUnsignedInt(words.get(at)) << Byte.SIZE;
      sum = (sum & 0xffff) + (sum >>> Character.SIZE);
    }
    return (char) ~sum;
  }
}
