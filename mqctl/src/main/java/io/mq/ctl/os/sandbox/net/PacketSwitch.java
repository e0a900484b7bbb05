package io.mq.ctl.os.sandbox.net;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.ContactLog;
import io.mq.ctl.os.sidecar.Conversation;
import io.mq.ctl.os.sidecar.FaultTables;
import io.mq.ctl.os.sidecar.Network;
import io.mq.ctl.os.sidecar.Sockets;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The network of a sandbox. It carries IPv4 packets between its hosts and nowhere else, with a
 * thread for each sender. The sender is known from the cable, whatever a packet claims.
 */
public final class PacketSwitch implements Network {

  private static final ValueLayout.OfInt ADDRESS =
      ValueLayout.JAVA_INT.withOrder(ByteOrder.BIG_ENDIAN);

  /**
   * Multicast goes to all hosts, so the kernels' reports of their groups are not needed. They would
   * also pass for traffic that a fault has met.
   */
  private static final byte IGMP = 2;

  /** The type of service that marks mqctl's own connections, which are no contacts of tests. */
  public static final int OWN_TRAFFIC = 0x04;

  /** Marks what comes in through a published port. Its replies are points, but it is no test. */
  public static final int PUBLISHED_TRAFFIC = 0x08;

  /** Enough for the longest headers of IP and TCP, and the first word of the data. */
  private static final int HEADER_BYTES = 120 + FirstWord.MAX_BYTES;

  private record Host(NodeId id, Cable cable, Outlet outlet, Forwarding forwarding) {}

  /** By the addresses that they had at first. */
  private final Map<Integer, Host> hosts = new ConcurrentHashMap<>();

  /** By their present addresses. */
  private final Map<Integer, Host> addresses = new ConcurrentHashMap<>();

  /** The addresses that hosts have moved away from. */
  private final Set<Integer> vacated = ConcurrentHashMap.newKeySet();

  private final DeadConnections dead = new DeadConnections();
  private final Conversations conversations = new Conversations();
  private int lastMovedTo;
  private final Map<NodeId, ContactTracker> trackers = new ConcurrentHashMap<>();
  private final IntPredicate isOwnPort;
  private final FaultyLinks links;
  private final MissedPackets missed;
  private final MessagePoints messages;
  private final StandIn standIn;
  private volatile boolean isClosed;

  /**
   * Creates a switch without hosts. The tables must have each node before it is plugged in.
   *
   * @param isOwnPort whether a port of the clients' host belongs to a program of mqctl's own
   */
  public PacketSwitch(FaultTables faults, IntPredicate isOwnPort) {
    this.isOwnPort = isOwnPort;
    links = new FaultyLinks(faults, this::deliver);
    missed = new MissedPackets(faults, this::kernelDrops);
    standIn = new StandIn(this::deliver, isOwnPort);
    MessagePoints.Wire wire =
        new MessagePoints.Wire() {
          @Override
          public void carry(NodeId from, NodeId to, Packet packet) {
            links.carry(from, to, packet);
          }

          @Override
          public void deliver(NodeId to, Packet packet) {
            PacketSwitch.this.deliver(to, packet);
          }

          @Override
          public void closeBefore(NodeId from, NodeId to, Packet packet) {
            if (outlet(from).tells(to)) {
              standIn.closeBefore(from, to, packet);
            }
          }
        };
    messages = new MessagePoints(faults.points(), wire, isOwnPort);
  }

  /** Sets the name by which points know a node as a receiver. */
  public void name(NodeId node, String name) {
    messages.name(node, name);
  }

  /**
   * Gives a host {@code lo}, {@code eth0}, its {@link Addresses address} and its routes, and
   * carries its packets until the switch is closed. The calling thread must be a platform thread in
   * the host's new network namespace, with the capabilities of the user namespace that owns it. It
   * must be able to start threads, which it cannot after {@code unshare(CLONE_NEWPID)}.
   *
   * @param id a node, or {@link NodeId#CLIENT}
   */
  public void plugIn(NodeId id) throws IOException {
    int address = Addresses.bits(id);
    if (hosts.containsKey(address)) {
      throw new IllegalStateException(id + " is already plugged in");
    }
    Host host = new Host(id, HostNetwork.create(address), new Outlet(), new Forwarding(address));
    hosts.put(address, host);
    addresses.put(address, host);
    Thread.ofPlatform().daemon().name("switch-" + id).start(() -> pump(host));
  }

  /**
   * Lets a host fall silent, for all but some others, until it is {@link #plugBack plugged back}.
   */
  public void unplug(NodeId id, Set<NodeId> told, boolean closes) {
    outlet(id).unplug(told, closes);
  }

  public void plugBack(NodeId id) {
    outlet(id).plugIn().stream()
        .filter(attempt -> attempt.destination() == present(id))
        .forEach(attempt -> deliver(id, attempt));
  }

  /** Returns true while a host has closed its connections, and ignores new ones. */
  public boolean isDeaf(NodeId id) {
    return outlet(id).isDeaf();
  }

  private Outlet outlet(NodeId id) {
    return hosts.get(Addresses.bits(id)).outlet();
  }

  /** See {@code Hosts.standIn}. */
  public FaultEvidence standIn(NodeId id, int status, BooleanSupplier isWanted) {
    return standIn.answerFor(id, status, isWanted);
  }

  /**
   * Gives a host a new address. Only the clients' host can still reach it at its first one. The
   * calling thread must be in the host's network namespace.
   */
  public synchronized void move(NodeId id) throws IOException {
    int from = present(id);
    do {
      lastMovedTo = Addresses.nextToMoveTo(lastMovedTo);
    } while (addresses.containsKey(lastMovedTo) || hosts.containsKey(lastMovedTo));
    HostNetwork.move(from, lastMovedTo);
    addresses.get(from).forwarding().move(lastMovedTo);
    vacated.add(from);
    addresses.put(lastMovedTo, addresses.remove(from));
  }

  /**
   * Resets the connections on which a host keeps resending to an address that its peer has left,
   * and returns their number. The calling thread must be in the host's network namespace.
   */
  public int resetDeadConnections(NodeId id) {
    // The kernel also resends for a socket that its program has closed, and no longer waits for.
    Set<List<Integer>> waiting =
        Sockets.ofThisThread().stream()
            .filter(Sockets.Entry::hasUnacknowledgedData)
            .map(socket -> List.of(socket.localPort(), socket.remotePort()))
            .collect(Collectors.toSet());
    List<Packet> resets = dead.resets(id, (from, to) -> waiting.contains(List.of(from, to)));
    resets.forEach(reset -> deliver(id, reset));
    return resets.size();
  }

  /** Returns the address at which the other nodes reach a host now. */
  public synchronized String addressOf(NodeId id) {
    return Addresses.text(present(id));
  }

  private int present(NodeId id) {
    return hosts.get(Addresses.bits(id)).forwarding().present();
  }

  @Override
  public List<Conversation> conversations() {
    return conversations.all();
  }

  private void pump(Host sender) {
    Fragments fragments = new Fragments();
    try (Cable cable = sender.cable();
        Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(Cable.MTU, Integer.BYTES);
      while (!isClosed) {
        int length = cable.receive(buffer);
        if (length >= Packet.MIN_BYTES && buffer.get(JAVA_BYTE, Packet.PROTOCOL_AT) != IGMP) {
          route(sender, buffer.asSlice(0, length), fragments);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the switch has lost the cable of " + sender.id(), e);
    }
  }

  /** Apart from the loop that calls it, which the JVM interprets for many thousands of rounds. */
  private void route(Host sender, MemorySegment bytes, Fragments fragments) {
    if (Packet.acceptsConnection(bytes)) {
      messages.accepted(sender.id(), headers(bytes));
    }
    int destination = bytes.get(ADDRESS, Packet.DESTINATION_AT);
    if (sender.forwarding().hasMoved() && destination == Addresses.bits(NodeId.CLIENT)) {
      bytes.copyFrom(changed(bytes, sender.forwarding()::outward));
    }
    List<Host> receivers = receivers(sender, destination);
    if (receivers.isEmpty() && vacated.contains(destination)) {
      dead.note(sender.id(), headers(bytes));
      deliver(sender.id(), headers(bytes).hostUnreachable());
    }
    for (Host receiver : receivers) {
      if (!Addresses.isForAll(destination) && !note(sender, receiver, bytes)) {
        deliver(sender.id(), headers(bytes).resetForSender());
      } else if (arePluggedIn(sender, receiver, bytes)) {
        carry(sender, receiver, bytes, fragments);
      }
    }
  }

  /** Returns false for a request of tests that are cut off. */
  private boolean note(Host sender, Host receiver, MemorySegment bytes) {
    conversations.note(sender.id(), receiver.id(), bytes);
    ContactTracker tracker = trackers.get(sender.id());
    return tracker == null || tracker.sent(receiver.id(), headers(bytes), bytes);
  }

  private boolean arePluggedIn(Host sender, Host receiver, MemorySegment bytes) {
    Outlet.Fate fate =
        sender.outlet().isFiltering()
            ? sender.outlet().meet(receiver.id(), headers(bytes))
            : Outlet.Fate.PASSES;
    if (fate == Outlet.Fate.REFUSED) {
      deliver(sender.id(), headers(bytes).resetForSender());
    }
    return fate == Outlet.Fate.PASSES
        && (!receiver.outlet().isFiltering()
            || receiver.outlet().hears(sender.id(), headers(bytes)));
  }

  private void carry(Host sender, Host receiver, MemorySegment bytes, Fragments fragments) {
    if (standIn.isWatching() && standIn.takes(sender.id(), receiver.id(), bytes, headers(bytes))) {
      return;
    }
    if (messages.takes(sender.id(), receiver.id(), bytes)) {
      return;
    }
    if (links.isClear(sender.id(), receiver.id())) {
      deliver(receiver, bytes);
    } else {
      Packet packet = fragments.withPorts(new Packet(bytes.toArray(JAVA_BYTE)));
      links.carry(sender.id(), receiver.id(), packet);
    }
  }

  private List<Host> receivers(Host sender, int destination) {
    if (Addresses.isForAll(destination)) {
      return hosts.values().stream().filter(host -> !host.equals(sender)).toList();
    }
    Host receiver = addresses.get(destination);
    if (receiver == null && sender.id().equals(NodeId.CLIENT)) {
      receiver = hosts.get(destination);
    }
    return receiver == null ? List.of() : List.of(receiver);
  }

  FaultyLinks links() {
    return links;
  }

  private void deliver(NodeId to, Packet packet) {
    deliver(hosts.get(Addresses.bits(to)), MemorySegment.ofArray(packet.array()));
  }

  private void deliver(Host receiver, MemorySegment bytes) {
    ContactTracker tracker = trackers.get(receiver.id());
    if (tracker != null) {
      tracker.received(headers(bytes), bytes);
    }
    Forwarding forwarding = receiver.forwarding();
    receiver.cable().send(forwarding.hasMoved() ? changed(bytes, forwarding::inward) : bytes);
  }

  private static MemorySegment changed(MemorySegment bytes, UnaryOperator<Packet> change) {
    return MemorySegment.ofArray(change.apply(new Packet(bytes.toArray(JAVA_BYTE))).array());
  }

  static Packet headers(MemorySegment bytes) {
    return new Packet(
        bytes.asSlice(0, Math.min(bytes.byteSize(), HEADER_BYTES)).toArray(JAVA_BYTE));
  }

  /**
   * Records a contact that has failed without a packet, because the node's name did not resolve.
   */
  public void noteRefusal(NodeId host, NodeId node) {
    conversations.noteAttempt(host, node);
    Optional.ofNullable(trackers.get(host))
        .ifPresent(tracker -> tracker.log().open(node, 0).end(Contact.End.BROKEN));
  }

  @Override
  public ContactLog contactsOf(NodeId host) {
    return trackers
        .computeIfAbsent(
            host, _ -> new ContactTracker(host.equals(NodeId.CLIENT) ? isOwnPort : _ -> false))
        .log();
  }

  private Map<NodeId, Long> kernelDrops() {
    Map<NodeId, Long> drops = new TreeMap<>();
    hosts.values().forEach(host -> drops.put(host.id(), host.cable().dropped()));
    return drops;
  }

  @Override
  public void requireSupported(List<FaultSpec> faults) {
    for (FaultSpec fault : faults) {
      if (!(fault.effect() instanceof NetworkEffect)) {
        throw new IllegalArgumentException(
            "the network of a sandbox cannot inject " + fault.effect().type());
      }
      if (!fault.messages().isEmpty()) {
        throw new IllegalArgumentException(
            "a sandbox cannot tell the messages of a program apart; select a port instead");
      }
    }
  }

  /** Returns at once. The cables are closed within a second. */
  @Override
  public void close() {
    isClosed = true;
    links.close();
    missed.close();
  }
}
