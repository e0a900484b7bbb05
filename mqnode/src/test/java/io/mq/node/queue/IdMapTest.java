package io.mq.node.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class IdMapTest {

  @Test
  void it_behaves_like_a_sorted_map_and_snapshots_do_not_change() {
    SplittableRandom random = new SplittableRandom(4);
    IdMap<String> map = new IdMap<>();
    TreeMap<Long, String> plain = new TreeMap<>();
    TreeMap<Long, String> plainThen = new TreeMap<>();
    IdMap.Snapshot<String> snapshot = map.snapshot();
    for (int i = 0; i < 40_000; i++) {
      long id = random.nextInt(2_000);
      if (plain.containsKey(id)) {
        assertEquals(plain.remove(id), map.remove(id));
      } else {
        plain.put(id, "v" + i);
        map.add(id, "v" + i);
      }
      assertEquals(plain.size(), map.size());
      assertEquals(plain.get(id), map.get(id));
      if (!plain.isEmpty()) {
        assertEquals(plain.firstKey(), map.firstId());
      }
      if (i % 1_000 == 0) {
        assertEquals(plainThen, contents(snapshot));
        snapshot = map.snapshot();
        plainThen = new TreeMap<>(plain);
      }
    }
  }

  @Test
  void an_id_has_one_value() {
    IdMap<String> map = new IdMap<>();
    map.add(1, "a");

    assertThrows(IllegalArgumentException.class, () -> map.add(1, "b"));
    assertThrows(IllegalArgumentException.class, () -> map.add(-1, "b"));
  }

  private static Map<Long, String> contents(IdMap.Snapshot<String> snapshot) {
    TreeMap<Long, String> contents = new TreeMap<>();
    snapshot.forEach(contents::put);
    assertEquals(contents.size(), snapshot.size());
    return contents;
  }
}
