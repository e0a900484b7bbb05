package io.mq.ctl.os.sandbox;

import io.mq.ctl.os.sandbox.SandboxConfig.Names;
import io.mq.shared.id.NodeId;
import java.net.InetAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Answers DNS queries (RFC 1035) for the names of containers as Docker does: with the addresses of
 * all running containers that have the name, in random order. Thread-safe.
 *
 * <p>A library would cost more than it saves. Loading dnsjava 3.7.1 takes about 50 ms of processor
 * time at the first query, where this class takes 3, and a search starts new sidecars all the time.
 */
record Zone(List<Names> containers, Predicate<Names> isUp, Function<NodeId, String> addresses) {

  private static final int HEADER_BYTES = 12;
  private static final int MAX_LABEL_BYTES = 63;
  private static final int MAX_NAME_BYTES = 253;

  private static final int RESPONSE = 0x8000;
  private static final int OPCODE = 0x7800;
  private static final int TRUNCATED = 0x200;
  private static final int RECURSION_DESIRED = 0x100;
  private static final int RECURSION_AVAILABLE = 0x80;
  private static final int FORMAT_ERROR = 1;
  private static final int NO_SUCH_NAME = 3;

  private static final short A = 1;
  private static final short PTR = 12;
  private static final short INTERNET = 1;

  /** Points to the name in the question. */
  private static final short SAME_NAME = (short) (0xC000 | HEADER_BYTES);

  /** The bytes of an answer before its data. */
  private static final int RECORD_BYTES = 12;

  private static final int TTL_SECONDS = 600;

  /** Returns the response of at most a given size; empty for a message that is no query. */
  Optional<byte[]> answer(byte[] query, int maxBytes) {
    ByteBuffer in = ByteBuffer.wrap(query);
    if (query.length < HEADER_BYTES || (in.getShort(2) & RESPONSE) != 0) {
      return Optional.empty();
    }
    int flags = RESPONSE | RECURSION_AVAILABLE | (in.getShort(2) & (OPCODE | RECURSION_DESIRED));
    ByteBuffer out = ByteBuffer.allocate(maxBytes).putShort(in.getShort(0)).position(HEADER_BYTES);
    Optional<String> name =
        (flags & OPCODE) == 0 && in.getShort(4) == 1
            ? name(in.position(HEADER_BYTES))
            : Optional.empty();
    if (name.isEmpty() || in.remaining() < 2 * Short.BYTES) {
      return finish(out, flags | FORMAT_ERROR);
    }
    short type = in.getShort();
    out.putShort(4, (short) 1).put(query, HEADER_BYTES, in.position() + Short.BYTES - HEADER_BYTES);
    Optional<List<byte[]>> records = records(name.get(), type);
    for (byte[] data : records.orElse(List.of())) {
      if (out.remaining() < RECORD_BYTES + data.length) {
        return finish(out, flags | TRUNCATED);
      }
      out.putShort(SAME_NAME).putShort(type).putShort(INTERNET).putInt(TTL_SECONDS);
      out.putShort((short) data.length).put(data).putShort(6, (short) (out.getShort(6) + 1));
    }
    return finish(out, records.isPresent() ? flags : flags | NO_SUCH_NAME);
  }

  private static Optional<byte[]> finish(ByteBuffer out, int flags) {
    byte[] message = new byte[out.position()];
    out.putShort(2, (short) flags).get(0, message);
    return Optional.of(message);
  }

  /** Reads the name of a question; empty if it is malformed. */
  private static Optional<String> name(ByteBuffer in) {
    List<String> labels = new ArrayList<>();
    try {
      for (int length = in.get(); length != 0; length = in.get()) {
        if (length < 0 || length > MAX_LABEL_BYTES) {
          return Optional.empty();
        }
        byte[] label = new byte[length];
        in.get(label);
        labels.add(new String(label, StandardCharsets.ISO_8859_1));
      }
    } catch (BufferUnderflowException e) {
      return Optional.empty();
    }
    return Optional.of(String.join(".", labels)).filter(name -> name.length() <= MAX_NAME_BYTES);
  }

  /** Returns the data of each answer; empty if no running container has the name. */
  private Optional<List<byte[]>> records(String name, short type) {
    boolean isKnown = false;
    List<byte[]> records = new ArrayList<>();
    for (Names each : containers) {
      String address = addresses.apply(each.node());
      boolean isNamed = each.names().stream().anyMatch(name::equalsIgnoreCase);
      boolean isReverse = name.equalsIgnoreCase(reverse(address));
      if ((isNamed || isReverse) && isUp.test(each)) {
        isKnown = true;
        if (isNamed && type == A) {
          records.add(InetAddress.ofLiteral(address).getAddress());
        } else if (isReverse && type == PTR) {
          each.names().stream()
              .flatMap(own -> encoded(own).stream())
              .limit(1)
              .forEach(records::add);
        }
      }
    }
    Collections.shuffle(records);
    return isKnown ? Optional.of(records) : Optional.empty();
  }

  private static String reverse(String address) {
    return String.join(".", List.of(address.split("\\.")).reversed()) + ".in-addr.arpa";
  }

  /** Returns a name as a message has it; empty if DNS cannot carry it. */
  private static Optional<byte[]> encoded(String name) {
    StringBuilder bytes = new StringBuilder();
    for (String label : name.split("\\.", -1)) {
      if (label.isEmpty() || label.length() > MAX_LABEL_BYTES) {
        return Optional.empty();
      }
      bytes.append((char) label.length()).append(label);
    }
    return Optional.of(bytes.append('\0').toString().getBytes(StandardCharsets.ISO_8859_1));
  }
}
