package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.judge.tests.Detail;

/** Words the details of a test's end, for its history and its log. */
public final class TestText {

  private static final String NO_CACHE = "; if its runner caches results, turn that off";

  private TestText() {}

  /** Returns a text such as {@code exit code 1}. */
  public static String of(Detail detail) {
    return switch (detail) {
      case Detail.Exited(int code) -> "exit code " + code;
      case Detail.CaseFailed(String name, int failures) ->
          name + (failures > 1 ? ", one of " + failures + " failed cases" : "");
      case Detail.AllSkipped(int cases) -> "all " + cases + " of its cases";
      case Detail.NewlySkipped(String name) -> name + ", which had passed";
      case Detail.Cached(var cache) ->
          switch (cache) {
            case GO -> "Go answered from its cache; add -count=1";
            case GRADLE -> "Gradle answered from its cache; add --rerun after the task";
            case BAZEL -> "Bazel answered from its cache; add --nocache_test_results";
            case NX -> "Nx answered from its cache; add --skip-nx-cache";
            case TURBO -> "Turborepo answered from its cache; add --force";
          };
      case Detail.TimedOut(String limit) -> "killed after " + limit;
      case Detail.NotStarted(String error) -> error;
      case Detail.Plain.NO_NODE_REACHED -> "unlike its first run, it reached no node" + NO_CACHE;
      case Detail.Plain.NO_REPORT -> "unlike its first run, it left no report" + NO_CACHE;
      case Detail.Plain.REPORT_CUT ->
          "the start of its report was dropped; write it to a .tap file";
      case Detail.Plain.KILLED -> "killed";
      case Detail.Plain.RUN_ENDED -> "the run ended before its limit";
    };
  }
}
