package io.mq.ctl.chaos.words.report;

import io.mq.ctl.chaos.events.RaftEvent;
import io.mq.ctl.chaos.store.RaftEventFile;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.StoryText;
import io.mq.ctl.chaos.words.Wording;
import io.mq.shared.check.raft.RaftState;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.stream.Stream;

/** Chooses the states of Raft that the page of a run lists, out of many for each second. */
final class StateTable {

  private static final int MAX_ROWS = 1_000;

  private StateTable() {}

  /** Returns the lines of the table; none if the nodes have reported no states. */
  static List<String> read(RunFolder folder, Wording wording) throws IOException {
    Map<String, RaftState> latest = new HashMap<>();
    SequencedSet<RaftState> rows = new LinkedHashSet<>();
    RaftEventFile.read(
        folder,
        event -> {
          if (event instanceof RaftEvent.Report(RaftState state)) {
            RaftState before = latest.put(state.node(), state);
            if (before == null || isTurn(before, state)) {
              // What a node had just before is half of the news.
              Stream.ofNullable(before).forEach(rows::add);
              rows.add(state);
            }
            while (rows.size() > MAX_ROWS) {
              rows.removeFirst();
            }
          }
        });
    rows.addAll(latest.values());
    List<RaftState> states =
        rows.stream().sorted(Comparator.comparingLong(RaftState::nanos)).toList();
    return states.isEmpty() ? List.of() : new StoryText(wording).table(states);
  }

  private static boolean isTurn(RaftState before, RaftState now) {
    return !now.role().equals(before.role())
        || now.term() != before.term()
        || !now.vote().equals(before.vote())
        || now.lastIndex() < before.lastIndex()
        || now.applied() < before.applied();
  }
}
