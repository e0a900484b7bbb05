package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageNotInflightException;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/**
 * Clients of a queue with AWS SDKs as they come, and what they have done: those here use the SDK
 * for Java, programs others. Every 50th message is a dead letter: consumers always refuse it.
 */
final class SqsClients {

  private static final int GROUPS = 3;
  private static final int DEAD_LETTERS = 50;

  /** Consumers of these messages ask for more time. */
  private static final int SLOW = 10;

  private final SqsClient sqs;
  private final String queue;
  private final String dead;
  private volatile boolean sending = true;
  private volatile boolean consuming = true;
  private final List<Thread> senders = new ArrayList<>();
  private final List<Thread> consumers = new ArrayList<>();
  private final List<Process> programs = new ArrayList<>();

  /** The bodies of all messages whose sending was acknowledged. */
  private final Set<String> sent = ConcurrentHashMap.newKeySet();

  /** How often each message was processed, or received as a dead letter. */
  private final Map<String, Integer> processed = new ConcurrentHashMap<>();

  private final Map<String, Integer> buried = new ConcurrentHashMap<>();

  /** Last number of each sender and group, and what came out of order. */
  private final Map<String, Integer> last = new ConcurrentHashMap<>();

  private final Set<String> outOfOrder = ConcurrentHashMap.newKeySet();
  private final Set<String> failures = ConcurrentHashMap.newKeySet();
  private final AtomicInteger stoppedPrograms = new AtomicInteger();

  /** Creates clients; {@code dead} gets the dead letters, and is null if there are none. */
  SqsClients(SqsClient sqs, String queue, String dead) {
    this.sqs = sqs;
    this.queue = queue;
    this.dead = dead;
  }

  /** An SDK client with its default settings. */
  static SqsClient client(String endpoint) {
    return SqsClient.builder()
        .endpointOverride(URI.create(endpoint))
        .region(Region.US_EAST_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create("any", "secret")))
        .httpClientBuilder(UrlConnectionHttpClient.builder())
        .build();
  }

  void start(int count) {
    for (int number = 1; number <= count; number++) {
      String name = "java" + number;
      senders.add(Thread.ofVirtual().start(() -> send(name)));
      consumers.add(Thread.ofVirtual().start(() -> consume(queue, this::process)));
    }
    if (dead != null) {
      consumers.add(Thread.ofVirtual().start(() -> consume(dead, this::bury)));
    }
  }

  /** Starts a program that prints an event and the message per line. */
  void start(ProcessBuilder program) throws IOException {
    Process process = program.redirectErrorStream(true).start();
    programs.add(process);
    consumers.add(Thread.ofVirtual().start(() -> read(process)));
  }

  private void read(Process program) {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(program.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String body = line.substring(line.indexOf(' ') + 1);
        switch (line.substring(0, Math.max(0, line.indexOf(' ')))) {
          case "sent" -> sent.add(body);
          case "processed" -> noteProcessed(body);
          case "buried" -> buried.merge(body, 1, Integer::sum);
          case "stopped" -> stoppedPrograms.incrementAndGet();
          default -> failures.add(line);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void send(String name) {
    for (int number = 1; sending; number++) {
      String body = name + " " + number;
      String group = name + "-" + number % GROUPS;
      String id = name + "-" + number;
      try {
        if (queue.endsWith(".fifo")) {
          sqs.sendMessage(message ->
              message
                  .queueUrl(queue)
                  .messageBody(body)
                  .messageGroupId(group)
                  .messageDeduplicationId(id));
        } else if (number % 2 == 0) {
          sqs.sendMessage(message -> message.queueUrl(queue).messageBody(body));
        } else {
          SendMessageBatchRequestEntry entry =
              SendMessageBatchRequestEntry.builder().id(id).messageBody(body).build();
          sqs.sendMessageBatch(batch -> batch.queueUrl(queue).entries(entry));
        }
        sent.add(body);
      } catch (RuntimeException e) {
        failures.add(e.toString());
      }
    }
  }

  private interface Handler {
    void handle(List<Message> messages);
  }

  private void consume(String url, Handler handler) {
    while (consuming) {
      try {
        handler.handle(
            sqs.receiveMessage(
                    receive -> receive.queueUrl(url).maxNumberOfMessages(10).waitTimeSeconds(1))
                .messages());
      } catch (RuntimeException e) {
        failures.add(e.toString());
      }
    }
  }

  private void process(List<Message> messages) {
    List<DeleteMessageBatchRequestEntry> done = new ArrayList<>();
    for (Message message : messages) {
      int number = number(message.body());
      if (isDeadLetter(message.body())) {
        try {
          changeVisibility(message, 0);
        } catch (MessageNotInflightException e) {
          // An earlier attempt has returned the message, but its response was lost.
        }
        continue;
      }
      if (number % SLOW == 1) {
        changeVisibility(message, 60);
      }
      noteProcessed(message.body());
      if (number % 2 == 0) {
        sqs.deleteMessage(delete -> delete.queueUrl(queue).receiptHandle(message.receiptHandle()));
      } else {
        done.add(
            DeleteMessageBatchRequestEntry.builder()
                .id(message.messageId())
                .receiptHandle(message.receiptHandle())
                .build());
      }
    }
    if (!done.isEmpty()) {
      sqs.deleteMessageBatch(delete -> delete.queueUrl(queue).entries(done));
    }
  }

  private void changeVisibility(Message message, int seconds) {
    sqs.changeMessageVisibility(change ->
        change.queueUrl(queue).receiptHandle(message.receiptHandle()).visibilityTimeout(seconds));
  }

  private void bury(List<Message> messages) {
    for (Message message : messages) {
      buried.merge(message.body(), 1, Integer::sum);
      sqs.deleteMessage(delete -> delete.queueUrl(dead).receiptHandle(message.receiptHandle()));
    }
  }

  private boolean isDeadLetter(String body) {
    return dead != null && number(body) % DEAD_LETTERS == 0;
  }

  private static int number(String body) {
    return Integer.parseInt(body.substring(body.indexOf(' ') + 1));
  }

  private void noteProcessed(String body) {
    processed.merge(body, 1, Integer::sum);
    String group = body.substring(0, body.indexOf(' ')) + "-" + number(body) % GROUPS;
    Integer before = last.put(group, number(body));
    if (before != null && before >= number(body)) {
      outOfOrder.add(body + " after " + before);
    }
  }

  int sentCount() {
    return sent.size();
  }

  /** Returns true if the SDK for Java and every program have sent a message. */
  boolean haveAllSent() {
    return sent.stream().map(SqsClients::sdk).distinct().count() > programs.size();
  }

  /** Returns the totals of each SDK. */
  String summary() {
    return sent.stream()
        .map(SqsClients::sdk)
        .distinct()
        .sorted()
        .map(sdk ->
            "%s: %d sent, %d dead letters, %d lost, %d processed twice"
                .formatted(
                    sdk,
                    count(sent, sdk),
                    count(buried.keySet(), sdk),
                    count(missing(), sdk),
                    count(processedTwice(), sdk)))
        .collect(Collectors.joining("; "));
  }

  private static long count(Collection<String> bodies, String sdk) {
    return bodies.stream().filter(body -> sdk(body).equals(sdk)).count();
  }

  /** Returns the SDK that has sent a message. */
  private static String sdk(String body) {
    return body.split("[0-9]")[0];
  }

  /** Stops the senders, and the consumers when the queues are empty. */
  void finish(Duration most) throws Exception {
    sending = false;
    for (Process program : programs) {
      program.getOutputStream().close();
    }
    for (Thread sender : senders) {
      sender.join();
    }
    try {
      waitFor("the senders").atMost(most).until(() -> stoppedPrograms.get() == programs.size());
      waitFor("empty queues")
          .atMost(most)
          .until(() -> isEmpty(queue) && (dead == null || isEmpty(dead)));
    } finally {
      stop();
    }
  }

  private boolean isEmpty(String url) {
    return sqs
        .getQueueAttributes(get ->
            get.queueUrl(url)
                .attributeNames(
                    QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES,
                    QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_NOT_VISIBLE))
        .attributes()
        .values()
        .stream()
        .allMatch("0"::equals);
  }

  /** Returns the messages that were sent, and neither processed nor received as dead letters. */
  Set<String> missing() {
    Set<String> missing = new HashSet<>(sent);
    missing.removeIf(
        body -> isDeadLetter(body) ? buried.containsKey(body) : processed.containsKey(body));
    return missing;
  }

  /** Returns the messages that were processed or received as dead letters more than once. */
  List<String> processedTwice() {
    List<String> twice = new ArrayList<>();
    for (Map<String, Integer> counts : List.of(processed, buried)) {
      counts.forEach((body, count) -> {
        if (count > 1) {
          twice.add(body);
        }
      });
    }
    return twice;
  }

  Set<String> outOfOrder() {
    return outOfOrder;
  }

  /** Returns the exceptions that the SDKs have thrown. */
  Set<String> failures() {
    return failures;
  }

  /** Stops all clients. */
  void stop() throws InterruptedException {
    sending = false;
    consuming = false;
    // Unlike the process, its handle leaves the last lines of output readable.
    programs.forEach(program -> program.toHandle().destroyForcibly());
    for (Thread consumer : consumers) {
      consumer.join();
    }
  }
}
