package io.mq.node.queue;

import io.mq.node.queue.TimedMessages.Request;
import io.mq.node.queue.TimedMessages.Timed;
import io.mq.node.queue.command.AheadLeases;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Reference;
import io.mq.shared.wire.Formats;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The byte form of a whole state: format, log time, state hash, topics in order of creation,
 * sessions in order of their ids, recent retriable puts, deleted topics, identity. Numbers are
 * big-endian; texts follow their length. Of messages, it has references to log entries. In older
 * formats, a negative id marks a binary one. {@link Writer} and {@link StateReader} mirror each
 * other method by method.
 */
final class StateCodec {

  private static final int PIECE_BYTES = 64 << 10;

  // Tags of remembered answers.
  static final int TOPIC_CHANGED = 1;
  static final int APPENDED = 2;
  static final int MESSAGES = 3;
  static final int RECEIPTS_CHECKED = 4;
  static final int REFUSED = 5;
  static final int COUNTED = 6;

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
      if (format >= Formats.STRONG_HASHES) {
        recent(state.retriablePuts());
      }
      if (format >= Formats.MESSAGE_TIMES) {
        deleted(state.deleted());
      }
      if (format >= Formats.IDENTITY) {
        putLong(state.identity().id());
        putByte(state.identity().isSuccessor() ? 1 : 0);
      }
      flush();
    }

    private void deleted(DeletedTopics.Snapshot deleted) throws E {
      putLong(deleted.minFirstId());
      putInt(deleted.topics().size());
      for (DeletedTopics.Deleted topic : deleted.topics()) {
        putLong(topic.name());
        putLong(topic.nextId());
        putLong(topic.blockedUntilMillis());
      }
    }

    private void topic(TopicQueue.Snapshot topic) throws E {
      putText(topic.name());
      putLong(topic.createdIndex());
      texts(topic.settings().toTexts());
      putLong(topic.nextId());
      putLong(topic.clock().nowMillis());
      putLong(topic.clock().setMillis());
      if (format >= Formats.MESSAGE_TIMES) {
        putLong(topic.firstId());
        putLong(topic.nextPurgeMillis());
      }
      if (format >= Formats.SLICES) {
        putLong(topic.messages().oldDelayFrom());
      }
      if (format >= Formats.FORMER_SUBSCRIBERS) {
        putInt(topic.formerOptions());
      }
      putInt(topic.messages().ready().size());
      for (MessageQueue.Snapshot queue : topic.messages().ready()) {
        fresh(queue.fresh());
        putInt(queue.added().size());
        queue.added().forEach((_, message) -> message(message));
      }
      timed(topic.messages().leased());
      timed(topic.messages().delayed());
      recent(topic.recent());
    }

    private void recent(RecentIds.Snapshot ids) throws E {
      putInt(ids.size());
      for (int i = 0; i < ids.size(); i++) {
        RecentIds.Recent recent = ids.get(i);
        putLong(recent.messageId());
        if (format >= Formats.STRONG_HASHES) {
          putLong(recent.high());
        }
        putLong(recent.low());
        putLong(recent.untilMillis());
      }
    }

    private void fingerprint(Fingerprint fingerprint) throws E {
      putLong(fingerprint.weak());
      if (format >= Formats.STRONG_HASHES && fingerprint.weak() != 0) {
        putLong(fingerprint.high());
        putLong(fingerprint.low());
      }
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
      messages.forEach((_, timed) -> {
        message(timed.message());
        putLong(timed.untilMillis());
        if (format >= Formats.RETRIED_LEASES) {
          request(timed.request());
        }
      });
    }

    private void request(Optional<Request> request) throws E {
      fingerprint(request.map(Request::key).orElse(Fingerprint.NONE));
      if (request.isPresent()) {
        putLong(request.get().timeMillis());
      }
    }

    private void message(QueuedMessage message) throws E {
      freshMessage(message);
      putInt(message.attempts());
      deadLetter(message.deadLetter());
      if (format >= Formats.MESSAGE_TIMES) {
        putLong(message.times().enqueuedMillis());
        putLong(message.times().firstLeaseMillis());
        putLong(message.times().lastLeaseMillis());
      }
      ahead(message.ahead());
    }

    private void ahead(AheadLeases leases) throws E {
      if (format >= Formats.LEASES_AHEAD) {
        putInt(leases.returned());
        putInt(leases.lost());
        putByte(AheadLeases.Latest.STORED.indexOf(leases.latest()));
      }
    }

    private void freshMessage(QueuedMessage message) throws E {
      if (format >= Formats.CONTENT_MARKS) {
        putLong(message.id());
        putByte(message.content().code);
      } else {
        putLong(message.content() == Content.BINARY ? -message.id() : message.id());
      }
      body(message.body());
      putLong(message.sinceMillis());
      fingerprint(message.group());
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
        if (format >= Formats.MESSAGE_TIMES) {
          putLong(remembered.request());
        }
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
            ahead(message.ahead());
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
      if (format >= Formats.IDENTITY) {
        putInt(receipt.tag());
      }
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
}
