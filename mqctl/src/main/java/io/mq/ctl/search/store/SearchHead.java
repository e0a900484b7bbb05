package io.mq.ctl.search.store;

import io.mq.ctl.search.model.Shard;
import io.mq.shared.files.AtomicFile;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file {@code progress.json}, which says whether a search can be continued. It names the log
 * that belongs to its inputs, so one rename changes both.
 *
 * @param format 1 if the file has none. {@link OldSearch} converts those below {@link #FORMAT}
 * @param salt of the inputs; releases up to 0.7 had none
 * @param end present once the search is closed
 * @param trials the name of the {@link TrialLog}, in the folder of the search
 * @param isMerged whether {@code chaos check} has made it from shards, and nothing has run since
 */
public record SearchHead(
    long format,
    Inputs inputs,
    Optional<String> salt,
    Optional<SearchFolder.End> end,
    String trials,
    Shard shard,
    boolean isMerged) {

  static final int FORMAT = 5;

  private static final String LOG_NAME = "trials(-[0-9]+)?[.]jsonl";

  /** Returns the head of a search that is not closed. */
  static SearchHead of(Inputs inputs, String salt, String trials, Shard shard) {
    return new SearchHead(
        FORMAT, inputs, Optional.of(salt), Optional.empty(), trials, shard, false);
  }

  /** Returns that of a folder; empty if it is missing or damaged. */
  static Optional<SearchHead> read(Path folder) {
    try {
      JsonObject json = Json.parse(Files.readString(folder.resolve(SearchFolder.STATE)));
      return Optional.of(
          new SearchHead(
              json.number("format", 1),
              json.object("inputs").as(Inputs.class),
              Optional.ofNullable(json.text("salt", null)),
              json.optional("end", SearchFolder.End.class),
              json.text("trials", ""),
              json.optional("shard", Shard.class).orElse(Shard.WHOLE),
              json.truth("isMerged", false)));
    } catch (IOException e) {
      return Optional.empty(); // It stays as it is.
    }
  }

  /** Returns true if the file itself has the conclusions, as up to release 0.12.0. */
  boolean isOld() {
    return format < FORMAT;
  }

  /**
   * Returns the log in the folder of its search.
   *
   * @throws IOException if this release cannot read it
   */
  TrialLog log(Path search) throws IOException {
    if (format != FORMAT || !trials.matches(LOG_NAME)) {
      throw new IOException("its " + SearchFolder.STATE + " is damaged, or of a later release");
    }
    return new TrialLog(search.resolve(trials));
  }

  SearchHead ended(Optional<SearchFolder.End> how) {
    return new SearchHead(format, inputs, salt, how, trials, shard, isMerged);
  }

  void write(Path folder) throws IOException {
    try (AtomicFile file = AtomicFile.replacing(folder.resolve(SearchFolder.STATE))) {
      Files.writeString(file.draft(), Json.write(Json.fields(this)));
      file.commitWithoutSync();
    }
  }
}
