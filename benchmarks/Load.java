import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.ConsumerSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.nats.client.Connection;
import io.nats.client.ConsumeOptions;
import io.nats.client.IterableConsumer;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntUnaryOperator;
import okhttp3.ConnectionPool;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * The clients of benchmarks/beside-nats. The arguments are {@code mq}, {@code http} or {@code nats},
 * and the nodes' URLs. It stays alive between turns, so that its code stays compiled, and answers
 * each line of its input with one line. Any operation that fails ends it.
 *
 * <ul>
 *   <li>{@code renew} replaces the queue with an empty one.
 *   <li>{@code link MILLIS} gives later commands a link with this round trip, or none for 0.
 *   <li>{@code put SECONDS THREADS}, {@code get SECONDS THREADS PREFETCH}, {@code loop SECONDS
 *       UNACKNOWLEDGED} and {@code async SECONDS} print the acknowledged messages, the seconds, and
 *       the 99th percentile in microseconds.
 * </ul>
 */
final class Load {

  private static final String TEXT = "x".repeat(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Unacknowledged asynchronous puts. NATS' Java client leaves this limit to its caller. */
  private static final int WINDOW = 4_000;

  /** What one thread does again and again: it moves one message, and waits until that is safe. */
  private interface Worker {
    void step() throws Exception;

    default void close() throws Exception {}
  }

  private interface Side {
    void create(String queue) throws Exception;

    void delete(String queue) throws Exception;

    /** Reaches each node at the port that this gives for its own, and connects. */
    void connect(IntUnaryOperator ports, String queue) throws Exception;

    Worker producer(String queue) throws Exception;

    /** Returns a consumer that holds up to {@code prefetch} messages and acknowledges each. */
    Worker consumer(String queue, int prefetch) throws Exception;

    CompletableFuture<?> putAsync(String queue) throws Exception;

    /**
     * Starts the client's own consumer loop, which acknowledges a message when the handler returns.
     */
    AutoCloseable loop(String queue, int maxUnacknowledged, Runnable handler) throws Exception;
  }

  private final Side side;
  private final Map<List<Integer>, DelayedLink> links = new ConcurrentHashMap<>();
  private int queues;
  private String queue;

  /** A lower bound for the messages that no consumer holds. */
  private final AtomicLong ready = new AtomicLong();

  private Load(Side side) {
    this.side = side;
  }

  public static void main(String[] args) {
    List<String> urls = List.of(args).subList(1, args.length);
    try (var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      Load load =
          new Load(
              switch (args[0]) {
                case "mq" -> new MqSide(urls);
                case "http" -> new HttpSide(urls);
                case "nats" -> new NatsSide(urls);
                default -> throw new IllegalArgumentException("unknown side: " + args[0]);
              });
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        System.out.println(load.run(line.split(" ")));
      }
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
    // The threads of NATS' client would keep the JVM alive.
    System.exit(0);
  }

  private String run(String[] words) throws Exception {
    if (words[0].equals("renew")) {
      if (queue != null) {
        side.delete(queue);
      }
      queue = "q" + ProcessHandle.current().pid() + "-" + ++queues;
      side.create(queue);
      ready.set(0);
      return "ok";
    }
    if (words[0].equals("link")) {
      int millis = Integer.parseInt(words[1]);
      side.connect(port -> millis == 0 ? port : link(port, millis).port(), queue);
      return "ok";
    }
    long nanos = (long) (Double.parseDouble(words[1]) * 1e9);
    if (words[0].equals("async")) {
      return putAsync(nanos);
    }
    if (words[0].equals("loop")) {
      return loop(nanos, Integer.parseInt(words[2]));
    }
    int threads = Integer.parseInt(words[2]);
    if (words[0].equals("put")) {
      return inThreads(threads, nanos, 1, () -> side.producer(queue));
    }
    int prefetch = Integer.parseInt(words[3]);
    // No consumer may find the queue empty, however many messages the others hold.
    ready.addAndGet(-2L * threads * prefetch);
    return inThreads(threads, nanos, -1, () -> side.consumer(queue, prefetch));
  }

  private DelayedLink link(int port, int millis) {
    return links.computeIfAbsent(
        List.of(port, millis),
        _ -> {
          try {
            return new DelayedLink(port, TimeUnit.MILLISECONDS.toNanos(millis));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /**
   * Runs workers until the time is over or the queue is nearly empty.
   *
   * @param growth of the queue by one step
   */
  private String inThreads(int threads, long nanos, int growth, Callable<Worker> newWorker)
      throws Exception {
    List<Worker> workers = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      workers.add(newWorker.call());
    }
    Histogram all = new Histogram(2);
    long start = System.nanoTime();
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      List<Future<Histogram>> results = new ArrayList<>();
      for (Worker worker : workers) {
        results.add(pool.submit(() -> repeat(worker, start + nanos, growth)));
      }
      for (Future<Histogram> result : results) {
        all.add(result.get());
      }
    }
    String figures = figures(all, start);
    for (Worker worker : workers) {
      worker.close();
    }
    return figures;
  }

  private Histogram repeat(Worker worker, long end, int growth) throws Exception {
    Histogram micros = new Histogram(2);
    long before = System.nanoTime();
    while (before - end < 0 && (ready.addAndGet(growth) > 0 || growth > 0)) {
      worker.step();
      long after = System.nanoTime();
      micros.recordValue((after - before) / 1_000);
      before = after;
    }
    return micros;
  }

  /** The time counts from the first message. The percentile is that of the time between two. */
  private String loop(long nanos, int maxUnacknowledged) throws Exception {
    Recorder micros = new Recorder(2);
    CountDownLatch began = new CountDownLatch(1);
    CountDownLatch nearlyEmpty = new CountDownLatch(1);
    AtomicLong last = new AtomicLong(System.nanoTime());
    Runnable handler =
        () -> {
          long now = System.nanoTime();
          micros.recordValue((now - last.getAndSet(now)) / 1_000);
          began.countDown();
          if (ready.decrementAndGet() <= maxUnacknowledged) {
            nearlyEmpty.countDown();
          }
        };
    try (AutoCloseable _ = side.loop(queue, maxUnacknowledged, handler)) {
      if (!began.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("the consumer got no message");
      }
      micros.reset();
      long start = System.nanoTime();
      var _ = nearlyEmpty.await(nanos, TimeUnit.NANOSECONDS);
      return figures(micros.getIntervalHistogram(), start);
    }
  }

  private String putAsync(long nanos) throws Exception {
    Histogram micros = new Histogram(2);
    Queue<CompletableFuture<Long>> open = new ArrayDeque<>();
    long start = System.nanoTime();
    for (long now = start; now - start < nanos; now = System.nanoTime()) {
      long sent = now;
      open.add(side.putAsync(queue).thenApply(_ -> (System.nanoTime() - sent) / 1_000));
      if (open.size() == WINDOW) {
        micros.recordValue(open.remove().get());
      }
    }
    for (CompletableFuture<Long> put : open) {
      micros.recordValue(put.get());
    }
    ready.addAndGet(micros.getTotalCount());
    return figures(micros, start);
  }

  private static String figures(Histogram micros, long start) {
    double seconds = (System.nanoTime() - start) / 1e9;
    return micros.getTotalCount() + " " + seconds + " " + micros.getValueAtPercentile(99);
  }

  /** One client with the default settings, and a session for each thread. */
  private static class MqSide implements Side {
    private final List<String> urls;
    private final Queue<MqSession> idle = new ArrayDeque<>();
    private MqClient client;
    MqSession main;

    MqSide(List<String> urls) {
      this.urls = urls;
      client = new MqClient(urls, ClientSettings.DEFAULT);
      main = client.session();
    }

    @Override
    public void connect(IntUnaryOperator ports, String queue) {
      client.close();
      idle.clear();
      client =
          new MqClient(
              urls,
              ClientSettings.DEFAULT.withDialer(
                  (host, port) -> new InetSocketAddress(host, ports.applyAsInt(port))));
      main = client.session();
      require(main.put(queue, TEXT));
    }

    @Override
    public void create(String queue) {
      require(main.createTopic(queue));
    }

    @Override
    public void delete(String queue) {
      require(main.deleteTopic(queue));
    }

    @Override
    public Worker producer(String queue) {
      return new InSession() {
        @Override
        public void step() {
          require(session.put(queue, TEXT));
        }
      };
    }

    @Override
    public Worker consumer(String queue, int prefetch) {
      Queue<MqSession.LeasedMessage> held = new ArrayDeque<>();
      return new InSession() {
        @Override
        public void step() {
          if (held.isEmpty()) {
            held.addAll(require(session.lease(queue, prefetch, 30_000)));
          }
          if (!require(session.acknowledge(queue, List.of(held.remove().receipt()))).isEmpty()) {
            throw new IllegalStateException("a lease has expired");
          }
        }
      };
    }

    @Override
    public CompletableFuture<?> putAsync(String queue) {
      return main.putAsync(queue, TEXT).thenApply(MqSide::require);
    }

    @Override
    public AutoCloseable loop(String queue, int maxUnacknowledged, Runnable handler) {
      return client.consume(
          queue,
          ConsumerSettings.DEFAULT.withMaxUnacknowledged(maxUnacknowledged),
          _ -> handler.run());
    }

    /** Takes over the session of an earlier turn, as a long-lived thread would keep its own. */
    private abstract class InSession implements Worker {
      final MqSession session = idle.isEmpty() ? client.session() : idle.remove();

      @Override
      public void close() {
        idle.add(session);
      }
    }

    private static <T> T require(Outcome<T> outcome) {
      if (outcome instanceof Outcome.Done<T>(T value)) {
        return value;
      }
      throw new IllegalStateException(outcome.detail());
    }
  }

  /** Puts with OkHttp alone: a request for each message, on a connection for each thread. */
  private static final class HttpSide extends MqSide {
    private final OkHttpClient http =
        new OkHttpClient.Builder()
            .connectionPool(new ConnectionPool(256, 5, TimeUnit.MINUTES))
            .build();

    HttpSide(List<String> urls) {
      super(urls);
    }

    @Override
    public Worker producer(String queue) {
      String json = "{\"topic\":\"%s\",\"message\":\"%s\"}".formatted(queue, TEXT);
      RequestBody body = RequestBody.create(json, MediaType.get("application/json"));
      Request put = new Request.Builder().url(main.lastNode() + "/message").put(body).build();
      return () -> {
        try (Response response = http.newCall(put).execute()) {
          String answer = response.body().string();
          if (!response.isSuccessful()) {
            throw new IOException(answer);
          }
        }
      };
    }
  }

  /** A work queue in files with a replica on each server, and one connection, to its leader. */
  private static final class NatsSide implements Side {
    private static final byte[] BYTES = TEXT.getBytes(StandardCharsets.UTF_8);
    private static final String CONSUMER = "workers";
    private static final int ATTEMPTS = 30;

    private final List<String> urls;
    private Connection connection;
    private JetStream stream;
    private URI leader;

    NatsSide(List<String> urls) throws Exception {
      this.urls = urls;
      connect(urls.getFirst());
    }

    private void connect(String url) throws Exception {
      connection = Nats.connect(Options.builder().server(url).connectionTimeout(TIMEOUT).build());
      stream = connection.jetStream();
    }

    @Override
    public void create(String queue) throws Exception {
      // The servers are named by their index.
      leader = URI.create(urls.get(Integer.parseInt(addStream(queue).substring(1))));
      connect(port -> port, queue);
      limitUnacknowledged(queue, 100_000);
    }

    @Override
    public void connect(IntUnaryOperator ports, String queue) throws Exception {
      connection.close();
      connect("nats://" + leader.getHost() + ":" + ports.applyAsInt(leader.getPort()));
    }

    private void limitUnacknowledged(String queue, int max) throws Exception {
      connection
          .jetStreamManagement()
          .addOrUpdateConsumer(
              queue,
              ConsumerConfiguration.builder()
                  .durable(CONSUMER)
                  .ackPolicy(AckPolicy.Explicit)
                  .maxAckPending(max)
                  .build());
    }

    /** Returns the name of the stream's leader. New servers refuse until they have elected one. */
    private String addStream(String queue) throws Exception {
      StreamConfiguration configuration =
          StreamConfiguration.builder()
              .name(queue)
              .subjects(queue)
              .storageType(StorageType.File)
              .retentionPolicy(RetentionPolicy.WorkQueue)
              .replicas(urls.size())
              .build();
      for (int attempt = 1; ; attempt++) {
        try {
          return connection
              .jetStreamManagement()
              .addStream(configuration)
              .getClusterInfo()
              .getLeader();
        } catch (IOException | JetStreamApiException e) {
          if (attempt == ATTEMPTS) {
            throw e;
          }
          Thread.sleep(500);
        }
      }
    }

    @Override
    public void delete(String queue) throws Exception {
      connection.jetStreamManagement().deleteStream(queue);
    }

    @Override
    public Worker producer(String queue) {
      return () -> stream.publish(queue, BYTES);
    }

    @Override
    public Worker consumer(String queue, int prefetch) throws Exception {
      if (prefetch == 1) {
        // ConsumerContext.next would subscribe again for each message.
        JetStreamSubscription pulls =
            stream.subscribe(null, PullSubscribeOptions.fastBind(queue, CONSUMER));
        return acknowledging(() -> pulls.fetch(1, TIMEOUT).getFirst(), pulls::unsubscribe);
      }
      IterableConsumer messages =
          stream
              .getConsumerContext(queue, CONSUMER)
              .iterate(ConsumeOptions.builder().batchSize(prefetch).build());
      return acknowledging(() -> messages.nextMessage(TIMEOUT), messages);
    }

    @Override
    public AutoCloseable loop(String queue, int maxUnacknowledged, Runnable handler)
        throws Exception {
      limitUnacknowledged(queue, maxUnacknowledged);
      // With its usual 500, the client would not ask for all that the limit allows.
      ConsumeOptions batches =
          ConsumeOptions.builder().batchSize(Math.max(500, 2 * maxUnacknowledged)).build();
      return stream
          .getConsumerContext(queue, CONSUMER)
          .consume(
              batches,
              message -> {
                handler.run();
                message.ack();
              });
    }

    private static Worker acknowledging(Callable<Message> next, AutoCloseable subscription) {
      return new Worker() {
        @Override
        public void step() throws Exception {
          next.call().ackSync(TIMEOUT);
        }

        @Override
        public void close() throws Exception {
          subscription.close();
        }
      };
    }

    @Override
    public CompletableFuture<?> putAsync(String queue) {
      return stream.publishAsync(queue, BYTES);
    }
  }
}
