package io.mq.ctl.cli.ui;

import io.javalin.Javalin;
import io.javalin.compression.CompressionStrategy;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.javalin.util.JavalinBindException;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.cli.watch.Probe;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.script.CommandRunner;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.journal.JournalEvent.Cell;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.page.PageFile;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Serves the live view of a cluster to browsers on this machine. The page acts through commands of
 * {@code mqctl}.
 */
public final class UiServer implements AutoCloseable {

  static {
    // Without it, Jetty would ask JMX, which delays the start.
    System.setProperty("org.eclipse.jetty.util.referencesPerCacheLine", "16");
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
  }

  private static final String HOST = "127.0.0.1";
  private static final int MAX_PAGES = 16;
  private static final int MAX_RUNS = 30;
  private static final long KEEP_ALIVE_MILLIS = 5_000;
  private static final long REMOVAL_POLL_MILLIS = 250;

  /** Commands that the page may run as a client of the queue. */
  private static final Set<String> CLIENT_COMMANDS = Set.of("put", "get", "topic");

  /** Commands that the page may run on the cluster. */
  private static final Set<String> CLUSTER_COMMANDS =
      Set.of(
          "start",
          "kill",
          "pause",
          "resume",
          "power-loss",
          "elect",
          "transfer-leader",
          "isolate",
          "partition",
          "heal",
          "fault");

  private static final String RUN_NAME = "[\\w-][\\w.-]*";
  private static final Pattern PAGE_FILE =
      Pattern.compile("[a-z]+\\.(?<type>js|css)|fonts/[a-z0-9-]+\\.(?<font>woff2)");
  private static final Map<String, String> TYPES =
      Map.of("js", "text/javascript", "css", "text/css", "woff2", "font/woff2");

  private final LiveJournal journal = new LiveJournal();
  private final PageAccess access = new PageAccess();
  private final Semaphore pages = new Semaphore(MAX_PAGES);
  private final LiveView view;
  private final Probe probe;
  private final CommandRunner client;
  private final CommandRunner operator;
  private final Path runs;
  private final Javalin javalin;

  /**
   * Observes the cluster and serves the page until the cluster is removed.
   *
   * @param cluster not used by other threads
   * @param port 0 for any free port
   * @param client runs commands that use the queue, one at a time
   * @param operator runs all other commands, also at the same time
   * @param runs the parent of the folders of chaos runs
   * @param opened gets the link that opens the page once
   * @throws ClusterException if the port is in use
   */
  public static void serve(
      Cluster cluster,
      int port,
      CommandRunner client,
      CommandRunner operator,
      Path runs,
      Consumer<String> opened)
      throws InterruptedException {
    try (UiServer server = new UiServer(cluster, port, client, operator, runs)) {
      opened.accept("http://" + HOST + ":" + server.javalin.port() + server.access.link());
      while (server.probe.properties().isPresent()) {
        Thread.sleep(REMOVAL_POLL_MILLIS);
      }
    }
  }

  private UiServer(
      Cluster cluster, int port, CommandRunner client, CommandRunner operator, Path runs) {
    this.client = client;
    this.operator = operator;
    this.runs = runs;
    this.javalin = Javalin.create(this::configure);
    try {
      javalin.start(HOST, port);
    } catch (JavalinBindException e) {
      throw ClusterException.usage(
          "cannot listen on port %s: choose another --port, or none for any free one."
              .formatted(port));
    }
    this.view = new LiveView(cluster::state, journal);
    this.probe = new Probe(cluster, view::polled, view::happened);
  }

  private void configure(JavalinConfig config) {
    config.startup.showJavalinBanner = false;
    config.startup.showOldJavalinVersionWarning = false;
    config.startup.startupWatcherEnabled = false;
    config.http.compressionStrategy = CompressionStrategy.NONE;
    config.routes.before(UiServer::restrict);
    config.routes.before(access);
    config.routes.get("/", ctx -> ctx.contentType("text/html").result(PageFile.bytes("live.html")));
    config.routes.get("/journal", this::follow);
    config.routes.post("/command", this::run);
    config.routes.get("/runs", ctx -> respond(ctx, Json.object("runs", runs())));
    config.routes.get("/runs/{name}", this::openReport);
    config.routes.get(access.reports() + "{name}/{file}", this::report);
    config.routes.get("/<file>", UiServer::pageFile);
  }

  /** Keeps the page to itself, and its link out of other sites' logs. */
  private static void restrict(Context ctx) {
    ctx.header(
            "Content-Security-Policy",
            "default-src 'self'; style-src 'self' 'unsafe-inline'; frame-ancestors 'none'")
        .header("Referrer-Policy", "no-referrer")
        .header("X-Content-Type-Options", "nosniff")
        .header("Cache-Control", "no-store");
  }

  private static void pageFile(Context ctx) {
    var file = PAGE_FILE.matcher(ctx.pathParam("file"));
    if (file.matches()) {
      String type = Optional.ofNullable(file.group("type")).orElseGet(() -> file.group("font"));
      try {
        ctx.result(PageFile.bytes(file.group())).contentType(TYPES.get(type));
        return;
      } catch (IllegalArgumentException e) {
        // Falls through to the same answer.
      }
    }
    ctx.status(HttpStatus.NOT_FOUND).result("No such page.");
  }

  /** Sends the journal as server-sent events. A slow page gets fewer and larger ones. */
  private void follow(Context ctx) throws IOException, InterruptedException {
    if (!pages.tryAcquire()) {
      ctx.status(HttpStatus.SERVICE_UNAVAILABLE)
          .result("At most " + MAX_PAGES + " pages can be open; close some.");
      return;
    }
    try {
      ctx.contentType("text/event-stream");
      OutputStream out = ctx.res().getOutputStream();
      LiveJournal.Reader reader = journal.read();
      while (!journal.isClosed()) {
        String message = reader.next(KEEP_ALIVE_MILLIS).map(text -> "data: " + text).orElse(":");
        try {
          out.write((message + "\n\n").getBytes(StandardCharsets.UTF_8));
          out.flush();
        } catch (IOException e) {
          return; // The page was closed.
        }
      }
    } finally {
      pages.release();
    }
  }

  private void run(Context ctx) {
    List<String> words;
    try {
      words = Json.parse(ctx.bodyAsBytes()).texts("words");
    } catch (JsonException e) {
      ctx.status(HttpStatus.BAD_REQUEST).result(e.getMessage() + ".");
      return;
    }
    String name = words.isEmpty() ? "" : words.getFirst();
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int status;
    if (CLUSTER_COMMANDS.contains(name)) {
      status = operator.run(words, new PrintWriter(out), new PrintWriter(err));
    } else if (CLIENT_COMMANDS.contains(name)) {
      synchronized (client) {
        status = runAsClient(words, out, err);
      }
    } else {
      ctx.status(HttpStatus.BAD_REQUEST).result("The page cannot run \"" + name + "\".");
      return;
    }
    respond(ctx, Json.object("status", status, "out", out, "err", err));
  }

  private int runAsClient(List<String> words, StringWriter out, StringWriter err) {
    String name = words.getFirst();
    boolean puts = name.equals("put");
    if (!puts && !name.equals("get")) {
      return client.run(words, new PrintWriter(out), new PrintWriter(err));
    }
    Cell cell = new Cell(0, name, puts ? words.getLast() : "");
    long number = view.began(words, cell);
    int status = client.run(words, new PrintWriter(out), new PrintWriter(err));
    String outcome =
        switch (status) {
          case 0 -> "ok";
          case 5 -> "unknown";
          default -> "failed";
        };
    view.ended(
        number, puts ? cell : new Cell(0, name, out.toString().replaceFirst("\n\\z", "")), outcome);
    return status;
  }

  /** Returns the latest chaos runs that have a report, newest first. */
  private List<Map<String, Object>> runs() throws IOException {
    List<Path> folders;
    try (Stream<Path> all = Files.list(runs)) {
      folders =
          all.filter(path -> !Files.isSymbolicLink(path))
              .filter(path -> Files.exists(new RunFolder(path).report()))
              .sorted(Comparator.reverseOrder())
              .limit(MAX_RUNS)
              .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
    List<Map<String, Object>> list = new ArrayList<>();
    for (Path folder : folders) {
      JsonObject verdict = Json.parse(Files.readString(new RunFolder(folder).verdict()));
      list.add(
          Json.object(
              "name",
              folder.getFileName(),
              "verdict",
              verdict.text("verdict", ""),
              "reason",
              verdict.text("reason", "")));
    }
    return List.copyOf(list);
  }

  private void openReport(Context ctx) {
    String name = ctx.pathParam("name");
    if (name.matches(RUN_NAME)) {
      ctx.redirect(access.reports() + name + "/report.html", HttpStatus.SEE_OTHER);
    } else {
      ctx.status(HttpStatus.NOT_FOUND).result("There is no such run.");
    }
  }

  /**
   * Sends a report, or the log that it links to. Both contain messages of clients, so they may not
   * act in the page's name.
   */
  private void report(Context ctx) throws IOException {
    String name = ctx.pathParam("name");
    if (name.matches(RUN_NAME)) {
      RunFolder run = new RunFolder(runs.resolve(name));
      for (Path file : List.of(run.report(), run.findingLog())) {
        if (file.getFileName().toString().equals(ctx.pathParam("file")) && Files.exists(file)) {
          ctx.header("Content-Security-Policy", "sandbox allow-scripts")
              .contentType(file.equals(run.report()) ? "text/html" : "text/plain; charset=utf-8")
              .result(Files.newInputStream(file));
          return;
        }
      }
    }
    ctx.status(HttpStatus.NOT_FOUND).result("There is no such run or file.");
  }

  private static void respond(Context ctx, Map<String, Object> json) {
    ctx.contentType("application/json").result(Json.write(json));
  }

  @Override
  public void close() {
    journal.close();
    javalin.stop();
    probe.close();
    view.close();
  }
}
