package io.mq.node.queue.command;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * 64-bit hashes for {@link QueueState#stateHash}, equal on every platform. Not cryptographic.
 * Stateless.
 */
public final class Hashes {

  private static final long PRIME = 0x9E3779B97F4A7C15L;

  private Hashes() {}

  /** Hashes numbers in order. */
  public static long of(long... parts) {
    long hash = PRIME;
    for (long part : parts) {
      hash = mix(hash ^ part) + PRIME;
    }
    return mix(hash);
  }

  /** Hashes bytes. */
  public static long of(byte[] bytes) {
    long hash = PRIME + bytes.length;
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    while (buffer.remaining() >= Long.BYTES) {
      hash = mix(hash ^ buffer.getLong()) + PRIME;
    }
    long rest = 0;
    while (buffer.hasRemaining()) {
      rest = (rest << 8) | (buffer.get() & 0xFF);
    }
    return mix(hash ^ rest);
  }

  /** Hashes an answer that a session remembers. */
  public static long of(Result result) {
    return switch (result) {
      case Result.TopicChanged _ -> 1;
      case Result.Appended(long first, int count, SortedMap<Integer, Long> duplicates) -> {
        long hash = of(2, first, count);
        for (Map.Entry<Integer, Long> duplicate : duplicates.entrySet()) {
          hash = of(hash, duplicate.getKey(), duplicate.getValue());
        }
        yield hash;
      }
      case Result.Counted(long messages) -> of(6, messages);
      case Result.References(List<Result.Reference> messages) -> {
        long hash = 3;
        for (Result.Reference message : messages) {
          Receipt receipt = message.receipt();
          hash = of(hash, receipt.messageId(), delivery(receipt), of(message.body()));
          hash = message.deadLetter().isPresent() ? of(hash, of(message.deadLetter().get())) : hash;
          hash = message.ahead().addTo(hash);
        }
        yield hash;
      }
      case Result.ReceiptsChecked(List<Receipt> honoured, List<Receipt> stale) ->
          of(4, of(honoured), of(stale));
      case Result.Refused(Result.Refusal reason) -> of(5, of(reason.name()));
      case Result.Messages _,
          Result.SessionOpened _,
          Result.SessionClosed _,
          Result.Topics _,
          Result.TopicInfo _ ->
          throw new IllegalStateException("not an answer to a topic command: " + result);
    };
  }

  /**
   * Hashes what all attempts at one request have in common. That leaves out the settings that a
   * change is based on, and how many messages to take for how long: the leader may lower that
   * number, and a client must always be able to get the messages that its request has removed.
   */
  public static long of(Command.TopicCommand command) {
    long content =
        switch (command) {
          case Command.CreateTopic create -> of(1, of(create.settings().toTexts()));
          case Command.ChangeSettings change -> of(2, of(change.settings().toTexts()));
          case Command.DeleteTopic _ -> 3;
          case Command.Put put -> {
            long hash = 4;
            for (Message message : put.messages()) {
              hash = of(hash, of(message));
            }
            yield hash;
          }
          case Command.Get _ -> 5;
          case Command.Lease _ -> 6;
          case Command.Acknowledge acknowledge -> of(7, of(acknowledge.receipts()));
          case Command.Return back -> of(8, of(back.receipts()));
          case Command.Extend extend ->
              of(9, of(extend.receipts()), extend.leaseMillis())
                  + Command.Handling.STORED.indexOf(extend.handling());
          case Command.Mark _ -> 12;
          case Command.Purge _ -> 10;
          case Command.Redrive redrive -> of(11, of(redrive.target().orElse("")));
        };
    return of(of(command.topic()), content);
  }

  private static long of(Message message) {
    long body = of(message.body().bytes());
    return message.isPlain()
        ? body
        : of(
            body,
            of(message.group().orElse("")),
            of(message.deduplicationId().orElse("")),
            message.delayMillis().orElse(-1),
            of(message.attributes()));
  }

  /** Hashes a text. */
  public static long of(String text) {
    return of(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Hashes the origin of a dead letter. */
  public static long of(DeadLetter deadLetter) {
    return of(of(deadLetter.topic()), deadLetter.messageId(), deadLetter.deliveries());
  }

  /** Hashes texts in order. */
  public static long of(SortedMap<String, String> texts) {
    long hash = texts.size();
    for (Map.Entry<String, String> text : texts.entrySet()) {
      hash = of(hash, of(text.getKey()), of(text.getValue()));
    }
    return hash;
  }

  /** Hashes a reference. */
  public static long of(BodyRef body) {
    return of(body.index(), (long) body.position() << Integer.SIZE | body.size());
  }

  private static long of(List<Receipt> receipts) {
    long hash = receipts.size();
    for (Receipt receipt : receipts) {
      hash = of(hash, receipt.messageId(), delivery(receipt));
    }
    return hash;
  }

  /** Without a tag, this is the attempt, as in the hashes of older formats. */
  private static long delivery(Receipt receipt) {
    return ((long) receipt.tag() << Integer.SIZE) + receipt.attempt();
  }

  /**
   * The finalizer of SplitMix64 (Steele, Lea, Flood: "Fast splittable pseudorandom number
   * generators").
   */
  private static long mix(long value) {
    long z = value;
    z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }
}
