package io.mq.node.main;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Rules;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.identity.AdmissionRules;
import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.replica.identity.DataDirectory;
import io.mq.node.replica.identity.Decision;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.link.SnapshotLinks;
import io.mq.node.server.loop.NodeLoop;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.ForwardingDisk;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.id.NodeId;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The command and the check with which {@code mqctl chaos crash} tests a node's files. Both run a
 * cluster of one node, with its real data directory, event loop and snapshots. It has no ports,
 * which would take most of the time, and its segments are small, so that a few puts fill several.
 */
public final class CrashedNode implements AutoCloseable {

  private static final NodeId SELF = new NodeId(1);
  private static final LogSettings SMALL_SEGMENTS = new LogSettings(12 << 10, 6 << 10, 0);
  private static final String TOPIC = "t";

  private final CompletableFuture<Void> failure = new CompletableFuture<>();
  private final LockedDirectory directory;
  private final DataDirectory data;
  private final NodeLoop loop;
  final Introductions introductions;

  CrashedNode(Path folder, boolean mustExist, UnaryOperator<Disk> disk) throws IOException {
    DataDirectory.Setup setup =
        new DataDirectory.Setup(
            new Identity("crashed", SELF),
            Configuration.of(new TreeMap<>(Map.of(SELF, "nowhere"))),
            Bootstrap.ORDERED,
            SMALL_SEGMENTS,
            AdmissionRules.SOUND);
    directory = LockedDirectory.open(folder, setup, mustExist, disk, _ -> {});
    data = directory.data();
    CompletableFuture<Introductions> recorder = new CompletableFuture<>();
    loop =
        new NodeLoop(
            SELF,
            ReplicaSettings.of(RaftTiming.settings(NodeTiming.DEFAULT, 1 << 20)),
            data.opened(),
            data.standing(),
            data.opened().log(),
            _ -> {},
            new SecureRandom(),
            event -> {
              if (event instanceof ReplicaEvent.Decided(Decision decision)) {
                recorder.join().admission.record(decision);
              }
            },
            failure::completeExceptionally,
            Rules.SOUND);
    introductions =
        new Introductions(data, loop, () -> {}, failure::completeExceptionally, _ -> {});
    recorder.complete(introductions);
    loop.onThreadDeath((_, cause) -> failure.completeExceptionally(cause));
    Links none = (_, _) -> {};
    loop.start(none, SnapshotLinks.over(none), System::nanoTime);
  }

  /** Takes "check", or "sound" or "unsynced" and then a folder and the steps to run in it. */
  public static void main(String[] arguments) throws Exception {
    if (arguments[0].equals("check")) {
      var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        int space = line.indexOf(' ');
        List<String> said = Files.readAllLines(Path.of(line.substring(space + 1)));
        System.out.println("= " + check(Path.of(line.substring(0, space)), said));
      }
      return;
    }
    UnaryOperator<Disk> disk = arguments[0].equals("unsynced") ? UnsyncedLog::new : sound -> sound;
    try {
      CrashedNode node = new CrashedNode(Path.of(arguments[1]), false, disk);
      node.run(List.of(arguments).subList(2, arguments.length));
      node.close();
    } catch (Exception e) {
      // A node stops when its disk fails.
      System.err.println(e);
      Runtime.getRuntime().halt(1);
    }
  }

  private void run(List<String> steps) throws InterruptedException {
    int count = lead().size();
    say("founded " + foundingId());
    for (String step : steps) {
      if (step.equals("put")) {
        put(count++);
        say("put " + count);
      } else if (await(loop.takeSnapshot()) instanceof AdminOutcome.Failed<?> failed) {
        throw new IllegalStateException(failed.reason());
      }
    }
  }

  /** Prints a line with one call, so that no crash leaves half of it. */
  private static void say(String line) {
    System.out.print(line + "\n");
    System.out.flush();
  }

  /** A node must start without repair, have all it acknowledged, and keep what it takes next. */
  private static String check(Path folder, List<String> said) {
    int acknowledged = said.size() < 2 ? 0 : Integer.parseInt(said.getLast().split(" ")[1]);
    try {
      int count;
      try (CrashedNode node = new CrashedNode(folder, !said.isEmpty(), disk -> disk)) {
        if (!said.isEmpty()
            && !said.getFirst().equals("founded " + node.data.peers().founding().id())) {
          return "the founding is forgotten";
        }
        count = node.lead().size();
        if (count < acknowledged) {
          return count + " of " + acknowledged + " acknowledged messages are left";
        }
        node.put(count);
      }
      try (CrashedNode node = new CrashedNode(folder, true, disk -> disk)) {
        return node.lead().size() == count + 1 ? "ok" : "a put after the recovery is lost";
      }
    } catch (Exception e) {
      return e.toString().replace('\n', ' ');
    }
  }

  /** Founds the cluster if need be, and returns the messages, which must be those of the puts. */
  private List<Body> lead() throws InterruptedException {
    data.opened()
        .lost()
        .ifPresent(damage -> {
          throw new IllegalStateException("under repair: " + damage);
        });
    await(loop.found());
    await(loop.startElection());
    whenLeading(() -> loop.execute(new Command.CreateTopic(TOPIC), AnswerMemory.UNLIMITED));
    Result peeked =
        whenLeading(() -> loop.query(new Query.Peek(TOPIC, 100), AnswerMemory.UNLIMITED));
    List<Body> bodies = new ArrayList<>();
    if (peeked instanceof Result.Messages(List<Result.Delivered> messages)) {
      messages.forEach(each -> bodies.add(each.stored().message().body()));
    }
    if (!bodies.equals(IntStream.range(0, bodies.size()).mapToObj(CrashedNode::body).toList())) {
      throw new IllegalStateException("the messages are not those that were put");
    }
    return bodies;
  }

  private long foundingId() throws InterruptedException {
    while (data.peers().founding().id() == 0) {
      pause();
    }
    return data.peers().founding().id();
  }

  private void put(int index) {
    Answer answer =
        await(loop.execute(Command.Put.of(TOPIC, List.of(body(index))), AnswerMemory.UNLIMITED));
    if (!(answer instanceof Answer.Done(Result.Appended _, _))) {
      throw new IllegalStateException("a put got " + answer);
    }
  }

  private static Body body(int index) {
    return Body.of(Character.toString('a' + index).repeat(index % 2 == 0 ? 5_000 : 300));
  }

  private Result whenLeading(Supplier<CompletableFuture<Answer>> request)
      throws InterruptedException {
    while (true) {
      if (await(request.get()) instanceof Answer.Done(Result result, _)) {
        return result;
      }
      pause();
    }
  }

  private void pause() throws InterruptedException {
    failure.getNow(null);
    Thread.sleep(2);
  }

  private <T> T await(CompletableFuture<T> answer) {
    CompletableFuture.anyOf(answer, failure).join();
    return answer.join();
  }

  @Override
  public void close() throws IOException {
    try {
      loop.close(0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      introductions.close();
      directory.close();
    }
  }

  /** The planted bug: the segments that a node finds at its start are never synced. */
  private static final class UnsyncedLog extends ForwardingDisk {

    UnsyncedLog(Disk disk) {
      super(disk);
    }

    @Override
    public DiskFile open(String name) throws IOException {
      DiskFile file = super.open(name);
      return !name.startsWith("segment-")
          ? file
          : new ForwardingFile(file) {
            @Override
            public void force() {}
          };
    }
  }
}
