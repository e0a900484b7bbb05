package io.mq.ctl.checker.workload;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.check.Sentence;
import io.mq.shared.history.Operation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/** Performs the operations of one run. Thread-safe. */
public abstract class Generator {

  /** The keys that the clients use. */
  public final List<String> keys;

  private volatile Set<Habit> habits = Habit.USUAL;

  Generator(List<String> keys) {
    this.keys = keys;
  }

  /**
   * Creates what the clients need.
   *
   * @return true if that has shown that the system serves; else the run waits for {@link #isServed}
   * @throws ClusterException if that fails
   */
  public boolean prepare(Session client) throws InterruptedException {
    return false;
  }

  public final void setHabits(Set<Habit> others) {
    habits = Set.copyOf(others);
  }

  public final boolean has(Habit habit) {
    return habits.contains(habit);
  }

  /** Returns true if its clients write single keys, and so can delete them and repeat a write. */
  public boolean hasRegisters() {
    return false;
  }

  /**
   * Returns true if a correct system may refuse each {@link #write} after a fault, for any time.
   */
  public boolean mayStayBlocked() {
    return false;
  }

  /**
   * Lets one client write a new key, and another overwrite it. A repetition of the first write must
   * then change nothing.
   *
   * @return the key, if the first write may be sent again
   */
  public Optional<String> writeTwice(Session first, Session second) {
    return Optional.empty();
  }

  /** Performs the next operation of a client. */
  public abstract void operate(Session client, RandomGenerator random);

  /** The same after the faults. It avoids what they may rightly have left blocked. */
  public void operateAfterFaults(Session client, RandomGenerator random) {
    operate(client, random);
  }

  /** Performs a write, or any operation if the workload does not tell them apart. */
  public void write(Session client, RandomGenerator random) {
    operate(client, random);
  }

  /** The same for a read, which a leader without a majority might answer by itself. */
  public void read(Session client, RandomGenerator random) {
    operate(client, random);
  }

  /** Reads what was written last, or performs any read if the workload does not know that. */
  public void readLatest(Session client, RandomGenerator random) {
    read(client, random);
  }

  /** Reads one key. Only a workload whose checker reports stale reads needs to do that. */
  public Operation.Outcome readKey(Session client, String key) {
    return Operation.Outcome.UNKNOWN;
  }

  /** Performs the next operation of a client that takes nothing. */
  public void look(Session reader) {}

  /** Returns true if the system has just acknowledged a change and returned data. */
  public abstract boolean isServed(Session client);

  /** Returns what the nodes must converge to before {@link #drain}, if they may lag behind. */
  public Optional<FinalState> finalState() {
    return Optional.empty();
  }

  /**
   * Reads everything that is left, so that data which is missing after that is provably lost.
   *
   * @param clients connects a client to the node with that index
   * @param idleMillis after which to give up if no operation succeeds
   */
  public Drained drain(IntFunction<Session> clients, long idleMillis) throws InterruptedException {
    return Drained.COMPLETE;
  }

  /**
   * What was left.
   *
   * @param problem why something could not be read; empty if all was
   */
  public record Drained(int messages, Sentence problem) {

    public static final Drained COMPLETE = new Drained(0, "");

    /** Takes a problem that names no node; empty if there was none. */
    Drained(int messages, String problem) {
      this(messages, problem.isEmpty() ? Sentence.EMPTY : Sentence.data(problem));
    }

    Drained plus(Drained other) {
      return new Drained(
          messages + other.messages, problem.equals(Sentence.EMPTY) ? other.problem : problem);
    }
  }

  /** Returns a generator whose clients repeat one operation on one key. */
  public static Generator repeating(String key, Function<Session, Reply> operation) {
    return new Generator(List.of(key)) {
      @Override
      public void operate(Session client, RandomGenerator random) {
        var _ = operation.apply(client);
      }

      @Override
      public boolean isServed(Session client) {
        return operation.apply(client).isOk();
      }
    };
  }
}
