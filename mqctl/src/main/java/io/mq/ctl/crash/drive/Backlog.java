package io.mq.ctl.crash.drive;

import io.mq.ctl.crash.judge.CrashResult.Count;
import io.mq.ctl.crash.judge.model.Agenda.Item;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The states or failed calls of one event, and how far they have been covered. Not thread-safe. */
final class Backlog<T> {

  private final Deque<Item<T>> left = new ArrayDeque<>();
  private final Set<String> shapes = new HashSet<>();
  private final Set<String> covered = new HashSet<>();
  private int total;
  private int done;
  private int earlier;

  /**
   * Lists the work.
   *
   * @param passed the keys of what has passed in earlier runs of the test
   */
  Backlog(List<Item<T>> items, Set<Long> passed) {
    total = items.size();
    for (Item<T> item : items) {
      shapes.add(item.shape());
      if (passed.contains(item.key())) {
        finish(item);
        earlier++;
      } else {
        left.add(item);
      }
    }
  }

  boolean isEmpty() {
    return left.isEmpty();
  }

  /** Returns true if the next item stands for its shape. */
  boolean hasNewShape() {
    return !left.isEmpty() && left.peek().isFirst();
  }

  Item<T> take() {
    return left.remove();
  }

  void finish(Item<T> item) {
    done++;
    covered.add(item.shape());
  }

  /** Leaves an item undone that cannot be tried. Another one of its shape takes its place. */
  void miss(Item<T> item) {
    if (item.isFirst() && !covered.contains(item.shape())) {
      Optional<Item<T>> other =
          left.stream().filter(each -> each.shape().equals(item.shape())).findFirst();
      other.ifPresent(next -> {
        left.remove(next);
        left.addFirst(new Item<>(next.work(), next.shape(), next.key(), true));
      });
    }
  }

  boolean covers(Item<T> item) {
    return covered.contains(item.shape());
  }

  Count items() {
    return new Count(done, total);
  }

  Count shapes() {
    return new Count(covered.size(), shapes.size());
  }

  /** Returns how many of the items passed in earlier runs. */
  int earlier() {
    return earlier;
  }
}
