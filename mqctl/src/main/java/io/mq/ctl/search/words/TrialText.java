package io.mq.ctl.search.words;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.run.RunSpec;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.Occasion;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.chaos.words.FaultText;
import io.mq.ctl.chaos.words.InvalidAnswers;
import io.mq.ctl.chaos.words.RaftText;
import io.mq.ctl.chaos.words.Wording;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Quote;
import io.mq.ctl.search.model.Remark.Why;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Verdict;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Words one trial for the result of its search. */
public record TrialText(RunResult run, Layout layout, Task.Script script, Result values) {

  public Quote quote() throws IOException {
    Outcome.Kind kind = values.outcome().kind();
    // A trial that came back has a story if a test failed in a way that may still be a bug.
    boolean isGood =
        (kind == Outcome.Kind.BACK && run.story().isEmpty()) || kind == Outcome.Kind.IDLE;
    JsonObject commands = new JsonObject(run.arguments());
    return new Quote(
        script.moves().isEmpty() ? withoutFaults() : afterFaults(),
        commands.text("command"),
        isGood ? List.of() : details(commands, true),
        isGood ? List.of() : details(commands, false));
  }

  private Facts facts() {
    return run.verdict().facts();
  }

  private String withoutFaults() {
    Outcome outcome = values.outcome();
    if (outcome.symptom().isPresent()) {
      Symptom symptom = outcome.symptom().get();
      boolean wearsOut =
          symptom.node().isEmpty() && !symptom.kind().isWrongResult() && layout.hasTests();
      return run.reason()
          + (wearsOut ? " The tests must pass again and again on the same cluster." : "");
    }
    if (outcome.kind() == Outcome.Kind.BACK) {
      return "It has passed without faults.";
    }
    String problem =
        values.isWell()
                && facts().history().report().verdict() instanceof Verdict.Undecided(Sentence why)
            ? Wording.of(facts()).of(why)
            : run.reason();
    return sentence("The search cannot begin: " + problem);
  }

  private String afterFaults() {
    Outcome outcome = values.outcome();
    String victims =
        String.join(" and ", layout.names(outcome.run().victims().stream().distinct().toList()));
    if (outcome.is(Why.NO_REQUEST)) {
      return victims + " got no request in plain HTTP/1 meanwhile.";
    }
    if (outcome.is(Why.NO_TRAFFIC)) {
      return "No packet of " + victims + " met the fault.";
    }
    if (outcome.kind() == Outcome.Kind.BACK) {
      return back();
    }
    return outcome.symptom().isPresent() ? run.reason() : sentence(run.reason());
  }

  private String back() {
    Wording wording = Wording.of(facts());
    Occasion occasion = Occasion.until(facts(), Long.MAX_VALUE);
    StringBuilder text =
        new StringBuilder(
            occasion instanceof Occasion.Plain
                ? "No fault had an effect, and "
                : new FaultText(wording).opening(occasion));
    text.append("the system was " + OutcomeText.backIn(values.outcome()) + ".");
    facts().evidence().all(Exit.class).stream()
        .filter(Exit::isRestarted)
        .map(exit -> layout.service(exit.node()).name())
        .distinct()
        .forEach(name ->
            text.append(" " + name + " exited and was started again by its restart policy."));
    Stream.of(RaftText.advice(facts()), InvalidAnswers.describe(facts()))
        .flatMap(Optional::stream)
        .forEach(warning -> text.append(" But " + wording.of(warning) + "."));
    return text.toString();
  }

  private List<String> details(JsonObject commands, boolean isBrief) throws IOException {
    List<String> lines = new ArrayList<>(isBrief ? run.told() : run.toldInFull());
    if (!RunSpec.unneeded(commands).isEmpty()) {
      lines.add(
          "variables that were set, and may matter: "
              + String.join(", ", RunSpec.unneeded(commands)));
    }
    if (!isBrief && commands.has("data_command")) {
      lines.add("start on its data: " + commands.text("data_command"));
    }
    if (!isBrief && commands.has("data_problem")) {
      lines.add(commands.text("data_problem"));
    }
    return lines;
  }

  private static String sentence(String text) {
    return text.endsWith(".") ? text : text + ".";
  }
}
