package io.mq.shared.check;

import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Kind;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Searches for an order of the operations on one object that its {@link Model} can execute and that
 * respects their times. Goes through calls and returns in the order of time, and keeps every state
 * that the object can be in (just-in-time linearization, Lowe 2017).
 *
 * <p>The search first follows only a few of these ways, which usually suffices to find an order,
 * and starts again with more if it finds none.
 *
 * <p>Operations take effect as late as possible: at their return, or when the effect of another one
 * needs them. Reads are an exception: they take effect as soon as they can, which never does harm.
 * Of two ways to the same state, the one that used more operations of unknown outcome is dropped.
 * The time is exponential in the number of operations that overlap, hence the limits. For one
 * search.
 */
public final class LinearizationSearch {

  /** The result of a search. */
  public sealed interface Result {

    /** There is a valid order. */
    record Linearizable() implements Result {}

    /**
     * There is none.
     *
     * @param operation the first that cannot have taken effect before it returned
     */
    record Impossible(Operation operation) implements Result {}

    /** The search reached a limit. */
    record GaveUp() implements Result {}
  }

  /**
   * A way to execute the operations so far.
   *
   * @param done operations that took effect but have not returned, as positions in {@link #running}
   * @param spent operations of unknown outcome that took effect, as positions in {@link #unknown}
   */
  private record Way(Model state, BitSet done, BitSet spent) {}

  /** Different ways, without those that another one makes unnecessary. */
  private static final class Ways {

    private record Place(Model state, BitSet done) {}

    private final Map<Place, List<Way>> byPlace = new LinkedHashMap<>();
    private long words;

    /** Returns false if the way is unnecessary. */
    boolean add(Way way) {
      List<Way> others =
          byPlace.computeIfAbsent(new Place(way.state(), way.done()), _ -> new ArrayList<>(1));
      if (others.stream().anyMatch(other -> contains(way.spent(), other.spent()))) {
        return false;
      }
      others.removeIf(other -> contains(other.spent(), way.spent()));
      others.add(way);
      words += WORDS_PER_WAY + way.state().words();
      return true;
    }

    private static boolean contains(BitSet all, BitSet some) {
      BitSet rest = (BitSet) some.clone();
      rest.andNot(all);
      return rest.isEmpty();
    }

    List<Way> all() {
      return byPlace.values().stream().flatMap(List::stream).toList();
    }
  }

  private record Event(long index, Operation operation, boolean isReturn) {}

  /** Operations that do the same to any state. */
  private record Effect(Kind kind, Object value) {}

  private static final int WORDS_PER_WAY = 24;
  private static final int FIRST_WIDTH = 8;
  private static final int WIDTH_FACTOR = 32;

  private final List<Event> events = new ArrayList<>();
  private final Model initial;
  private final CheckSettings settings;
  private long steps;
  private boolean isCut;

  /** Operations that will return, at positions that are used again; null if free. */
  private final List<Operation> running = new ArrayList<>();

  /** Operations of unknown outcome that were called; null if they took effect in every way. */
  private final List<Operation> unknown = new ArrayList<>();

  private Ways ways;

  /** Prepares a search. Ignores operations that did not take effect. */
  public LinearizationSearch(List<Operation> operations, Model initial, CheckSettings settings) {
    this.initial = initial;
    this.settings = settings;
    Set<Object> seen = new HashSet<>();
    operations.stream()
        .filter(operation -> operation.outcome() != Outcome.FAIL)
        .forEach(operation -> seen.add(seenValue(operation)));
    for (Operation operation : operations) {
      if (operation.outcome() == Outcome.OK
          || (operation.outcome() == Outcome.UNKNOWN && leavesTrace(operation, seen))) {
        events.add(new Event(operation.callIndex(), operation, false));
        if (operation.returnIndex() != Operation.NEVER) {
          events.add(new Event(operation.returnIndex(), operation, true));
        }
      }
    }
    events.sort(Comparator.comparingLong(Event::index));
  }

  /** Returns the value that the operation found, or null. */
  public static Object seenValue(Operation operation) {
    return switch (operation.kind()) {
      case READ, DEQUEUE -> operation.value();
      case CAS -> operation.values().getFirst();
      default -> null;
    };
  }

  /** Returns the value that the operation left behind, or null. */
  public static Object newValue(Operation operation) {
    return switch (operation.kind()) {
      case WRITE, ENQUEUE -> operation.value();
      case CAS -> operation.values().getLast();
      default -> null;
    };
  }

  /** Returns false if an operation can be omitted because its effect was never observed. */
  private static boolean leavesTrace(Operation operation, Set<Object> seen) {
    Object value = newValue(operation);
    return value == null ? operation.kind() != Kind.READ : seen.contains(value);
  }

  /** Runs the search. Must be called once. */
  public Result run() {
    Result result = new Result.GaveUp();
    for (int width = FIRST_WIDTH; width > 0; width *= WIDTH_FACTOR) {
      isCut = false;
      result = run(width);
      if (!isCut || !(result instanceof Result.Impossible)) {
        return result;
      }
    }
    return result;
  }

  /** Returns the work that the search has done. */
  public long steps() {
    return steps;
  }

  /** Follows at most this many ways. An order that is found is valid even if others were cut. */
  private Result run(int width) {
    running.clear();
    unknown.clear();
    ways = new Ways();
    ways.add(new Way(initial, new BitSet(), new BitSet()));
    for (Event event : events) {
      if (event.isReturn()) {
        Ways reached = finish(event.operation());
        if (steps > settings.searchSteps() || reached.words > settings.searchMemory()) {
          return new Result.GaveUp();
        }
        if (ways.byPlace.isEmpty()) {
          return new Result.Impossible(event.operation());
        }
        narrow(width);
      } else if (event.operation().returnIndex() == Operation.NEVER) {
        unknown.add(event.operation());
      } else {
        start(event.operation());
      }
    }
    return new Result.Linearizable();
  }

  /** Keeps the ways that spent the fewest operations. */
  private void narrow(int width) {
    List<Way> all = ways.all();
    if (all.size() > width) {
      isCut = true;
      ways = new Ways();
      all.stream()
          .sorted(Comparator.comparingInt(way -> way.spent().cardinality()))
          .limit(width)
          .forEach(ways::add);
    }
  }

  private void start(Operation operation) {
    int free = running.indexOf(null);
    if (free < 0) {
      running.add(operation);
    } else {
      running.set(free, operation);
    }
    if (isRead(operation)) {
      Ways read = new Ways();
      ways.all().forEach(way -> read.add(withReads(way.state(), way.done(), way.spent())));
      ways = read;
    }
  }

  /**
   * Keeps the ways in which an operation takes effect before it returns. If its outcome is unknown,
   * it may also have had no effect at all.
   *
   * @return all ways that were considered
   */
  private Ways finish(Operation operation) {
    int position = running.indexOf(operation);
    Ways reached = new Ways();
    Ways finished = new Ways();
    Deque<Way> open = new ArrayDeque<>(ways.all());
    open.forEach(reached::add);
    while (!open.isEmpty()
        && steps <= settings.searchSteps()
        && reached.words <= settings.searchMemory()) {
      Way way = open.remove();
      if (way.done().get(position)) {
        BitSet done = (BitSet) way.done().clone();
        done.clear(position);
        finished.add(new Way(way.state(), done, way.spent()));
      } else {
        if (operation.outcome() == Outcome.UNKNOWN) {
          finished.add(way);
        }
        next(way).stream().filter(reached::add).forEach(open::add);
      }
    }
    running.set(position, null);
    ways = finished;
    forgetSpent();
    return reached;
  }

  /** Returns the ways with one more operation. */
  private List<Way> next(Way way) {
    List<Way> next = new ArrayList<>();
    for (int i = 0; i < running.size(); i++) {
      if (running.get(i) != null && !way.done().get(i)) {
        BitSet done = with(way.done(), i);
        step(way.state(), running.get(i))
            .ifPresent(state -> next.add(withReads(state, done, way.spent())));
      }
    }
    Set<Effect> tried = new HashSet<>();
    for (int i = 0; i < unknown.size(); i++) {
      Operation operation = unknown.get(i);
      if (operation != null
          && !way.spent().get(i)
          && tried.add(new Effect(operation.kind(), operation.value()))) {
        BitSet spent = with(way.spent(), i);
        step(way.state(), operation)
            .ifPresent(state -> next.add(withReads(state, way.done(), spent)));
      }
    }
    return next;
  }

  private Optional<Model> step(Model state, Operation operation) {
    steps++;
    return state.after(operation);
  }

  /** Returns a way in which all running reads that fit the state have taken effect. */
  private Way withReads(Model state, BitSet done, BitSet spent) {
    BitSet more = (BitSet) done.clone();
    for (int i = 0; i < running.size(); i++) {
      Operation operation = running.get(i);
      if (operation != null
          && isRead(operation)
          && step(state, operation).filter(state::equals).isPresent()) {
        more.set(i);
      }
    }
    return new Way(state, more, spent);
  }

  private static boolean isRead(Operation operation) {
    return operation.kind() == Kind.READ || operation.foundEmpty();
  }

  /** If only one way is left, what it spent is spent for good. */
  private void forgetSpent() {
    List<Way> all = ways.all();
    if (all.size() == 1 && !all.getFirst().spent().isEmpty()) {
      Way way = all.getFirst();
      way.spent().stream().forEach(i -> unknown.set(i, null));
      ways = new Ways();
      ways.add(new Way(way.state(), way.done(), new BitSet()));
    }
  }

  private static BitSet with(BitSet bits, int bit) {
    BitSet more = (BitSet) bits.clone();
    more.set(bit);
    return more;
  }
}
