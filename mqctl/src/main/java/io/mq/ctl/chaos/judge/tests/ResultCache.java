package io.mq.ctl.chaos.judge.tests;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The build tools that repeat the result of a test instead of running it, if no file has changed.
 */
public enum ResultCache {
  GO("ok\\s.*\\(cached\\).*", "ok\\s+\\S+\\s+[0-9.]+s(?!.*no tests).*"),
  GRADLE(
      "(> Task )?\\S*:(?!clean)\\w*[tT]est (UP-TO-DATE|FROM-CACHE)",
      "(> Task )?\\S*:(?!clean)\\w*[tT]est"),
  BAZEL(".*\\(cached\\) PASSED.*", "\\S+\\s+PASSED in .*"),
  NX(".*nx run \\S*(test|e2e)\\S*\\s+\\[.*cache.*", ".*nx run \\S*(test|e2e)[^\\[]*"),
  TURBO("\\S*(test|e2e)\\S*: cache hit.*", "\\S*(test|e2e)\\S*: cache (miss|bypass).*");

  private final Pattern hit;
  private final Pattern miss;

  ResultCache(String hit, String miss) {
    this.hit = Pattern.compile(hit);
    this.miss = Pattern.compile(miss);
  }

  /**
   * Returns the tool, if some output says that it has taken a result from its cache. Unit tests may
   * well come from a cache, as long as the tool says that it has run others.
   *
   * @param doesLess whether the command has done less than in its first pass
   */
  static Optional<ResultCache> usedIn(List<String> output, boolean doesLess) {
    return Stream.of(values())
        .filter(cache -> output.stream().anyMatch(cache.hit.asMatchPredicate()))
        .filter(cache -> doesLess || output.stream().noneMatch(cache.miss.asMatchPredicate()))
        .findFirst();
  }
}
