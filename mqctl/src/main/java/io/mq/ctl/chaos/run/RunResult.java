package io.mq.ctl.chaos.run;

import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.verdict.DiskFindings;
import io.mq.ctl.chaos.verdict.Rules;
import io.mq.ctl.chaos.verdict.RunVerdict;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.FindingKey;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A run that has been judged.
 *
 * @param arguments those that repeat it; empty until it is saved
 */
public record RunResult(
    RunFolder folder,
    RunVerdict verdict,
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
        folder, verdict, MaelstromFigures.read(folder, verdict.history().history()), Map.of());
  }

  /** Writes the files that follow from the verdict, with the arguments that repeat the run. */
  public RunResult save(Map<String, Object> arguments) throws IOException {
    DiskFindings disks = verdict.facts().disks();
    if (!disks.records().isEmpty()) {
      Files.writeString(folder.syncs(), Json.write(disks.syncs()) + "\n");
    }
    RunResult saved = new RunResult(folder, verdict, figures, arguments);
    Map<String, Object> json = saved.asMap();
    json.put("run", arguments);
    Files.writeString(folder.verdict(), Json.writePretty(json) + "\n");
    return saved;
  }

  /** Returns everything for programs. The names are stable. */
  public Map<String, Object> asMap() {
    Map<String, Object> map = new LinkedHashMap<>(verdict.asMap());
    map.put("diagnostics", Finding.asMaps(List.of(finding())));
    figures.map(MaelstromFigures::asMap).ifPresent(map::putAll);
    verdict.facts().plan().version().ifPresent(text -> map.put("system_version", text));
    return map;
  }

  /** Returns the verdict with its evidence. The calls on files are brief only if they matter. */
  public Finding finding() {
    List<String> brief = new ArrayList<>(verdict.evidence());
    brief.addAll(verdict.hints());
    List<String> full = new ArrayList<>(brief);
    verdict
        .story()
        .ifPresent(
            story -> {
              List<String> more = story.lines().stream().filter(it -> !full.contains(it)).toList();
              full.addAll(more);
              brief.addAll(story.isOfDisk() ? more : List.of());
            });
    brief.addAll(counts());
    full.addAll(counts());
    boolean isViolation = verdict.status() == Status.VIOLATION;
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
        new Finding.Evidence(brief, full, command, ""),
        Optional.empty());
  }

  /** Returns what was counted, in lines for people. */
  public List<String> counts() {
    List<String> lines = new ArrayList<>(verdict.counts());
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
