package io.mq.ctl.checker.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogCheckerTest {

  private final HistoryBuilder builder = new HistoryBuilder(History.Header.of("kafka", 1));
  private final HistoryRecorder recorder = new HistoryRecorder(builder);
  private long nanos;

  @BeforeEach
  void sendThreeMessagesWithGapsBetweenTheirOffsets() {
    send(1, 10);
    send(2, 20);
    send(3, 30);
  }

  @Test
  void polls_may_lag_stop_early_and_return_what_was_never_acknowledged() {
    recorder.invoke(nanos, "c9", "send", "kafka", List.of("a", 4L));
    recorder.invoke(nanos, "c8", "send", "kafka", List.of("a", 5L));
    poll("poll", 0);
    poll("poll", 0, 10, 1);
    poll("poll", 11, 20, 2, 25, 4, 30, 3);

    assertEquals(
        "OK 8 operations, no message lost, all offsets consistent", check().verdict().line());
  }

  @Test
  void a_message_that_polls_pass_by_is_lost() {
    poll("poll", 0, 10, 1, 30, 3);

    assertEquals(
        "VIOLATION LOST in log a: c1 sent 2 at offset 20 at 4.00 ms, but no poll returned it,"
            + " although c1 polled 3 at offset 30 at 8.00 ms.",
        check().verdict().line());
  }

  @Test
  void the_end_of_a_log_is_lost_only_if_a_final_poll_misses_it() {
    poll("poll", 0, 10, 1, 20, 2);
    poll("poll", 21);
    assertEquals("UNDECIDED", check().verdict().name());

    poll("final-poll", 21);
    assertKinds("LOST");
  }

  @Test
  void polls_must_neither_skip_nor_go_back() {
    poll("poll", 0, 10, 1, 20, 2, 30, 3);
    poll("poll", 11, 30, 3);
    assertKinds("POLL_SKIPPED");

    poll("poll", 21, 20, 2, 30, 3);
    assertKinds("POLL_SKIPPED", "POLL_BACKWARD");
  }

  @Test
  void each_offset_has_one_message_that_was_sent_and_each_message_one_offset() {
    poll("poll", 0, 10, 1, 20, 2, 30, 3, 40, 3);
    assertKinds("DUPLICATE");

    poll("poll", 30, 30, 7);
    assertKinds("OFFSET_CONFLICT", "PHANTOM", "DUPLICATE");
  }

  @Test
  void the_offsets_of_one_client_increase() {
    send(4, 25);

    assertKinds("SEND_BACKWARD");
  }

  @Test
  void a_listed_offset_may_be_the_next_one_but_must_not_skip_a_message() {
    list("n1", 10);
    commit("n1", 10);
    list("n1", 20);
    assertKinds();

    list("n1", 21);
    assertKinds("COMMIT_AHEAD");
  }

  @Test
  void a_node_remembers_a_commit_unless_a_lower_one_can_have_replaced_it() {
    commit("n2", 10);
    commit("n1", 20);
    commit("n1", 30);
    list("n3", 0);
    list("n1", 10);
    assertKinds();

    list("n1", 20);
    assertKinds("COMMIT_LOST");
  }

  private void send(long message, long offset) {
    perform("send", List.of("a", message), offset, "n1");
  }

  private void poll(String f, long from, long... offsetsAndMessages) {
    List<Object> messages = new ArrayList<>();
    for (int i = 0; i < offsetsAndMessages.length; i += 2) {
      messages.add(List.of(offsetsAndMessages[i], offsetsAndMessages[i + 1]));
    }
    perform(f, Map.of("a", from), Map.of("a", messages), "n1");
  }

  private void commit(String node, long offset) {
    perform("commit_offsets", Map.of("a", offset), null, node);
  }

  private void list(String node, long offset) {
    perform("list_committed_offsets", List.of("a"), Map.of("a", offset), node);
  }

  private void perform(String f, Object argument, Object result, String node) {
    long op = recorder.invoke(nanos + 1_000_000, "c1", f, "kafka", argument);
    nanos += 2_000_000;
    recorder.ok(nanos, op, result, node, 0);
  }

  private CheckReport check() {
    return Workloads.check(builder.build(), CheckSettings.DEFAULT);
  }

  private void assertKinds(String... kinds) {
    assertEquals(
        List.of(kinds), check().violations().stream().map(each -> each.kind().name()).toList());
  }
}
