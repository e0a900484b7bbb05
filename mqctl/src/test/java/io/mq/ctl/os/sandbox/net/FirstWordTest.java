package io.mq.ctl.os.sandbox.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

class FirstWordTest {

  @Test
  void requests_are_named_by_what_they_do_and_not_by_their_data() {
    Map.of(
            "POST /orders/17?x=1 HTTP/1.1\r\n", "POST /orders/#",
            "GET /api/v2/users/4 HTTP/1.1\r\n", "GET /api/v2/users/#",
            "GET /4711 HTTP/1.1\r\n", "GET /#",
            "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n", "SET",
            "PUBLISH 7\n", "PUBLISH",
            "\u0017\u0003\u0003\0 secret", "",
            "{\"op\":\"put\"}", "")
        .forEach((start, word) -> assertEquals(word, FirstWord.of(start), start));
  }

  @Test
  void a_route_keeps_each_of_its_words_and_none_of_its_ids() {
    Map.of(
            "/orders/0b9f3c1e-77aa-4c0e-9d53-0123456789ab/charge/", "/orders/#/charge",
            "/orders/ord_8fk2Lq/line-items/deadbeef", "/orders/#/line-items/#",
            "/orders/17:cancel", "/orders/#:cancel",
            "/addToCart/7/markAsPaid/getUserById", "/addToCart/#/markAsPaid/getUserById",
            "/orders/7/charge_v2/checkIn", "/orders/#/charge_v2/checkIn",
            "/users/ann%40example.org/resetPassword", "/users/#/resetPassword",
            "/pay/v2/user17/xKqPzRtw", "/pay/v2/user#/#",
            "/twirp/shop.Orders/Charge?to=/a/b", "/twirp/shop.Orders/Charge",
            "/files/a|b*c$/\"", "/files/#/#")
        .forEach((path, route) ->
            assertEquals("GET " + route, FirstWord.of("GET " + path + " HTTP/1.1\r\n")));
    assertEquals("GET /orders/#", FirstWord.of("GET /orders/17/cha"), "the rest was not read");
  }

  @Test
  void an_interim_answer_is_none_unless_the_real_one_comes_with_it() {
    assertTrue(FirstWord.isInterim("HTTP/1.1 100 Continue\r\n\r\n"));
    assertFalse(FirstWord.isInterim("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n"));
    assertFalse(FirstWord.isInterim("HTTP/1.1 101 Switching Protocols\r\n"));
  }
}
