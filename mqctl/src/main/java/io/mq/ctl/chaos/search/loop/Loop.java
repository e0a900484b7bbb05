package io.mq.ctl.chaos.search.loop;

import io.mq.ctl.chaos.search.loop.Attempt.Share;
import io.mq.ctl.chaos.verdict.Symptom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A search as a state machine. Its caller asks for {@link #next} jobs, carries them out, and
 * reports the end of each, in any order. Not thread-safe.
 *
 * <p>Invariant: while no job runs and there is time, {@link #next} returns a job unless {@link
 * Progress#isFinished}. So a search that has run out of jobs has nothing left.
 */
public final class Loop {

  /** Fewer attempts are not worth the runs that show whether the tests can run side by side. */
  private static final int WORTH_A_PAIR = 4;

  private final Knowledge known;
  private final Lanes lanes;
  private final Shares shares;
  private final Rounds rounds;
  private final Inquiries inquiries;
  private final Lessons lessons;
  private boolean isCalmRunning;
  private boolean hasBegun;
  private boolean hasSupervised;

  /** What the first run without faults has cost in this call, or else a guess. */
  private long calmMillis;

  /** Begins or continues a search. */
  public Loop(Layout layout, Options options, Lanes.Capacity capacity, Saved saved) {
    known = new Knowledge(layout, options, saved);
    boolean isSingle =
        known.company.answer() == Company.Answer.NO || !options.uses(Heuristic.SIDE_BY_SIDE);
    lanes = new Lanes(isSingle ? new Lanes.Capacity(1, true) : capacity);
    shares = new Shares(saved.spentMillis(), layout, options);
    rounds = new Rounds(known);
    inquiries = new Inquiries(known);
    lessons = new Lessons(known);
    calmMillis = shares.spentMillis(Share.CALM);
    hasSupervised = known.calm.pace().isPresent() && known.calm.prefersSupervisors();
  }

  public Saved saved() {
    return known.saved(shares.saved());
  }

  /** Returns a view of what is known now. */
  public Progress progress() {
    return new Progress(known);
  }

  /** Returns true while a lane has a cluster. The caller removes those of the others. */
  public boolean isUp(int lane) {
    return lanes.isUp(lane);
  }

  /**
   * Takes a look at the machine. The caller does so every few seconds.
   *
   * @return true if one more cluster may work now
   */
  public boolean sense(Lanes.Machine machine) {
    int limit = lanes.limit();
    lanes.sense(machine);
    return lanes.limit() > limit;
  }

  /**
   * Returns the jobs to begin now.
   *
   * @param leftMillis of this call. When none are left, only a first violation is still worked for.
   *     However short the time is, each call gets further than the one before
   */
  public List<Job> next(long leftMillis) {
    List<Job> jobs = new ArrayList<>();
    while (known.calm.obstacle().isEmpty()) {
      List<Shares.Offer> chosen =
          lanes.busy() == 0 || admitsMore()
              ? choose(hasBegun ? leftMillis : Math.max(1, leftMillis))
              : beyondLimit();
      if (!chosen.isEmpty() && lanes.busy() > 0 && chosen.getFirst().demand().get().isAlone()) {
        chosen = chosen.getFirst().share() == Share.FINDINGS ? meanwhile(leftMillis) : List.of();
      }
      if (chosen.isEmpty()) {
        break;
      }
      List<Lanes.Demand> demands = chosen.stream().map(offer -> offer.demand().get()).toList();
      for (int i = 0; i < chosen.size(); i++) {
        jobs.add(begin(chosen.get(i), demands.get(i), leftMillis));
      }
    }
    return jobs;
  }

  private boolean admitsMore() {
    return lanes.hasRoom()
        && known.company.isAllowed()
        && !(known.options.uses(Heuristic.CONFIRM_FIRST) && inquiries.isConfirmingFirstExit());
  }

  /** On a full machine, the first verdict would otherwise wait for a minute of other trials. */
  private List<Shares.Offer> beyondLimit() {
    boolean mayAdd =
        known.options.uses(Heuristic.CONFIRM_FIRST)
            && lanes.hasSpare()
            && known.company.isAllowed()
            && !known.calm.isUrgent();
    return mayAdd ? inquiries.urgent().stream().toList() : List.of();
  }

  /**
   * Returns a trial for the time in which a finding waits for the machine to itself. That can be a
   * minute, if a long outage has just begun. The trial must be likely to end well before that one.
   */
  private List<Shares.Offer> meanwhile(long leftMillis) {
    if (!admitsMore() || !known.options.uses(Heuristic.FILL_GAPS)) {
      return List.of();
    }
    long millis = Math.min(leftMillis, shares.longestRest(leftMillis) / 2);
    List<Shares.Offer> fitting =
        rounds.offers(millis).stream()
            .filter(it -> it.millis() <= millis && !it.demand().get().isAlone())
            .toList();
    return shares.choose(fitting).stream().toList();
  }

  /** Returns one job, or several that must begin together, or none. */
  private List<Shares.Offer> choose(long leftMillis) {
    Optional<Shares.Offer> calm = known.calm.next().filter(_ -> !isCalmRunning).map(this::calm);
    if (known.calm.isUrgent()) {
      return calm.stream().toList();
    }
    Optional<Shares.Offer> urgent =
        inquiries
            .urgent()
            .filter(_ -> leftMillis <= 0 || known.options.uses(Heuristic.CONFIRM_FIRST));
    if (urgent.isPresent() || leftMillis <= 0) {
      return urgent.stream().toList();
    }
    if (lanes.most() > 1
        && (known.company.isInDoubt(known.findings) || isPairWorthIt(leftMillis))) {
      return pair();
    }
    List<Shares.Offer> offers = new ArrayList<>(rounds.offers(leftMillis));
    inquiries.offer(offers.stream().anyMatch(it -> it.share().isOfCells())).ifPresent(offers::add);
    // A long outage would hold up the pair of runs that lets it wait beside the other trials.
    if (lanes.most() > 1
        && known.company.answer() == Company.Answer.UNKNOWN
        && offers.size() > 1
        && lanes.limit() > 1) {
      offers.removeIf(offer -> offer.share() == Share.LONG_CELLS);
    }
    // A long run holds up the end of a call, and any job that must run alone. So it never fills a
    // gap in which other work is only waiting.
    calm.filter(it -> offers.isEmpty() ? lanes.busy() == 0 : it.millis() <= leftMillis)
        .ifPresent(offers::add);
    return shares.choose(offers).stream().toList();
  }

  private Shares.Offer calm(Task.Script script) {
    Lanes.Demand demand =
        new Lanes.Demand(
            new Task.Calm(script),
            Lanes.Age.UNHARMED,
            Optional.of(known.calm.prefersSupervisors()),
            known.calm.isUrgent());
    // The second run finds most of the points of a server, and can still use the cluster of the
    // first.
    return new Shares.Offer(
        known.calm.isSecondNext() ? Share.LEARNING : Share.CALM,
        known.calm.isSecondNext() ? 0 : script.lingerMillis(),
        () -> demand);
  }

  /**
   * A search that finds its bug at once should not wait for this, so by default it comes after half
   * as much work as the first run took. With a slow suite, the pair costs half of one trial, and
   * comes first.
   */
  private boolean isPairWorthIt(long leftMillis) {
    boolean isSlow = known.pace().outlastsOutage() && !known.calm.passesOnce();
    // The start of the second cluster fills the machine for a moment, which must not undo the plan.
    return known.company.answer() == Company.Answer.UNKNOWN
        && (lanes.limit() > 1 || lanes.up() > 1)
        && (lanes.isFixed()
            || isSlow
            || shares.totalMillis() - shares.spentMillis(Share.CALM) >= calmMillis / 2)
        && leftMillis > (isSlow ? calmMillis : 2 * calmMillis)
        && known.plan().stream().filter(known::isOpen).limit(WORTH_A_PAIR).count() == WORTH_A_PAIR;
  }

  /** Starts the clusters that are missing for a pair of runs, and then both runs. */
  private List<Shares.Offer> pair() {
    int missing = Math.max(0, 2 - lanes.up());
    Lanes.Demand demand =
        missing > 0
            ? new Lanes.Demand(new Task.Start(), Lanes.Age.NEW, Optional.empty(), true)
            : new Lanes.Demand(
                known.company.pair(known.pace()), Lanes.Age.ANY, Optional.empty(), true);
    return Collections.nCopies(
        missing > 0 ? missing : 2, new Shares.Offer(Share.CALM, 0, () -> demand));
  }

  private Job begin(Shares.Offer offer, Lanes.Demand demand, long leftMillis) {
    Job job = lanes.begin(demand, known.calm.prefersSupervisors());
    shares.begin(
        job,
        offer,
        job.task() instanceof Task.Try task ? rounds.millis(task.script().moves()) : 0,
        leftMillis);
    inquiries.begin(job.task());
    if (job.task() instanceof Task.Try task) {
      rounds.begin(task);
    }
    isCalmRunning |= job.task() instanceof Task.Calm;
    hasBegun |= job.task().run().isPresent();
    return job;
  }

  /** Takes the end of a job that only had to start its cluster. */
  public void started(Job job, long millis) {
    hasSupervised |= job.isSupervised();
    end(job, List.of(), millis, true);
  }

  /** Takes a run whose client has met the data of an earlier run. Its job is simply open again. */
  public void spoilt(Job job, long millis) {
    end(job, List.of(), millis, false);
    lanes.stopSharing();
  }

  /**
   * Takes a job whose cluster did not start.
   *
   * @return false if the search cannot continue
   */
  public boolean notStarted(Job job, String problem, long millis) {
    boolean wasAlone = lanes.wasAlone(job);
    end(job, List.of(), millis, false);
    if (lanes.most() > 1 && (lanes.up() > 0 || job.task() instanceof Task.Start)) {
      // The clusters may want the same port, or more memory than there is.
      lanes.keepOne();
      known.company.stopAsking();
      return true;
    }
    if (job.isSupervised() && !hasSupervised) {
      known.calm.giveUpSupervisors(problem);
      known.changed();
      return job.task() instanceof Task.Calm || job.task() instanceof Task.Try;
    }
    return job.task() instanceof Task.Start || !wasAlone;
  }

  /**
   * Takes the result of a run.
   *
   * @param millis the time of the whole job
   * @return the attempts that it has tried
   */
  public List<Attempt> observe(Job job, Result result, long millis) {
    hasSupervised |= job.isSupervised();
    boolean wasAlone = lanes.wasAlone(job);
    List<Lanes.Step> past = lanes.past(job);
    Round round =
        switch (job.task()) {
          case Task.Try task -> new Round(task.attempts(), result);
          case Task.Repeat task -> new Round(task.recipe().steps(), result);
          case Task.Start _, Task.Calm _, Task.Pair _, Task.Control _ ->
              new Round(List.of(), result);
        };
    end(job, round.begun(), millis, isReusable(round));
    if (known.calm.noteEnded(result.sights().ended())) {
      known.changed();
    }
    switch (job.task()) {
      case Task.Start _ -> throw new IllegalArgumentException("a start has no result");
      case Task.Calm(Task.Script script) -> calmed(job, script, result, wasAlone, millis);
      case Task.Pair _ -> paired(result);
      case Task.Try task -> lessons.tried(task, round, past, wasAlone);
      case Task.Repeat task -> {
        if (task.script().awaitsTests()) {
          lessons.repeated(round);
        }
        inquiries.repeated(task, result);
      }
      case Task.Control task -> controlled(task, result, wasAlone);
    }
    if (!(job.task() instanceof Task.Try)) {
      boolean collide = known.layout.hasTests() && known.company.answer() == Company.Answer.NO;
      known.findings.dismiss(
          it -> collide && Company.mayExplain(it) && known.findings.need(it).isEmpty());
      known.changed();
    }
    return round.attempts().subList(0, round.reached());
  }

  private boolean isReusable(Round round) {
    // A node that has lost its data may not have caught up, and the next kill would take the rest.
    boolean hasLostData =
        !known.layout.keepsData()
            && Attempt.moves(round.attempts()).stream()
                .anyMatch(it -> it.outage().has(Outage.Trait.STOPS_NODE));
    return round.result().isWell()
        && !hasLostData
        && !known.calm.passesOnce()
        && known.layout.load() != Layout.Load.TEMPLATE;
  }

  private void end(Job job, List<Attempt> begun, long millis, boolean isKept) {
    // A job that runs alone takes the time of all lanes.
    shares.end(
        job, millis * (lanes.demandsQuiet(job) && known.company.isAllowed() ? lanes.limit() : 1));
    lanes.end(job, begun, millis, isKept);
    inquiries.end(job.task());
    if (job.task() instanceof Task.Try task) {
      rounds.end(task);
    }
    isCalmRunning &= !(job.task() instanceof Task.Calm);
  }

  private void calmed(Job job, Task.Script script, Result result, boolean wasAlone, long millis) {
    if (result.outcome().kind() != Outcome.Kind.BACK) {
      if (!known.calm.tryEachRunAnew(result)) {
        failedWithoutFaults(result, wasAlone, job.isSupervised());
      }
      return;
    }
    calmMillis = known.calm.pace().isEmpty() ? millis : calmMillis;
    known.catalog.addCalm(result, known.ledger::forgetMisses);
    known.calm.passed(
        script.lingerMillis(),
        result,
        known.catalog.all().stream()
            .anyMatch(
                it ->
                    it.origin() == KnownPoint.Origin.WORK
                        && known.options.selection().names(it.point())));
    noteFlakes(result, wasAlone);
    if (result.tests().shareReports() && !lanes.isFixed()) {
      refuseCompany();
    }
  }

  private void controlled(Task.Control task, Result result, boolean wasAlone) {
    if (result.outcome().kind() == Outcome.Kind.BACK) {
      // Tests that begin before a cluster is known to serve may fail for that reason alone.
      if (task.script().awaitsTests()) {
        noteFlakes(result, wasAlone);
      }
      inquiries.controlled(task, result);
    } else {
      failedWithoutFaults(result, wasAlone, false);
    }
  }

  private void paired(Result result) {
    if (result.outcome().kind() == Outcome.Kind.BACK && result.outcome().failures() == 0) {
      known.company.passed();
    } else {
      refuseCompany();
    }
  }

  private void noteFlakes(Result result, boolean wasAlone) {
    if (wasAlone) {
      lessons.noteFlakes(result);
    } else if (!result.tests().failedCases().isEmpty()) {
      refuseCompany();
    }
  }

  /** Beside other trials, such a failure only shows that they must go. The run is then repeated. */
  private void failedWithoutFaults(Result result, boolean wasAlone, boolean wasSupervised) {
    if (wasAlone || result.outcome().shows(Symptom.Kind.WRONG_RESULT::equals)) {
      known.calm.failed(result.outcome(), wasSupervised);
    } else {
      refuseCompany();
    }
  }

  private void refuseCompany() {
    known.company.refuse();
    lanes.keepOne();
  }
}
