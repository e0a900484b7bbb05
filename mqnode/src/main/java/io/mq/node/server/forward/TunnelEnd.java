package io.mq.node.server.forward;

import io.mq.node.server.peer.Pipe;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;

/**
 * One end of a tunnel. The packets that gather during one round of the selector leave in one
 * message, so that requests which wait together travel together. A message ends with a checksum.
 * Thread-safe.
 */
abstract class TunnelEnd implements Pipe.Listener {

  private static final int FULL_MESSAGE_BYTES = 256 << 10;

  /** With more than this on its way out, a sender waits until its own packet has left. */
  private static final int CONGESTED_BYTES = 1 << 20;

  private record Unsent(Packet packet, Runnable whenSent) {}

  private final Executor selector;
  private final BooleanSupplier isBlocked;

  /** Has a few packets at most for each request, and the ports limit those. */
  private final Queue<Unsent> unsent = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean isFlushDue = new AtomicBoolean();
  private final AtomicLong leavingBytes = new AtomicLong();
  private volatile Pipe pipe;
  private volatile boolean isClosed;

  /** While a fault blocks the link between the two nodes, any message closes the tunnel instead. */
  TunnelEnd(Executor selector, BooleanSupplier isBlocked) {
    this.selector = selector;
    this.isBlocked = isBlocked;
  }

  /** Takes a packet, on the selector's thread. */
  abstract void handle(Packet packet);

  /** Gives all requests up, on the selector's thread. No packet comes after this. */
  abstract void abortAll();

  final boolean isClosed() {
    return isClosed;
  }

  final void send(Packet packet) {
    send(packet, () -> {});
  }

  /** Sends a packet, and runs {@code next} when there is room for another. */
  final void send(Packet packet, Runnable next) {
    boolean isCongested = leavingBytes.get() > CONGESTED_BYTES;
    unsent.add(new Unsent(packet, isCongested ? next : () -> {}));
    if (isFlushDue.compareAndSet(false, true)) {
      selector.execute(this::flush);
    }
    if (!isCongested) {
      next.run();
    }
  }

  private void flush() {
    isFlushDue.set(false);
    while (!unsent.isEmpty()) {
      List<Runnable> senders = new ArrayList<>();
      byte[] message = nextMessage(senders);
      leavingBytes.addAndGet(message.length);
      Runnable whenSent =
          () -> {
            leavingBytes.addAndGet(-message.length);
            senders.forEach(Runnable::run);
          };
      if (isClosed || isBlocked.getAsBoolean()) {
        close();
        whenSent.run();
      } else {
        pipe.send(ByteBuffer.wrap(message), whenSent);
      }
    }
  }

  private byte[] nextMessage(List<Runnable> senders) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(1 << 10);
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      while (!unsent.isEmpty() && out.size() < FULL_MESSAGE_BYTES) {
        Unsent next = unsent.remove();
        next.packet().writeTo(out);
        senders.add(next.whenSent());
      }
      out.writeInt(0);
    } catch (IOException e) {
      throw new IllegalStateException("no text is longer than the head of a request may be", e);
    }
    byte[] message = bytes.toByteArray();
    return ByteBuffer.wrap(message)
        .putInt(message.length - Integer.BYTES, checksum(message))
        .array();
  }

  private static int checksum(byte[] message) {
    CRC32C crc = new CRC32C();
    crc.update(message, 0, message.length - Integer.BYTES);
    return (int) crc.getValue();
  }

  @Override
  public void opened(Pipe opened) {
    pipe = opened;
    if (isClosed) {
      opened.close();
    }
  }

  @Override
  public final void received(ByteBuffer message) {
    try {
      List<Packet> packets = read(message);
      selector.execute(() -> {
        if (isClosed || isBlocked.getAsBoolean()) {
          close();
        } else {
          packets.forEach(this::handle);
        }
      });
    } catch (IOException e) {
      closed();
    }
  }

  private static List<Packet> read(ByteBuffer message) throws IOException {
    byte[] bytes = new byte[message.remaining()];
    message.get(bytes);
    int length = bytes.length - Integer.BYTES;
    if (length < 0 || ByteBuffer.wrap(bytes).getInt(length) != checksum(bytes)) {
      throw new IOException("the message is damaged");
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, 0, length));
    List<Packet> packets = new ArrayList<>();
    while (in.available() > 0) {
      packets.add(Packet.read(in));
    }
    return packets;
  }

  /** Closes this end, after the packets that have arrived. */
  @Override
  public final void closed() {
    selector.execute(this::close);
  }

  private void close() {
    if (!isClosed) {
      isClosed = true;
      if (pipe != null) {
        pipe.close();
      }
      abortAll();
    }
  }
}
