package io.mq.node.replica.identity;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What each side of a connection says before its first message.
 *
 * @param directory the sender's data directory
 * @param testimony what the sender knows of the receiver; empty if they have never met
 */
public record Greeting(DirectoryId directory, Optional<Testimony> testimony, Status status) {

  /** A status has fewer fields, so the length tells whether a testimony comes before it. */
  private static final int TESTIMONY_FIELDS = 6;

  private static final long JOINED = 1;
  private static final long HAS_ENTRIES = 2;
  private static final long HAS_FIRST_MEMBERS = 4;

  /** The rank shares the field of the flags, because there is no room for another. */
  private static final int RANK_SHIFT = 4;

  /**
   * How far the sender has come.
   *
   * @param start the nonce of its current start, which its directory lacks until it is admitted
   * @param rank see {@link Founding#rank}; 0 if the sender does not serve
   */
  public record Status(boolean hasJoined, long start, Founding.Claim claim, long rank) {}

  /**
   * What a node knows of a peer.
   *
   * @param sighting the peer's directory, as it is durably recorded
   * @param term a term in which the peer has acknowledged entries to this node, or zero
   * @param acknowledged the last of these entries
   */
  public record Testimony(DirectoryId.Sighting sighting, Term term, LogIndex acknowledged) {}

  /** Returns the greeting as decimal numbers with spaces between them. */
  public String encode() {
    DirectoryId.Start last = directory.sighting().start();
    List<Long> fields = new ArrayList<>();
    fields.addAll(List.of(directory.id(), last.series(), last.number()));
    fields.add((long) directory.starts().size());
    directory.starts().forEach(start -> fields.add(start.nonce()));
    testimony.ifPresent(known -> {
      DirectoryId.Start start = known.sighting().start();
      fields.addAll(List.of(known.sighting().id(), start.series(), start.number()));
      fields.addAll(List.of(start.nonce(), known.term().value(), known.acknowledged().value()));
    });
    Founding founding = status.claim().founding();
    fields.add(
        (status.hasJoined() ? JOINED : 0)
            | (status.claim().hasEntries() ? HAS_ENTRIES : 0)
            | (status.claim().hasFirstMembers() ? HAS_FIRST_MEMBERS : 0)
            | status.rank() << RANK_SHIFT);
    fields.addAll(List.of(status.start(), founding.id(), founding.data(), founding.voters()));
    return String.join(" ", fields.stream().map(String::valueOf).toList());
  }

  /** Decodes a greeting; empty if the text is none. Ignores fields that a later release adds. */
  public static Optional<Greeting> decode(String text) {
    try {
      String[] words = text.split(" ", -1);
      long[] fields = new long[words.length];
      for (int i = 0; i < words.length; i++) {
        fields[i] = Long.parseLong(words[i]);
      }
      return Optional.of(read(fields));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return Optional.empty();
    }
  }

  private static Greeting read(long[] fields) {
    List<DirectoryId.Start> starts = new ArrayList<>();
    int at = 4;
    for (long left = fields[3]; left > 0; left--) {
      starts.add(new DirectoryId.Start(fields[1], fields[2] - left + 1, fields[at++]));
    }
    DirectoryId directory = new DirectoryId(fields[0], starts);
    if (fields.length - at < TESTIMONY_FIELDS) {
      return new Greeting(directory, Optional.empty(), readStatus(fields, at));
    }
    DirectoryId.Start start = new DirectoryId.Start(fields[at + 1], fields[at + 2], fields[at + 3]);
    return new Greeting(
        directory,
        Optional.of(
            new Testimony(
                new DirectoryId.Sighting(fields[at], start),
                new Term(fields[at + 4]),
                new LogIndex(fields[at + 5]))),
        readStatus(fields, at + TESTIMONY_FIELDS));
  }

  private static Status readStatus(long[] fields, int at) {
    long flags = fields[at];
    Founding founding = new Founding(fields[at + 2], fields[at + 3], fields[at + 4]);
    Founding.Claim claim =
        new Founding.Claim(founding, (flags & HAS_ENTRIES) != 0, (flags & HAS_FIRST_MEMBERS) != 0);
    return new Status((flags & JOINED) != 0, fields[at + 1], claim, flags >>> RANK_SHIFT);
  }
}
