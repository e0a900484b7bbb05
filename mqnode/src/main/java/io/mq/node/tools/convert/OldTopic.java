package io.mq.node.tools.convert;

import io.mq.node.queue.BackupLoader;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.shared.backup.BackupMessage;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** A topic as release 0.1 kept it, with its messages in memory. */
final class OldTopic {

  private static final int MAX_DELIVERED_BYTES = 1 << 20;
  private static final long MAX_LEASE_MILLIS = 86_400_000;

  /**
   * A message that was delivered.
   *
   * @param untilMillis the end of its lease, if it is on lease
   */
  @SuppressWarnings("ArrayRecordComponent") // Bodies are neither modified nor compared.
  record Delivered(long id, int attempts, long untilMillis, byte[] body) {
    Receipt receipt() {
      return new Receipt(id, attempts);
    }
  }

  /** Messages that were never delivered. Their ids are consecutive, and higher than all others. */
  private final ArrayDeque<byte[]> fresh = new ArrayDeque<>();

  private final TreeMap<Long, Delivered> returned = new TreeMap<>();
  private final TreeMap<Long, Delivered> leased = new TreeMap<>();
  private final TreeSet<Delivered> byEnd =
      new TreeSet<>(
          Comparator.comparingLong(Delivered::untilMillis).thenComparingLong(Delivered::id));
  private long firstFreshId = 1;

  /** Reads a topic of a snapshot. */
  static OldTopic read(DataInputStream in) throws IOException {
    OldTopic topic = new OldTopic();
    topic.firstFreshId = in.readLong();
    for (long left = in.readLong(); left > 0; left--) {
      topic.fresh.add(readBytes(in));
    }
    for (int left = in.readInt(); left > 0; left--) {
      Delivered message = new Delivered(in.readLong(), in.readInt(), 0, readBytes(in));
      topic.returned.put(message.id(), message);
    }
    for (int left = in.readInt(); left > 0; left--) {
      topic.addLease(new Delivered(in.readLong(), in.readInt(), in.readLong(), readBytes(in)));
    }
    return topic;
  }

  static byte[] readBytes(DataInputStream in) throws IOException {
    return in.readNBytes(in.readInt());
  }

  long nextId() {
    return firstFreshId + fresh.size();
  }

  long size() {
    return (long) fresh.size() + returned.size() + leased.size();
  }

  void endLeases(long timeMillis) {
    while (!byEnd.isEmpty() && byEnd.first().untilMillis() <= timeMillis) {
      Delivered message = byEnd.first();
      endLease(message, true);
    }
  }

  Result put(List<Message> messages) {
    long first = nextId();
    messages.forEach(message -> fresh.add(message.body().bytes()));
    return new Result.Appended(first, messages.size());
  }

  /** Removes the first messages. Attempt 0 says that they are not on lease. */
  List<Delivered> get(int max) {
    return take(max).stream().map(each -> new Delivered(each.id(), 0, 0, each.body())).toList();
  }

  List<Delivered> lease(int max, long timeMillis, long leaseMillis) {
    long untilMillis = timeMillis + Math.clamp(leaseMillis, 1, MAX_LEASE_MILLIS);
    List<Delivered> leases =
        take(max).stream()
            .map(each -> new Delivered(each.id(), each.attempts() + 1, untilMillis, each.body()))
            .toList();
    leases.forEach(this::addLease);
    return leases;
  }

  private List<Delivered> take(int max) {
    List<Delivered> taken = new ArrayList<>();
    long bytes = 0;
    while (taken.size() < max && !(returned.isEmpty() && fresh.isEmpty())) {
      bytes +=
          (returned.isEmpty() ? fresh.getFirst() : returned.firstEntry().getValue().body()).length;
      if (bytes > MAX_DELIVERED_BYTES && !taken.isEmpty()) {
        break;
      }
      taken.add(
          returned.isEmpty()
              ? new Delivered(firstFreshId++, 0, 0, fresh.removeFirst())
              : returned.pollFirstEntry().getValue());
    }
    return taken;
  }

  /** Ends leases, and either returns their messages or removes them. */
  Result settle(List<Receipt> receipts, boolean returns) {
    List<Receipt> honoured = new ArrayList<>();
    List<Receipt> stale = new ArrayList<>();
    for (Receipt receipt : receipts) {
      Delivered message = leased.get(receipt.messageId());
      if (message != null && message.receipt().equals(receipt)) {
        endLease(message, returns);
        honoured.add(receipt);
      } else {
        stale.add(receipt);
      }
    }
    return new Result.ReceiptsChecked(honoured, stale);
  }

  private void addLease(Delivered message) {
    leased.put(message.id(), message);
    byEnd.add(message);
  }

  private void endLease(Delivered message, boolean returns) {
    leased.remove(message.id());
    byEnd.remove(message);
    if (returns) {
      returned.put(message.id(), message);
    }
  }

  /** Adds the messages to the current topic of a loader. */
  void copyTo(BackupLoader<IOException> loader, long timeMillis) throws IOException {
    SortedMap<String, String> none = Collections.emptySortedMap();
    long id = firstFreshId;
    for (byte[] body : fresh) {
      loader.message(new BackupMessage(id++, 0, timeMillis, none), body);
    }
    for (Delivered message : returned.values()) {
      loader.message(
          new BackupMessage(message.id(), message.attempts(), timeMillis, none), message.body());
    }
    for (Delivered message : leased.values()) {
      loader.leased(message.receipt(), message.untilMillis(), message.body());
    }
  }
}
