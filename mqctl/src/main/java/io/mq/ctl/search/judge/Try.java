package io.mq.ctl.search.judge;

import io.mq.ctl.search.model.Outcome;
import java.util.Optional;

/**
 * One run that was made for a finding. A {@link Proof} cannot tell a user how often the finding has
 * shown, because it counts only the runs of one recipe.
 *
 * @param failure present if something went wrong
 * @param isEvidence whether that failure counted for the finding
 */
public record Try(Purpose purpose, Optional<Outcome> failure, boolean isEvidence) {

  /** Why a run was made. */
  public enum Purpose {
    /** It tried something of the plan, and began the finding. */
    TRIAL,
    REPEAT,
    /** It was a repeat with fewer faults than the finding had. */
    SHORTENING
  }

  /** A repeat that has failed in another way confirms a finding, but has not shown it. */
  public boolean shows(Suspicion finding) {
    String folder = finding.outcome().run().folder();
    return isEvidence
        && failure.filter(it -> it.run().folder().equals(folder) || finding.isLike(it)).isPresent();
  }
}
