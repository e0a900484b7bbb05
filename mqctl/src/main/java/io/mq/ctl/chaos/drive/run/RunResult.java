package io.mq.ctl.chaos.drive.run;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.RunEvents;
import io.mq.ctl.chaos.events.SentMessage;
import io.mq.ctl.chaos.events.TimedLine;
import io.mq.ctl.chaos.judge.DiskFindings;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.HistoryVerdict;
import io.mq.ctl.chaos.judge.RaftFindings;
import io.mq.ctl.chaos.judge.Rules;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.judge.Stories;
import io.mq.ctl.chaos.judge.Story;
import io.mq.ctl.chaos.store.EvidenceFile;
import io.mq.ctl.chaos.store.RaftEventFile;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.store.SavedFaults;
import io.mq.ctl.chaos.store.SentMessages;
import io.mq.ctl.chaos.store.TimedLogs;
import io.mq.ctl.chaos.words.CountsText;
import io.mq.ctl.chaos.words.EvidenceText;
import io.mq.ctl.chaos.words.MergedLog;
import io.mq.ctl.chaos.words.Repeat;
import io.mq.ctl.chaos.words.VerdictJson;
import io.mq.ctl.chaos.words.VerdictText;
import io.mq.ctl.chaos.words.Wording;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.FindingKey;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A run that has been judged.
 *
 * @param story present if something was seen to go wrong
 * @param arguments those that repeat it; empty until it is saved
 */
public record RunResult(
    RunFolder folder,
    RunVerdict verdict,
    Optional<Story> story,
    Optional<MaelstromFigures> figures,
    Map<String, Object> arguments) {

  /**
   * Judges a run from its folder alone, and changes nothing in it.
   *
   * @throws IOException if its files cannot be read
   */
  public static RunResult judge(RunFolder folder) throws IOException {
    RunVerdict verdict = RunVerdict.judge(load(folder), Rules.ALL);
    return new RunResult(
        folder,
        verdict,
        Stories.of(verdict, () -> logs(folder), new UserSources(Path.of(""))),
        MaelstromFigures.read(folder, verdict.history().history()),
        Map.of());
  }

  private static Facts load(RunFolder folder) throws IOException {
    Evidence evidence = EvidenceFile.read(folder);
    Course.Plan plan =
        evidence.last(Course.Plan.class).orElseThrow(() -> evidence.damaged("it has no plan"));
    History history = folder.readHistory();
    HistoryVerdict checked =
        HistoryVerdict.check(history, CheckSettings.DEFAULT.withMinimum(plan.minimum()));
    RunEvents events = folder.readEvents();
    RaftFindings raft = new RaftFindings();
    RaftEventFile.read(folder, raft);
    Optional<List<SentMessage>> messages = Optional.empty();
    if (Files.exists(folder.messages())) {
      List<Long> moments = history.faults().stream().map(FaultEvent::timeNanos).toList();
      messages =
          Optional.of(SentMessages.read(folder, SentMessages.started(events), moments).sorted());
    }
    return Facts.of(checked, evidence, events, SavedFaults.read(history, evidence), raft, messages);
  }

  private static Map<String, List<TimedLine>> logs(RunFolder folder) {
    try {
      return TimedLogs.read(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the same run with another verdict on its facts; see {@link RunVerdict#needing}. */
  public RunResult with(RunVerdict other) {
    return new RunResult(folder, other, story, figures, arguments);
  }

  /** Returns the line that follows OK, VIOLATION or UNDECIDED. */
  public String reason() {
    return new VerdictText(verdict).reason();
  }

  private EvidenceText text() {
    return new EvidenceText(verdict, story, Wording.of(verdict.facts()));
  }

  /** Writes the files that follow from the verdict, with the arguments that repeat the run. */
  public RunResult save(Map<String, Object> arguments) throws IOException {
    DiskFindings disks = verdict.facts().disks();
    if (!disks.supervised().isEmpty()) {
      Files.writeString(folder.syncs(), Json.write(disks.syncs()) + "\n");
    }
    if (story.isPresent()) {
      MergedLog.write(
          folder.findingLog(), story.get(), TimedLogs.read(folder), Wording.of(verdict.facts()));
    }
    RunResult saved = new RunResult(folder, verdict, story, figures, arguments);
    Map<String, Object> json = saved.asMap();
    json.put("run", arguments);
    Files.writeString(folder.verdict(), Json.writePretty(json) + "\n");
    return saved;
  }

  /** Returns everything for programs. The names are stable. */
  public Map<String, Object> asMap() {
    Map<String, Object> map = VerdictJson.of(text());
    map.put("diagnostics", Finding.asMaps(List.of(finding())));
    figures.map(MaelstromFigures::asMap).ifPresent(map::putAll);
    verdict.facts().plan().version().ifPresent(text -> map.put("system_version", text));
    return map;
  }

  /** Returns the lines below its verdict, and the way to its logs. */
  public List<String> told() {
    List<String> lines = new ArrayList<>(text().brief());
    if (story.isPresent() && Files.exists(folder.findingLog())) {
      lines.add("logs: " + folder.findingLog());
    }
    return lines;
  }

  /** Returns the same, and then all other evidence. */
  public List<String> toldInFull() {
    return Stream.concat(told().stream(), text().details().stream()).toList();
  }

  /** Returns the verdict with its evidence, as that of a single try. */
  public Finding finding() {
    return finding(1, 1);
  }

  /** Returns the verdict with its evidence, after so many tries have shown so many violations. */
  public Finding finding(int violations, int tries) {
    boolean isViolation = verdict.status() == Status.VIOLATION;
    List<String> brief = new ArrayList<>(verdict.status() == Status.OK ? List.of() : told());
    List<String> full = new ArrayList<>(verdict.status() == Status.OK ? List.of() : toldInFull());
    brief.addAll(counts(isViolation));
    full.addAll(counts());
    List<FindingKey> keys =
        isViolation && !verdict.kinds().isEmpty()
            ? List.of(new FindingKey("seed " + seed(), verdict.kinds()))
            : List.of();
    String command = isViolation ? arguments.getOrDefault("command", "").toString() : "";
    return new Finding(
        verdict.code(),
        verdict.status(),
        reason(),
        keys,
        new Finding.Evidence(brief, full, command, "", Repeat.ofRun(command, violations, tries)),
        Optional.empty());
  }

  /** Returns what was counted, in lines for people. */
  public List<String> counts() {
    return counts(false);
  }

  private List<String> counts(boolean isBrief) {
    CountsText counts = new CountsText(verdict, Wording.of(verdict.facts()));
    List<String> lines = isBrief ? counts.brief() : counts.all();
    figures.map(MaelstromFigures::lines).ifPresent(lines::addAll);
    verdict.facts().plan().version().ifPresent(text -> lines.add("version of the system: " + text));
    return lines;
  }

  /** Returns the seed of the faults and the clients. */
  public long seed() {
    return verdict.facts().plan().seed();
  }

  /** Returns true if an interrupt ended the run early; the interrupt has been cleared. */
  public boolean wasInterrupted() {
    return verdict.facts().wasInterrupted();
  }
}
