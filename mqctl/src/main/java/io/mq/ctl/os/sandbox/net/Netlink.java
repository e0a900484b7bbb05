package io.mq.ctl.os.sandbox.net;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.mq.ctl.os.linux.Linux;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Configures the network namespace of the thread that has created this object, as the command
 * {@code ip} would. The messages are those of rtnetlink(7).
 */
final class Netlink implements AutoCloseable {

  private static final int AF_INET = 2;
  private static final int AF_NETLINK = 16;
  private static final int SOCK_RAW = 3;

  private static final int RTM_NEWLINK = 16;
  private static final int RTM_SETLINK = 19;
  private static final int RTM_NEWADDR = 20;
  private static final int RTM_DELADDR = 21;
  private static final int RTM_NEWROUTE = 24;

  /** {@code NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE}. */
  private static final short FLAGS = 0x405;

  private static final int HEADER_BYTES = 16;
  private static final int ANSWER_BYTES = 4096;

  private static final int IFLA_ADDRESS = 1;
  private static final int IFLA_IFNAME = 3;
  private static final int IFLA_MTU = 4;
  private static final int IFLA_LINKINFO = 18;
  private static final int IFLA_NET_NS_FD = 28;
  private static final int IFLA_INFO_KIND = 1;
  private static final int IFLA_INFO_DATA = 2;
  private static final int VETH_INFO_PEER = 1;
  private static final int IFF_UP = 1;
  private static final int IFF_NOARP = 0x80;

  private static final int IFA_LOCAL = 2;
  private static final int IFA_BROADCAST = 4;

  private static final int RTA_DST = 1;
  private static final int RTA_OIF = 4;
  private static final int RT_TABLE_MAIN = 254;
  private static final int RTPROT_BOOT = 3;
  private static final int RT_SCOPE_LINK = 253;
  private static final int RTN_UNICAST = 1;

  /** A network device, with an index that the caller chooses. */
  record Device(String name, int index) {}

  private final int socket;

  Netlink() throws IOException {
    socket = Linux.require("socket", AF_NETLINK, SOCK_RAW | Linux.O_CLOEXEC, 0);
  }

  /** Returns the socket, through which devices of the namespace also take {@code ioctl}s. */
  int socket() {
    return socket;
  }

  /** Creates two connected devices without ARP, of which the peer is in another namespace. */
  void addVeth(Device own, Device peer, byte[] peerMac, int peerNamespace, int mtu)
      throws IOException {
    byte[] other =
        attribute(
            VETH_INFO_PEER,
            describe(peer, mtu),
            attribute(IFLA_ADDRESS, peerMac),
            attribute(IFLA_NET_NS_FD, ints(peerNamespace)));
    byte[] kind =
        attribute(
            IFLA_LINKINFO,
            attribute(IFLA_INFO_KIND, text("veth")),
            attribute(IFLA_INFO_DATA, other));
    request("create a veth device", RTM_NEWLINK, describe(own, mtu), kind);
  }

  private static byte[] describe(Device device, int mtu) {
    return join(
        link(device, IFF_NOARP),
        attribute(IFLA_IFNAME, text(device.name())),
        attribute(IFLA_MTU, ints(mtu)));
  }

  void bringUp(Device device) throws IOException {
    request("bring up " + device.name(), RTM_SETLINK, link(device, IFF_UP));
  }

  /** Returns an {@code ifinfomsg} that sets some flags and leaves the others alone. */
  private static byte[] link(Device device, int flags) {
    return ints(0, device.index(), flags, flags);
  }

  void addAddress(Device device, int address, int prefixBits, int broadcast) throws IOException {
    request(
        "give " + device.name() + " an address",
        RTM_NEWADDR,
        bytes(AF_INET, prefixBits, 0, 0),
        ints(device.index()),
        attribute(IFA_LOCAL, address(address)),
        attribute(IFA_BROADCAST, address(broadcast)));
  }

  void removeAddress(Device device, int address, int prefixBits) throws IOException {
    request(
        "take an address from " + device.name(),
        RTM_DELADDR,
        bytes(AF_INET, prefixBits, 0, 0),
        ints(device.index()),
        attribute(IFA_LOCAL, address(address)));
  }

  void addRoute(Device device, int destination, int prefixBits) throws IOException {
    request(
        "add a route",
        RTM_NEWROUTE,
        bytes(AF_INET, prefixBits, 0, 0, RT_TABLE_MAIN, RTPROT_BOOT, RT_SCOPE_LINK, RTN_UNICAST),
        ints(0),
        attribute(RTA_DST, address(destination)),
        attribute(RTA_OIF, ints(device.index())));
  }

  private void request(String purpose, int type, byte[]... parts) throws IOException {
    byte[] body = join(parts);
    byte[] header = new byte[HEADER_BYTES];
    writer(header).putInt(HEADER_BYTES + body.length).putShort((short) type).putShort(FLAGS);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment message = arena.allocateFrom(JAVA_BYTE, join(header, body));
      MemorySegment answer = arena.allocate(ANSWER_BYTES, Integer.BYTES);
      Linux.require("write", socket, message.address(), message.byteSize());
      Linux.require("read", socket, answer.address(), answer.byteSize());
      int error = -answer.get(JAVA_INT, HEADER_BYTES);
      if (error != 0) {
        throw new IOException("cannot " + purpose + ": errno " + error);
      }
    }
  }

  private static byte[] attribute(int type, byte[]... parts) {
    byte[] value = join(parts);
    int length = Integer.BYTES + value.length;
    byte[] padded = new byte[Math.ceilDiv(length, Integer.BYTES) * Integer.BYTES];
    writer(padded).putShort((short) length).putShort((short) type).put(value);
    return padded;
  }

  private static byte[] address(int address) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(address).array();
  }

  private static byte[] text(String text) {
    return (text + "\0").getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] ints(int... values) {
    byte[] bytes = new byte[values.length * Integer.BYTES];
    writer(bytes).asIntBuffer().put(values);
    return bytes;
  }

  private static byte[] bytes(int... values) {
    byte[] bytes = new byte[values.length];
    for (int i = 0; i < values.length; i++) {
      bytes[i] = (byte) values[i];
    }
    return bytes;
  }

  private static ByteBuffer writer(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
  }

  private static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      all.writeBytes(part);
    }
    return all.toByteArray();
  }

  @Override
  public void close() {
    var _ = Linux.call("close", socket);
  }
}
