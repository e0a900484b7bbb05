package io.mq.ctl.search.loop;

import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Place;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Folds the entries of a search into its conclusions, one entry at a time.
 *
 * <p>Invariant: after any entry, they are those that the {@link Loop} had when it made that entry.
 */
public final class Replay {

  /** Reads the accepted findings of a call. Their places are words, which this package lacks. */
  public interface Acceptance {
    BiPredicate<Place, Outcome> of(Entry.Call call);
  }

  private final Acceptance acceptance;

  /** Those before the current call. */
  private Conclusions before = Conclusions.START;

  /** Empty between calls. */
  private Optional<State> state = Optional.empty();

  public Replay(Acceptance acceptance) {
    this.acceptance = acceptance;
  }

  /**
   * Takes the next entry.
   *
   * @throws IllegalArgumentException for an event outside of a call
   */
  public void add(Entry entry) {
    switch (entry) {
      case Entry.Inherited inherited -> continueFrom(Conclusions.of(inherited));
      case Entry.Converted old -> continueFrom(old.conclusions());
      case Entry.OfShard(var entries) -> {
        // Each shard is judged by what it alone knew, so that no other can explain its findings
        // away.
        Replay shard = new Replay(acceptance);
        entries.forEach(shard::add);
        continueFrom(Union.of(conclusions(), shard.conclusions()));
      }
      case Entry.Call next -> {
        State begun = new State(next.layout(), next.options(), conclusions());
        begun.accept(acceptance.of(next));
        state = Optional.of(begun);
      }
      case Entry.Event event ->
          state.orElseThrow(() -> new IllegalArgumentException("no call has begun")).apply(event);
    }
  }

  private void continueFrom(Conclusions conclusions) {
    before = conclusions;
    state = Optional.empty();
  }

  /** Returns the conclusions from all entries so far. */
  public Conclusions conclusions() {
    return state.map(State::conclusions).orElse(before);
  }

  /** Returns a view of the current call; empty between calls. */
  public Optional<Progress> progress() {
    return state.map(State::progress);
  }
}
