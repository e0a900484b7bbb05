package io.mq.ctl.os.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.sandbox.SandboxConfig.Names;
import io.mq.ctl.os.sandbox.net.Addresses;
import io.mq.shared.id.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ZoneTest {

  private static final int A = 1;
  private static final int PTR = 12;
  private static final int AAAA = 28;

  /** Has 31 replicas of web, of which the second is stopped. */
  private final Zone zone =
      new Zone(
          IntStream.rangeClosed(1, 31)
              .mapToObj(k ->
                  new Names(
                      NodeId.parse("n" + k).orElseThrow(), List.of("web-" + k, "web"), "", true))
              .toList(),
          each -> each.node().number() != 2,
          Addresses::of);

  private static byte[] query(String name, int type) {
    StringBuilder text = new StringBuilder("\0\7\1\0\0\1\0\0\0\0\0\0");
    for (String label : name.split("\\.", -1)) {
      text.append((char) label.length()).append(label);
    }
    return (text + "\0\0" + (char) type + "\0\1").getBytes(StandardCharsets.ISO_8859_1);
  }

  private String answer(byte[] query, int maxBytes) {
    return HexFormat.of().formatHex(zone.answer(query, maxBytes).orElseThrow());
  }

  /** Returns the flags and the numbers of questions and answers. */
  private String header(String name, int type) {
    return answer(query(name, type), 4_096).substring(4, 16);
  }

  @Test
  void a_name_has_the_addresses_of_its_running_containers() {
    assertTrue(answer(query("WEB-3", A), 512).endsWith("c00c00010001000002580004" + "0a4d0003"));
    assertEquals("8180" + "0001" + "001e", header("web", A));
    assertTrue(answer(query("3.0.77.10.in-addr.arpa", PTR), 512).endsWith("057765622d3300"));
  }

  @Test
  void a_stopped_container_has_no_name_but_a_running_one_only_lacks_other_types() {
    assertEquals("8183" + "0001" + "0000", header("web-2", A));
    assertEquals("8180" + "0001" + "0000", header("web-1", AAAA));
  }

  @Test
  void an_answer_that_does_not_fit_is_marked_as_truncated() {
    assertEquals("8380", answer(query("web", A), 300).substring(4, 8));
  }

  @Test
  void a_query_that_is_cut_short_gets_an_error_or_nothing() {
    byte[] whole = query("web", A);

    assertTrue(zone.answer(Arrays.copyOf(whole, 11), 512).isEmpty());
    for (int length = 12; length < whole.length; length++) {
      assertEquals("8181", answer(Arrays.copyOf(whole, length), 512).substring(4, 8));
    }
  }
}
