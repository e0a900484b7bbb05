package io.mq.ctl.chaos.drive.load;

import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.chaos.drive.load.RecordedClient.Counts;
import io.mq.ctl.checker.workload.ClientFeature;
import io.mq.ctl.checker.workload.Generator;
import io.mq.ctl.support.Threads;
import io.mq.shared.history.HistoryRecorder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The clients of a run. Each has a thread of its own, and does not share what it knows about the
 * leader, like clients on different machines, unless they {@linkplain Connector#sharesRequests
 * share requests}. The load starts gently, doubles up to the planned rate, and halves if the system
 * is too slow without any fault. Thread-safe.
 */
public final class Load implements AutoCloseable {

  private static final long LOOK_INTERVAL_MILLIS = 20;
  private static final int MAX_TIMEOUT_WITHOUT_SESSION_MILLIS = 2_000;
  private static final double FIRST_SHARE = 0.125;

  /** Operations per second that need no gentle start, which would take much of a short run. */
  private static final double GENTLE_RATE = 50;

  private static final double MIN_SHARE = 0.01;

  /**
   * A kind of request that has not come up in so many operations is not judged. A limit in seconds
   * would let a slow node pass without being asked.
   */
  private static final int MAX_ASKED = 100;

  private final WorkloadPlan plan;
  private final Connector system;
  private final Generator generator;
  private final long seed;
  private final RunClock clock;
  private final HistoryRecorder recorder;
  private final Counts counts;
  private final Map<ClientFeature, Integer> uses = new ConcurrentHashMap<>();
  private volatile Set<ClientFeature> features = Set.of();
  private final Collection<Integer> timeoutLimits = new ConcurrentLinkedQueue<>();
  private final ExecutorService threads;
  private final Deque<Worker> idleWorkers = new ArrayDeque<>();
  private final List<Client> clients = new ArrayList<>();
  private final List<RecordedClient> pausable = new ArrayList<>();
  private final Collection<RecordedClient> extras = new ConcurrentLinkedQueue<>();
  private int extraWorkers;
  private volatile boolean stopping;
  private volatile boolean isHeld;
  private AimedClients aimed;
  private final Map<Integer, RecordedClient> lateClients = new HashMap<>();
  private int lateNames;
  private volatile double share;
  private long adaptedNanos;
  private long adaptedAnswers;
  private Optional<Long> chokedAt = Optional.empty();

  /** Creates a load; {@link #start} starts it. */
  public Load(
      WorkloadPlan plan,
      Connector system,
      Generator generator,
      long seed,
      RunClock clock,
      HistoryRecorder recorder) {
    this.plan = plan;
    this.system = system;
    this.threads = system.clientThreads();
    this.generator = generator;
    this.seed = seed;
    this.clock = clock;
    this.recorder = recorder;
    this.share = Math.clamp(GENTLE_RATE / plan.ratePerSecond(), FIRST_SHARE, 1);
    this.counts = new Counts(plan.timeoutMillis() / 5);
  }

  /** Returns how many requests with a feature were acknowledged since the last call. */
  public int takeUses(ClientFeature feature) {
    return Objects.requireNonNullElse(uses.remove(feature), 0);
  }

  public Generator generator() {
    return generator;
  }

  /**
   * Returns true if the clients can do something optional. That is known once they have started.
   */
  public boolean supports(ClientFeature feature) {
    return features.contains(feature);
  }

  public Counts counts() {
    return counts;
  }

  /** Connects a client for the caller's own operations. */
  public RecordedClient client(String name, boolean withSession, int number) {
    return record(name, system.connect(name, number, withSession), withSession, counts);
  }

  private synchronized RecordedClient record(
      String name, Client client, boolean withSession, Counts countedBy) {
    clients.add(client);
    RecordedClient.Shared shared =
        new RecordedClient.Shared(
            clock, recorder, generator, it -> uses.merge(it, 1, Integer::sum));
    return new RecordedClient(name, client, timeoutMillis(withSession), shared, countedBy);
  }

  private int timeoutMillis(boolean withSession) {
    int usual =
        withSession
            ? plan.timeoutMillis()
            : Math.min(MAX_TIMEOUT_WITHOUT_SESSION_MILLIS, plan.timeoutMillis());
    return timeoutLimits.stream().reduce(usual, Math::min);
  }

  /** Starts the clients and waits until all have connected, so that no fault passes unnoticed. */
  public void start() throws InterruptedException {
    // The requests that prepare a workload, such as create-topic, are never sent again.
    counts.service().forget();
    List<Callable<Worker>> connecting = new ArrayList<>();
    for (int i = 0; i < plan.clients(); i++) {
      int number = i;
      // In parallel, because some clients take seconds to start.
      connecting.add(() -> new Worker("c" + (number + 1), number));
    }
    for (Future<Worker> connected : threads.invokeAll(connecting)) {
      Worker worker = connected.resultNow();
      features =
          Stream.of(ClientFeature.values())
              .filter(worker.client::supports)
              .collect(Collectors.toSet());
      synchronized (this) {
        pausable.add(worker.client);
      }
      threads.execute(() -> worker.work(() -> !stopping, true));
    }
    system
        .connectReader()
        .map(reader -> record("r1", reader, false, new Counts(plan.timeoutMillis())))
        .ifPresent(reader ->
            threads.execute(() -> Threads.untilInterrupted(() -> lookRepeatedly(reader))));
  }

  private void lookRepeatedly(RecordedClient reader) throws InterruptedException {
    while (!stopping) {
      TimeUnit.MILLISECONDS.sleep(LOOK_INTERVAL_MILLIS);
      generator.look(reader);
    }
  }

  /**
   * Fits the rate to what the system can do, ten times in a timeout. Called often, by one thread.
   *
   * @param undisturbed whether no fault can be the reason for slow answers
   */
  public void adapt(boolean undisturbed) {
    long now = System.nanoTime();
    if (now - adaptedNanos < TimeUnit.MILLISECONDS.toNanos(plan.timeoutMillis()) / 10) {
      return;
    }
    long answers = counts.total();
    long perSecond =
        (answers - adaptedAnswers) * TimeUnit.SECONDS.toNanos(1) / (now - adaptedNanos);
    adaptedNanos = now;
    adaptedAnswers = answers;
    if (counts.takeSlow() == 0 || !undisturbed || plan.ratePerSecond() == 0) {
      share = Math.min(1, 2 * share);
      return;
    }
    if (chokedAt.isEmpty()) {
      chokedAt = Optional.of(perSecond);
    }
    share = Math.max(MIN_SHARE, share / 2);
  }

  /** Returns the operations per second at which answers took a fifth of the timeout. */
  public Optional<Long> chokedAt() {
    return chokedAt;
  }

  /**
   * Starts more clients, without a rate limit.
   *
   * @return stops them after their current operations, without waiting for that
   */
  public synchronized Runnable addClients(int number) {
    AtomicBoolean stopped = new AtomicBoolean();
    for (int i = 0; i < number; i++) {
      Worker worker = idleWorkers.isEmpty() ? extraWorker() : idleWorkers.removeFirst();
      threads.execute(() -> {
        worker.work(() -> !stopping && !stopped.get(), false);
        synchronized (this) {
          idleWorkers.addLast(worker);
        }
      });
    }
    return () -> stopped.set(true);
  }

  /** Keeps the usual clients from beginning further operations, or lets them continue. */
  public void hold(boolean holds) {
    isHeld = holds;
  }

  public boolean isLeaderOnly() {
    return system.isLeaderOnly();
  }

  /**
   * Performs more operations at a node, after the load has stopped. For one thread.
   *
   * @param goesOn tested after each of them
   */
  public void operateAt(int node, BooleanSupplier goesOn) {
    RecordedClient late =
        lateClients.computeIfAbsent(node, _ -> client("recovery0" + ++lateNames, true, node));
    do {
      generator.operateAfterFaults(late, ThreadLocalRandom.current());
    } while (goesOn.getAsBoolean());
    if (late.wasOk()) {
      disconnect(lateClients.remove(node));
    }
  }

  /**
   * Asks a node until it has served each of some kinds of request, or has failed to serve one. The
   * workload chooses the requests, so it takes some until each kind has come up.
   *
   * @param node its index, which has that name
   * @return the kinds that it was asked for in vain
   */
  public List<String> askFor(Set<String> kinds, int node, String name) {
    Service service = counts.service();
    long now = clock.nanos();
    Predicate<String> isServed = it -> service.hasServedSince(name, it, now);
    Predicate<String> isRefused = isServed.negate().and(it -> service.wasAskedSince(name, it, now));
    AtomicInteger asked = new AtomicInteger();
    operateAt(
        node,
        () ->
            !kinds.stream().allMatch(isServed)
                && kinds.stream().noneMatch(isRefused)
                && asked.incrementAndGet() < MAX_ASKED);
    return kinds.stream().filter(isRefused).toList();
  }

  /** Returns the clients that work only on request. */
  public synchronized AimedClients aimed() {
    if (aimed == null) {
      aimed = new AimedClients(this::connectExtra, generator, threads, new Random(seed));
    }
    return aimed;
  }

  private RecordedClient connectExtra(int node) {
    int number;
    synchronized (this) {
      number = ++extraWorkers;
    }
    RecordedClient extra = client("x" + number, plan.sessions() == WorkloadPlan.Sessions.ALL, node);
    extras.add(extra);
    return extra;
  }

  private Worker extraWorker() {
    extraWorkers++;
    Worker extra = new Worker("x" + extraWorkers, plan.clients() + extraWorkers);
    extras.add(extra.client);
    return extra;
  }

  /**
   * Limits the timeout of all clients.
   *
   * @return removes the limit
   */
  public Runnable limitTimeout(int millis) {
    timeoutLimits.add(millis);
    return () -> timeoutLimits.remove(millis);
  }

  /**
   * Pauses half of the clients between two operations.
   *
   * @return resumes them
   */
  public synchronized Runnable pauseClients() {
    List<RecordedClient> half = List.copyOf(pausable.subList(0, pausable.size() / 2));
    half.forEach(RecordedClient::pause);
    return () -> half.forEach(RecordedClient::resume);
  }

  /** A client that makes random requests. For one thread at a time. */
  private final class Worker {

    private final boolean withSession;
    private final RecordedClient client;
    private final Random random;

    Worker(String name, int number) {
      this.withSession = plan.sessions().includes(number);
      this.client = client(name, withSession, number);
      this.random = new Random(seed * 1_000_003 + number);
    }

    void work(BooleanSupplier goesOn, boolean limited) {
      long next = System.nanoTime() + random.nextLong(intervalNanos(limited) + 1);
      try {
        while (goesOn.getAsBoolean()) {
          sleepUntil(inStep(next, intervalNanos(limited)));
          // Does not catch up after a slow request, which would create bursts.
          long interval = intervalNanos(limited);
          next = Math.max(next + interval, System.nanoTime() - interval);
          client.setTimeoutMillis(timeoutMillis(withSession));
          if (isHeld) {
            TimeUnit.MILLISECONDS.sleep(LOOK_INTERVAL_MILLIS);
          } else {
            generator.operate(client, random);
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    /** At the usual rates, operations would rarely coincide by chance, and never share requests. */
    private long inStep(long nanos, long interval) {
      return withSession && interval > 0 && system.sharesRequests()
          ? Math.ceilDiv(Math.max(nanos, System.nanoTime()), interval) * interval
          : nanos;
    }

    private long intervalNanos(boolean limited) {
      return limited && plan.ratePerSecond() > 0
          ? (long) (TimeUnit.SECONDS.toNanos(plan.clients()) / (plan.ratePerSecond() * share))
          : 0;
    }
  }

  private static void sleepUntil(long nanos) throws InterruptedException {
    long wait = nanos - System.nanoTime();
    if (wait > 0) {
      TimeUnit.NANOSECONDS.sleep(wait);
    } else if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Stops all clients after their current operations, and waits for them. */
  public void stop() throws InterruptedException {
    stopping = true;
    synchronized (this) {
      pausable.forEach(RecordedClient::resume);
    }
    threads.shutdown();
    var _ = threads.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    extras.forEach(this::disconnect);
  }

  /** A server may limit its connections, and the final reads need some. */
  private synchronized void disconnect(RecordedClient client) {
    if (clients.remove(client.connection())) {
      client.connection().close();
    }
  }

  /** Interrupts the clients and waits until all operations have been recorded. */
  @Override
  public void close() {
    stopping = true;
    threads.shutdownNow();
    threads.close();
    synchronized (this) {
      clients.forEach(Client::close);
      clients.clear();
    }
  }
}
