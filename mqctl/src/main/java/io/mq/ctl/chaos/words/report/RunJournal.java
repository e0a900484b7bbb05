package io.mq.ctl.chaos.words.report;

import static io.mq.ctl.cluster.picture.ClusterPicture.NOBODY;

import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.RunEvents;
import io.mq.ctl.chaos.events.SentMessage;
import io.mq.ctl.chaos.judge.NodeReport;
import io.mq.ctl.chaos.judge.Story;
import io.mq.ctl.chaos.store.SentMessages;
import io.mq.ctl.chaos.words.FaultText;
import io.mq.ctl.chaos.words.StoryText;
import io.mq.ctl.chaos.words.Wording;
import io.mq.ctl.checker.txn.Transactions;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.picture.ClusterPicture;
import io.mq.ctl.cluster.picture.ClusterPicture.Stroke;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Kind;
import io.mq.shared.journal.JournalEvent;
import io.mq.shared.journal.JournalEvent.Cell;
import io.mq.shared.journal.JournalEvent.Detail;
import io.mq.shared.journal.JournalWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * What happened in a run, as a journal: the states of the nodes, the faults, the findings, and the
 * operations that prove them.
 */
final class RunJournal {

  private final List<JournalEvent> events = new ArrayList<>();
  private final Wording wording;

  private RunJournal(Wording wording) {
    this.wording = wording;
  }

  /** Returns the journal as JSON. */
  static String write(
      RunEvents recorded,
      List<Exit> exits,
      List<FaultEvent> faults,
      List<FaultSpan> spans,
      List<Highlight> findings,
      SentMessages messages,
      Wording wording) {
    RunJournal journal = new RunJournal(wording);
    journal.addFaults(spans);
    journal.addExits(exits);
    journal.addPicture(
        NodeReport.read(recorded, faults), RunPicture.events(recorded, spans, exits));
    journal.addMessages(messages);
    journal.addFindings(findings);
    return journal.write();
  }

  private long add(long cause, long nanos, String who, String says, Detail detail) {
    events.add(new JournalEvent(events.size() + 1, cause, nanos, who, "", says, "", detail));
    return events.size();
  }

  /** Sorts the events by time and numbers them in that order. */
  private String write() {
    events.sort(Comparator.comparingLong(JournalEvent::atNanos));
    long[] ids = new long[events.size() + 1];
    for (int i = 0; i < events.size(); i++) {
      ids[(int) events.get(i).id()] = i + 1L;
    }
    JournalWriter writer = new JournalWriter();
    for (JournalEvent event : events) {
      writer.add(
          new JournalEvent(
              ids[(int) event.id()],
              ids[(int) event.cause()],
              Math.max(0, event.atNanos()), // Nodes have started before the run.
              event.who(),
              "",
              event.says(),
              "",
              event.detail()));
    }
    return writer.take();
  }

  private void addFaults(List<FaultSpan> faults) {
    FaultText words = new FaultText(wording);
    for (FaultSpan fault : faults) {
      long id = add(0, fault.fromNanos(), NOBODY, words.begin(fault) + ".", new Detail.Nothing());
      if (fault.toNanos() != Long.MAX_VALUE) {
        add(id, fault.toNanos(), NOBODY, words.end(fault) + ".", new Detail.Nothing());
      }
    }
  }

  private String says(Story.Event event) {
    return new StoryText(wording).of(event).getFirst() + ".";
  }

  /**
   * Without these, a node that exits at each start would only seem to come back again and again.
   */
  private void addExits(List<Exit> exits) {
    for (Exit exit : exits) {
      add(0, exit.time(), NOBODY, says(new Story.Exited(exit.time(), exit)), new Detail.Nothing());
    }
  }

  private void addPicture(List<NodeReport> reports, List<TimedEvent> others) {
    // In a system without a leader, every node that is ready reports that role.
    boolean hasRoles =
        reports.stream()
            .anyMatch(each -> each.term() > 0 || !List.of("", "leader").contains(each.role()));
    boolean hasElections =
        hasRoles && reports.stream().map(NodeReport::node).distinct().count() > 1;
    record Told(TimedEvent timed, String says) {}
    List<Told> all = new ArrayList<>();
    Map<String, NodeReport> last = new HashMap<>();
    for (NodeReport report : reports) {
      Optional<NodeReport> before = Optional.ofNullable(last.put(report.node(), report));
      all.add(new Told(report.asEvent(), news(before, report, hasElections)));
    }
    others.forEach(timed -> all.add(new Told(timed, "")));
    all.sort(Comparator.comparingLong(told -> told.timed().nanos()));
    ClusterPicture picture = new ClusterPicture(ClusterPicture.Page.REPORT, hasRoles, List.of());
    all.forEach(told -> addStrokes(told.timed(), told.says(), picture.draw(told.timed())));
  }

  private String news(Optional<NodeReport> before, NodeReport report, boolean hasElections) {
    boolean hasLed = before.filter(it -> it.leads() && it.term() == report.term()).isPresent();
    boolean isElected = report.leads() && !hasLed;
    if (isElected && hasElections) {
      return says(new Story.Leads(report.nanos(), report.node(), report.term()));
    }
    boolean isBack = before.filter(NodeReport::isDown).isPresent() && !report.isDown();
    return isElected || isBack ? wording.name(report.node()) + " is up." : "";
  }

  /** The page marks an election by the change of the node that carries its sentence. */
  private void addStrokes(TimedEvent timed, String says, List<Stroke> strokes) {
    String untold = says;
    for (Stroke stroke : strokes) {
      boolean carries = stroke.detail() instanceof Detail.NodeChanged;
      add(0, stroke.nanos(), stroke.who(), carries ? untold : "", stroke.detail());
      untold = carries ? "" : untold;
    }
    if (!untold.isEmpty()) {
      String node = timed.event().subject().orElseThrow().toString();
      add(0, timed.nanos(), node, untold, new Detail.Nothing());
    }
  }

  private void addMessages(SentMessages messages) {
    List<Long> arrivals = messages.arrivals();
    for (int i = 0; i < arrivals.size(); i++) {
      SentMessage message = messages.sorted().get(i);
      Detail sent =
          new Detail.Sent(
              message.to(),
              "message",
              message.term(),
              !message.isError(),
              0,
              List.of(new Cell(message.term(), "note", message.type())));
      long id = add(0, message.nanos(), message.from(), message.says(), sent);
      Detail end = message.isLost() ? new Detail.Lost() : new Detail.Arrived();
      add(id, arrivals.get(i), message.to(), "", end);
    }
  }

  private void addFindings(List<Highlight> findings) {
    Set<Long> known = new HashSet<>();
    for (Highlight finding : findings) {
      long last = 0;
      for (Operation operation : finding.operations()) {
        if (known.add(operation.op())) {
          last = addOperation(operation);
        }
      }
      Detail detail = new Detail.Violated(finding.kind(), finding.explanation());
      add(last, finding.atNanos(), NOBODY, finding.explanation(), detail);
    }
  }

  private static String text(Operation operation) {
    if (operation.foundEmpty()) {
      return "empty";
    }
    if (operation.f().equals("txn")) {
      return Transactions.name(operation);
    }
    if (TestsWorkload.TEST.is(operation) || TestsWorkload.ASSERT.is(operation)) {
      return operation.f();
    }
    boolean isNamed = operation.value() != null || operation.kind() == Kind.DEQUEUE;
    return isNamed ? Objects.toString(operation.value(), "") : operation.topic();
  }

  private long addOperation(Operation operation) {
    String client = ReportData.client(operation);
    String says = ReportData.sentence(wording, operation);
    String kind =
        Map.of(Kind.ENQUEUE, "put", Kind.DEQUEUE, "get").getOrDefault(operation.kind(), "note");
    Cell cell = new Cell(0, kind, wording.shortKeys(text(operation)));
    boolean isKnown = operation.returnNanos() != Operation.NEVER;
    long begin =
        add(
            0,
            operation.callNanos(),
            client,
            isKnown ? "" : says,
            new Detail.Operation(operation.op(), cell, isKnown ? "open" : "unknown"));
    if (!isKnown) {
      return begin;
    }
    String outcome = operation.outcome() == Operation.Outcome.OK ? "ok" : "failed";
    Detail end = new Detail.Operation(operation.op(), cell, outcome);
    return add(begin, operation.returnNanos(), client, says, end);
  }
}
