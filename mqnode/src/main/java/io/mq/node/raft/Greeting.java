package io.mq.node.raft;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What each side of a connection says before its first message.
 *
 * @param storage the sender's data directory
 * @param testimony what the sender knows of the receiver; empty if they have never met
 */
public record Greeting(Storage storage, Optional<Testimony> testimony) {

  private static final int TESTIMONY_FIELDS = 6;

  /**
   * What a node knows of a peer.
   *
   * @param sighting the peer's directory, as it is durably recorded
   * @param term a term in which the peer has acknowledged entries to this node, or zero
   * @param acknowledged the last of these entries
   */
  public record Testimony(Storage.Sighting sighting, Term term, LogIndex acknowledged) {}

  /** Returns the greeting as decimal numbers with spaces between them. */
  public String encode() {
    Storage.Start last = storage.sighting().start();
    List<Long> fields = new ArrayList<>();
    fields.addAll(List.of(storage.id(), last.series(), last.number()));
    fields.add((long) storage.starts().size());
    storage.starts().forEach(start -> fields.add(start.nonce()));
    testimony.ifPresent(
        known -> {
          Storage.Start start = known.sighting().start();
          fields.addAll(List.of(known.sighting().id(), start.series(), start.number()));
          fields.addAll(List.of(start.nonce(), known.term().value(), known.acknowledged().value()));
        });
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
    List<Storage.Start> starts = new ArrayList<>();
    int at = 4;
    for (long left = fields[3]; left > 0; left--) {
      starts.add(new Storage.Start(fields[1], fields[2] - left + 1, fields[at++]));
    }
    Storage storage = new Storage(fields[0], starts);
    if (fields.length - at < TESTIMONY_FIELDS) {
      return new Greeting(storage, Optional.empty());
    }
    Storage.Start start = new Storage.Start(fields[at + 1], fields[at + 2], fields[at + 3]);
    return new Greeting(
        storage,
        Optional.of(
            new Testimony(
                new Storage.Sighting(fields[at], start),
                new Term(fields[at + 4]),
                new LogIndex(fields[at + 5]))));
  }
}
