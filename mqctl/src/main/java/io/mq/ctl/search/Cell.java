package io.mq.ctl.search;

/**
 * One service with one outage, and what is known about it.
 *
 * @param earlier the name of the cell that was tried before it on the same cluster, or empty
 * @param tries how often its finding was tried again on a new cluster
 * @param repeats how many of those showed it
 * @param lingerMillis how long its trials go on after the outage, for a finding that shows late
 * @param spentMillis the time of all its trials
 */
public record Cell(
    String service,
    Outage outage,
    Outcome outcome,
    String earlier,
    int tries,
    int repeats,
    long lingerMillis,
    long spentMillis) {

  static Cell untried(String service, Outage outage) {
    return new Cell(service, outage, Outcome.UNTRIED, "", 0, 0, 0, 0);
  }

  /** Returns its name as {@code --only} takes it. */
  String name() {
    return service + ":" + outage.word();
  }

  boolean is(Outcome.Kind kind) {
    return outcome.kind() == kind;
  }

  Cell with(Outcome other) {
    return new Cell(service, outage, other, earlier, tries, repeats, lingerMillis, spentMillis);
  }

  Cell after(Cell other) {
    return new Cell(
        service, outage, outcome, other.name(), tries, repeats, lingerMillis, spentMillis);
  }

  /** Forgets its finding, which was that of another cell. */
  Cell cleared(Outcome other) {
    return new Cell(service, outage, other, "", 0, 0, lingerMillis, spentMillis);
  }

  Cell lingering(long millis) {
    return new Cell(service, outage, outcome, earlier, tries, repeats, millis, spentMillis);
  }

  Cell spending(long millis) {
    return new Cell(
        service, outage, outcome, earlier, tries, repeats, lingerMillis, spentMillis + millis);
  }

  /**
   * Counts a trial on a new cluster. The first that repeats the finding takes the place of the one
   * on the shared cluster, because no other fault had a part in it.
   */
  Cell triedAgain(Outcome again) {
    boolean isRepeat = again.isFinding();
    boolean isBetter =
        isRepeat && repeats == 0 && (again.kind() == outcome.kind() || !is(Outcome.Kind.WRONG));
    return new Cell(
        service,
        outage,
        isBetter ? again : outcome,
        earlier,
        tries + 1,
        repeats + (isRepeat ? 1 : 0),
        lingerMillis,
        spentMillis);
  }
}
