package io.mq.ctl.search.model;

import java.util.List;
import java.util.Optional;

/** Why a job is done, and what it runs. */
public sealed interface Task {

  /** Only starts a cluster, so that two runs can begin at the same time. */
  record Start() implements Task {

    /** Returns the run that warms up the tests, if they need one. */
    @Override
    public Script script() {
      return Script.withoutFaults(0, 0, false);
    }
  }

  /** Runs the load without faults, to learn its times and its points. */
  record Baseline(Script script) implements Task {}

  /** Runs the tests without faults on two clusters at once, to see whether they get in the way. */
  record Pair(Script script) implements Task {}

  /** Tries attempts, one after the other. */
  record Try(List<Attempt> attempts, Script script) implements Task {}

  /** Tries whether a recipe shows a finding on a new cluster. */
  record Repeat(int finding, Recipe recipe, Script script) implements Task {}

  /** Waits out the rest of the limit on the cluster whose trial has ended at a shortened one. */
  record Watch(int finding, Script script) implements Task {}

  /** Checks that findings do not also come without their faults. */
  record Control(List<Integer> findings, Script script) implements Task {}

  /**
   * One run.
   *
   * @param lingerMillis how long the load runs after the last move; without moves, the whole run
   * @param comebackMillis how long the system may take to serve after each move
   * @param fragile the cases whose failures count only if they last; all, if it is empty
   * @param limitMillis a shorter limit for coming back than the user's, or 0
   * @param keepsData whether a violation keeps the data folder as its fault has left it
   */
  record Script(
      List<Move> moves,
      long lingerMillis,
      long comebackMillis,
      Optional<List<String>> fragile,
      long limitMillis,
      boolean countsPoints,
      boolean keepsData) {

    /** Returns the position of the move that a fault of its schedule comes from. */
    public int moveOf(int fault) {
      int move = 0;
      for (int left = fault; left >= moves.get(move).times(); move++) {
        left -= moves.get(move).times();
      }
      return move;
    }

    /** Returns a run without faults. */
    public static Script withoutFaults(long millis, long limitMillis, boolean countsPoints) {
      return new Script(List.of(), millis, 0, Optional.empty(), limitMillis, countsPoints, false);
    }
  }

  /** Returns what it runs. */
  Script script();

  /** Returns the attempts that it plays. */
  default List<Attempt> attempts() {
    return this instanceof Repeat it ? it.recipe().steps() : List.of();
  }

  /** Returns the ids of the findings that it looks into. */
  default List<Integer> findings() {
    return this instanceof Repeat it ? List.of(it.finding()) : List.of();
  }
}
