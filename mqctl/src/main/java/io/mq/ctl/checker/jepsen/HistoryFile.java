package io.mq.ctl.checker.jepsen;

import io.mq.ctl.checker.workload.Options;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.shared.history.Entries;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryFormatException;
import io.mq.shared.history.HistoryReader;
import io.mq.shared.history.JsonEntries;
import io.mq.shared.history.Operation;
import io.mq.shared.text.UserText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Reads a history, whose first bytes tell its format. */
public final class HistoryFile {

  private static final int HEAD_BYTES = 64 << 10;

  /** An array of objects, or a line with a type but without the fields of our own format. */
  private static final Pattern JSON =
      Pattern.compile(
          "\\s*(\\[\\s*\\{\\s*\"|\\{(?=\\s*\")(?!.*\"(history|op)\"\\s*:).*\"type\"\\s*:)");

  private static final Pattern EDN = Pattern.compile("\\s*([;#(\\[]|\\{[\\s,]*:)");
  private static final Pattern LOG = Pattern.compile("\\bjepsen\\.(core|util|cli)\\b");

  private static final int BYTES_PER_VALUE = 32;

  private final Path file;
  private final Optional<String> workload;
  private final Map<String, String> options;

  private HistoryFile(Path file, Optional<String> workload, Map<String, String> options) {
    this.file = file;
    this.workload = workload;
    this.options = options;
  }

  /**
   * Reads a file.
   *
   * @param workload replaces the one that the file names or shows
   * @param options replace those of the file
   * @throws HistoryFormatException if it is invalid, or its workload is unclear
   */
  public static History read(Path file, Optional<String> workload, Map<String, String> options)
      throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new HistoryFile(file, workload, options).read(UserText.unmarked(in));
    }
  }

  private History read(InputStream rest) throws IOException {
    byte[] bytes = rest.readNBytes(HEAD_BYTES);
    String head = new String(bytes, StandardCharsets.UTF_8);
    if (head.isBlank() && bytes.length < HEAD_BYTES) {
      throw new HistoryFormatException(file + ": the file is empty");
    }
    InputStream in = new SequenceInputStream(new ByteArrayInputStream(bytes), rest);
    if (JSON.matcher(head).lookingAt()) {
      return translate(new JsonEntries(in));
    }
    Text text = new Text(in);
    if (EDN.matcher(head).lookingAt()) {
      return translate(new EdnEntries(text));
    }
    if (!head.stripLeading().startsWith("{")
        && (LogEntries.OPERATION.matcher(head).find() || LOG.matcher(head).find())) {
      return translate(new LogEntries(text));
    }
    try (HistoryReader reader = new HistoryReader(in, file.toString())) {
      History.Header own = reader.header();
      History.Header header =
          new History.Header(
              own.version(),
              workload.orElse(own.workload()),
              own.seed(),
              own.clock(),
              overlay(own.options()));
      History history = reader.readAll(Workloads.compactStore(header));
      return new History(header, history.operations(), history.faults(), history.truncated());
    }
  }

  private Map<String, String> overlay(Map<?, ?> recorded) {
    Map<String, String> all = new LinkedHashMap<>();
    recorded.forEach((name, value) -> all.put("" + name, "" + value));
    all.putAll(options);
    return all;
  }

  /** Keeps all entries for a survey, unless they are transactions, which may come in millions. */
  private History translate(Entries entries) throws IOException {
    Optional<Entry> current = Optional.empty();
    try {
      Survey survey = new Survey();
      List<Entry> surveyed = new ArrayList<>();
      long bytes = 0;
      Optional<Entry> next = next(entries);
      for (; next.isPresent() && !isStreamed(survey); next = next(entries)) {
        surveyed.add(next.get());
        if (!next.get().isFault()) {
          var _ = next.get().type(); // Rejects a wrong one while its line is known.
          survey.add(next.get());
        }
        bytes = count(bytes, next.get());
      }
      History.Header header = header(surveyed, survey);
      Optional<List<Operation>> store = Workloads.compactStore(header);
      HistoryBuilder builder = new HistoryBuilder(header, store.orElseGet(ArrayList::new));
      Translation translation = new Translation(header, survey, builder);
      for (Entry entry : surveyed) {
        current = Optional.of(entry);
        translation.accept(entry);
      }
      current = Optional.empty();
      for (; next.isPresent(); next = next(entries)) {
        bytes = next.get().isFault() ? count(bytes, next.get()) : bytes;
        translation.accept(next.get());
      }
      return builder.finish(entries.truncated());
    } catch (IllegalArgumentException e) {
      long line = current.map(Entry::line).orElseGet(entries::line);
      throw new HistoryFormatException(file + ":" + line + ": " + e.getMessage(), e);
    }
  }

  private boolean isStreamed(Survey survey) {
    return workload
        .map(name -> name.startsWith("txn-") && !survey.isEmpty())
        .orElseGet(() -> survey.transactions().isPresent());
  }

  private static Optional<Entry> next(Entries entries) throws IOException {
    return entries.next().map(fields -> new Entry(fields, entries.line()));
  }

  private History.Header header(List<Entry> entries, Survey survey) throws HistoryFormatException {
    // What chaos export adds to the first entry.
    Map<?, ?> first = entries.isEmpty() ? Map.of() : entries.getFirst().fields();
    Map<String, String> all =
        overlay(first.get("options") instanceof Map<?, ?> map ? map : Map.of());
    String name;
    try {
      name =
          workload.orElseGet(() ->
              first.get("workload") instanceof String own ? own : Recognition.workload(survey));
    } catch (IllegalArgumentException e) {
      throw new HistoryFormatException(file + ": " + e.getMessage(), e);
    }
    if (!first.containsKey("workload")) {
      all.putAll(Workloads.named(name).impliedOptions());
      if (!survey.isOurs()) {
        all.put(Options.JEPSEN, "true");
      }
    }
    if (name.endsWith("-counter") && all.containsKey(Options.JEPSEN) && survey.marksFinalReads()) {
      all.putIfAbsent(Options.LINEARIZABLE, "false"); // As in Maelstrom, only they must be current.
    }
    if (name.startsWith("txn-") && survey.beginsWithCompletion()) {
      all.put(Options.COMPLETIONS_ONLY, "true");
    }
    return new History.Header(History.Header.VERSION, name, OptionalLong.empty(), "ns", all);
  }

  private static long count(long bytes, Entry entry) {
    long sum = bytes + size(entry.fields());
    long max = Runtime.getRuntime().maxMemory() / 2;
    if (sum > max) {
      throw new IllegalArgumentException(
          "too large: the history needs more than %d MiB of memory; raise the heap with MQ_JAVA_OPTS=-XmxSIZE"
              .formatted(max >> 20));
    }
    return sum;
  }

  private static long size(Object value) {
    return BYTES_PER_VALUE
        + switch (value) {
          case String text -> text.length();
          case List<?> list -> list.stream().mapToLong(HistoryFile::size).sum();
          case Map<?, ?> map ->
              map.values().stream().mapToLong(each -> 2 * BYTES_PER_VALUE + size(each)).sum();
          case null, default -> 0;
        };
  }
}
