package io.mq.page;

import io.mq.node.sim.BrokenRule;
import io.mq.node.sim.Run;
import io.mq.node.sim.Shrinker;
import io.mq.node.sim.Simulation;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.plan.SimOptions;
import io.mq.shared.journal.JournalWriter;
import java.util.Optional;
import org.teavm.jso.JSExport;
import org.teavm.jso.JSFunctor;
import org.teavm.jso.JSObject;

/** What the page's workers call. Runs are described by the text of {@link Run#parse}. */
public final class Simulator {

  private static final int CHUNK_CHARACTERS = 200_000;
  private static final int SEARCH_TICKS = 1_500;

  /** Receives text while a call is running. */
  @JSFunctor
  public interface Receiver extends JSObject {
    void take(String text);
  }

  private Simulator() {}

  /** Does nothing: the page calls the exported methods. */
  public static void main(String[] args) {}

  /** Records a run. {@code journal} gets chunks as {@link JournalWriter} writes them. */
  @JSExport
  public static String record(String run, Receiver journal) {
    return answered(() -> {
      Run parsed = Run.parse(run);
      JournalWriter writer = new JournalWriter();
      Simulation.Result result =
          parsed.record(event -> {
            writer.add(event);
            if (writer.size() > CHUNK_CHARACTERS) {
              journal.take(writer.take());
            }
          });
      journal.take(writer.take());
      return parsed.command() + "\n" + result.options().durationNanos() / 1e6;
    });
  }

  /** Returns one line for each rule that can be broken: its name, a tab, and what nodes then do. */
  @JSExport
  public static String rules() {
    StringBuilder lines = new StringBuilder();
    for (BrokenRule rule : BrokenRule.values()) {
      lines.append(rule.describe()).append('\t').append(rule.says()).append('\n');
    }
    return lines.toString();
  }

  /** Runs one seed without a rule. Returns the simplest run that breaks a promise, or nothing. */
  @JSExport
  public static String search(String rule, int seed) {
    return answered(() -> {
      BrokenRule broken = BrokenRule.of(rule);
      Run first =
          Run.parse(
              "seed=%d&profile=%s&ticks=%d&break=%s"
                  .formatted(seed, broken.profile().describe(), SEARCH_TICKS, rule));
      Simulation.Result result = first.run();
      if (result.isClean()) {
        return "";
      }
      SimOptions simplest =
          new Shrinker(options -> new Run(options, Optional.of(broken)).run())
              .shrink(result)
              .options();
      return new Run(simplest, Optional.of(broken)).link();
    });
  }

  /** Returns the number of trace lines of a run and their hash, to compare with other machines. */
  @JSExport
  public static String fingerprint(String run) {
    return answered(() -> Run.parse(run).fingerprint());
  }

  private interface Question {
    String answer();
  }

  /** Errors are answers, too: {@code !} and a sentence. */
  private static String answered(Question question) {
    try {
      return question.answer();
    } catch (IllegalArgumentException | InvariantViolation e) {
      return "!" + e.getMessage();
    }
  }
}
