package io.mq.node.server.loop;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.Rules;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.LogTask;
import io.mq.node.replica.MemberChange;
import io.mq.node.replica.Replica;
import io.mq.node.replica.ReplicaEnvironment;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.ReplicaStatus;
import io.mq.node.replica.StopVerdict;
import io.mq.node.replica.TopicSample;
import io.mq.node.replica.codec.SnapshotCodec;
import io.mq.node.replica.identity.Greeting;
import io.mq.node.replica.identity.Meeting;
import io.mq.node.replica.identity.Standing;
import io.mq.node.replica.link.LinkEvents;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.link.SnapshotLinks;
import io.mq.node.replica.snapshot.Backup;
import io.mq.node.replica.snapshot.DiskRecovery;
import io.mq.node.replica.snapshot.LogExcerpt;
import io.mq.node.replica.snapshot.SnapshotPort;
import io.mq.node.replica.snapshot.SnapshotWorker;
import io.mq.node.storage.Divergence;
import io.mq.node.storage.WriteAheadLog;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The event loop: one thread that passes messages, requests, completed writes and ticks to a {@link
 * Replica}. Handles all waiting events as one batch, so that they share messages and fsyncs.
 *
 * <p>The mailbox is bounded. When it is full, requests fail with BUSY and messages are dropped.
 * Completed writes bypass the mailbox and are never lost.
 */
public final class NodeLoop implements ReplicaPort, LinkEvents {

  private static final int MAX_MAILBOX = 1 << 16;
  private static final int MAX_BATCH = 4096;

  /** A batch of this many events indicates many concurrent clients. */
  private static final int LARGE_BATCH = 16;

  /** Number of batches after a large one that wait for more events. */
  private static final int LINGERING_BATCHES = 8;

  private static final long LINGER_NANOS = 150_000;

  /** Maximum number of missed ticks to catch up on after a stall: enough for any timeout. */
  private static final int MAX_TICKS_AT_ONCE = 100;

  private final Mailbox<Runnable> mailbox = new Mailbox<>(MAX_MAILBOX);
  private final List<Runnable> events = new ArrayList<>();
  private final AtomicLong persisted = new AtomicLong();
  private final long maxQueueBytes;
  private final long tickNanos;
  private final Replica replica;
  private final LogWriter writer;
  private final SnapshotThread snapshots;
  private final BodyReader bodies;
  private final Thread thread;
  private final SnapshotStore store;
  private final Consumer<ReplicaEvent> observer;
  private final Consumer<IOException> onDiskFailure;
  private volatile Links links = (to, message) -> {};
  private volatile SnapshotLinks snapshotLinks = SnapshotLinks.over(links);
  private LongSupplier clock;

  /** The end of the log on disk. A write that begins at or before it replaces entries. */
  private LogIndex lastWritten = LogIndex.ZERO;

  private long nextTick;
  private long reported;
  private int lingeringBatches;
  private boolean statusIsOld;
  private volatile ReplicaStatus status;
  private volatile long lastTurnNanos = System.nanoTime();
  private volatile Instant batchTime = Instant.now();
  private volatile boolean accepting = true;
  private volatile boolean running = true;
  private volatile Thread.UncaughtExceptionHandler onThreadDeath =
      Thread.currentThread().getThreadGroup();

  /**
   * Creates the event loop without starting its threads.
   *
   * @param opened what the node found on its disk
   * @param log that of {@code opened}, which tests may wrap; closed by {@link #close}
   * @param onForced receives the nanoseconds that each fsync of writes took
   * @param observer receives events on the event loop's thread
   * @param onDiskFailure receives the first disk error, after which the node must stop (lesson 14)
   * @param rules the rules of the Raft core, which tests may break
   */
  public NodeLoop(
      NodeId self,
      ReplicaSettings settings,
      DiskRecovery.Opened opened,
      Standing standing,
      WriteAheadLog log,
      LongConsumer onForced,
      RandomGenerator random,
      Consumer<ReplicaEvent> observer,
      Consumer<IOException> onDiskFailure,
      Rules rules) {
    this.maxQueueBytes = settings.maxQueueBytes();
    this.tickNanos = TimeUnit.MILLISECONDS.toNanos(settings.raft().tickMillis());
    this.store = opened.snapshots();
    this.observer = observer;
    this.onDiskFailure = onDiskFailure;
    this.writer =
        new LogWriter(threads(self + "-writer"), log, onForced, this::onPersisted, onDiskFailure);
    this.replica =
        new Replica(
            self,
            settings,
            opened.restored(),
            standing,
            opened.queues(),
            random,
            new Environment(),
            rules);
    this.lastWritten = replica.core().lastIndex();
    SnapshotLinks currentLinks =
        new SnapshotLinks(
            (to, piece) -> snapshotLinks.pieces().send(to, piece),
            (to, answer) -> snapshotLinks.answers().send(to, answer));
    SnapshotWorker worker =
        new SnapshotWorker(
            store,
            currentLinks,
            event -> postSurely(() -> replica.handle(event)),
            SnapshotWorker.PIECE_BYTES);
    this.snapshots = new SnapshotThread(threads(self + "-snapshots"), worker, onDiskFailure);
    this.bodies = new BodyReader(threads(self + "-bodies"), store.kept());
    this.status = replica.status();
    this.thread = threads(self + "-loop").newThread(this::run);
  }

  /** Sets the handler for uncaught exceptions in all threads. Call this before the start. */
  public void onThreadDeath(Thread.UncaughtExceptionHandler handler) {
    onThreadDeath = handler;
  }

  private ThreadFactory threads(String name) {
    Thread.UncaughtExceptionHandler handler = (dead, e) -> onThreadDeath.uncaughtException(dead, e);
    return Thread.ofPlatform().name(name).uncaughtExceptionHandler(handler).factory();
  }

  /**
   * Starts all threads.
   *
   * @param nanoClock the clock for all timers, which may jump
   */
  public void start(Links links, SnapshotLinks snapshotLinks, LongSupplier nanoClock) {
    this.links = links;
    this.snapshotLinks = snapshotLinks;
    clock = nanoClock;
    writer.start();
    snapshots.start();
    bodies.start();
    thread.start();
  }

  @Override
  public CompletableFuture<Answer> execute(Command command, AnswerMemory memory) {
    return request(client -> replica.execute(command, memory, client));
  }

  @Override
  public CompletableFuture<Answer> execute(
      Command command, AnswerMemory memory, long waitMillis, CompletableFuture<Void> cutShort) {
    CompletableFuture<Answer> future = new CompletableFuture<>();
    return request(
        future,
        client -> {
          Runnable end = replica.execute(command, memory, waitMillis, future::isDone, client);
          var _ = cutShort.thenRun(() -> post(end));
        });
  }

  @Override
  public void executeAll(
      List<Command> commands, AnswerMemory memory, ObjIntConsumer<Answer> client) {
    Runnable all =
        () -> {
          for (int i = 0; i < commands.size(); i++) {
            int index = i;
            replica.execute(commands.get(i), memory, answer -> client.accept(answer, index));
          }
        };
    if (!accepting || !post(all)) {
      ReplicaPort.super.executeAll(commands, memory, client); // Refuses them one by one.
    }
  }

  @Override
  public CompletableFuture<Answer> query(Query query, AnswerMemory memory) {
    return request(client -> replica.query(query, memory, client));
  }

  @Override
  public CompletableFuture<Answer> queryLocally(Query query, AnswerMemory memory) {
    return request(client -> replica.queryLocally(query, memory, client));
  }

  @Override
  public CompletableFuture<AdminOutcome<Backup>> backUp() {
    return adminRequest(replica::backUp);
  }

  @Override
  public CompletableFuture<AdminOutcome<LogIndex>> takeSnapshot() {
    return adminRequest(replica::takeSnapshot);
  }

  @Override
  public CompletableFuture<AdminOutcome<NodeId>> transfer(Optional<NodeId> target) {
    return adminRequest(operator -> replica.transfer(target, operator));
  }

  @Override
  public CompletableFuture<AdminOutcome<NodeId>> startElection() {
    return adminRequest(replica::startElection);
  }

  @Override
  public CompletableFuture<AdminOutcome<Configuration>> changeMembers(MemberChange change) {
    return adminRequest(operator -> replica.changeMembers(change, operator));
  }

  @Override
  public CompletableFuture<AdminOutcome<LogExcerpt>> log(LogIndex after, int max) {
    return adminRequest(operator -> replica.log(after, max, operator));
  }

  /** Orders this node to take part in the founding of a cluster. */
  public CompletableFuture<AdminOutcome<NodeId>> found() {
    return adminRequest(replica::found);
  }

  /** Returns up to {@code max} of the wanted topics: those with the most messages. */
  public CompletableFuture<AdminOutcome<TopicSample>> sampleTopics(
      int max, Predicate<String> isWanted) {
    return adminRequest(
        operator -> operator.accept(new AdminOutcome.Done<>(replica.sampleTopics(max, isWanted))));
  }

  /** Finds out whether this node may stop. Never completes if the leader does not reply. */
  public CompletableFuture<StopVerdict> checkStop() {
    CompletableFuture<StopVerdict> verdict = new CompletableFuture<>();
    if (!post(() -> replica.checkStop(verdict::complete))) {
      verdict.complete(new StopVerdict.Unknown("this node is too busy; try again"));
    }
    return verdict;
  }

  /** Returns the time since the loop last began a batch. An idle one does so at each heartbeat. */
  public long millisSinceLastTurn() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastTurnNanos);
  }

  private <T> CompletableFuture<AdminOutcome<T>> adminRequest(
      Consumer<Consumer<AdminOutcome<T>>> request) {
    CompletableFuture<AdminOutcome<T>> future = new CompletableFuture<>();
    if (!accepting) {
      future.complete(AdminOutcome.failed(ErrorCode.STOPPING, "this node is stopping"));
    } else if (!post(() -> request.accept(future::complete))) {
      future.complete(AdminOutcome.failed(ErrorCode.BUSY, "this node is too busy; try again"));
    }
    return future;
  }

  /**
   * If this node is the leader, transfers leadership and waits until the new leader is known, so
   * that clients can be redirected.
   *
   * @param isConnected tells whether a peer is connected; without any, nobody can take over
   * @return false if no other node took over in time
   */
  public boolean handOver(long maxWaitMillis, Predicate<NodeId> isConnected)
      throws InterruptedException {
    if (status.raft().role() != RoleName.LEADER) {
      return true;
    }
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(maxWaitMillis);
    CompletableFuture<AdminOutcome<NodeId>> asked = transfer(Optional.empty());
    while (System.nanoTime() < deadline) {
      RaftStatus now = status.raft();
      if (now.role() != RoleName.LEADER && now.leader().isPresent()) {
        return true;
      }
      if (asked.getNow(null) instanceof AdminOutcome.Failed<NodeId> failed
          && failed.code() != ErrorCode.NOT_LEADER
          && failed.code() != ErrorCode.NO_LEADER) {
        return false; // No other node can take over.
      }
      if (now.configuration().voters().stream().noneMatch(isConnected)) {
        return false; // They have stopped, too, which Raft notices only after an election timeout.
      }
      TimeUnit.MILLISECONDS.sleep(1);
    }
    return false;
  }

  @Override
  public ReplicaStatus status() {
    return status;
  }

  @Override
  public long retryRoom() {
    return ReplicaSettings.retryRoom(maxQueueBytes, status.queueBytes());
  }

  @Override
  public void received(NodeId from, ByteBuffer message) {
    if (SnapshotCodec.isSnapshotMessage(message)) {
      if (status.takesSnapshotsFrom(from)) {
        snapshots.received(from, message); // Too large for the event loop.
      }
      return;
    }
    post(() -> replica.received(from, message));
  }

  /** Reports the greeting of a peer. Waits for room, because the core must not miss it. */
  public void met(Meeting met) {
    postSurely(() -> replica.met(met));
  }

  /** Reports a peer of another founding that serves. It greets again if this is lost. */
  public void metRival(NodeId peer, Greeting.Status rival) {
    post(() -> replica.metRival(peer, rival));
  }

  @Override
  public void supports(NodeId peer, int newestFormat) {
    post(() -> replica.supports(peer, newestFormat));
  }

  @Override
  public void linkUp(NodeId peer) {
    post(() -> replica.linkUp(peer));
  }

  @Override
  public void linkDown(NodeId peer) {
    post(() -> replica.linkDown(peer));
  }

  /**
   * Rejects new requests, waits up to {@code maxWaitMillis} for pending ones, then stops the
   * threads and closes the log.
   */
  public void close(long maxWaitMillis) throws IOException, InterruptedException {
    accepting = false;
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(maxWaitMillis);
    while (status.pendingRequests() > 0 && thread.isAlive() && System.nanoTime() < deadline) {
      TimeUnit.NANOSECONDS.sleep(tickNanos);
    }
    running = false;
    thread.join();
    replica.close();
    snapshots.close();
    bodies.close();
    writer.close();
  }

  private CompletableFuture<Answer> request(Consumer<Consumer<Answer>> start) {
    return request(new CompletableFuture<>(), start);
  }

  private CompletableFuture<Answer> request(
      CompletableFuture<Answer> future, Consumer<Consumer<Answer>> start) {
    if (!accepting) {
      future.complete(new Answer.Failed(ErrorCode.STOPPING, Optional.empty()));
    } else if (!post(() -> start.accept(answer -> complete(future, answer)))) {
      future.complete(new Answer.Failed(ErrorCode.BUSY, Optional.empty()));
    }
    return future;
  }

  /**
   * Answers a request. The status is otherwise renewed at the next tick, which is too late for a
   * new format and identity: a client keeps the format that its session was opened with.
   */
  private void complete(CompletableFuture<Answer> future, Answer answer) {
    if (replica.queues().format() != status.formats().current()) {
      status = replica.status();
    }
    future.complete(answer);
  }

  /** Returns a time after all inputs of the current batch have arrived, and before any output. */
  public Instant batchTime() {
    return batchTime;
  }

  private boolean post(Runnable event) {
    return mailbox.offer(event);
  }

  private void onPersisted(long sequence) {
    persisted.set(sequence);
    mailbox.wake();
  }

  private void run() {
    nextTick = clock.getAsLong() + tickNanos;
    try {
      while (running) {
        turn();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Handles one batch. The JVM compiles a method much sooner than the body of an endless loop. */
  private void turn() throws InterruptedException {
    // Sleep through ticks without work: an idle node wakes up only for heartbeats.
    int quiet = statusIsOld ? 0 : replica.quietTicks();
    long wait = nextTick + quiet * tickNanos - clock.getAsLong();
    // Limit the wait, in case the clock has jumped back.
    mailbox.await(Math.min(wait, (quiet + 1) * tickNanos));
    if (lingeringBatches > 0) {
      // Like PostgreSQL's commit_delay: more requests share one message and one fsync.
      LockSupport.parkNanos(LINGER_NANOS);
    }
    lastTurnNanos = System.nanoTime(); // Not the clock of the timers, which faults can move.
    mailbox.drainTo(events, MAX_BATCH);
    batchTime = Instant.now();
    lingeringBatches =
        events.size() >= LARGE_BATCH ? LINGERING_BATCHES : Math.max(0, lingeringBatches - 1);
    // Quiet ticks passed before these events arrived. Ticks missed in a stall run after them: a
    // message from the leader may keep this node from starting an election.
    boolean timePassed = quiet > 0 && passQuietTicks(quiet);
    events.forEach(Runnable::run);
    statusIsOld |= reportPersisted() || !events.isEmpty();
    events.clear();
    timePassed |= runDueTicks();
    if (timePassed) {
      status = replica.status();
      statusIsOld = false;
    }
    replica.endBatch();
  }

  private boolean reportPersisted() {
    long sequence = persisted.get();
    if (sequence <= reported) {
      return false;
    }
    reported = sequence;
    replica.persisted(sequence);
    return true;
  }

  private long dueTicks() {
    return Math.max(0, Math.floorDiv(clock.getAsLong() - nextTick, tickNanos) + 1);
  }

  private boolean passQuietTicks(int quiet) {
    int passed = (int) Math.min(dueTicks(), quiet);
    replica.passQuietTicks(passed);
    nextTick += passed * tickNanos;
    return passed > 0;
  }

  private boolean runDueTicks() {
    long due = dueTicks();
    for (long i = 0; i < Math.min(due, MAX_TICKS_AT_ONCE); i++) {
      replica.tick();
    }
    nextTick += due * tickNanos;
    return due > 0;
  }

  /**
   * Forwards an event from another of this node's threads to the event loop. Waits while the
   * mailbox is full, since none may be lost. Cannot deadlock: the loop never waits for these
   * threads.
   */
  private void postSurely(Runnable event) {
    try {
      while (running && !post(event)) {
        TimeUnit.MILLISECONDS.sleep(10);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Connects the replica to the other threads and to its peers. */
  private final class Environment implements ReplicaEnvironment {
    @Override
    public void submit(LogTask task) {
      writer.submit(task);
      if (task instanceof LogTask.Append append && !append.write().entries().isEmpty()) {
        LogIndex first = append.write().entries().getFirst().index();
        if (!first.isAfter(lastWritten)) {
          // The leader's log differs from the end of this one.
          String dropped =
              first.equals(lastWritten)
                  ? "entry " + first.value()
                  : "entries " + first.value() + " to " + lastWritten.value();
          observer.accept(new ReplicaEvent.StorageNote("drops its uncommitted " + dropped));
        }
        lastWritten = append.write().entries().getLast().index();
      }
    }

    @Override
    public boolean hasRoom() {
      return writer.hasRoom();
    }

    @Override
    public long reclaimableLogBytes() {
      return writer.reclaimableBytes();
    }

    @Override
    public Optional<Divergence> divergence() {
      return store.divergence();
    }

    @Override
    public void record(Optional<Divergence> divergence) {
      try {
        store.record(divergence);
      } catch (IOException e) {
        onDiskFailure.accept(e);
      }
    }

    @Override
    public SnapshotPort snapshots() {
      return snapshots;
    }

    @Override
    public void readMessages(List<BodyRef> refs, Consumer<List<StoredMessage>> whenRead) {
      bodies.read(refs, read -> postSurely(() -> whenRead.accept(read)));
    }

    @Override
    public KeptEntries.View keptEntries() {
      return store.kept().view();
    }

    @Override
    public void send(NodeId to, ByteBuffer message) {
      links.send(to, message);
    }

    @Override
    public void observe(ReplicaEvent event) {
      observer.accept(event);
    }
  }
}
