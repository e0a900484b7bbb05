package io.mq.ctl.os.sidecar;

import io.mq.ctl.os.point.StableText;
import io.mq.shared.id.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedSet;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The latest {@link Contact contacts} of the tests on one host. Bounded and thread-safe. */
public final class ContactLog {

  private static final int MAX_OPEN = 10_000;

  /** Of those that have ended well, and again of those that have not. */
  private static final int MAX_ENDED = 2_000;

  private static final int MAX_EXCHANGES = 100;
  private static final Pattern REQUEST = Pattern.compile("[A-Z]{3,10} /[^ ?]*");

  /**
   * The contacts since some time.
   *
   * @param isComplete false if one that was lost may have been forgotten
   * @param usesOlder whether a node has answered meanwhile on a connection that was open before
   */
  public record Report(List<Contact> contacts, boolean isComplete, boolean usesOlder) {}

  private final SequencedSet<Flow> open = new LinkedHashSet<>();
  private final Deque<Contact> served = new ArrayDeque<>();
  private final Deque<Contact> lost = new ArrayDeque<>();
  private final LongSupplier clock;
  private long forgottenMillis;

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
    private final long openedMillis = clock.getAsLong();
    private boolean isAccepted;
    private long firstAnswerMillis;
    private long lastAnswerMillis;
    private long askedMillis;
    private long closedMillis;
    private final Deque<Contact.Exchange> exchanges = new ArrayDeque<>(1);
    private OptionalInt request = OptionalInt.empty();
    private String method = "";
    private int route;

    /** The last answer, as long as it is not whole. */
    private Optional<HttpAnswer> answer = Optional.empty();

    private Flow(NodeId node) {
      this.node = node.toString();
    }

    public void accepted() {
      synchronized (ContactLog.this) {
        isAccepted = true;
      }
    }

    /** Notes data of the test. */
    public void asked() {
      synchronized (ContactLog.this) {
        askedMillis = askedMillis == 0 ? clock.getAsLong() : askedMillis;
      }
    }

    /** Takes the first bytes of a packet of the test, which may begin an HTTP request. */
    public void sent(String start) {
      Matcher line = REQUEST.matcher(start);
      synchronized (ContactLog.this) {
        if (line.lookingAt()) {
          request = OptionalInt.of(line.group().hashCode());
          route = StableText.of(line.group()).hashCode();
          method = start.substring(0, start.indexOf(' '));
          answer = Optional.empty();
        }
      }
    }

    /** Takes the bytes of a packet of the node, which are read only if HTTP's answer is due. */
    public void received(Supplier<String> data) {
      synchronized (ContactLog.this) {
        if (answer.isPresent()) {
          answer.get().add(data.get());
          Contact.Exchange begun = exchanges.removeLast();
          note(begun.answeredMillis(), begun.request());
        } else if (request.isPresent()) {
          answer = HttpAnswer.begunBy(data.get(), method);
          if (answer.isPresent()) {
            note(clock.getAsLong(), request.getAsInt());
            request = OptionalInt.empty();
          }
        }
      }
    }

    private void note(long millis, int asked) {
      if (exchanges.size() == MAX_EXCHANGES) {
        exchanges.removeFirst();
      }
      exchanges.add(new Contact.Exchange(millis, asked, route, answer.orElseThrow().status()));
      answer = answer.filter(it -> !it.isWhole());
    }

    /** Notes data of the node. */
    public void answered() {
      synchronized (ContactLog.this) {
        if (closedMillis != 0
            && askedMillis != 0
            && closedMillis - askedMillis >= Contact.GOODBYE_MILLIS) {
          return; // The test has waited for this, and has given up.
        }
        lastAnswerMillis = clock.getAsLong();
        firstAnswerMillis = firstAnswerMillis == 0 ? lastAnswerMillis : firstAnswerMillis;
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
          add(contact(how));
        }
      }
    }

    private Contact contact(Contact.End how) {
      boolean isClosed = closedMillis != 0;
      return new Contact(
          node,
          openedMillis,
          isAccepted,
          firstAnswerMillis,
          lastAnswerMillis,
          askedMillis,
          isClosed ? closedMillis : clock.getAsLong(),
          isClosed ? Contact.End.BY_TEST : how,
          List.copyOf(exchanges),
          route);
    }
  }

  /** Begins to follow a contact. */
  public synchronized Flow open(NodeId node) {
    if (open.size() == MAX_OPEN) {
      open.getFirst().end(Contact.End.OPEN);
    }
    Flow flow = new Flow(node);
    open.add(flow);
    return flow;
  }

  private void add(Contact contact) {
    Deque<Contact> ended = contact.isLost() ? lost : served;
    ended.addLast(contact);
    if (ended.size() > MAX_ENDED) {
      Contact oldest = ended.removeFirst();
      forgottenMillis =
          oldest.isLost() ? Math.max(forgottenMillis, oldest.openedMillis()) : forgottenMillis;
    }
  }

  /** Returns the contacts that were opened at that time or later. */
  public synchronized Report since(long millis) {
    return new Report(
        Stream.of(
                served.stream(),
                lost.stream(),
                open.stream().map(flow -> flow.contact(Contact.End.OPEN)))
            .flatMap(Function.identity())
            .filter(contact -> contact.openedMillis() >= millis)
            .toList(),
        forgottenMillis < millis,
        open.stream()
            .anyMatch(
                flow ->
                    flow.openedMillis < millis
                        && flow.closedMillis == 0
                        && flow.lastAnswerMillis >= millis));
  }
}
