package io.mq.ctl.chaos.words.report;

import io.mq.ctl.chaos.events.RaftEvent;
import io.mq.ctl.chaos.judge.RaftFindings;
import io.mq.ctl.chaos.store.RaftEventFile;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.RaftText;
import io.mq.ctl.chaos.words.StoryText;
import io.mq.ctl.chaos.words.Wording;
import io.mq.shared.check.raft.Contradiction;
import io.mq.shared.check.raft.RaftRule;
import io.mq.shared.check.raft.RaftState;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Chooses the states of Raft that the page of a run lists, out of many for each second. */
final class StateTable implements Consumer<RaftEvent> {

  private static final int MAX_ROWS = 1_000;

  /** A node that only appends and commits entries gets a row so often. */
  private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final RaftFindings findings = new RaftFindings();
  private final Deque<RaftState> rows = new ArrayDeque<>();
  private final Map<String, RaftState> latest = new HashMap<>();
  private final Map<String, RaftState> listed = new HashMap<>();
  private long dropped;

  private StateTable() {}

  /** Returns the lines of the table; none if the nodes have reported no states. */
  static List<String> read(RunFolder folder, Wording wording) throws IOException {
    StateTable table = new StateTable();
    RaftEventFile.read(folder, table);
    return table.lines(wording);
  }

  @Override
  public void accept(RaftEvent event) {
    findings.accept(event);
    if (!(event instanceof RaftEvent.Report(RaftState state))) {
      return;
    }
    RaftState before = latest.put(state.node(), state);
    if (before == null || isTurn(before, state)) {
      // What a node had just before is half of the news.
      Stream.ofNullable(before).forEach(this::list);
      list(state);
    } else if (state.nanos() - listed.get(state.node()).nanos() >= STEADY_NANOS) {
      list(state);
    }
  }

  private static boolean isTurn(RaftState before, RaftState now) {
    return !now.role().equals(before.role())
        || now.term() != before.term()
        || !now.vote().equals(before.vote())
        || now.lastIndex() < before.lastIndex()
        || now.applied() < before.applied();
  }

  private void list(RaftState state) {
    RaftState before = listed.put(state.node(), state);
    if (before != null && state.at(before.askedNanos(), before.nanos()).equals(before)) {
      return;
    }
    // The rows that lead up to a breach are worth more than later ones.
    if (rows.size() < MAX_ROWS || findings.violations().isEmpty()) {
      rows.addLast(state);
    } else {
      dropped++;
    }
    if (rows.size() > MAX_ROWS) {
      rows.removeFirst();
      dropped++;
    }
  }

  private List<String> lines(Wording wording) {
    Map<RaftState, RaftRule> marks = new HashMap<>();
    for (Contradiction breach : findings.violations()) {
      breach.others().forEach(it -> marks.putIfAbsent(it, breach.rule()));
      marks.putIfAbsent(breach.accused(), breach.rule());
    }
    List<RaftState> states =
        Stream.concat(rows.stream(), marks.keySet().stream())
            .distinct()
            .sorted(Comparator.comparingLong(RaftState::nanos))
            .toList();
    if (states.isEmpty()) {
      return List.of();
    }
    List<String> lines = new ArrayList<>(new StoryText(wording).table(states));
    for (int i = 0; i < states.size(); i++) {
      RaftRule rule = marks.get(states.get(i));
      lines.set(i + 1, lines.get(i + 1) + (rule == null ? "" : "  <- " + RaftText.name(rule)));
    }
    if (dropped > 0) {
      lines.add("(" + dropped + " more rows are left out; raft-states.jsonl has all states)");
    }
    return lines;
  }
}
