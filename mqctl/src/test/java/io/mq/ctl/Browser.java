package io.mq.ctl;

import static org.junit.jupiter.api.Assertions.fail;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.awt.image.BufferedImage;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.WebSocket;
import okhttp3.WebSocketListener;

/** Chromium without a window, with real mouse and keyboard events. Speaks the DevTools protocol. */
public final class Browser implements AutoCloseable {

  /** The sizes of window in which the pages must work. */
  public enum Window {
    DESKTOP(1440, 900),
    SMALL(800, 600),
    PHONE(360, 560),
    PHONE_SIDEWAYS(844, 390);

    private final int width;
    private final int height;

    Window(int width, int height) {
      this.width = width;
      this.height = height;
    }
  }

  private static final long TIMEOUT_SECONDS = 90;
  private static final String ADDRESS = "DevTools listening on ";

  private final Path folder = Files.createTempDirectory("browser-");
  private final OkHttpClient http = new OkHttpClient();
  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
  private final List<String> errors = new ArrayList<>();
  private final Process process;
  private final WebSocket socket;
  private String session = "";
  private long calls;

  /** Opens a page in a window of that size. */
  public static Browser open(String url, int width, int height) throws Exception {
    Browser browser = new Browser(width, height);
    browser.go(url);
    return browser;
  }

  /** Opens a page in such a window. */
  public static Browser open(String url, Window window) throws Exception {
    return open(url, window.width, window.height);
  }

  private Browser(int width, int height) throws Exception {
    Path program =
        RequiredProgram.find(
            "chromium", "chromium-browser", "google-chrome", "google-chrome-stable");
    process =
        new ProcessBuilder(
                program.toString(),
                "--headless=new",
                "--no-sandbox", // Chromium refuses its sandbox to root, who tests in containers.
                "--disable-gpu",
                "--disable-quic",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--no-first-run",
                "--hide-scrollbars",
                "--remote-debugging-port=0",
                "--user-data-dir=" + folder.resolve("profile"),
                "about:blank")
            .redirectOutput(folder.resolve("out").toFile())
            .start();
    socket =
        http.newWebSocket(
            new Request.Builder().url(address()).build(),
            new WebSocketListener() {
              @Override
              public void onMessage(WebSocket socket, String text) {
                received.add(text);
              }
            });
    String page =
        call("Target.getTargets", Map.of()).objects("targetInfos").stream()
            .filter(target -> target.text("type", "").equals("page"))
            .map(target -> target.text("targetId", ""))
            .findFirst()
            .orElseThrow();
    session =
        call("Target.attachToTarget", Map.of("targetId", page, "flatten", true)).text("sessionId");
    call("Runtime.enable", Map.of());
    call("Page.enable", Map.of());
    resize(width, height);
  }

  /** Changes the size of the window. */
  public void resize(Window window) throws Exception {
    resize(window.width, window.height);
  }

  private void resize(int width, int height) throws Exception {
    call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  private String address() throws IOException {
    BufferedReader lines = process.errorReader();
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.startsWith(ADDRESS)) {
        Thread.ofVirtual().start(() -> lines.lines().forEach(_ -> {})); // or Chromium would block
        return line.substring(ADDRESS.length()).replace("ws://", "http://");
      }
    }
    throw new AssertionError("Chromium did not start: " + Files.readString(folder.resolve("out")));
  }

  private JsonObject call(String method, Map<String, Object> parameters) throws Exception {
    long id = ++calls;
    Map<String, Object> message = new LinkedHashMap<>();
    message.put("id", id);
    message.put("method", method);
    message.put("params", parameters);
    if (!session.isEmpty()) {
      message.put("sessionId", session);
    }
    socket.send(Json.write(message));
    while (true) {
      String text = received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (text == null) {
        throw new AssertionError("Chromium did not answer " + method);
      }
      JsonObject answer = Json.parse(text);
      if (answer.fields().get("id") instanceof Long answered && answered == id) {
        if (answer.fields().containsKey("error")) {
          throw new AssertionError(method + ": " + text);
        }
        return answer.object("result");
      }
      if (text.contains("\"Runtime.exceptionThrown\"")) {
        errors.add(text);
      }
    }
  }

  /** Opens another page and waits until it is loaded. */
  public void go(String url) throws Exception {
    call(
        "Page.navigate", Map.of("url", "about:blank")); // or a new fragment alone would not load it
    awaitTrue("location.href === 'about:blank'");
    call("Page.navigate", Map.of("url", url));
    awaitTrue("location.href !== 'about:blank' && document.readyState === 'complete'");
  }

  /** Enters an address in the open tab. If only its fragment is new, the page stays loaded. */
  public void paste(String url) throws Exception {
    call("Page.navigate", Map.of("url", url));
  }

  /** Loads the page again from its present address. */
  public void reload() throws Exception {
    go(evaluate("location.href").toString());
  }

  /** Returns the value of an expression, of a promise once it is kept. */
  public Object evaluate(String expression) throws Exception {
    JsonObject answer =
        call(
            "Runtime.evaluate",
            Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
    if (answer.fields().containsKey("exceptionDetails")) {
      throw new AssertionError(expression + ": " + Json.write(answer.fields()));
    }
    return answer.object("result").fields().get("value");
  }

  /** Waits until an expression is true. */
  public void awaitTrue(String expression) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (!Boolean.TRUE.equals(evaluate("!!(" + expression + ")"))) {
      if (System.nanoTime() > deadline) {
        Object text = evaluate("document.body.innerText");
        fail("not true in time: %s%s; the page shows:\n%s".formatted(expression, errors, text));
      }
      Thread.sleep(20);
    }
  }

  /** Moves the mouse. */
  public void move(double x, double y) throws Exception {
    mouse("mouseMoved", x, y);
  }

  /** Clicks. */
  public void click(double x, double y) throws Exception {
    move(x, y);
    mouse("mousePressed", x, y);
    mouse("mouseReleased", x, y);
  }

  /**
   * Returns whether the first element that a selector finds can be seen and clicked. Scrolls to it
   * if it is out of view.
   */
  public boolean reach(String selector) throws Exception {
    return (Boolean)
        evaluate(
            """
            (element => {
              const isOnTop = () => {
                const box = element.getBoundingClientRect();
                return element.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2));
              };
              if (!isOnTop()) element.scrollIntoView({block: 'center'});
              return isOnTop();
            })(document.querySelector(%s))\
            """
                .formatted(Json.write(selector)));
  }

  /** Returns the nodes of the ring that cover a part of another node, or leave the stage. */
  public List<?> crowdedNodes() throws Exception {
    return (List<?>)
        evaluate(
            """
            document.fonts.ready.then(() => {
              const stage = document.getElementById('stage').getBoundingClientRect();
              const nodes = [...document.querySelectorAll('.node')];
              const parts = (node) =>
                  [...node.querySelectorAll('.look :is(circle, rect, path, text)')].map((part) => part.getBoundingClientRect());
              const meet = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
              const leaves = (a) => a.left < stage.left || a.right > stage.right || a.top < stage.top || a.bottom > stage.bottom;
              return nodes.filter((node) => {
                const others = nodes.filter((other) => other !== node).flatMap(parts);
                return parts(node).some((a) => leaves(a) || others.some((b) => meet(a, b)));
              }).map((node) => node.dataset.node);
            })\
            """);
  }

  /** Clicks the middle of the first element that a selector finds. */
  public void click(String selector) throws Exception {
    reach(selector);
    String box = "document.querySelector(" + Json.write(selector) + ").getBoundingClientRect()";
    List<?> middle =
        (List<?>) evaluate("(b => [b.x + b.width / 2, b.y + b.height / 2])(" + box + ")");
    click(((Number) middle.get(0)).doubleValue(), ((Number) middle.get(1)).doubleValue());
  }

  /** Presses the mouse button at one point and releases it at another. */
  public void drag(double fromX, double fromY, double toX, double toY) throws Exception {
    move(fromX, fromY);
    mouse("mousePressed", fromX, fromY);
    for (int part = 1; part <= 4; part++) {
      mouse("mouseMoved", fromX + (toX - fromX) * part / 4, fromY + (toY - fromY) * part / 4);
    }
    mouse("mouseReleased", toX, toY);
  }

  private void mouse(String type, double x, double y) throws Exception {
    boolean isMoved = type.equals("mouseMoved");
    call(
        "Input.dispatchMouseEvent",
        Map.of(
            "type",
            type,
            "x",
            x,
            "y",
            y,
            "button",
            isMoved ? "none" : "left",
            "clickCount",
            isMoved ? 0 : 1));
  }

  /** Presses a key, such as {@code Enter}, {@code ArrowLeft} or {@code k}. */
  public void key(String key) throws Exception {
    int code =
        switch (key) {
          case "Enter" -> 13;
          case "Escape" -> 27;
          case "Tab" -> 9;
          case "ArrowLeft" -> 37;
          case "ArrowRight" -> 39;
          default -> key.toUpperCase(java.util.Locale.ROOT).charAt(0);
        };
    Map<String, Object> down = new LinkedHashMap<>();
    down.put("type", "keyDown");
    down.put("key", key);
    down.put("windowsVirtualKeyCode", code);
    if (key.length() == 1 || code == 13) {
      down.put("text", code == 13 ? "\r" : key);
    }
    call("Input.dispatchKeyEvent", down);
    call(
        "Input.dispatchKeyEvent",
        Map.of("type", "keyUp", "key", key, "windowsVirtualKeyCode", code));
  }

  /** Presses keys one after the other. */
  public void keys(String... keys) throws Exception {
    for (String key : keys) {
      key(key);
    }
  }

  /** Returns what the window shows once all fonts are there. */
  public BufferedImage screenshot() throws Exception {
    evaluate(
        "document.fonts.ready.then(() => new Promise("
            + "done => requestAnimationFrame(() => requestAnimationFrame(done))))");
    String image = call("Page.captureScreenshot", Map.of("format", "png")).text("data");
    return ImageIO.read(new ByteArrayInputStream(Base64.getDecoder().decode(image)));
  }

  /** Returns the first error that a script of the page did not catch. */
  public Optional<String> error() {
    return errors.stream().findFirst();
  }

  @Override
  public void close() throws IOException {
    socket.cancel();
    http.dispatcher().executorService().shutdown();
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
    for (int tries = 0; tries < 20 && Files.exists(folder); tries++) {
      try (Stream<Path> files = Files.walk(folder)) {
        files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
      } catch (java.io.UncheckedIOException e) {
        // A helper process was still writing; once more.
      }
    }
  }
}
