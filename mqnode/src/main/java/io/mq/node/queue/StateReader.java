package io.mq.node.queue;

import io.mq.node.queue.QueueState.DamagedException;
import io.mq.node.queue.TimedMessages.Request;
import io.mq.node.queue.TimedMessages.Timed;
import io.mq.node.queue.TopicQueue.Clock;
import io.mq.node.queue.command.AheadLeases;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.ClusterIdentity;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Reference;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.wire.Formats;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the {@link StateCodec byte form} of a state from a source that may split it anywhere. */
final class StateReader<E extends Exception> {

  private final QueueState.Source<E> source;
  private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);
  private ByteBuffer piece = ByteBuffer.allocate(0);
  private int format;

  StateReader(QueueState.Source<E> source) {
    this.source = source;
  }

  QueueState read(int newestFormat) throws E, DamagedException {
    try {
      format = getInt();
      if (format < Formats.FIRST) {
        throw new DamagedException("there is no format " + format);
      }
      if (format > newestFormat) {
        throw new QueueState.NewerFormatException(format);
      }
      long timeMillis = getLong();
      long hash = getLong();
      QueueState state = content(timeMillis);
      if (state.stateHash() != hash) {
        throw new DamagedException("the state does not match its hash");
      }
      return state;
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new DamagedException("the state cannot be read: " + e.getMessage());
    }
  }

  private QueueState content(long timeMillis) throws E, DamagedException {
    QueueState state = new QueueState();
    long createdBefore = -1;
    for (int left = getCount(); left > 0; left--) {
      String name = getText();
      long created = getLong();
      if (created <= createdBefore) {
        throw new DamagedException("topic " + name + " is out of order");
      }
      createdBefore = created;
      state.topics.add(topic(name, created, TopicSettings.ofTexts(texts())));
    }
    long idBefore = -1;
    for (int left = getCount(); left > 0; left--) {
      Sessions.Snapshot session = session();
      if (session.id() <= idBefore) {
        throw new DamagedException("session " + session.id() + " is out of order");
      }
      idBefore = session.id();
      state.sessions.restore(session);
    }
    if (format >= Formats.STRONG_HASHES) {
      recent(state.retriablePuts);
    }
    if (format >= Formats.MESSAGE_TIMES) {
      state.topics.deleted().restore(deleted());
    }
    ClusterIdentity identity =
        format >= Formats.IDENTITY
            ? new ClusterIdentity(getLong(), number(1).get(0) != 0)
            : ClusterIdentity.NONE;
    if (!isAtEnd()) {
      throw new DamagedException("unexpected bytes after the end of the state");
    }
    state.restored(format, identity, timeMillis);
    return state;
  }

  private DeletedTopics.Snapshot deleted() throws E, DamagedException {
    long minFirstId = getLong();
    List<DeletedTopics.Deleted> topics = new ArrayList<>();
    for (int left = getCount(); left > 0; left--) {
      topics.add(new DeletedTopics.Deleted(getLong(), getLong(), getLong()));
    }
    return new DeletedTopics.Snapshot(minFirstId, topics);
  }

  private TopicQueue topic(String name, long created, TopicSettings settings)
      throws E, DamagedException {
    TopicQueue topic =
        new TopicQueue(name, created, settings, getLong(), new Clock(getLong(), getLong()));
    if (format >= Formats.MESSAGE_TIMES) {
      topic.resume(getLong(), getLong());
    }
    TopicMessages messages = topic.messages();
    if (format >= Formats.SLICES) {
      messages.changeDelayFrom(getLong());
    }
    if (format >= Formats.FORMER_SUBSCRIBERS) {
      topic.rememberOptions(getInt());
    }
    for (int left = getCount(); left > 0; left--) {
      fresh(messages);
      for (int added = getCount(); added > 0; added--) {
        messages.add(message());
      }
    }
    for (int left = getCount(); left > 0; left--) {
      messages.lease(timed());
    }
    for (int left = getCount(); left > 0; left--) {
      messages.delay(timed());
    }
    recent(topic.recent());
    return topic;
  }

  private void recent(RecentIds ids) throws E, DamagedException {
    for (int left = getCount(); left > 0; left--) {
      long messageId = getLong();
      long high = format >= Formats.STRONG_HASHES ? getLong() : 0;
      ids.add(new RecentIds.Recent(messageId, high, getLong(), getLong()));
    }
  }

  private Fingerprint fingerprint() throws E, DamagedException {
    long weak = getLong();
    return format >= Formats.STRONG_HASHES && weak != 0
        ? new Fingerprint(weak, getLong(), getLong())
        : Fingerprint.ofWeak(weak);
  }

  private void fresh(TopicMessages messages) throws E, DamagedException {
    long size = getLong();
    if (size == 0) {
      return;
    }
    if (size < 0) {
      throw new DamagedException("negative number of messages " + size);
    }
    QueuedMessage first = freshMessage();
    List<byte[]> chunks = new ArrayList<>();
    for (int left = getCount(); left > 0; left--) {
      chunks.add(getBytes());
    }
    for (MessageChunks.Cursor each : new MessageChunks.Snapshot(first, size, chunks)) {
      messages.append(each.message());
    }
  }

  private Timed timed() throws E, DamagedException {
    return new Timed(
        message(), getLong(), format >= Formats.RETRIED_LEASES ? request() : Optional.empty());
  }

  private Optional<Request> request() throws E, DamagedException {
    Fingerprint key = fingerprint();
    return key.equals(Fingerprint.NONE)
        ? Optional.empty()
        : Optional.of(new Request(key, getLong()));
  }

  private QueuedMessage message() throws E, DamagedException {
    QueuedMessage fresh = freshMessage();
    return new QueuedMessage(
        fresh.id(),
        fresh.body(),
        getInt(),
        fresh.sinceMillis(),
        fresh.group(),
        deadLetter(),
        format >= Formats.MESSAGE_TIMES
            ? MessageTimes.of(getLong(), getLong(), getLong())
            : MessageTimes.NONE,
        ahead(),
        fresh.content());
  }

  private AheadLeases ahead() throws E, DamagedException {
    if (format < Formats.LEASES_AHEAD) {
      return AheadLeases.NONE;
    }
    try {
      return AheadLeases.of(getInt(), getInt(), AheadLeases.Latest.STORED.get(number(1).get(0)));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new DamagedException("the leases of a message are invalid");
    }
  }

  private QueuedMessage freshMessage() throws E, DamagedException {
    long id = getLong();
    Content older = id < 0 ? Content.BINARY : Content.UNCHECKED;
    Content content = format >= Formats.CONTENT_MARKS ? content() : older;
    return new QueuedMessage(Math.abs(id), body(), getLong(), fingerprint()).with(content);
  }

  private Content content() throws E, DamagedException {
    int code = number(1).get(0);
    if (code < 0 || code >= Content.ALL.size()) {
      throw new DamagedException("unknown content of a message: " + code);
    }
    return Content.ALL.get(code);
  }

  private Sessions.Snapshot session() throws E, DamagedException {
    long id = getLong();
    long idleMillis = getLong();
    long expiresMillis = getLong();
    long windowEnd = getLong();
    List<Sessions.Remembered> answers = new ArrayList<>();
    for (int left = getCount(); left > 0; left--) {
      long sequence = getLong();
      long request = format >= Formats.MESSAGE_TIMES ? getLong() : Sessions.ANY_REQUEST;
      answers.add(new Sessions.Remembered(sequence, request, answer()));
    }
    return new Sessions.Snapshot(id, idleMillis, expiresMillis, windowEnd, answers);
  }

  private Result answer() throws E, DamagedException {
    int tag = number(1).get(0);
    return switch (tag) {
      case StateCodec.TOPIC_CHANGED -> new Result.TopicChanged();
      case StateCodec.APPENDED -> {
        long first = getLong();
        int count = getInt();
        TreeMap<Integer, Long> duplicates = new TreeMap<>();
        for (int left = getCount(); left > 0; left--) {
          duplicates.put(getInt(), getLong());
        }
        yield new Result.Appended(first, count, duplicates);
      }
      case StateCodec.COUNTED -> new Result.Counted(getLong());
      case StateCodec.MESSAGES -> {
        List<Reference> messages = new ArrayList<>();
        for (int left = getCount(); left > 0; left--) {
          messages.add(new Reference(receipt(), body(), deadLetter(), MessageTimes.NONE, ahead()));
        }
        yield new Result.References(messages);
      }
      case StateCodec.RECEIPTS_CHECKED -> new Result.ReceiptsChecked(receipts(), receipts());
      case StateCodec.REFUSED -> new Result.Refused(Result.Refusal.valueOf(getText()));
      default -> throw new DamagedException("unknown kind of answer: " + tag);
    };
  }

  private Optional<DeadLetter> deadLetter() throws E, DamagedException {
    return switch (number(1).get(0)) {
      case 0 -> Optional.empty();
      case 1 -> Optional.of(new DeadLetter(getText(), getLong(), getInt()));
      default -> throw new DamagedException("a message is neither a dead letter nor another");
    };
  }

  private SortedMap<String, String> texts() throws E, DamagedException {
    TreeMap<String, String> texts = new TreeMap<>();
    for (int left = getCount(); left > 0; left--) {
      texts.put(getText(), getText());
    }
    return texts;
  }

  private List<Receipt> receipts() throws E, DamagedException {
    List<Receipt> receipts = new ArrayList<>();
    for (int left = getCount(); left > 0; left--) {
      receipts.add(receipt());
    }
    return receipts;
  }

  private Receipt receipt() throws E, DamagedException {
    return new Receipt(getLong(), getInt(), format >= Formats.IDENTITY ? getInt() : Receipt.NO_TAG);
  }

  private BodyRef body() throws E, DamagedException {
    return new BodyRef(getLong(), getInt(), getInt());
  }

  private int getInt() throws E, DamagedException {
    return number(Integer.BYTES).getInt(0);
  }

  private long getLong() throws E, DamagedException {
    return number(Long.BYTES).getLong(0);
  }

  private int getCount() throws E, DamagedException {
    int count = getInt();
    if (count < 0) {
      throw new DamagedException("negative length " + count);
    }
    return count;
  }

  private String getText() throws E, DamagedException {
    return new String(getBytes(), StandardCharsets.UTF_8);
  }

  /** Grows the array as bytes arrive, so that a damaged length does not exhaust the memory. */
  private byte[] getBytes() throws E, DamagedException {
    int length = getCount();
    byte[] bytes = new byte[0];
    int done = 0;
    while (done < length) {
      fill();
      int count = Math.min(piece.remaining(), length - done);
      if (bytes.length < done + count) {
        int grown = (int) Math.min(length, Math.max(2L * bytes.length, (long) done + count));
        bytes = Arrays.copyOf(bytes, grown);
      }
      piece.get(bytes, done, count);
      done += count;
    }
    return bytes;
  }

  /** Returns a buffer with the next bytes at its start. */
  private ByteBuffer number(int bytes) throws E, DamagedException {
    if (piece.remaining() >= bytes) {
      number.put(0, piece, piece.position(), bytes);
      piece.position(piece.position() + bytes);
      return number;
    }
    for (int i = 0; i < bytes; i++) {
      fill();
      number.put(i, piece.get());
    }
    return number;
  }

  private void fill() throws E, DamagedException {
    if (isAtEnd()) {
      throw new DamagedException("the state is truncated");
    }
  }

  private boolean isAtEnd() throws E {
    while (!piece.hasRemaining()) {
      Optional<ByteBuffer> next = source.next();
      if (next.isEmpty()) {
        return true;
      }
      piece = next.get();
    }
    return false;
  }
}
