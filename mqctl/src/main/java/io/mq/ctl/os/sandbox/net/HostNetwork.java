package io.mq.ctl.os.sandbox.net;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.sandbox.net.Netlink.Device;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Sets up the network of one host. Its {@code eth0} is one end of a veth pair, which needs no
 * device file. The other end is alone in a namespace that only the {@link Cable} holds, so nothing
 * reaches another host unless the switch copies it.
 */
final class HostNetwork {

  private static final Device LOOPBACK = new Device("lo", 1);

  /** The indexes differ because Linux otherwise takes up to a second to notice the carrier. */
  private static final Device ETH0 = new Device("eth0", 77);

  private static final Device FAR_END = new Device("switch", 78);

  private static final int CLONE_NEWNET = 0x40000000;
  private static final int SIOCETHTOOL = 0x8946;
  private static final int SIOCGSKNS = 0x894C;
  private static final int ETHTOOL_STXCSUM = 0x17;
  private static final int IFNAMSIZ = 16;
  private static final int IFREQ_BYTES = 40;

  /** The files here are those of the namespace of the thread that opens them. */
  private static final Path SETTINGS = Path.of("/proc/sys/net");

  private HostNetwork() {}

  /** Configures the empty network namespace of the calling thread, and returns its cable. */
  static Cable create(int address) throws IOException {
    disableIpv6();
    Files.writeString(SETTINGS.resolve("ipv4/ip_unprivileged_port_start"), "0");
    try (Netlink host = new Netlink()) {
      Cable cable = connect(host, mac(address));
      try {
        disableOffloads(host);
        host.bringUp(LOOPBACK);
        host.bringUp(ETH0);
        setAddress(host, address);
        return cable;
      } catch (IOException e) {
        cable.close();
        throw e;
      }
    }
  }

  private static void setAddress(Netlink host, int address) throws IOException {
    host.addAddress(ETH0, address, Addresses.PREFIX_BITS, Addresses.BROADCAST);
    // Without a default route, attempts to reach the world fail at once.
    host.addRoute(ETH0, Addresses.MULTICAST, Addresses.MULTICAST_BITS);
    host.addRoute(ETH0, Addresses.LOCAL_BROADCAST, Integer.SIZE);
  }

  /** Gives {@code eth0} of the calling thread's host another address. */
  static void move(int from, int to) throws IOException {
    try (Netlink host = new Netlink()) {

      host.removeAddress(ETH0, from, Addresses.PREFIX_BITS); // The routes go with it.
      setAddress(host, to);
    }
  }

  /** Returns a locally administered address that contains the IP address. */
  private static byte[] mac(int address) {
    return ByteBuffer.allocate(6).putShort((short) 0x0200).putInt(address).array();
  }

  /** Applies to devices that are created from now on, so that the loopback keeps its ::1. */
  private static void disableIpv6() throws IOException {
    Path setting = SETTINGS.resolve("ipv6/conf/default/disable_ipv6");
    if (Files.exists(setting)) {
      Files.writeString(setting, "1");
    }
  }

  /** Creates the veth pair on a thread of its own, which can leave the host's namespace. */
  private static Cable connect(Netlink host, byte[] mac) throws IOException {
    int namespace = Linux.require("ioctl", host.socket(), SIOCGSKNS);
    CompletableFuture<Cable> cable = new CompletableFuture<>();
    Thread.ofPlatform()
        .name("far-end")
        .start(() -> {
          try {
            cable.complete(createFarEnd(namespace, mac));
          } catch (IOException | RuntimeException e) {
            cable.completeExceptionally(e);
          }
        });
    try {
      return cable.join();
    } catch (CompletionException e) {
      throw new IOException(e.getCause().getMessage(), e);
    } finally {
      var _ = Linux.call("close", namespace);
    }
  }

  private static Cable createFarEnd(int hostNamespace, byte[] mac) throws IOException {
    Linux.require("unshare", CLONE_NEWNET);
    disableIpv6();
    try (Netlink far = new Netlink()) {
      far.addVeth(FAR_END, ETH0, mac, hostNamespace, Cable.MTU);
      far.bringUp(FAR_END);
    }
    return new Cable(FAR_END.index(), mac);
  }

  /**
   * Does what {@code ethtool -K eth0 tx off} does. The kernel then fills in the checksums itself,
   * and splits the large segments of TCP and UDP, so that a fault's rate applies to real packets.
   */
  private static void disableOffloads(Netlink host) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = arena.allocate(IFREQ_BYTES, Long.BYTES);
      request.setString(0, ETH0.name());
      request.set(ADDRESS, IFNAMSIZ, arena.allocateFrom(JAVA_INT, ETHTOOL_STXCSUM, 0));
      Linux.require("ioctl", host.socket(), SIOCETHTOOL, request.address());
    }
  }
}
