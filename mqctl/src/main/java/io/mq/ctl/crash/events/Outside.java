package io.mq.ctl.crash.events;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What one run did outside the tested folders.
 *
 * @param isTouched whether it has changed anything there, even if it has undone that
 * @param writtenThrough what it has changed in the writable places
 * @param missedSources where it wrote files that it moved in later, without being followed there
 * @param read the paths that it opened for reading, if those were noted
 * @param obstacle the call at which it was stopped
 */
public record Outside(
    boolean isTouched,
    Set<Path> writtenThrough,
    Set<Path> missedSources,
    Set<Path> read,
    Optional<Obstacle> obstacle) {

  /**
   * A call that has failed only because of the test's mounts.
   *
   * @param crossesMounts whether its names lie on one mount of this machine, but not of the test
   */
  public record Obstacle(List<Path> names, boolean crossesMounts) {}
}
