package io.mq.ctl.chaos.drive.adapters.maelstrom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.json.Json;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MaelstromServicesTest {

  private final MaelstromServices services = new MaelstromServices(7);

  @Test
  void lin_kv_returns_the_last_write_and_compares_before_it_sets() throws IOException {
    assertEquals(20, ask("lin-kv", "n1", "{'type':'read','key':1}").get("code"));
    ask("lin-kv", "n1", "{'type':'write','key':1,'value':5}");
    assertEquals(22, ask("lin-kv", "n2", "{'type':'cas','key':1,'from':4,'to':6}").get("code"));
    ask("lin-kv", "n2", "{'type':'cas','key':1,'from':5,'to':6}");
    assertEquals(6L, ask("lin-kv", "n1", "{'type':'read','key':1}").get("value"));
  }

  @Test
  void seq_kv_may_return_old_values_but_never_goes_back() throws IOException {
    Set<Long> seen = new TreeSet<>();
    long last = 0;
    for (long value = 1; value <= 200; value++) {
      ask("seq-kv", "n1", "{'type':'write','key':1,'value':" + value + "}");
      Object found = ask("seq-kv", "n2", "{'type':'read','key':1}").get("value");
      if (found instanceof Long read) {
        assertTrue(read >= last, read + " after " + last);
        last = read;
        seen.add(value - read);
      }
    }
    assertTrue(seen.size() > 1, "always as fresh: " + seen);
  }

  @Test
  void only_a_write_that_changes_something_brings_a_client_of_seq_kv_up_to_date()
      throws IOException {
    int stale = 0;
    for (long value = 1; value <= 100; value++) {
      ask("seq-kv", "n1", "{'type':'write','key':'sum','value':" + value + "}");
      ask("seq-kv", "n2", "{'type':'write','key':'same','value':0}");
      stale +=
          Long.valueOf(value)
                  .equals(ask("seq-kv", "n2", "{'type':'read','key':'sum'}").get("value"))
              ? 0
              : 1;
      ask("seq-kv", "n3", "{'type':'write','key':'other','value':" + value + "}");
      assertEquals(value, ask("seq-kv", "n3", "{'type':'read','key':'sum'}").get("value"));
    }
    assertTrue(stale > 10, "stale reads: " + stale);
  }

  @Test
  void lww_kv_converges_to_the_last_write() throws IOException {
    ask("lww-kv", "n1", "{'type':'write','key':1,'value':1}");
    ask("lww-kv", "n1", "{'type':'write','key':1,'value':2}");
    Object found = null;
    for (int i = 0; i < 1_000; i++) {
      found = ask("lww-kv", "n2", "{'type':'read','key':1}").get("value");
    }
    assertEquals(2L, found);
  }

  private Map<String, Object> ask(String service, String node, String request) throws IOException {
    return services.handle(service, node, Json.parse(request.replace('\'', '"')));
  }
}
