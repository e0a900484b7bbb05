package io.mq.ctl.checker.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.history.Operation;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/**
 * The clients of lin-kv on three replicas, of which the last misses the first write after an
 * outage.
 */
class WriteOnceKeysTest {

  private final Map<String, Object> values = new ConcurrentHashMap<>();
  private final Set<String> lacking = ConcurrentHashMap.newKeySet();
  private boolean isDown;
  private boolean hasOnlyThreeKeys;
  private boolean missesNext;
  private volatile boolean hasReadStale;

  private Session replica(int number) {
    return new Session() {
      @Override
      public Reply perform(Call call, String key, Object argument) {
        if (isDown) {
          return new Reply(Operation.Outcome.UNKNOWN, null, null, 0, "no answer");
        }
        if (argument != null) {
          values.put(key, argument);
          var _ = missesNext ? lacking.add(key) : lacking.remove(key);
          missesNext = false;
        } else if (number == 2 && lacking.contains(key)) {
          hasReadStale = true;
        }
        return new Reply(
            Operation.Outcome.OK,
            hasOnlyThreeKeys && !key.matches("k[123]") ? null : values.get(key),
            null,
            0,
            null);
      }

      @Override
      public String uniqueValue() {
        throw new UnsupportedOperationException();
      }
    };
  }

  private void run(int keys) throws InterruptedException {
    Generator clients = new RegisterWorkload().generator(new Workload.Setup("", keys, 3, true));
    Session client = replica(0);
    Random random = new Random(1);
    assertTrue(clients.isServed(client));
    for (int i = 0; i < 5_000; i++) {
      isDown = i / 20 == 5;
      missesNext |= isDown;
      clients.operate(client, random);
    }
    assertEquals(Generator.Drained.COMPLETE, clients.drain(this::replica, 1_000));
  }

  @Test
  void that_write_is_still_read_back_after_thousands_of_others() throws InterruptedException {
    run(3);

    assertTrue(hasReadStale);
  }

  @Test
  void a_client_that_is_given_one_key_gets_no_other() throws InterruptedException {
    run(1);

    assertEquals(Set.of("k1"), values.keySet());
  }

  @Test
  void a_store_that_ignores_other_keys_is_asked_for_only_one_of_them() throws InterruptedException {
    hasOnlyThreeKeys = true;

    run(3);

    assertEquals(Set.of("k1", "k2", "k3", "k4"), values.keySet());
  }
}
