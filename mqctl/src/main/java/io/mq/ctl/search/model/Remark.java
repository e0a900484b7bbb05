package io.mq.ctl.search.model;

import io.mq.ctl.chaos.events.SeenFailure;
import java.util.Optional;

/**
 * What the search has concluded about an {@link Outcome}, beyond the verdict of its own run.
 *
 * @param subject the name of the service or the place of the trial that it is about, or empty
 * @param failure of the test that it is about
 */
public record Remark(Why why, String subject, Optional<SeenFailure> failure) {

  /** The conclusion. Saved searches have these names. */
  public enum Why {
    UNTRIED(Outcome.Kind.UNTRIED),
    /** Its only trial was stopped before its end. */
    STOPPED(Outcome.Kind.UNTRIED),
    /** Its trial belongs to another shard. */
    OTHER_SHARD(Outcome.Kind.IDLE),
    JOB_ENDED(Outcome.Kind.IDLE),
    NO_HTTP(Outcome.Kind.IDLE),
    NO_DATA(Outcome.Kind.IDLE),
    /** A new container began without the files of the old one, which voids what followed. */
    NO_VOLUME(Outcome.Kind.IDLE),
    /** No request came that an error of HTTP could have answered. */
    NO_REQUEST(Outcome.Kind.IDLE),
    NO_TRAFFIC(Outcome.Kind.IDLE),
    /** The tests say nothing about the service by passing. */
    UNSEEN(Outcome.Kind.IDLE),
    BLOCKED(Outcome.Kind.BLOCKED),
    /** The system came back, but a test has failed although it met no error. */
    QUESTION(Outcome.Kind.DOUBT),
    /** The same, in a way that repeats on new clusters can convict. */
    WRONG_ANSWER(Outcome.Kind.FAILED),
    PROVES_NOTHING(Outcome.Kind.DOUBT),
    /** It proves nothing, and the machine was too busy. */
    STARVED(Outcome.Kind.DOUBT),
    /** The system came back from a trial, but broke before the fault of the next one. */
    BROKE_LATER(Outcome.Kind.DOUBT),
    /** A run without faults has failed, and passed when it was repeated. */
    BAD_RUN(Outcome.Kind.DOUBT),
    NO_SUPERVISOR(Outcome.Kind.DOUBT),
    TOO_MANY_POINTS(Outcome.Kind.DOUBT);

    final Outcome.Kind kind;

    Why(Outcome.Kind kind) {
      this.kind = kind;
    }

    public Remark about(String subject) {
      return new Remark(this, subject, Optional.empty());
    }

    public Remark about(String subject, SeenFailure failure) {
      return new Remark(this, subject, Optional.of(failure));
    }
  }
}
