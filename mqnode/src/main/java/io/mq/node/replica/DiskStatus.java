package io.mq.node.replica;

import java.util.List;
import java.util.Optional;

/**
 * The damage that a running replica has found in its files.
 *
 * @param damaged what is not repaired yet, one sentence for each of the first files
 * @param lastRepaired the damage that was repaired last
 */
public record DiskStatus(List<String> damaged, Optional<String> lastRepaired) {

  /** No damage was ever found. */
  public static final DiskStatus INTACT = new DiskStatus(List.of(), Optional.empty());
}
