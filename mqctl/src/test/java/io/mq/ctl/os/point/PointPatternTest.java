package io.mq.ctl.os.point;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class PointPatternTest {

  private static final List<String> SUBJECTS =
      List.of(
          "POST /",
          "POST /api",
          "POST /api/v2/orders/#",
          "POST /orders",
          "POST /orders/#",
          "POST /orders/#/charge",
          "POST /orders/ann/charge",
          "POST /orders-old",
          "INSERT",
          "INSERT orders",
          "INSERT orders_old",
          "SET");

  private static String name(String subject) {
    return "reply " + subject + " on 80 to n2";
  }

  private static List<String> selected(PointPattern pattern) {
    return SUBJECTS.stream().filter(it -> pattern.matches(name(it))).toList();
  }

  private static void assertSelects(String subject, String... expected) {
    for (String end : List.of("", " on 80", " on 80 to n2", " on * to n*")) {
      assertEquals(List.of(expected), selected(new PointPattern("reply " + subject + end)), end);
    }
  }

  @Test
  void a_name_without_the_rest_of_its_route_or_without_its_table_selects_all_that_begin_so() {
    assertSelects(
        "POST /orders",
        "POST /orders",
        "POST /orders/#",
        "POST /orders/#/charge",
        "POST /orders/ann/charge");
    assertSelects("POST /orders/#", "POST /orders/#", "POST /orders/#/charge");
    assertSelects("POST /api/v2/orders", "POST /api/v2/orders/#");
    assertSelects("INSERT", "INSERT", "INSERT orders", "INSERT orders_old");
    assertSelects("INSERT orders", "INSERT orders");
  }

  @Test
  void the_root_and_a_prefix_of_an_api_select_only_themselves() {
    assertSelects("POST /", "POST /");
    assertSelects("POST /api", "POST /api");
  }

  @Test
  void a_dollar_ends_a_route_and_an_id_stands_for_one_part() {
    assertSelects("POST /orders$", "POST /orders");
    assertSelects("POST /orders/:id$", "POST /orders/#");
    assertSelects("POST /orders/:id/charge", "POST /orders/#/charge", "POST /orders/ann/charge");
  }

  @Test
  void a_search_waits_for_its_own_point_and_for_no_other() {
    for (String subject : SUBJECTS) {
      assertEquals(List.of(subject), selected(PointPattern.exactly(name(subject))));
    }
  }
}
