package io.mq.node.queue;

import io.mq.node.queue.QueueState.DamagedException;
import io.mq.node.queue.Result.Reference;
import io.mq.node.queue.TimedMessages.Request;
import io.mq.node.queue.TimedMessages.Timed;
import io.mq.node.queue.TopicQueue.Clock;
import io.mq.shared.wire.Formats;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The byte form of a whole state: format, log time, state hash, topics in order of creation,
 * sessions in order of their ids. Numbers are big-endian; texts follow their length. Of messages,
 * it has references to log entries. {@link Writer} and {@link Reader} mirror each other method by
 * method.
 */
final class StateCodec {

  private static final int PIECE_BYTES = 64 << 10;

  // Tags of remembered answers.
  private static final int TOPIC_CHANGED = 1;
  private static final int APPENDED = 2;
  private static final int MESSAGES = 3;
  private static final int RECEIPTS_CHECKED = 4;
  private static final int REFUSED = 5;
  private static final int COUNTED = 6;

  private StateCodec() {}

  /** Writes a state to a sink, in pieces of 64 KiB. */
  static final class Writer<E extends Exception> {

    private final FrozenState.Sink<E> sink;
    private ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
    private int format;

    Writer(FrozenState.Sink<E> sink) {
      this.sink = sink;
    }

    void write(FrozenState state) throws E {
      format = state.format();
      putInt(format);
      putLong(state.timeMillis());
      putLong(state.stateHash());
      putInt(state.topics().size());
      for (TopicQueue.Snapshot topic : state.topics()) {
        topic(topic);
      }
      putInt(state.sessions().size());
      for (Sessions.Snapshot session : state.sessions()) {
        session(session);
      }
      flush();
    }

    private void topic(TopicQueue.Snapshot topic) throws E {
      putText(topic.name());
      putLong(topic.createdIndex());
      texts(topic.settings().toTexts());
      putLong(topic.nextId());
      putLong(topic.clock().nowMillis());
      putLong(topic.clock().setMillis());
      putInt(topic.messages().ready().size());
      for (MessageQueue.Snapshot queue : topic.messages().ready()) {
        fresh(queue.fresh());
        putInt(queue.added().size());
        queue.added().forEach((_, message) -> message(message));
      }
      timed(topic.messages().leased());
      timed(topic.messages().delayed());
      putInt(topic.recent().size());
      topic
          .recent()
          .forEach(
              (id, recent) -> {
                putLong(id);
                putLong(recent.key());
                putLong(recent.untilMillis());
              });
    }

    private void fresh(MessageChunks.Snapshot fresh) throws E {
      putLong(fresh.size());
      if (fresh.size() > 0) {
        freshMessage(fresh.first());
        putInt(fresh.encoded().size());
        for (ByteBuffer chunk : fresh.encoded()) {
          putBytes(chunk);
        }
      }
    }

    private void timed(IdMap.Snapshot<Timed> messages) throws E {
      putInt(messages.size());
      messages.forEach(
          (_, timed) -> {
            message(timed.message());
            putLong(timed.untilMillis());
            if (format >= Formats.RETRIED_LEASES) {
              request(timed.request());
            }
          });
    }

    private void request(Optional<Request> request) throws E {
      putLong(request.map(Request::key).orElse(Command.Lease.NO_KEY));
      if (request.isPresent()) {
        putLong(request.get().timeMillis());
      }
    }

    private void message(QueuedMessage message) throws E {
      freshMessage(message);
      putInt(message.attempts());
      deadLetter(message.deadLetter());
    }

    private void freshMessage(QueuedMessage message) throws E {
      putLong(message.id());
      body(message.body());
      putLong(message.sinceMillis());
      putLong(message.group());
    }

    private void body(BodyRef body) throws E {
      putLong(body.index());
      putInt(body.position());
      putInt(body.size());
    }

    private void session(Sessions.Snapshot session) throws E {
      putLong(session.id());
      putLong(session.idleMillis());
      putLong(session.expiresMillis());
      putLong(session.windowEnd());
      putInt(session.answers().size());
      for (Sessions.Remembered remembered : session.answers()) {
        putLong(remembered.sequence());
        answer(remembered.answer());
      }
    }

    private void answer(Result answer) throws E {
      switch (answer) {
        case Result.TopicChanged _ -> putByte(TOPIC_CHANGED);
        case Result.Appended(long first, int count, SortedMap<Integer, Long> duplicates) -> {
          putByte(APPENDED);
          putLong(first);
          putInt(count);
          putInt(duplicates.size());
          for (Map.Entry<Integer, Long> duplicate : duplicates.entrySet()) {
            putInt(duplicate.getKey());
            putLong(duplicate.getValue());
          }
        }
        case Result.Counted(long messages) -> {
          putByte(COUNTED);
          putLong(messages);
        }
        case Result.References(List<Reference> messages) -> {
          putByte(MESSAGES);
          putInt(messages.size());
          for (Reference message : messages) {
            receipt(message.receipt());
            body(message.body());
            deadLetter(message.deadLetter());
          }
        }
        case Result.ReceiptsChecked(List<Receipt> honoured, List<Receipt> stale) -> {
          putByte(RECEIPTS_CHECKED);
          receipts(honoured);
          receipts(stale);
        }
        case Result.Refused(Result.Refusal reason) -> {
          putByte(REFUSED);
          putText(reason.name());
        }
        case Result.Messages _,
            Result.SessionOpened _,
            Result.SessionClosed _,
            Result.Topics _,
            Result.TopicInfo _ ->
            throw new IllegalStateException("not an answer to a topic command: " + answer);
      }
    }

    private void deadLetter(Optional<DeadLetter> deadLetter) throws E {
      putByte(deadLetter.isPresent() ? 1 : 0);
      if (deadLetter.isPresent()) {
        putText(deadLetter.get().topic());
        putLong(deadLetter.get().messageId());
        putInt(deadLetter.get().deliveries());
      }
    }

    private void texts(SortedMap<String, String> texts) throws E {
      putInt(texts.size());
      for (Map.Entry<String, String> text : texts.entrySet()) {
        putText(text.getKey());
        putText(text.getValue());
      }
    }

    private void receipts(List<Receipt> receipts) throws E {
      putInt(receipts.size());
      for (Receipt receipt : receipts) {
        receipt(receipt);
      }
    }

    private void receipt(Receipt receipt) throws E {
      putLong(receipt.messageId());
      putInt(receipt.attempt());
    }

    private void putByte(int value) throws E {
      room(1).put((byte) value);
    }

    private void putInt(int value) throws E {
      room(Integer.BYTES).putInt(value);
    }

    private void putLong(long value) throws E {
      room(Long.BYTES).putLong(value);
    }

    private void putText(String text) throws E {
      putBytes(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }

    private void putBytes(ByteBuffer bytes) throws E {
      putInt(bytes.remaining());
      while (bytes.hasRemaining()) {
        ByteBuffer target = room(1);
        int count = Math.min(target.remaining(), bytes.remaining());
        target.put(target.position(), bytes, bytes.position(), count);
        target.position(target.position() + count);
        bytes.position(bytes.position() + count);
      }
    }

    private ByteBuffer room(int bytes) throws E {
      if (piece.remaining() < bytes) {
        flush();
      }
      return piece;
    }

    private void flush() throws E {
      if (piece.position() > 0) {
        sink.accept(piece.flip());
        piece = ByteBuffer.allocate(PIECE_BYTES);
      }
    }
  }

  /** Reads a state from a source that may split it anywhere. */
  static final class Reader<E extends Exception> {

    private final QueueState.Source<E> source;
    private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);
    private ByteBuffer piece = ByteBuffer.allocate(0);
    private int format;

    Reader(QueueState.Source<E> source) {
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
        QueueState state = new QueueState();
        state.restoreFormat(format);
        state.restoreTime(getLong());
        long hash = getLong();
        readContent(state);
        if (state.stateHash() != hash) {
          throw new DamagedException("the state does not match its hash");
        }
        return state;
      } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
        throw new DamagedException("the state cannot be read: " + e.getMessage());
      }
    }

    private void readContent(QueueState state) throws E, DamagedException {
      long createdBefore = -1;
      for (int left = getCount(); left > 0; left--) {
        String name = getText();
        long created = getLong();
        if (created <= createdBefore) {
          throw new DamagedException("topic " + name + " is out of order");
        }
        createdBefore = created;
        state.restore(name, topic(name, created, TopicSettings.ofTexts(texts())));
      }
      long idBefore = -1;
      for (int left = getCount(); left > 0; left--) {
        Sessions.Snapshot session = session();
        if (session.id() <= idBefore) {
          throw new DamagedException("session " + session.id() + " is out of order");
        }
        idBefore = session.id();
        state.restore(session);
      }
      if (!isAtEnd()) {
        throw new DamagedException("unexpected bytes after the end of the state");
      }
    }

    private TopicQueue topic(String name, long created, TopicSettings settings)
        throws E, DamagedException {
      TopicQueue topic =
          new TopicQueue(name, created, settings, getLong(), new Clock(getLong(), getLong()));
      TopicMessages messages = topic.messages();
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
      for (int left = getCount(); left > 0; left--) {
        topic.recent().restore(getLong(), new RecentIds.Recent(getLong(), getLong()));
      }
      return topic;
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
      new MessageChunks.Snapshot(first, size, chunks)
          .forEach(
              message -> {
                messages.append(message.message());
                return true;
              });
    }

    private Timed timed() throws E, DamagedException {
      return new Timed(
          message(), getLong(), format >= Formats.RETRIED_LEASES ? request() : Optional.empty());
    }

    private Optional<Request> request() throws E, DamagedException {
      long key = getLong();
      return key == Command.Lease.NO_KEY
          ? Optional.empty()
          : Optional.of(new Request(key, getLong()));
    }

    private QueuedMessage message() throws E, DamagedException {
      QueuedMessage fresh = freshMessage();
      return new QueuedMessage(
          fresh.id(), fresh.body(), getInt(), fresh.sinceMillis(), fresh.group(), deadLetter());
    }

    private QueuedMessage freshMessage() throws E, DamagedException {
      return new QueuedMessage(getLong(), body(), getLong(), getLong());
    }

    private Sessions.Snapshot session() throws E, DamagedException {
      long id = getLong();
      long idleMillis = getLong();
      long expiresMillis = getLong();
      long windowEnd = getLong();
      List<Sessions.Remembered> answers = new ArrayList<>();
      for (int left = getCount(); left > 0; left--) {
        long sequence = getLong();
        answers.add(new Sessions.Remembered(sequence, answer()));
      }
      return new Sessions.Snapshot(id, idleMillis, expiresMillis, windowEnd, answers);
    }

    private Result answer() throws E, DamagedException {
      int tag = number(1).get(0);
      return switch (tag) {
        case TOPIC_CHANGED -> new Result.TopicChanged();
        case APPENDED -> {
          long first = getLong();
          int count = getInt();
          TreeMap<Integer, Long> duplicates = new TreeMap<>();
          for (int left = getCount(); left > 0; left--) {
            duplicates.put(getInt(), getLong());
          }
          yield new Result.Appended(first, count, duplicates);
        }
        case COUNTED -> new Result.Counted(getLong());
        case MESSAGES -> {
          List<Reference> messages = new ArrayList<>();
          for (int left = getCount(); left > 0; left--) {
            messages.add(new Reference(receipt(), body(), deadLetter()));
          }
          yield new Result.References(messages);
        }
        case RECEIPTS_CHECKED -> new Result.ReceiptsChecked(receipts(), receipts());
        case REFUSED -> new Result.Refused(Result.Refusal.valueOf(getText()));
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
      return new Receipt(getLong(), getInt());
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
}
