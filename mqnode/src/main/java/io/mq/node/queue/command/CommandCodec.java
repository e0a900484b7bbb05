package io.mq.node.queue.command;

import io.mq.node.queue.command.Command.Acknowledge;
import io.mq.node.queue.command.Command.ChangeFormat;
import io.mq.node.queue.command.Command.ChangeSettings;
import io.mq.node.queue.command.Command.CloseSession;
import io.mq.node.queue.command.Command.CreateTopic;
import io.mq.node.queue.command.Command.DeleteTopic;
import io.mq.node.queue.command.Command.Extend;
import io.mq.node.queue.command.Command.Get;
import io.mq.node.queue.command.Command.InSession;
import io.mq.node.queue.command.Command.Lease;
import io.mq.node.queue.command.Command.OpenSession;
import io.mq.node.queue.command.Command.Purge;
import io.mq.node.queue.command.Command.Put;
import io.mq.node.queue.command.Command.ReceiptCommand;
import io.mq.node.queue.command.Command.Redrive;
import io.mq.node.queue.command.Command.RemoveExpired;
import io.mq.node.queue.command.Command.RetriablePut;
import io.mq.node.queue.command.Command.Return;
import io.mq.node.queue.command.Command.TopicCommand;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes commands as the payload of log entries: a tag byte, then the fields, big-endian. Tags are
 * part of the file format and never reused. Stateless.
 */
public final class CommandCodec {

  private static final byte CREATE_TOPIC = 1;
  private static final byte DELETE_TOPIC = 2;
  static final byte PUT = 3;
  private static final byte GET = 4;
  private static final byte LEASE = 5;
  private static final byte ACKNOWLEDGE = 6;
  private static final byte RETURN = 7;
  private static final byte OPEN_SESSION = 8;
  private static final byte CLOSE_SESSION = 9;
  private static final byte IN_SESSION = 10;
  static final byte PUT_WITH_OPTIONS = 11;
  private static final byte CHANGE_SETTINGS = 12;
  private static final byte EXTEND = 13;
  private static final byte PURGE = 14;
  private static final byte REDRIVE = 15;
  private static final byte REMOVE_EXPIRED = 16;
  private static final byte WAITING_IN_SESSION = 17;
  private static final byte CHANGE_FORMAT = 18;
  private static final byte LEASE_WITH_WEAK_KEY = 19;
  private static final byte LEASE_WITH_KEY = 20;
  private static final byte RETRIABLE_PUT = 21;
  private static final byte ONCE = 22;
  private static final byte REDRIVE_ALL = 23;
  private static final byte LEASE_AHEAD = 24;
  private static final byte EXTEND_WITH_REPORT = 25;

  /** Not a command: see {@link StoredPut}. */
  static final byte TRIMMED_PUT = 26;

  /** Precedes a get or lease that passes over binary messages. */
  private static final byte ONLY_TEXT = 27;

  /** Precedes a lease that passes over all that XML cannot contain. */
  private static final byte ONLY_XML_TEXT = 28;

  private static final byte MARK = 29;

  // Which options a message has.
  private static final int GROUP = 1;
  private static final int DEDUPLICATION_ID = 2;
  private static final int DELAY = 4;
  private static final int ATTRIBUTES = 8;

  /** Size of the fields before a command in a session. */
  private static final int IN_SESSION_BYTES = 1 + 4 * Long.BYTES;

  private static final int RETRIABLE_PUT_BYTES = 1 + Long.BYTES;
  private static final int ONCE_BYTES = 1 + 4 * Long.BYTES;

  private CommandCodec() {}

  /** Encodes a command. */
  public static ByteBuffer encode(Command command) {
    return switch (command) {
      case OpenSession(long idleMillis) ->
          ByteBuffer.allocate(9).put(OPEN_SESSION).putLong(idleMillis).flip();
      case CloseSession(long session) ->
          ByteBuffer.allocate(9).put(CLOSE_SESSION).putLong(session).flip();
      case RemoveExpired() -> ByteBuffer.allocate(1).put(REMOVE_EXPIRED).flip();
      case ChangeFormat(int format, ClusterIdentity identity) -> {
        ByteBuffer out = ByteBuffer.allocate(14).put(CHANGE_FORMAT).putInt(format);
        if (!identity.equals(ClusterIdentity.NONE)) {
          out.putLong(identity.id()).put((byte) (identity.isSuccessor() ? 1 : 0));
        }
        yield out.flip();
      }
      case InSession in -> {
        ByteBuffer out = ByteBuffer.allocate(IN_SESSION_BYTES + size(in.command()));
        out.put(in.waits() ? WAITING_IN_SESSION : IN_SESSION);
        out.putLong(in.session()).putLong(in.sequence());
        out.putLong(in.confirmed()).putLong(in.maxAnswerBytes());
        yield write(in.command(), out).flip();
      }
      case RetriablePut(long maxBytes, Put put) -> {
        ByteBuffer out = ByteBuffer.allocate(RETRIABLE_PUT_BYTES + size(put));
        yield write(put, out.put(RETRIABLE_PUT).putLong(maxBytes)).flip();
      }
      case Command.Once(long maxBytes, Fingerprint key, TopicCommand inner) -> {
        ByteBuffer out = ByteBuffer.allocate(ONCE_BYTES + size(inner)).put(ONCE).putLong(maxBytes);
        yield write(inner, out.putLong(key.weak()).putLong(key.high()).putLong(key.low())).flip();
      }
      case TopicCommand inner -> write(inner, ByteBuffer.allocate(size(inner))).flip();
    };
  }

  /**
   * Decodes a command.
   *
   * @throws IllegalArgumentException if the bytes are not a command
   */
  public static Command decode(ByteBuffer bytes) {
    ByteBuffer in = bytes.slice();
    try {
      Command command =
          switch (in.get(0)) {
            case OPEN_SESSION -> new OpenSession(in.position(1).getLong());
            case CLOSE_SESSION -> new CloseSession(in.position(1).getLong());
            case REMOVE_EXPIRED -> {
              in.position(1);
              yield new RemoveExpired();
            }
            case CHANGE_FORMAT ->
                new ChangeFormat(
                    in.position(1).getInt(),
                    in.hasRemaining()
                        ? new ClusterIdentity(in.getLong(), in.get() != 0)
                        : ClusterIdentity.NONE);
            case IN_SESSION, WAITING_IN_SESSION ->
                new InSession(
                    in.position(1).getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.get(0) == WAITING_IN_SESSION,
                    0,
                    read(in));
            case RETRIABLE_PUT -> {
              long maxBytes = in.position(1).getLong();
              if (!(read(in) instanceof Put put)) {
                throw new IllegalArgumentException("a retriable put contains another command");
              }
              yield new RetriablePut(maxBytes, put);
            }
            case ONCE ->
                new Command.Once(
                    in.position(1).getLong(),
                    new Fingerprint(in.getLong(), in.getLong(), in.getLong()),
                    read(in));
            default -> read(in);
          };
      if (in.hasRemaining()) {
        throw new IllegalArgumentException("unexpected bytes after a command: " + in.remaining());
      }
      return command;
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("truncated command", e);
    }
  }

  /** Returns the format in an encoded {@link ChangeFormat}, or 0 for any other command. */
  public static int newFormat(ByteBuffer command) {
    return command.get(0) == CHANGE_FORMAT ? command.getInt(1) : 0;
  }

  /** Returns the size of the fields before the put in a command that begins with {@code tag}. */
  static int envelopeBytes(byte tag) {
    return switch (tag) {
      case IN_SESSION, WAITING_IN_SESSION -> IN_SESSION_BYTES;
      case RETRIABLE_PUT -> RETRIABLE_PUT_BYTES;
      case ONCE -> ONCE_BYTES;
      default -> 0;
    };
  }

  private static int size(TopicCommand command) {
    int name = (command.accepts() == Content.BINARY ? 1 : 2) + 2 + utf8(command.topic()).length;
    return name
        + switch (command) {
          case CreateTopic(_, TopicSettings settings) -> size(settings.toTexts());
          case ChangeSettings(_, TopicSettings expected, TopicSettings settings) ->
              size(expected.toTexts()) + size(settings.toTexts());
          case DeleteTopic _, Purge _ -> 0;
          case Put put -> {
            boolean hasOptions = hasOptions(put);
            int bytes = 4;
            for (Message message : put.messages()) {
              bytes += 4 + (hasOptions ? sizeWithOptions(message) : message.body().size());
            }
            yield bytes;
          }
          case Get _ -> 4;
          case Command.Mark mark -> 4 + 17 * mark.messages().size();
          case Lease lease when lease.ahead().isPresent() -> 20;
          case Lease lease ->
              12 + (tag(lease) == LEASE ? 0 : 8) + (tag(lease) == LEASE_WITH_KEY ? 16 : 0);
          case ReceiptCommand settle ->
              (settle instanceof Extend ? 12 : 4)
                  + (tag(settle) == EXTEND_WITH_REPORT ? 1 : 0)
                  + (settle.hasTags() ? 16 : 12) * settle.receipts().size();
          case Redrive(_, Optional<String> target, _, _) -> 8 + utf8(target.orElse("")).length;
        };
  }

  private static ByteBuffer write(TopicCommand command, ByteBuffer out) {
    if (command.accepts() != Content.BINARY) {
      out.put(command.accepts() == Content.TEXT ? ONLY_TEXT : ONLY_XML_TEXT);
    }
    out.put(tag(command));
    byte[] name = utf8(command.topic());
    out.putShort((short) name.length).put(name);
    switch (command) {
      case CreateTopic(_, TopicSettings settings) -> writeTexts(settings.toTexts(), out);
      case ChangeSettings(_, TopicSettings expected, TopicSettings settings) -> {
        writeTexts(expected.toTexts(), out);
        writeTexts(settings.toTexts(), out);
      }
      case DeleteTopic _, Purge _ -> {}
      case Put put -> {
        boolean hasOptions = hasOptions(put);
        out.putInt(put.messages().size());
        for (Message message : put.messages()) {
          if (hasOptions) {
            writeWithOptions(message, out);
          } else {
            out.putInt(message.body().size()).put(message.body().bytes());
          }
        }
      }
      case Get(_, int max, _) -> out.putInt(max);
      case Command.Mark mark -> writeChecked(mark.messages(), out);
      case Lease lease -> {
        out.putInt(lease.max()).putLong(lease.leaseMillis());
        if (lease.ahead().isPresent()) {
          out.putInt(lease.ahead().get().maxBytes()).putInt(lease.ahead().get().perGroup());
        } else if (tag(lease) != LEASE) {
          out.putLong(lease.requestKey().weak());
        }
        if (tag(lease) == LEASE_WITH_KEY) {
          out.putLong(lease.requestKey().high()).putLong(lease.requestKey().low());
        }
      }
      case Extend extend -> {
        writeReceipts(extend, out);
        out.putLong(extend.leaseMillis());
        if (tag(extend) == EXTEND_WITH_REPORT) {
          out.put((byte) Command.Handling.STORED.indexOf(extend.handling()));
        }
      }
      case ReceiptCommand settle -> writeReceipts(settle, out);
      case Redrive(_, Optional<String> target, int max, _) -> {
        writeText(target.orElse(""), out);
        out.putInt(max);
      }
    }
    return out;
  }

  private static byte tag(TopicCommand command) {
    return switch (command) {
      case CreateTopic _ -> CREATE_TOPIC;
      case DeleteTopic _ -> DELETE_TOPIC;
      case Put put -> hasOptions(put) ? PUT_WITH_OPTIONS : PUT;
      case ChangeSettings _ -> CHANGE_SETTINGS;
      case Extend extend ->
          extend.handling() == Command.Handling.UNREPORTED ? EXTEND : EXTEND_WITH_REPORT;
      case Command.Mark _ -> MARK;
      case Purge _ -> PURGE;
      case Redrive redrive -> redrive.takesAll() ? REDRIVE_ALL : REDRIVE;
      case Get _ -> GET;
      case Lease lease when lease.ahead().isPresent() -> LEASE_AHEAD;
      case Lease lease when lease.requestKey().equals(Fingerprint.NONE) -> LEASE;
      case Lease lease -> lease.requestKey().isWeak() ? LEASE_WITH_WEAK_KEY : LEASE_WITH_KEY;
      case Acknowledge _ -> ACKNOWLEDGE;
      case Return _ -> RETURN;
    };
  }

  private static TopicCommand read(ByteBuffer in) {
    byte tag = in.get();
    if (tag != ONLY_TEXT && tag != ONLY_XML_TEXT) {
      return read(tag, in);
    }
    return switch (read(in.get(), in)) {
      case Get get when tag == ONLY_TEXT -> new Get(get.topic(), get.max(), true);
      case Lease lease -> lease.accepting(tag == ONLY_TEXT ? Content.TEXT : Content.XML_TEXT);
      case TopicCommand _ -> throw new IllegalArgumentException("expected a get or a lease");
    };
  }

  private static TopicCommand read(byte tag, ByteBuffer in) {
    byte[] name = take(in, in.getShort() & 0xFFFF);
    String topic = new String(name, StandardCharsets.UTF_8);
    return switch (tag) {
      case CREATE_TOPIC -> new CreateTopic(topic, TopicSettings.ofTexts(readTexts(in)));
      case CHANGE_SETTINGS ->
          new ChangeSettings(
              topic, TopicSettings.ofTexts(readTexts(in)), TopicSettings.ofTexts(readTexts(in)));
      case DELETE_TOPIC -> new DeleteTopic(topic);
      case PUT, PUT_WITH_OPTIONS -> {
        List<Message> messages = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
          messages.add(readMessage(in, tag));
        }
        yield new Put(topic, messages);
      }
      case GET -> new Get(topic, in.getInt());
      case LEASE -> new Lease(topic, in.getInt(), in.getLong());
      case LEASE_WITH_WEAK_KEY ->
          new Lease(topic, in.getInt(), in.getLong(), Fingerprint.ofWeak(in.getLong()));
      case LEASE_WITH_KEY ->
          new Lease(
              topic,
              in.getInt(),
              in.getLong(),
              new Fingerprint(in.getLong(), in.getLong(), in.getLong()));
      case LEASE_AHEAD ->
          new Lease(topic, in.getInt(), in.getLong())
              .with(new Command.Ahead(in.getInt(), in.getInt()));
      case EXTEND_WITH_REPORT ->
          new Extend(topic, readReceipts(in), in.getLong(), Command.Handling.STORED.get(in.get()));
      case ACKNOWLEDGE -> new Acknowledge(topic, readReceipts(in));
      case RETURN -> new Return(topic, readReceipts(in));
      case EXTEND -> new Extend(topic, readReceipts(in), in.getLong());
      case MARK -> new Command.Mark(topic, readChecked(in));
      case PURGE -> new Purge(topic);
      case REDRIVE, REDRIVE_ALL ->
          new Redrive(
              topic,
              Optional.of(readText(in)).filter(target -> !target.isEmpty()),
              in.getInt(),
              tag == REDRIVE_ALL);
      default -> throw new IllegalArgumentException("unknown command tag " + tag);
    };
  }

  private static boolean hasOptions(Put put) {
    for (Message message : put.messages()) {
      if (!message.isPlain()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the size of a byte that names the options, the options, and the body. */
  private static int sizeWithOptions(Message message) {
    return 1
        + message.group().map(CommandCodec::size).orElse(0)
        + message.deduplicationId().map(CommandCodec::size).orElse(0)
        + (message.delayMillis().isPresent() ? Long.BYTES : 0)
        + (message.attributes().isEmpty() ? 0 : size(message.attributes()))
        + message.body().size();
  }

  private static void writeWithOptions(Message message, ByteBuffer out) {
    out.putInt(sizeWithOptions(message));
    int options = 0;
    options |= message.group().isPresent() ? GROUP : 0;
    options |= message.deduplicationId().isPresent() ? DEDUPLICATION_ID : 0;
    options |= message.delayMillis().isPresent() ? DELAY : 0;
    options |= message.attributes().isEmpty() ? 0 : ATTRIBUTES;
    out.put((byte) options);
    message.group().ifPresent(text -> writeText(text, out));
    message.deduplicationId().ifPresent(text -> writeText(text, out));
    message.delayMillis().ifPresent(out::putLong);
    if (!message.attributes().isEmpty()) {
      writeTexts(message.attributes(), out);
    }
    out.put(message.body().bytes());
  }

  static Message readMessage(ByteBuffer in, byte tag) {
    int length = in.getInt();
    if (tag == PUT) {
      return Message.of(Body.of(take(in, length)));
    }
    int end = in.position() + length;
    int options = in.get();
    return new Message(
        (options & GROUP) == 0 ? Optional.empty() : Optional.of(readText(in)),
        (options & DEDUPLICATION_ID) == 0 ? Optional.empty() : Optional.of(readText(in)),
        (options & DELAY) == 0 ? OptionalLong.empty() : OptionalLong.of(in.getLong()),
        (options & ATTRIBUTES) == 0 ? Collections.emptySortedMap() : readTexts(in),
        Body.of(take(in, end - in.position())));
  }

  private static int size(SortedMap<String, String> texts) {
    int bytes = Integer.BYTES;
    for (Map.Entry<String, String> text : texts.entrySet()) {
      bytes += size(text.getKey()) + size(text.getValue());
    }
    return bytes;
  }

  private static int size(String text) {
    return Integer.BYTES + utf8(text).length;
  }

  private static void writeTexts(SortedMap<String, String> texts, ByteBuffer out) {
    out.putInt(texts.size());
    texts.forEach((name, value) -> {
      writeText(name, out);
      writeText(value, out);
    });
  }

  private static SortedMap<String, String> readTexts(ByteBuffer in) {
    TreeMap<String, String> texts = new TreeMap<>();
    for (int left = in.getInt(); left > 0; left--) {
      texts.put(readText(in), readText(in));
    }
    return texts;
  }

  private static void writeText(String text, ByteBuffer out) {
    byte[] bytes = utf8(text);
    out.putInt(bytes.length).put(bytes);
  }

  private static String readText(ByteBuffer in) {
    return new String(take(in, in.getInt()), StandardCharsets.UTF_8);
  }

  /** A negative count says that the receipts have tags, which older formats lack. */
  private static void writeReceipts(ReceiptCommand command, ByteBuffer out) {
    boolean hasTags = command.hasTags();
    out.putInt(hasTags ? -command.receipts().size() : command.receipts().size());
    for (Receipt receipt : command.receipts()) {
      out.putLong(receipt.messageId()).putInt(receipt.attempt());
      if (hasTags) {
        out.putInt(receipt.tag());
      }
    }
  }

  private static List<Receipt> readReceipts(ByteBuffer in) {
    List<Receipt> receipts = new ArrayList<>();
    int count = in.getInt();
    for (long left = Math.abs((long) count); left > 0; left--) {
      receipts.add(
          new Receipt(in.getLong(), in.getInt(), count < 0 ? in.getInt() : Receipt.NO_TAG));
    }
    return receipts;
  }

  private static void writeChecked(List<Command.Checked> messages, ByteBuffer out) {
    out.putInt(messages.size());
    for (Command.Checked each : messages) {
      BodyRef body = each.body();
      out.putLong(body.index()).putInt(body.position()).putInt(body.size());
      out.put((byte) each.content().code);
    }
  }

  private static List<Command.Checked> readChecked(ByteBuffer in) {
    List<Command.Checked> messages = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      BodyRef body = new BodyRef(in.getLong(), in.getInt(), in.getInt());
      messages.add(new Command.Checked(body, Content.ALL.get(in.get())));
    }
    return messages;
  }

  private static byte[] take(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("invalid field length " + length + " in a command");
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
