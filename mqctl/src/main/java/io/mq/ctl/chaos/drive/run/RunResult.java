package io.mq.ctl.chaos.drive.run;

import io.mq.ctl.chaos.judge.DiskFindings;
import io.mq.ctl.chaos.judge.Rules;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.judge.Stories;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.store.TimedLogs;
import io.mq.ctl.chaos.words.MergedLog;
import io.mq.ctl.chaos.words.Repeat;
import io.mq.ctl.chaos.words.Story;
import io.mq.ctl.chaos.words.StoryText;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.FindingKey;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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
    RunVerdict verdict = RunVerdict.judge(folder, Rules.ALL);
    return new RunResult(
        folder,
        verdict,
        Stories.of(verdict, new UserSources(Path.of(""))),
        MaelstromFigures.read(folder, verdict.history().history()),
        Map.of());
  }

  /** Writes the files that follow from the verdict, with the arguments that repeat the run. */
  public RunResult save(Map<String, Object> arguments) throws IOException {
    DiskFindings disks = verdict.facts().disks();
    if (!disks.records().isEmpty()) {
      Files.writeString(folder.syncs(), Json.write(disks.syncs()) + "\n");
    }
    if (story.isPresent()) {
      MergedLog.write(
          folder.findingLog(), story.get(), TimedLogs.read(folder), verdict.facts().wording());
    }
    RunResult saved = new RunResult(folder, verdict, story, figures, arguments);
    Map<String, Object> json = saved.asMap();
    json.put("run", arguments);
    Files.writeString(folder.verdict(), Json.writePretty(json) + "\n");
    return saved;
  }

  /** Returns everything for programs. The names are stable. */
  public Map<String, Object> asMap() {
    Map<String, Object> map = new LinkedHashMap<>(verdict.asMap());
    map.put("diagnostics", Finding.asMaps(List.of(finding())));
    story.ifPresent(it -> map.put("story", new StoryText(verdict.facts().wording()).asMap(it)));
    figures.map(MaelstromFigures::asMap).ifPresent(map::putAll);
    verdict.facts().plan().version().ifPresent(text -> map.put("system_version", text));
    return map;
  }

  /** Returns its story and the way to its logs, or else the evidence of its verdict. */
  public List<String> told() {
    if (story.isEmpty()) {
      return Stream.concat(verdict.evidence().stream(), verdict.hints().stream()).toList();
    }
    List<String> lines = new StoryText(verdict.facts().wording()).lines(story.get());
    if (Files.exists(folder.findingLog())) {
      lines.add("logs: " + folder.findingLog());
    }
    return lines;
  }

  /**
   * Returns the same, and then all other evidence, with the times and the keys of the history file.
   */
  public List<String> toldInFull() {
    List<String> lines = new ArrayList<>(told());
    List<String> rest = new ArrayList<>(verdict.evidence());
    rest.addAll(verdict.hints());
    verdict
        .story()
        .ifPresent(
            it -> rest.addAll(it.lines().stream().filter(line -> !rest.contains(line)).toList()));
    rest.removeIf(line -> lines.contains(line) || lines.contains(line + "."));
    lines.addAll(rest);
    return lines;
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
    brief.addAll(counts(isViolation ? verdict.mainCounts() : verdict.counts()));
    full.addAll(counts());
    List<FindingKey> keys =
        isViolation && !verdict.kinds().isEmpty()
            ? List.of(new FindingKey("seed " + seed(), verdict.kinds()))
            : List.of();
    String command = isViolation ? arguments.getOrDefault("command", "").toString() : "";
    return new Finding(
        verdict.code(),
        verdict.status(),
        verdict.reason(),
        keys,
        new Finding.Evidence(brief, full, command, "", Repeat.ofRun(command, violations, tries)),
        Optional.empty());
  }

  /** Returns what was counted, in lines for people. */
  public List<String> counts() {
    return counts(verdict.counts());
  }

  private List<String> counts(List<String> ofVerdict) {
    List<String> lines = new ArrayList<>(ofVerdict);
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
