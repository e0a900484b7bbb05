package io.mq.shared.check;

import io.mq.shared.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * An object whose operations are executed one after the other, in one of its states. The initial
 * state defines the object.
 */
public interface Model {

  /**
   * Returns the state after an operation, or empty if the operation cannot have had its result. An
   * operation of unknown outcome may have had any result.
   */
  Optional<Model> after(Operation operation);

  /** Returns the size of the state, in 8-byte words. */
  default int words() {
    return 1;
  }

  /**
   * A value that can be read, written, and replaced if it is the expected one.
   *
   * @param known false if the register may contain anything
   */
  record Register(boolean known, Object value) implements Model {

    public static final Register EMPTY = new Register(true, null);
    public static final Register ANY = new Register(false, null);

    @Override
    public Optional<Model> after(Operation operation) {
      return switch (operation.kind()) {
        case READ -> ifContains(operation.value(), operation.value());
        case WRITE -> Optional.of(new Register(true, operation.value()));
        case CAS -> {
          List<?> change = operation.values();
          yield ifContains(change.getFirst(), change.getLast());
        }
        default -> throw new IllegalArgumentException("not of a register: " + operation.kind());
      };
    }

    private Optional<Model> ifContains(Object expected, Object next) {
      return known && !Objects.equals(expected, value)
          ? Optional.empty()
          : Optional.of(new Register(true, next));
    }
  }

  /** Messages that are taken in the order in which they were put. */
  record FifoQueue(List<Object> messages) implements Model {

    public static final FifoQueue EMPTY = new FifoQueue(List.of());

    @Override
    public Optional<Model> after(Operation operation) {
      return switch (operation.kind()) {
        case ENQUEUE -> {
          List<Object> longer = new ArrayList<>(messages);
          longer.add(operation.value());
          yield Optional.of(new FifoQueue(longer));
        }
        case DEQUEUE -> take(operation);
        default -> throw new IllegalArgumentException("not of a queue: " + operation.kind());
      };
    }

    private Optional<Model> take(Operation get) {
      if (get.foundEmpty()) {
        return messages.isEmpty() ? Optional.of(this) : Optional.empty();
      }
      boolean possible =
          !messages.isEmpty()
              && (get.outcome() == Operation.Outcome.UNKNOWN
                  || messages.getFirst().equals(get.value()));
      return possible
          ? Optional.of(new FifoQueue(new ArrayList<>(messages.subList(1, messages.size()))))
          : Optional.empty();
    }

    @Override
    public int words() {
      return messages.size();
    }
  }
}
