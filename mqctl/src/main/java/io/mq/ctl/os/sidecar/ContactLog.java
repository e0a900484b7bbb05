package io.mq.ctl.os.sidecar;

import io.mq.ctl.os.point.StableText;
import io.mq.shared.id.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The latest {@link Contact contacts} of the tests on one host. Bounded and thread-safe. */
public final class ContactLog {

  private static final int MAX_OPEN = 10_000;

  private static final int MAX_ENDED = 20_000;

  /** Of all contacts together. */
  private static final int MAX_EXCHANGES = 40_000;

  private static final Pattern REQUEST = Pattern.compile("([A-Z]{3,10} /[^ ?]*)[^ ]*");
  private static final String END_OF_HEAD = "\r\n\r\n";

  /**
   * The contacts since some time.
   *
   * @param isComplete false if some contacts or exchanges have been forgotten
   * @param usesOlder whether a node has answered meanwhile on a connection that was open before
   */
  public record Report(List<Contact> contacts, boolean isComplete, boolean usesOlder) {}

  public final KeptRequests requests = new KeptRequests();

  private final SequencedSet<Flow> open = new LinkedHashSet<>();
  private final Deque<Contact> ended = new ArrayDeque<>();
  private int exchangeCount;
  private final LongSupplier clock;
  private long forgottenMillis;

  /** See {@link #cutAfter}. */
  private int requestsLeft = -1;

  public ContactLog() {
    this(System::currentTimeMillis);
  }

  /** Takes its times from a clock of milliseconds. */
  public ContactLog(LongSupplier clock) {
    this.clock = clock;
  }

  /** A contact that is being followed. What happens after its end is ignored. */
  public final class Flow {

    private final String node;
    private final int port;
    private final long openedMillis = clock.getAsLong();
    private boolean isAccepted;
    private long firstAnswerMillis;
    private long lastAnswerMillis;
    private long askedMillis;

    /** When the test last began to wait. Unlike {@link #askedMillis}, an answer leaves it set. */
    private long lastAskedMillis;

    private long closedMillis;
    private final Deque<Contact.Exchange> exchanges = new ArrayDeque<>(1);
    private int answers;
    private long requestMillis;
    private int request;
    private Words requestWords = new Words();
    private String method = "";
    private int route;
    private String head = "";
    private boolean isInHead;
    private boolean isAnswerDue;

    /** The answer to the last request. */
    private Optional<HttpAnswer> answer = Optional.empty();

    private Flow(NodeId node, int port) {
      this.port = port;
      this.node = node.toString();
    }

    public void accepted() {
      synchronized (ContactLog.this) {
        isAccepted = true;
      }
    }

    /**
     * Notes data of the test. If this returns false, the caller must reset the connection instead
     * of passing the data on.
     */
    public boolean asked() {
      synchronized (ContactLog.this) {
        if (askedMillis != 0) {
          return true;
        }
        askedMillis = clock.getAsLong();
        lastAskedMillis = askedMillis;
        boolean passes = requestsLeft != 0;
        requestsLeft -= requestsLeft > 0 ? 1 : 0;
        return passes;
      }
    }

    /** Takes a piece of data of the test. It is not read once the node has spoken no HTTP. */
    public void sent(Supplier<String> bytes) {
      synchronized (ContactLog.this) {
        if (route == 0 && lastAnswerMillis != 0) {
          return;
        }
        String data = bytes.get();
        Matcher line = REQUEST.matcher(data);
        if (line.lookingAt()) {
          request = line.group().hashCode();
          requestWords = new Words();
          requestWords.add(line.group() + " ");
          route = StableText.of(line.group(1)).hashCode();
          method = data.substring(0, data.indexOf(' '));
          requestMillis = clock.getAsLong();
          head = "";
          isInHead = true;
          isAnswerDue = true;
          answer = Optional.empty();
        }
        if (isInHead && method.equals("GET") && head.length() < KeptRequests.MAX_HEAD) {
          head += data;
          if (head.indexOf(END_OF_HEAD) == head.length() - END_OF_HEAD.length()) {
            requests.add(node, port, request, head);
            head = "";
          }
        }
        // Headers differ from one attempt to the next, with their dates and trace ids.
        int end = isInHead ? data.indexOf(END_OF_HEAD) : 0;
        if (isAnswerDue && end >= 0) {
          String body = isInHead ? data.substring(end + END_OF_HEAD.length()) : data;
          request = hash(request, body);
          requestWords.add(body);
          isInHead = false;
        }
      }
    }

    /** Takes a piece of data of the node, which is read only after an HTTP request. */
    public void received(Supplier<String> data) {
      synchronized (ContactLog.this) {
        if (hasGivenUp()) {
          return;
        }
        if (answer.isPresent() && !exchanges.isEmpty()) {
          answer.get().add(data.get());
          exchanges.removeLast();
          note(answer.get());
        } else if (isAnswerDue && open.contains(this)) {
          answer = HttpAnswer.begunBy(data.get(), method);
          if (answer.isPresent()) {
            isAnswerDue = false;
            note(answer.get());
            exchangeCount++;
            forgetOldest();
          }
        }
      }
    }

    private void note(HttpAnswer known) {
      exchanges.add(
          new Contact.Exchange(
              clock.getAsLong(),
              request,
              route,
              known.status(),
              known.bodyHash(),
              known.words(requestWords),
              requestMillis,
              method));
    }

    /** Returns true if the test has waited and then left, so that it reads no further data. */
    private boolean hasGivenUp() {
      return closedMillis != 0
          && lastAskedMillis != 0
          && closedMillis - lastAskedMillis >= Contact.GOODBYE_MILLIS;
    }

    /** Notes data of the node. */
    public void answered() {
      synchronized (ContactLog.this) {
        if (hasGivenUp()) {
          return;
        }
        lastAnswerMillis = clock.getAsLong();
        firstAnswerMillis = firstAnswerMillis == 0 ? lastAnswerMillis : firstAnswerMillis;
        answers += askedMillis == 0 ? 0 : 1;
        askedMillis = 0;
      }
    }

    /**
     * Notes that the test sends no more. If it does so right after a request, it may still read the
     * answer.
     */
    public void closedByTest() {
      synchronized (ContactLog.this) {
        closedMillis = closedMillis == 0 ? clock.getAsLong() : closedMillis;
      }
    }

    public void end(Contact.End how) {
      synchronized (ContactLog.this) {
        if (open.remove(this)) {
          ended.addLast(contact(how));
          exchanges.clear();
          forgetOldest();
        }
      }
    }

    private Contact contact(Contact.End how) {
      boolean isClosed = closedMillis != 0;
      long endedMillis = isClosed ? closedMillis : clock.getAsLong();
      Contact.End end = isClosed ? Contact.End.BY_TEST : how;
      return new Contact(
          node,
          openedMillis,
          isAccepted,
          firstAnswerMillis,
          lastAnswerMillis,
          askedMillis,
          endedMillis,
          end,
          exchangesAt(endedMillis, end),
          route,
          request,
          answers);
    }

    /** The test has waited for the rest of an incomplete answer until the contact ended. */
    private List<Contact.Exchange> exchangesAt(long endedMillis, Contact.End end) {
      if (exchanges.isEmpty() || answer.isEmpty() || answer.get().hasEnded()) {
        return List.copyOf(exchanges);
      }
      List<Contact.Exchange> all = new ArrayList<>(exchanges);
      Contact.Exchange last = all.removeLast();
      boolean isCutShort =
          switch (end) {
            case BY_NODE -> false;
            case BROKEN -> true;
            // A test that has read all it needs may close a moment before the node does.
            case BY_TEST, OPEN, UNSEEN ->
                endedMillis - last.answeredMillis() >= Contact.GOODBYE_MILLIS;
          };
      all.add(
          last.ended(
              Math.max(endedMillis, last.answeredMillis()),
              isCutShort ? Contact.Exchange.CUT_SHORT : last.status()));
      return List.copyOf(all);
    }
  }

  /** Cuts the tests off after so many further requests; a negative number ends that. */
  public synchronized void cutAfter(int count) {
    requestsLeft = count;
  }

  /** Begins to follow a contact. */
  public synchronized Flow open(NodeId node, int port) {
    if (open.size() == MAX_OPEN) {
      open.getFirst().end(Contact.End.OPEN);
    }
    Flow flow = new Flow(node, port);
    open.add(flow);
    return flow;
  }

  private void forgetOldest() {
    while (ended.size() > MAX_ENDED || (exchangeCount > MAX_EXCHANGES && !ended.isEmpty())) {
      Contact oldest = ended.removeFirst();
      exchangeCount -= oldest.exchanges().size();
      forgottenMillis = Math.max(forgottenMillis, oldest.openedMillis());
    }
    if (exchangeCount > MAX_EXCHANGES) {
      Flow longest = Collections.max(open, Comparator.comparingInt(it -> it.exchanges.size()));
      longest.exchanges.removeFirst();
      exchangeCount--;
      forgottenMillis = Math.max(forgottenMillis, longest.openedMillis);
    }
  }

  /** Continues a hash, which does not depend on how the data is cut into packets. */
  static int hash(int start, String data) {
    int hash = start;
    for (int i = 0; i < data.length(); i++) {
      hash = 31 * hash + data.charAt(i);
    }
    return hash;
  }

  /** Returns the contacts that were opened at that time or later. */
  public synchronized Report since(long millis) {
    return new Report(
        Stream.concat(ended.stream(), open.stream().map(flow -> flow.contact(Contact.End.OPEN)))
            .filter(contact -> contact.openedMillis() >= millis)
            .toList(),
        forgottenMillis < millis,
        open.stream()
            .anyMatch(flow ->
                flow.openedMillis < millis
                    && flow.closedMillis == 0
                    && flow.lastAnswerMillis >= millis));
  }
}
