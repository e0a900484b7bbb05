package io.mq.ctl.e2e;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.output.StandardStream;
import io.mq.ctl.cli.output.Terminals;
import io.mq.ctl.e2e.WayOutCase.Link;
import io.mq.ctl.e2e.WayOutCase.Message;
import io.mq.ctl.e2e.WayOutCase.Reader;
import io.mq.ctl.e2e.WayOutCase.Verb;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.MqSession.LeasedBytes;
import io.mq.shared.client.Outcome;
import io.mq.shared.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs one case of {@link WaysOutIT}: fills a topic, puts a real file, pipe or socket in the place
 * of stdout, runs the command, and compares what the reader got with what has left the topic.
 */
final class WaysOut {

  private static final int STDOUT = 1;
  private static final int AF_UNIX = 1;
  private static final int SOCK_STREAM = 1;
  private static final int BUFFER_BYTES = 1 << 17;
  private static final int TIMEOUT_MILLIS = 120_000;
  private static final int MAX_FAILED_CASES = 100;
  private static final Path FILE = Path.of("output");
  private static final Path SEEN = Path.of("seen");

  private final WayOutCase test;
  private final String topic;
  private final MqSession session;
  private final StringWriter err = new StringWriter();
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private final List<String> violations = new ArrayList<>();

  private WaysOut(WayOutCase test, String topic, MqSession session) {
    this.test = test;
    this.topic = topic;
    this.session = session;
  }

  /** Takes the URL of the node and a seed. Prints the violations, and exits with 1 if any. */
  public static void main(String[] args) throws Exception {
    List<WayOutCase> cases = WayOutCase.generate(Long.parseLong(args[1]));
    int failed = 0;
    try (MqClient client = new MqClient(List.of(args[0]), ClientSettings.DEFAULT);
        Http http = new Http(TIMEOUT_MILLIS, 1)) {
      MqSession session = client.session(TIMEOUT_MILLIS);
      for (int i = 0; i < cases.size() && failed < MAX_FAILED_CASES; i++) {
        WaysOut run = new WaysOut(cases.get(i), "t" + i, session);
        run.fill(http, args[0]);
        run.judge(run.runCommand());
        for (String violation : run.violations) {
          System.err.println("VIOLATION in case " + i + " (" + run.test + "): " + violation);
        }
        failed += run.violations.isEmpty() ? 0 : 1;
      }
    }
    System.err.println(failed + " of " + cases.size() + " cases failed");
    System.exit(failed == 0 ? 0 : 1);
  }

  /** A message that has used up one delivery becomes a dead letter. */
  private void fill(Http http, String url) throws IOException {
    done(session.createTopic(deadLetters()));
    done(
        session.createTopic(
            topic,
            Map.of(
                "deadLetterTopic",
                deadLetters(),
                "maxDeliveries",
                1,
                "ordered",
                test.isOrdered())));
    List<Map<String, String>> messages = new ArrayList<>();
    for (Message message : test.messages()) {
      String body = Base64.getEncoder().encodeToString(message.bytes());
      messages.add(
          test.isOrdered()
              ? Map.of("messageBase64", body, "group", message.group())
              : Map.of("messageBase64", body));
    }
    String path = "/v1/topics/" + topic + "/messages";
    HttpRequest put = HttpRequest.json("POST", path, Json.write(Map.of("messages", messages)));
    if (http.send(url, put, TIMEOUT_MILLIS).status() != 201) {
      throw new IOException("cannot fill the topic of " + test);
    }
    Files.write(SEEN, new byte[0]);
    Files.write(FILE, new byte[0]);
  }

  private String deadLetters() {
    return topic + "-dead";
  }

  private static <T> T done(Outcome<T> outcome) {
    if (outcome instanceof Outcome.Done<T>(T value)) {
      return value;
    }
    throw new IllegalStateException(outcome.detail());
  }

  private boolean isFile() {
    return test.reader() == Reader.FILE || test.reader() == Reader.FULL_DISK;
  }

  /** Returns the exit code. */
  private int runCommand() throws Exception {
    int readEnd = -1;
    if (isFile()) {
      useAsStdout(test.reader() == Reader.FILE ? FILE : Path.of("/dev/full"));
    } else {
      readEnd = connect();
    }
    if (test.reader() == Reader.IS_ALREADY_DEAD) {
      Linux.require("close", readEnd);
    }
    FutureTask<Integer> command = new FutureTask<>(this::mqctl);
    Thread thread = Thread.ofPlatform().daemon().start(command);
    if (!isFile() && test.reader() != Reader.IS_ALREADY_DEAD) {
      play(readEnd, thread);
      Linux.require("close", readEnd);
    }
    int status = command.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    received.writeBytes(Files.readAllBytes(FILE));
    return status;
  }

  private int mqctl() throws IOException {
    boolean isMacOs = test.link() == Link.PIPE_OF_MACOS || test.link() == Link.SOCKET_OF_MACOS;
    try (Context context =
        new Context(
            System.getenv(),
            InputStream.nullInputStream(),
            isMacOs ? MacOsCalls.stdout() : new StandardStream(FileDescriptor.out, false),
            new PrintWriter(err),
            Terminals.NONE)) {
      return new CommandTree(context).run(test.command(topic));
    } finally {
      useAsStdout(Path.of("/dev/null")); // The reader gets the end of the output.
    }
  }

  private static void useAsStdout(Path file) throws IOException {
    useAsStdout(Linux.open(file, Linux.O_WRONLY));
  }

  private static void useAsStdout(int descriptor) throws IOException {
    Linux.require("dup2", descriptor, STDOUT);
    Linux.require("close", descriptor);
  }

  /** Makes stdout a pipe or socket, and returns the other end. */
  private int connect() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment ends = arena.allocate(JAVA_INT, 2);
      if (test.link() == Link.SOCKET || test.link() == Link.SOCKET_OF_MACOS) {
        Linux.require("socketpair", AF_UNIX, SOCK_STREAM, 0, ends.address());
      } else {
        Linux.require("pipe", ends.address());
      }
      useAsStdout(ends.getAtIndex(JAVA_INT, 1));
      return ends.getAtIndex(JAVA_INT, 0);
    }
  }

  /** Plays the reader. */
  private void play(int readEnd, Thread command) throws Exception {
    if (test.reader() == Reader.DIES_WITHIN_A_MESSAGE) {
      boolean isOpen = true;
      while (isOpen && received.size() < test.patience()) {
        isOpen = read(readEnd, test.patience() - received.size());
      }
      return;
    }
    int wanted = test.reader() == Reader.READS_ALL ? 0 : test.patience();
    while (test.parse(received.toByteArray()).size() < wanted && read(readEnd, BUFFER_BYTES)) {
      Thread.sleep(2); // The work on a message, during which mqctl could fill the pipe.
    }
    switch (test.reader()) {
      case BUFFERS_AND_DIES -> {
        return;
      }
      case STOPS_FOR_A_WHILE -> {
        long passed = test.messages().stream().filter(message -> !test.takes(message)).count();
        Thread.sleep(20); // Lets mqctl lease more, if it will.
        expect(
            "leaves the messages behind a stopped reader to others",
            () -> done(session.topic(topic)).leased() <= test.atOnce() + passed);
      }
      case STOPS_UNTIL_CTRL_C -> {
        command.interrupt();
        command.join(TIMEOUT_MILLIS);
        return;
      }
      default -> {}
    }
    boolean isOpen = true;
    while (isOpen) {
      isOpen = read(readEnd, BUFFER_BYTES);
    }
  }

  /** Takes all that is there, up to a limit. Returns false at the end. */
  private boolean read(int descriptor, int limit) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(limit);
      int length = Linux.require("read", descriptor, buffer.address(), limit);
      received.writeBytes(buffer.asSlice(0, length).toArray(JAVA_BYTE));
      return length > 0;
    }
  }

  private void expect(String what, BooleanSupplier condition) {
    check(Threads.await(10, TIMEOUT_MILLIS / 4, condition), "mqctl never " + what);
  }

  private void check(boolean holds, String violation) {
    if (!holds) {
      violations.add(violation);
    }
  }

  private void judge(int status) throws IOException {
    String seen = Files.readString(SEEN, ISO_8859_1);
    long leased = done(session.topic(topic)).leased();
    // A job that has failed waits for its retry on a lease.
    check(leased == 0 || test.way().verb() == Verb.EXEC, leased + " messages are still leased");
    List<String> left = drain(topic);
    List<String> dead = drain(deadLetters());
    List<String> got = test.parse(received.toByteArray());
    List<String> handled =
        test.reader() == Reader.BUFFERS_AND_DIES
            ? got.stream().limit(test.patience() + test.atOnce() - 1L).toList()
            : got;
    for (Message message : test.messages()) {
      String body = message.body();
      boolean isRemoved = !left.contains(body) && !dead.contains(body);
      check(!isRemoved || handled.contains(body), "lost " + message);
      check(!isRemoved || test.way().verb() != Verb.PEEK, "peek removed " + message);
      boolean wasSeen = test.way().verb() == Verb.EXEC && seen.contains(body);
      check(wasSeen || !dead.contains(body), "used up a delivery of " + message);
    }
    if (test.link() == Link.SOCKET_OF_MACOS) {
      check(status == 2 && got.isEmpty(), "wrote to a reader whose progress it cannot know");
    } else if (List.of(Reader.FILE, Reader.READS_ALL, Reader.STOPS_FOR_A_WHILE)
        .contains(test.reader())) {
      judgeHealthy(status, got, left);
    }
  }

  /** Checks that the law was not kept by doing nothing. */
  private void judgeHealthy(int status, List<String> got, List<String> left) {
    check(status == 0, "exit code " + status + ": " + err.toString().strip());
    List<String> bodies = test.messages().stream().map(Message::body).toList();
    check(bodies.containsAll(got), "printed something that is no message");
    check(got.size() == test.due().size(), "printed " + got.size() + " of " + test.due().size());
    boolean isPeek = test.way().verb() == Verb.PEEK;
    check(isPeek || got.stream().noneMatch(left::contains), "left a message that it has printed");
    // A job that has become a dead letter lets its group go on, so the jobs that are due may
    // change.
    if (test.way().verb() != Verb.EXEC) {
      List<Message> inOrder =
          got.stream()
              .filter(bodies::contains)
              .map(it -> test.messages().get(bodies.indexOf(it)))
              .toList();
      check(
          byGroup(inOrder).equals(byGroup(test.due())), "printed other messages, or out of order");
    }
  }

  private List<Message> byGroup(List<Message> messages) {
    return test.isOrdered()
        ? messages.stream().sorted((a, b) -> a.group().compareTo(b.group())).toList()
        : messages;
  }

  /** Takes all messages of a topic, which also moves its dead letters. */
  private List<String> drain(String name) {
    List<String> bodies = new ArrayList<>();
    for (var info = done(session.topic(name));
        info.ready() + info.leased() > 0;
        info = done(session.topic(name))) {
      if (session.leaseBytes(name, 100, TIMEOUT_MILLIS, info.ready() > 0 ? 0 : 200)
          instanceof Outcome.Done<List<LeasedBytes>>(List<LeasedBytes> messages)) {
        messages.forEach(message -> bodies.add(new String(message.bytes(), ISO_8859_1)));
        done(session.acknowledge(name, messages.stream().map(LeasedBytes::receipt).toList()));
      }
    }
    return bodies;
  }
}
