package io.mq.ctl.crash.words;

import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.support.Escape;
import io.mq.ctl.support.LocalFiles;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.ResultText;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.page.PageFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The report of a crash test: its verdict, and each finding with its calls. */
public final class CrashPage {

  private static final int MAX_FINDINGS = 50;

  private final StringBuilder html = new StringBuilder();

  private CrashPage() {}

  /** Writes {@code report.html}, which works offline, into the folder of the results. */
  public static void write(CrashResult result, Path folder, String rebuild) throws IOException {
    CrashPage page = new CrashPage();
    page.addVerdict(result);
    List<Finding> findings = CrashText.ofStates(result, rebuild);
    for (int i = 0; i < Math.min(findings.size(), MAX_FINDINGS); i++) {
      page.addFinding(findings.get(i), i + 1);
    }
    if (findings.size() > MAX_FINDINGS) {
      page.add("p", "soft", "verdict.json has all " + findings.size() + " findings.");
    }
    page.add("p", "soft", "calls.txt has all calls of the run without a crash.");
    LocalFiles.writeResult(
        folder.resolve("report.html"),
        PageFile.of("crash.html", Map.of()).replace("<main>", "<main>" + page.html));
  }

  private void addVerdict(CrashResult result) {
    boolean isViolation = result.verdict() == Status.VIOLATION;
    add("h1", isViolation ? "bad" : "", result.verdict().name());
    add("p", "named", CrashText.reason(result));
    addCode(
        "Command", String.join(" ", result.plan().command().stream().map(Escape::shell).toList()));
    CrashPlan.Criterion criterion = result.plan().criterion();
    if (!criterion.line().isEmpty()) {
      addCode(criterion.isCheck() ? "Check" : "Read", criterion.line());
    }
    if (!result.coverage().isEmpty()) {
      add("pre", "", String.join("\n", ResultText.table(CrashText.table(result))));
    }
    CrashText.summary(result).forEach(sentence -> add("p", "soft", sentence));
    CrashText.furtherDoubts(result).forEach(sentence -> add("p", "", sentence));
    DoubtText.warnings(result).forEach(warning -> add("p", "", "Warning: " + warning + "."));
    if (!result.review().open().isEmpty()) {
      add(
          "pre",
          "soft",
          "# To accept a finding, add its entry to "
              + result.review().source().file()
              + " and give a reason.\n"
              + result.review().drafts());
    }
  }

  private void addFinding(Finding finding, int number) {
    add("h2", "", number + ". " + finding.label(Status.VIOLATION) + " " + finding.reason());
    add("pre", "", String.join("\n", finding.evidence().full()));
    if (!finding.evidence().command().isEmpty()) {
      addCode("Debug", finding.evidence().command());
    }
  }

  private void addCode(String label, String code) {
    html.append("<p class=\"soft\">" + label + ": <code>" + Escape.html(code) + "</code></p>\n");
  }

  private void add(String element, String style, String text) {
    html.append("<%s class=\"%s\">%s</%1$s>\n".formatted(element, style, Escape.html(text)));
  }
}
