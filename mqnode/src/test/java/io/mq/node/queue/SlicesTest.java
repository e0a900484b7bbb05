package io.mq.node.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.shared.wire.Formats;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SlicesTest {

  @ParameterizedTest
  @EnumSource
  void work_in_slices_gives_the_answers_of_work_in_one_step_across_snapshots(Backlog backlog)
      throws Exception {
    Queues whole = backlog.with(2_500, Formats.SLICES - 1);
    Queues sliced = backlog.with(2_500, Formats.SLICES);
    List<Command> commands = Backlog.commands(whole);
    List<Command> same = Backlog.commands(sliced);

    for (int i = 0; i < commands.size(); i++) {
      if (commands.get(i) instanceof Command.Mark) {
        continue; // No leader proposes it in these two formats.
      }
      Result expected = whole.apply(commands.get(i));
      Result result = sliced.apply(same.get(i));
      if (result.equals(Result.Refused.BEHIND)) {
        sliced.restart();
        result = Backlog.insist(sliced, same.get(i));
      }
      if (!(expected instanceof Result.SessionOpened)) {
        assertEquals(expected, result, same.get(i).describe());
      }
    }
  }

  @Test
  void the_timer_finishes_a_new_delay_that_no_client_asks_about() throws Exception {
    Queues queues = Backlog.DELAYED.with(2_500, Formats.SLICES);
    queues.apply(Backlog.commands(queues).getFirst());
    queues.restart();

    assertEquals(Optional.empty(), queues.state().preview(new Command.RemoveExpired(), 0));
    queues.pass(0);

    assertEquals(
        2_500, ((Result.TopicInfo) queues.state().query(new Query.ShowTopic("t"), 0)).ready());
    assertEquals(queues.state().recomputeStateHash(), queues.state().stateHash());
  }
}
