package io.mq.ctl.crash.events;

import java.util.ArrayList;
import java.util.List;

/**
 * An immutable map from numbers to values. A changed copy shares all other branches with the
 * original, and a comparison of the two skips those. The empty map is {@code null}.
 *
 * <p>The bits of a key plus one, lowest first, lead to its node, and the highest bit ends the path.
 */
public final class Trie<V> {

  /** Receives a key whose values differ. An absent value is null. */
  interface Difference<V> {
    void at(long key, V before, V after);
  }

  private final V value;
  private final Trie<V> even;
  private final Trie<V> odd;

  private Trie(V value, Trie<V> even, Trie<V> odd) {
    this.value = value;
    this.even = even;
    this.odd = odd;
  }

  public static <V> V get(Trie<V> trie, long key) {
    Trie<V> node = trie;
    for (long rest = key + 1; node != null && rest != 1; rest >>>= 1) {
      node = (rest & 1) == 0 ? node.even : node.odd;
    }
    return node == null ? null : node.value;
  }

  /** Returns a copy with the value at a key that is not negative. A null value removes the key. */
  public static <V> Trie<V> put(Trie<V> trie, long key, V value) {
    return set(trie, key + 1, value);
  }

  private static <V> Trie<V> set(Trie<V> node, long rest, V added) {
    V value = node == null ? null : node.value;
    Trie<V> even = node == null ? null : node.even;
    Trie<V> odd = node == null ? null : node.odd;
    if (rest == 1) {
      value = added;
    } else if ((rest & 1) == 0) {
      even = set(even, rest >>> 1, added);
    } else {
      odd = set(odd, rest >>> 1, added);
    }
    return value == null && even == null && odd == null ? null : new Trie<>(value, even, odd);
  }

  public static List<Long> keys(Trie<?> trie) {
    List<Long> keys = new ArrayList<>();
    compare(null, trie, (key, _, _) -> keys.add(key));
    return keys;
  }

  /** Reports the keys whose values are not the same object, in no useful order. */
  static <V> void compare(Trie<V> before, Trie<V> after, Difference<V> difference) {
    compare(before, after, 0, 1, difference);
  }

  @SuppressWarnings("ReferenceEquality") // Sharing is what makes the comparison cheap.
  private static <V> void compare(
      Trie<V> before, Trie<V> after, long path, long bit, Difference<V> difference) {
    if (before == after) {
      return;
    }
    Trie<V> old = before == null ? new Trie<>(null, null, null) : before;
    Trie<V> now = after == null ? new Trie<>(null, null, null) : after;
    if (old.value != now.value) {
      difference.at((path | bit) - 1, old.value, now.value);
    }
    compare(old.even, now.even, path, bit << 1, difference);
    compare(old.odd, now.odd, path | bit, bit << 1, difference);
  }
}
