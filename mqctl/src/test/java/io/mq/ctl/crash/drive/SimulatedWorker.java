package io.mq.ctl.crash.drive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mq.ctl.crash.drive.worker.Checker;
import io.mq.ctl.crash.drive.worker.Worker;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.events.Untested;
import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.plan.CommandInput;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.crash.plan.Ignored;
import io.mq.ctl.crash.plan.Places;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.finding.AcceptedFindings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** Gives the real {@link Examination} what a {@link Script} would leave, without any process. */
final class SimulatedWorker implements Worker, Checker {

  private static final Duration TIME = Duration.ofMinutes(10);

  private final Script script;
  private final Semaphore port;
  private boolean hasPrintedAnError;

  private SimulatedWorker(Script script, Semaphore port) {
    this.script = script;
    this.port = port;
  }

  /** Returns the plan that a user would give for a script in a folder. */
  static CrashPlan plan(
      Script script, Path data, List<String> command, int jobs, AcceptedFindings accepted) {
    Places places = new Places(List.of(data), List.of());
    return new CrashPlan(
        places,
        false,
        Optional.empty(),
        command,
        new CommandInput(OptionalInt.empty(), TIME, _ -> {}),
        new Ignored(script.ignored, places),
        accepted,
        criterion(script),
        // With a limit beyond the time of the test, a check without an answer has used up that
        // time.
        script.check.map(_ -> TIME.multipliedBy(10)),
        new CrashPlan.Events(script.only, script.skip),
        script.fileSystems,
        script.isPosixBinding,
        TIME,
        jobs,
        Optional.empty(),
        Map.of("PATH", System.getenv("PATH")));
  }

  private static CrashPlan.Criterion criterion(Script script) {
    if (script.check.isPresent()) {
      return new CrashPlan.Criterion(CrashPlan.Kind.CHECK, "check", false);
    }
    return new CrashPlan.Criterion(
        script.reader.isPresent() ? CrashPlan.Kind.READ : CrashPlan.Kind.OLD_OR_NEW,
        script.reader.map(SimulatedWorker::readCommand).orElse(""),
        script.isDurable);
  }

  /** Does in the shell what {@link #check} does. */
  private static String readCommand(Script.Reader reader) {
    return """
    cd "$MQ_DATA"
    if [ -e %1$s ] && tail -c 3 %1$s | grep -qx END && tr -d '\\0' < %1$s | cmp -s - %1$s
    then head -c -3 %1$s; else cat %2$s; fi
    """
        .formatted(reader.journal(), reader.file());
  }

  static CrashResult test(Script script, int jobs) throws IOException, InterruptedException {
    return test(script, jobs, AcceptedFindings.none("crash"));
  }

  static CrashResult test(Script script, int jobs, AcceptedFindings accepted)
      throws IOException, InterruptedException {
    CrashPlan plan = plan(script, SimulatedKernel.BASE, List.of("script"), jobs, accepted);
    Semaphore port = new Semaphore(1);
    List<SimulatedWorker> workers =
        Stream.generate(() -> new SimulatedWorker(script, port)).limit(plan.jobs()).toList();
    long now = System.nanoTime();
    Recording recording =
        workers.getFirst().record(SimulatedKernel.folderOf(script), Intervention.NONE, now);
    // The scripts' clock ticks whenever it is read, so no run has to wait for the next second.
    Examination.FirstRun first =
        new Examination.FirstRun(
            recording, 0, now - TIME.toNanos(), "exited with code 1", Untested.NONE, Untested.NONE);
    Examination examination =
        new Examination(plan, workers, first, Progress.NONE, now + TIME.toNanos());
    if (examination.prepare()) {
      var _ = examination.examine(Set.of());
    }
    return examination.result(now);
  }

  @Override
  public Recording record(Folder start, Intervention intervention, long deadline) {
    SimulatedRun run = new SimulatedRun(start, intervention, port);
    Recording recording = run.of(script);
    hasPrintedAnError = run.hasPrintedAnError();
    return recording;
  }

  @Override
  public Optional<Outcome> check(Question question, Duration limit) {
    SimulatedKernel folder = new SimulatedKernel(question.folder(), Intervention.NONE);
    if (script.check.isPresent()) {
      Script.Seen seen =
          new Script.Seen(folder, new String(question.said(), ISO_8859_1), question.exitText());
      if (script.takesAllTime.test(seen)) {
        return Optional.empty();
      }
      String reason = script.check.get().apply(seen);
      return Optional.of(reason.isEmpty() ? Outcome.PASSED : Outcome.failed(reason));
    }
    int journal = folder.find(script.reader.orElseThrow().journal());
    String saved = journal == Folder.NONE ? "" : folder.text(journal);
    String text =
        saved.endsWith("END") && !saved.contains("\0")
            ? saved.substring(0, saved.length() - "END".length())
            : folder.text(folder.find(script.reader.orElseThrow().file()));
    return Optional.of(
        new Outcome(true, "", Outcome.digest(text.getBytes(ISO_8859_1)), text.length()));
  }

  @Override
  public boolean hasPrintedAnError() {
    return hasPrintedAnError;
  }

  @Override
  public Untested changedOutside(Set<Path> writtenThrough) {
    return Untested.NONE;
  }

  @Override
  public Checker checker() {
    return this;
  }

  @Override
  public Checker checkerAfterCommand() {
    return this;
  }

  @Override
  public boolean hasLargeCopy() {
    return false;
  }

  @Override
  public void close() {}
}
