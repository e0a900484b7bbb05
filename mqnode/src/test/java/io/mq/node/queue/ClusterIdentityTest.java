package io.mq.node.queue;

import static io.mq.node.queue.Queues.plain;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.ClusterIdentity;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.ReceiptsChecked;
import io.mq.shared.wire.Formats;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Clients keep running while one cluster is upgraded, or replaced by another. */
class ClusterIdentityTest {

  private static final Receipt PLAIN = new Receipt(1, 1);

  private final Queues first = cluster(new ClusterIdentity(41, false));
  private final Queues second = cluster(new ClusterIdentity(-42, false));

  @Test
  void the_session_of_another_cluster_is_unknown_although_the_same_entry_has_opened_one() {
    long old = first.openSession();
    long own = second.openSession();

    assertNotEquals(old, own);
    assertTrue(own > 0 && own < 1L << 52);
    assertEquals(
        new Result.Refused(Result.Refusal.SESSION_UNKNOWN),
        second.apply(inSession(old, new Command.Get("t", 1))));
  }

  @Test
  void the_receipt_of_another_cluster_is_stale_although_the_same_delivery_is_under_way() {
    Receipt old = lease(first);
    Receipt own = lease(second);
    ReceiptsChecked stale = new ReceiptsChecked(List.of(), List.of(old));

    assertEquals(Optional.of(stale), second.state().preview(acknowledge(old), 0));
    assertEquals(stale, second.apply(new Command.Return("t", List.of(old))));
    assertEquals(stale, second.apply(new Command.Extend("t", List.of(old), 1)));
    assertEquals(
        new ReceiptsChecked(List.of(own), List.of(old, own)),
        second.apply(acknowledge(old, own, own)));
    assertEquals(0, second.state().messageCount());
  }

  @Test
  void sessions_and_receipts_from_before_an_upgrade_keep_working() {
    Queues queues = cluster(ClusterIdentity.NONE);
    long session = queues.openSession();
    assertEquals(PLAIN, lease(queues));

    queues.apply(new Command.ChangeFormat(Formats.IDENTITY, new ClusterIdentity(7, false)));

    assertEquals(
        new ReceiptsChecked(List.of(PLAIN), List.of()),
        queues.apply(inSession(session, acknowledge(PLAIN))));
  }

  @Test
  void a_restored_cluster_takes_a_receipt_without_a_tag_for_one_of_its_predecessor()
      throws Exception {
    Queues restored = cluster(new ClusterIdentity(7, true));
    lease(restored);
    restored.restart();

    assertEquals(
        new ReceiptsChecked(List.of(), List.of(PLAIN)), restored.apply(acknowledge(PLAIN)));
  }

  @Test
  void a_snapshot_keeps_the_identity_and_the_tags_in_remembered_answers() throws Exception {
    Command lease = inSession(first.openSession(), new Command.Lease("t", 1, 1_000));
    Result answer = first.apply(lease);

    first.restart();
    first.apply(new Command.ChangeFormat(Formats.IDENTITY, new ClusterIdentity(8, true)));

    assertEquals(new ClusterIdentity(41, false), first.state().identity());
    assertEquals(answer, first.apply(lease));
  }

  /** Returns a cluster with one message. */
  private static Queues cluster(ClusterIdentity identity) {
    Queues queues = new Queues(Formats.IDENTITY - 1);
    if (identity.id() != 0) {
      queues.apply(new Command.ChangeFormat(Formats.IDENTITY, identity));
    }
    queues.create("t");
    queues.put("t", plain("m"));
    return queues;
  }

  private static Receipt lease(Queues queues) {
    Result leased = queues.apply(new Command.Lease("t", 1, 1_000));
    return assertInstanceOf(Result.Messages.class, leased).messages().getFirst().receipt();
  }

  private static Command.Acknowledge acknowledge(Receipt... receipts) {
    return new Command.Acknowledge("t", List.of(receipts));
  }

  private static Command inSession(long session, Command.TopicCommand command) {
    return new Command.InSession(session, 1, 0, Long.MAX_VALUE, command);
  }
}
