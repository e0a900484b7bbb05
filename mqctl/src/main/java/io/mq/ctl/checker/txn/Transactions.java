package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Ints.NONE;

import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The transactions of a history, in the order of their calls, as arrays of numbers. An {@link
 * Operation} is taken apart when it is stored and put together when it is asked for, so a history
 * can be read event by event into a tenth of the memory. As in a {@code HistoryBuilder}, adding
 * null reserves a place, which is {@link #set} once.
 *
 * <p>A transaction is a list of <i>steps</i>, such as {@code [["r",1,null],["append",1,7]]}. Its
 * result is the same list with the reads filled in. For one thread.
 */
public final class Transactions extends AbstractList<Operation> {

  /** What a key holds. */
  public enum Model {
    LIST("append"),
    REGISTER("w");

    private final String write;

    Model(String write) {
      this.write = write;
    }

    /** Returns the name of the step that changes a key. */
    public String write() {
      return write;
    }
  }

  /** The name of the step that reads a key. */
  public static final String READ = "r";

  // The memory that each of these takes at the peak of a check.
  private static final int TRANSACTION_BYTES = 160;
  private static final int STEP_BYTES = 40;
  private static final int ELEMENT_BYTES = 36;
  private static final int STATE_BYTES = 44;
  private static final int LABEL_BYTES = 200;

  // The longs of a transaction.
  private static final int OP = 0;
  private static final int CALL_INDEX = 1;
  private static final int CALL_NANOS = 2;
  private static final int RETURN_INDEX = 3;
  private static final int RETURN_NANOS = 4;
  private static final int LONGS = 5;

  /** What many transactions have in common. */
  private record Label(
      String process,
      String f,
      String topic,
      Outcome outcome,
      String node,
      int status,
      String error) {}

  final States states = new States();

  private final Model model;
  private final long maxBytes;
  private final Map<Label, Label> knownLabels = new HashMap<>();
  private final List<Label> labels = new ArrayList<>();
  private long labelBytes;
  private long[] longs = new long[16 * LONGS];
  private final Ints firstSteps = new Ints();
  private final Ints endSteps = new Ints();
  private final Ints owners = new Ints();
  private final Ints keys = new Ints();

  /** By step: the element of a write; the state of a read, or NONE if that is unknown. */
  private final Ints operands = new Ints();

  private final BitSet writes = new BitSet();

  /** By element, the step that wrote it. May be shorter than the number of elements. */
  private final Ints writers = new Ints();

  private Optional<String> problem = Optional.empty();

  /** What a read of a register returns before the first write. */
  private Object start;

  /** Creates an empty history, which with its check may take this much memory. */
  public Transactions(Model model, long maxBytes) {
    this.model = model;
    this.maxBytes = maxBytes;
  }

  /** Returns a copy in which registers start with a value. Each read of it counts as initial. */
  public Transactions startingWith(Object value) {
    Transactions copy = new Transactions(model, maxBytes);
    copy.start = value;
    copy.problem = problem;
    copy.addAll(this);
    return copy;
  }

  /** Returns the name of a transaction in sentences, such as {@code T12}. */
  public static String name(Operation transaction) {
    return "T" + transaction.op();
  }

  String name(int transaction) {
    return name(get(transaction));
  }

  @Override
  public boolean add(Operation operation) {
    labels.add(null);
    firstSteps.add(0);
    endSteps.add(0);
    if (size() * LONGS > longs.length) {
      longs = Arrays.copyOf(longs, (size() + size() / 2) * LONGS);
    }
    if (operation != null) {
      set(size() - 1, operation);
    }
    return true;
  }

  /**
   * Fills a reserved place.
   *
   * @throws IllegalArgumentException if the history has become too large
   */
  @Override
  public Operation set(int transaction, Operation operation) {
    labels.set(transaction, label(operation));
    int at = transaction * LONGS;
    longs[at + OP] = operation.op();
    longs[at + CALL_INDEX] = operation.callIndex();
    longs[at + CALL_NANOS] = operation.callNanos();
    longs[at + RETURN_INDEX] = operation.returnIndex();
    longs[at + RETURN_NANOS] = operation.returnNanos();
    firstSteps.set(transaction, stepCount());
    boolean isOk = operation.outcome() == Outcome.OK;
    if (!isTransaction(operation.argument())) {
      reject(
          "%s is %s, but must be a list of steps such as [\"r\",1,null] and [\"%s\",1,7]"
              .formatted(name(operation), Values.show(operation.argument()), model.write));
    } else if (isOk && !answers(operation.result(), (List<?>) operation.argument())) {
      reject(
          "the answer to %s is %s, but must be %s with the reads filled in"
              .formatted(
                  name(operation),
                  Values.show(operation.result()),
                  Values.show(operation.argument())));
    } else {
      for (Object step : (List<?>) (isOk ? operation.result() : operation.argument())) {
        addStep(transaction, (List<?>) step, isOk);
      }
    }
    endSteps.set(transaction, stepCount());
    if (bytes() > maxBytes) {
      throw new IllegalArgumentException(
          "too large: the history needs more than %d MiB of memory; raise the heap with MQ_JAVA_OPTS=-XmxSIZE"
              .formatted(maxBytes >> 20));
    }
    return null;
  }

  private Label label(Operation of) {
    return knownLabels.computeIfAbsent(
        new Label(
            of.process(), of.f(), of.topic(), of.outcome(), of.node(), of.status(), of.error()),
        label -> {
          labelBytes += LABEL_BYTES + (of.error() == null ? 0 : of.error().length());
          return label;
        });
  }

  /** Returns true if the check may take this much more memory than its search for cycles. */
  boolean hasRoomFor(long moreBytes) {
    return bytes() + moreBytes <= maxBytes;
  }

  private long bytes() {
    return (long) size() * TRANSACTION_BYTES
        + (long) stepCount() * STEP_BYTES
        + (long) states.elementCount() * ELEMENT_BYTES
        + (long) states.size() * STATE_BYTES
        + states.objectBytes()
        + labelBytes;
  }

  private boolean isTransaction(Object value) {
    if (!(value instanceof List<?> steps)) {
      return false;
    }
    for (Object each : steps) {
      if (!(each instanceof List<?> step
          && step.size() == 3
          && (READ.equals(step.get(0))
              || (model.write.equals(step.get(0)) && step.get(2) != null)))) {
        return false;
      }
    }
    return true;
  }

  private boolean answers(Object result, List<?> request) {
    if (!isTransaction(result) || ((List<?>) result).size() != request.size()) {
      return false;
    }
    for (int i = 0; i < request.size(); i++) {
      List<?> asked = (List<?>) request.get(i);
      List<?> got = (List<?>) ((List<?>) result).get(i);
      boolean isValueRight =
          READ.equals(asked.get(0))
              ? model == Model.REGISTER || got.get(2) == null || got.get(2) instanceof List
              : asked.get(2).equals(got.get(2));
      if (!isValueRight
          || !asked.get(0).equals(got.get(0))
          || !Objects.equals(asked.get(1), got.get(1))) {
        return false;
      }
    }
    return true;
  }

  private void addStep(int transaction, List<?> parts, boolean isOk) {
    int key = states.key(parts.get(1));
    Object value = parts.get(2);
    int step = owners.add(transaction);
    keys.add(key);
    if (READ.equals(parts.get(0))) {
      operands.add(isOk ? state(key, value, step) : NONE);
      return;
    }
    int element = states.element(key, value);
    operands.add(element);
    writes.set(step);
    while (writers.size() <= element) {
      writers.add(NONE);
    }
    if (writers.get(element) != NONE) {
      reject(
          "%s is written to key %s twice, so a read cannot tell which write it saw"
              .formatted(Values.show(value), Values.show(parts.get(1))));
    }
    writers.set(element, step);
  }

  private int state(int key, Object value, int read) {
    int state = states.root(key);
    if (value == null || value.equals(start)) {
      return state;
    }
    for (Object each : model == Model.LIST ? (List<?>) value : List.of(value)) {
      state = states.extend(state, key, each, read);
    }
    return state;
  }

  private void reject(String reason) {
    problem = problem.or(() -> Optional.of(reason));
  }

  /** Returns why the history cannot be checked, if so. */
  Optional<String> problem() {
    return problem;
  }

  @Override
  public Operation get(int transaction) {
    Label label = labels.get(transaction);
    int at = transaction * LONGS;
    return new Operation(
        longs[at + OP],
        label.process(),
        label.f(),
        label.topic(),
        new Steps(transaction, false),
        label.outcome() == Outcome.OK ? new Steps(transaction, true) : null,
        label.outcome(),
        longs[at + CALL_INDEX],
        longs[at + CALL_NANOS],
        longs[at + RETURN_INDEX],
        longs[at + RETURN_NANOS],
        label.node(),
        label.status(),
        label.error());
  }

  /** Puts steps together only on demand: most callers just count outcomes. */
  private final class Steps extends AbstractList<Object> {

    private final int transaction;
    private final boolean withReads;

    Steps(int transaction, boolean withReads) {
      this.transaction = transaction;
      this.withReads = withReads;
    }

    @Override
    public Object get(int index) {
      int step = firstStep(transaction) + Objects.checkIndex(index, size());
      return Arrays.asList(
          isWrite(step) ? model.write : READ,
          states.keyName(key(step)),
          isWrite(step) || withReads ? value(step) : null);
    }

    @Override
    public int size() {
      return endStep(transaction) - firstStep(transaction);
    }
  }

  /** Returns what a step wrote or read. */
  Object value(int step) {
    if (isWrite(step)) {
      return states.value(element(step));
    }
    List<Object> values = states.values(stateRead(step));
    if (model == Model.LIST) {
      return values;
    }
    return values.isEmpty() ? start : values.getFirst();
  }

  @Override
  public int size() {
    return labels.size();
  }

  Model model() {
    return model;
  }

  String process(int transaction) {
    return labels.get(transaction).process();
  }

  Outcome outcome(int transaction) {
    return labels.get(transaction).outcome();
  }

  long callIndex(int transaction) {
    return longs[transaction * LONGS + CALL_INDEX];
  }

  long returnIndex(int transaction) {
    return longs[transaction * LONGS + RETURN_INDEX];
  }

  int firstStep(int transaction) {
    return firstSteps.get(transaction);
  }

  int endStep(int transaction) {
    return endSteps.get(transaction);
  }

  /** Returns the number of all steps. Those of one transaction are consecutive. */
  int stepCount() {
    return owners.size();
  }

  int owner(int step) {
    return owners.get(step);
  }

  int key(int step) {
    return keys.get(step);
  }

  boolean isWrite(int step) {
    return writes.get(step);
  }

  /** Returns true for a read whose result is known. */
  boolean isKnownRead(int step) {
    return !isWrite(step) && operands.get(step) != NONE;
  }

  int element(int write) {
    return operands.get(write);
  }

  int stateRead(int read) {
    return operands.get(read);
  }

  /** Returns the step that wrote the last element of a state, or NONE. */
  int lastWrite(int state) {
    int element = states.lastElement(state);
    return element == NONE || element >= writers.size() ? NONE : writers.get(element);
  }
}
