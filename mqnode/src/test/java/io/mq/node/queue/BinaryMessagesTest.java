package io.mq.node.queue;

import static io.mq.node.queue.Queues.inGroup;
import static io.mq.node.queue.Queues.plain;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.queue.QueueState.DamagedException;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.XmlText;
import io.mq.shared.wire.Formats;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Consumers that can receive only text leave the other messages where they are. */
class BinaryMessagesTest {

  private static final Body BYTES = Body.of(new byte[] {'x', -1});
  private static final Message BINARY = Message.of(BYTES);
  private static final Command.Get TAKE_TEXT = new Command.Get("t", 10, true);
  private static final Command.Lease LEASE_TEXT =
      new Command.Lease("t", 10, 1_000).accepting(Content.TEXT);
  private static final Command TAKE = new Command.Get("t", 10);

  private final Queues queues = new Queues(Formats.NEWEST);

  @Test
  void a_binary_message_keeps_its_place_while_texts_pass() throws DamagedException {
    queues.create("t");
    queues.put("t", BINARY, plain("ä"), BINARY, plain("b"));
    queues.restart();

    assertEquals(List.of("ä"), queues.texts(new Command.Get("t", 1, true)));
    queues.put("t", BINARY);

    assertEquals(
        3, ((Result.TopicInfo) queues.state().query(new Query.ShowTopic("t"), 0)).binary());
    assertEquals(List.of(1L, 3L, 4L, 5L), ids(TAKE));
  }

  @Test
  void a_topic_with_only_binary_messages_is_empty_for_text_without_a_log_entry() {
    queues.create("t");
    queues.put("t", BINARY);

    assertEquals(
        Optional.of(new Result.Refused(Result.Refusal.QUEUE_EMPTY)),
        queues.state().preview(TAKE_TEXT, 0));
    assertEquals(Optional.empty(), queues.state().preview(TAKE, 0));
  }

  @Test
  void in_an_ordered_topic_only_its_own_group_waits() throws DamagedException {
    Message inA =
        new Message(
            Optional.of("a"), Optional.empty(), OptionalLong.empty(), new TreeMap<>(), BYTES);
    queues.create("t", "ordered=true");
    queues.put("t", inGroup("a", "a1"), inA, inGroup("a", "a3"), inGroup("b", "b1"));
    queues.restart();

    assertEquals(List.of("a1", "b1"), queues.texts(LEASE_TEXT));
    queues.pass(1_000);
    assertEquals(List.of("a1", "b1"), queues.texts(TAKE_TEXT));
    assertEquals(List.of(2L), ids(new Command.Get("t", 1)));
    assertEquals(List.of("a3"), queues.texts(TAKE_TEXT));
  }

  @Test
  void a_backup_keeps_the_mark() {
    queues.create("t");
    queues.put("t", BINARY, plain("a"));
    PutBodies bodies = new PutBodies();
    BackupLoader<RuntimeException> loader = new BackupLoader<>(bodies::store);
    queues.state().freeze().writeTo(loader, queues.bodies());

    Result taken = bodies.apply(loader.finish(), TAKE_TEXT, 100, 0);

    assertEquals(List.of(2L), ids(taken));
  }

  @Test
  void no_consumer_of_text_gets_a_message_of_an_older_format_before_it_is_checked()
      throws DamagedException {
    Queues old = new Queues(Formats.BINARY_MESSAGES - 1);
    old.create("t");
    old.put("t", Collections.nCopies(600, BINARY).toArray(Message[]::new));
    old.put("t", plain("behind"));
    old.apply(new Command.ChangeFormat(Formats.NEWEST));

    for (int round = 0; round < 3; round++) {
      assertEquals(Result.Refused.BEHIND, old.apply(TAKE_TEXT));
      assertEquals(Result.Refused.BEHIND, old.apply(LEASE_TEXT));
      checkNext(old);
      old.restart();
    }

    assertEquals(List.of("behind"), old.texts(TAKE_TEXT));
    assertEquals(600, old.state().messageCount());
  }

  @Test
  void a_text_that_format_14_has_marked_as_binary_is_text_again_after_the_upgrade() {
    Queues old = new Queues(Formats.BINARY_MESSAGES);
    old.create("t");
    old.put("t", plain("\u001b"));
    old.apply(LEASE_TEXT);
    old.apply(new Command.Extend("t", List.of(new Receipt(1, 1)), 0, Command.Handling.BINARY));
    assertEquals(List.of(), old.texts(TAKE_TEXT));

    old.apply(new Command.ChangeFormat(Formats.NEWEST));
    checkNext(old);

    assertEquals(List.of(), old.texts(LEASE_TEXT.accepting(Content.XML_TEXT)));
    assertEquals(List.of("\u001b"), old.texts(TAKE_TEXT));
  }

  @Test
  void the_marks_agree_with_xml_on_every_character() {
    for (int c = 0; c <= 0x10100; c++) {
      Body body = Body.of(Character.toString(c));
      Content expected = XmlText.isValid(body.text()) ? Content.XML_TEXT : Content.TEXT;

      assertEquals(expected, Content.of(Message.of(body)), "character " + c);
    }
  }

  /** Does what a leader does. */
  private static void checkNext(Queues queues) {
    List<Command.Checked> checked =
        queues.state().dueForMarks("t").stream()
            .map(Result.Reference::body)
            .map(it -> new Command.Checked(it, Content.of(queues.bodies().read(it).message())))
            .toList();
    queues.apply(new Command.Mark("t", checked));
  }

  @Test
  void before_the_upgrade_the_log_and_the_state_are_those_of_the_older_release() {
    int format = Formats.BINARY_MESSAGES - 1;
    Queues old = new Queues(format);
    old.create("t");
    old.put("t", BINARY);

    assertEquals(0, ((Result.TopicInfo) old.state().query(new Query.ShowTopic("t"), 0)).binary());
    assertEquals(CommandCodec.encode(TAKE), CommandCodec.encode(TAKE_TEXT.inFormat(format)));
    assertEquals(
        CommandCodec.encode(new Command.Lease("t", 10, 1_000)),
        CommandCodec.encode(LEASE_TEXT.inFormat(format)));
  }

  private List<Long> ids(Command command) {
    return ids(queues.apply(command));
  }

  private static List<Long> ids(Result result) {
    return ((Result.Messages) result)
        .messages().stream().map(each -> each.receipt().messageId()).toList();
  }
}
