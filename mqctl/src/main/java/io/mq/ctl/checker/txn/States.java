package io.mq.ctl.checker.txn;

import static io.mq.ctl.checker.txn.Ints.NONE;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Numbers the keys of a history, the values in them, and what reads returned.
 *
 * <p>An <i>element</i> is one value in one key. A <i>state</i> is what a read returned. The states
 * of a key form a tree: the root is the empty key, and each other state is its parent with one more
 * element. So a list that is read a thousand times is stored once. The values of a register are all
 * children of the root. A parent has a smaller number than its children.
 */
final class States {

  private static final int BYTES_PER_OBJECT = 120;

  private final Map<Object, Integer> keyNumbers = new HashMap<>();
  private final List<Object> keys = new ArrayList<>();
  private final Ints roots = new Ints();

  /** Values other than natural numbers of 31 bits, which are their own codes. */
  private final Map<Object, Integer> otherCodes = new HashMap<>();

  private final List<Object> otherValues = new ArrayList<>();
  private long objectBytes;

  /** The key and the code of the value, by element. */
  private final Pairs elements = new Pairs();

  /** By element, the first state that ends with it. */
  private final Ints firstStates = new Ints();

  /** The parent and the element of all further states, which only anomalies produce. */
  private final Pairs strays = new Pairs();

  private final Ints strayStates = new Ints();
  private final Ints parents = new Ints();
  private final Ints lastElements = new Ints();
  private final Ints newestChildren = new Ints();
  private final Ints siblings = new Ints();
  private final Ints firstReads = new Ints();

  /** Returns the number of a key. */
  int key(Object name) {
    Integer known = keyNumbers.get(name);
    if (known != null) {
      return known;
    }
    count(name);
    keyNumbers.put(name, keys.size());
    keys.add(name);
    return roots.add(add(NONE, NONE, NONE));
  }

  /** Returns the number of a value in a key. */
  int element(int key, Object value) {
    int element = elements.number(key, code(value));
    if (element == firstStates.size()) {
      firstStates.add(NONE);
    }
    return element;
  }

  private int code(Object value) {
    if (value instanceof Long number && number >= 0 && number <= Integer.MAX_VALUE) {
      return number.intValue();
    }
    return otherCodes.computeIfAbsent(
        value,
        _ -> {
          count(value);
          otherValues.add(value);
          return -otherValues.size();
        });
  }

  private void count(Object value) {
    objectBytes += BYTES_PER_OBJECT + (value instanceof Long ? 0 : 4L * ("" + value).length());
  }

  /** Returns the state that is {@code parent} with one more value, which this step has read. */
  int extend(int parent, int key, Object value, int read) {
    int newest = newestChildren.get(parent);
    if (newest != NONE && elements.second(lastElement(newest)) == code(value)) {
      return newest;
    }
    int element = element(key, value);
    if (firstState(element) == NONE) {
      firstStates.set(element, add(parent, element, read));
    }
    if (parent(firstState(element)) == parent) {
      return firstState(element);
    }
    int stray = strays.number(parent, element);
    if (stray == strayStates.size()) {
      strayStates.add(add(parent, element, read));
    }
    return strayStates.get(stray);
  }

  private int add(int parent, int element, int read) {
    int state = parents.add(parent);
    lastElements.add(element);
    firstReads.add(read);
    newestChildren.add(NONE);
    siblings.add(parent == NONE ? NONE : newestChildren.get(parent));
    if (parent != NONE) {
      newestChildren.set(parent, state);
    }
    return state;
  }

  int keyCount() {
    return keys.size();
  }

  int elementCount() {
    return elements.size();
  }

  int size() {
    return parents.size();
  }

  /** Returns the memory of the keys and values that are kept as objects. */
  long objectBytes() {
    return objectBytes;
  }

  Object keyName(int key) {
    return keys.get(key);
  }

  Object value(int element) {
    int code = elements.second(element);
    return code >= 0 ? Long.valueOf(code) : otherValues.get(-code - 1);
  }

  /** Returns the values of a state, the oldest first. */
  List<Object> values(int state) {
    List<Object> values = new ArrayList<>();
    for (int at = state; parent(at) != NONE; at = parent(at)) {
      values.add(value(lastElement(at)));
    }
    return values.reversed();
  }

  int root(int key) {
    return roots.get(key);
  }

  int parent(int state) {
    return parents.get(state);
  }

  int newestChild(int state) {
    return newestChildren.get(state);
  }

  /** Returns the next older child of the same parent. */
  int sibling(int state) {
    return siblings.get(state);
  }

  int lastElement(int state) {
    return lastElements.get(state);
  }

  /** Returns the first state that ends with an element, or NONE if it was never read. */
  int firstState(int element) {
    return firstStates.get(element);
  }

  /** Returns the first step that read this state or a longer one. */
  int firstRead(int state) {
    return firstReads.get(state);
  }
}
