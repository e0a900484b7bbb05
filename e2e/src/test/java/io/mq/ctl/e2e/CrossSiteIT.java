package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.mq.ctl.Browser;
import io.mq.shared.json.Json;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a page of another site can make Chromium send to a node. */
@Timeout(300)
class CrossSiteIT {

  /** Loopback, but the browser treats it like an address in a LAN: it gets no Sec-Fetch-Site. */
  private static final String HOST = "http://[::ffff:127.0.0.1]:";

  private static final String PAGE =
      """
      <!doctype html><meta name="referrer" content="no-referrer"><body><script>
      const add = (tag, fields) =>
        document.body.appendChild(Object.assign(document.createElement(tag), fields));
      const submit = (method, url) => {
        const target = add('iframe', {name: 'frame' + Math.random()}).name;
        const form = add('form', {method, action: url, target});
        new URL(url).searchParams.forEach((value, name) => form.append(add('input', {name, value})));
        form.submit();
      };
      const ways = {
        image: src => add('img', {src}),
        script: src => add('script', {src}),
        frame: src => add('iframe', {src}),
        audio: src => add('audio', {src, preload: 'auto'}),
        style: href => add('link', {rel: 'stylesheet', href}),
        prefetch: href => add('link', {rel: 'prefetch', href}),
        get: url => submit('get', url),
        post: url => submit('post', url),
        beacon: url => navigator.sendBeacon(url),
        events: url => new EventSource(url),
        cors: url => fetch(url, {headers: {'User-Agent': 'curl/8'}}).catch(() => {}),
        fetch: url =>
          fetch(url, {mode: 'no-cors', headers: {'User-Agent': 'curl/8', 'Accept-Language': ''}})
            .catch(() => {}),
      };
      const send = urlOf => Object.entries(ways).forEach(([name, way]) => way(urlOf(name)));
      </script>
      """;

  @Test
  void no_request_of_a_page_changes_or_takes_anything() throws Exception {
    Set<String> arrived = ConcurrentHashMap.newKeySet();
    HttpServer site =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    site.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          byte[] page = (path.equals("/") ? PAGE : "-").getBytes(StandardCharsets.UTF_8);
          if (path.startsWith("/by/")) {
            arrived.add(path);
          }
          exchange.getResponseHeaders().set("Content-Type", "text/html");
          exchange.sendResponseHeaders(200, page.length);
          exchange.getResponseBody().write(page);
          exchange.close();
        });
    site.start();
    int sitePort = site.getAddress().getPort();
    try (Tool mqctl = Tool.embedded();
        Browser page = Browser.open("http://localhost:" + sitePort + "/", 800, 600)) {
      mqctl.run("cluster up -n 1").done();
      mqctl.run("topic create t").done();
      mqctl.run("put t kept").done();
      String before = mqctl.run("topic show t").done();
      String node = HOST + URI.create(mqctl.clientUrls("default").getFirst()).getPort();

      for (String path :
          Set.of(
              "/message/t?",
              "/v1/topics/t/subscribe?",
              "/v1/topics/t/messages/take?",
              "/?Action=PurgeQueue&QueueUrl=t",
              "/?Action=SendMessage&QueueUrl=t&MessageBody=x")) {
        page.evaluate("send(() => %s)".formatted(Json.write(node + path)));
      }
      // The site's own server shows that each way does send a request to such an address.
      page.evaluate("send(name => '%s/by/' + name)".formatted(HOST + sitePort));
      long ways = (Long) page.evaluate("Object.keys(ways).length");
      waitFor("a request of each way").until(() -> arrived, paths -> paths.size() == ways);
      page.evaluate("fetch('%s/status', {mode: 'no-cors'}).catch(() => {})".formatted(node));

      assertEquals(before, mqctl.run("topic show t").done());
    } finally {
      site.stop(0);
    }
  }
}
