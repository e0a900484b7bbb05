package io.mq.ctl.config;

import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what a word of a command means if the folder of the cluster file has an entry of that
 * name. Nodes run in their data folders, where they would not find {@code node.py}; but {@code
 * --dir data} must never lead to the user's own data.
 *
 * <p>So only code is used where it lies. Another file may be a configuration as well as a store,
 * and each node gets a copy, which is right for the one and harmless for the other. A folder, or a
 * file that is named like a store, is left alone.
 */
final class RelativeWords {

  private static final Pattern CODE =
      Pattern.compile(
          ".*\\.(py[cz]?|[cm]?[jt]s|rb|ru|pl|php|lua|tcl|(ba|z)?sh|[jw]ar|java|kts|groovy|scala|clj"
              + "|go|exs?|erl|escript|hs|ml|jl|dart|swift|cr|nim|zig|rkt|R|wasm|dll|so|[cf]sproj)"
              + "|pom\\.xml|Makefile");

  /**
   * The ends of command lines after which the next word is code, whatever its name. An option
   * counts only for its own tool, and a program of the user may well be called {@code node}.
   */
  private static final Pattern BEFORE_CODE =
      Pattern.compile(
          Stream.of(
                  "((/usr(/local)?)?/bin/)?node",
                  "(\\S*/)?(python[0-9.]*|pypy[0-9.]*|ruby|perl|php|lua|(ba|da|z)?sh)("
                      + " -[uBOeEx]+)*",
                  "(\\S*/)?(go|deno|bun) run( -\\S+)*",
                  "(\\S*/)?java( .*)? (-cp|-classpath|--class-path|--module-path|-jar)",
                  "(\\S*/)?(cargo( .*)? --manifest-path|(dotnet|uv)( .*)? --project)",
                  "(\\S*/)?(make -C|npm( .*)? --prefix|uvicorn( .*)? --app-dir)",
                  "(\\S*/)?(erl( .*)? -pa|(ruby|perl) -I)")
              .collect(Collectors.joining("|", "(?s)(.* )?(", ")")));

  /** A node that starts with the user's records would answer with values that no client wrote. */
  private static final Pattern STORE =
      Pattern.compile(
          "(?i).*\\.(db|sqlite3?|[lmr]db|aof|wal|log|dat|data|journal|snap|state|pid|lock|out)");

  /** mqctl writes a file of this name to each data folder. */
  private static final String RESERVED = "config.json";

  private final Path folder;
  private final Description original;
  private final Consumer<String> warnings;
  private final Map<String, String> copies;

  private RelativeWords(Description original, Path folder, Consumer<String> warnings) {
    this.original = original;
    this.folder = folder.toAbsolutePath().normalize();
    this.warnings = warnings;
    copies = new LinkedHashMap<>(original.get(Fields.COPIES));
  }

  /** Resolves the words of all commands, for a file in {@code folder}. */
  static Description resolve(Description description, Path folder, Consumer<String> warnings) {
    return new RelativeWords(description, folder, warnings).resolve();
  }

  private Description resolve() {
    Description result = original;
    for (Field<List<String>> field :
        List.of(
            Fields.COMMAND,
            Fields.CLIENT,
            Fields.READY,
            Fields.LEADER,
            Fields.SETUP,
            Fields.VERSION)) {
      result = result.withOptional(field, original.find(field).map(words -> resolve(field, words)));
    }
    Map<NodeId, NodeExtras> nodes = new TreeMap<>(original.get(Fields.PER_NODE));
    nodes.replaceAll(
        (_, node) -> new NodeExtras(node.names(), resolve(Fields.COMMAND, node.command())));
    return result
        .with(Fields.PER_NODE, Collections.unmodifiableMap(nodes))
        .withOptional(
            Fields.MEMBERS,
            original
                .find(Fields.MEMBERS)
                .map(members -> members.map(words -> resolve(Fields.MEMBERS, words))))
        .with(Fields.COPIES, Collections.unmodifiableMap(copies));
  }

  private List<String> resolve(Field<?> field, List<String> command) {
    List<String> words = new ArrayList<>();
    for (String word : command) {
      words.add(resolve(field, command.subList(0, words.size()), word));
    }
    return List.copyOf(words);
  }

  private String resolve(Field<?> field, List<String> before, String word) {
    Path file = folder.resolve(word).normalize();
    boolean isOnPath = before.isEmpty() && !word.contains("/");
    if (isOnPath || word.matches("(?s)|/.*|.*\\{.*") || !Files.exists(file)) {
      return word;
    }
    if (before.isEmpty()
        || BEFORE_CODE.matcher(String.join(" ", before)).matches()
        || isCode(file)) {
      return file.toString();
    }
    boolean isInput = Files.isRegularFile(file) && !STORE.matcher(word).matches();
    if (field.equals(Fields.CLIENT) && isInput) {
      return file.toString(); // A client has no data folder, and no fault is meant for its files.
    }
    if (field.equals(Fields.COMMAND) && isExplained(word)) {
      return word;
    }
    if (isInput) {
      warnings.accept(
          "%s: each node gets a copy of %s; write {folder}/%s to use the file itself."
              .formatted(field, file, word));
      return "{data}/" + copy(file);
    }
    warnings.accept(
        "%s: \"%s\" does not mean %s; write {folder}/%2$s for that, or {data}/%2$s for a node's own."
            .formatted(field, word, file));
    return word;
  }

  /** Returns true if the cluster file itself says where a node finds this name. */
  private boolean isExplained(String word) {
    return original.get(Fields.FILES).containsKey(word)
        || original.get(Fields.COPIES).containsKey(word)
        || original
            .find(Fields.CWD)
            .filter(cwd -> folder.resolve(cwd).normalize().equals(folder))
            .isPresent();
  }

  /** Returns the name that the copy of a file has in each data folder. */
  private String copy(Path file) {
    String name = (file.startsWith(folder) ? folder.relativize(file) : file.getFileName()) + "";
    while (name.equals(RESERVED)
        || original.get(Fields.FILES).containsKey(name)
        || !copies.computeIfAbsent(name, _ -> file.toString()).equals(file.toString())) {
      name = "copy-" + name;
    }
    return name;
  }

  /** Ignores the permission to execute, which all files have on some file systems. */
  private static boolean isCode(Path file) {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      String start = new String(in.readNBytes(4), StandardCharsets.ISO_8859_1);
      return CODE.matcher(file.getFileName().toString()).matches()
          || start.startsWith("#!")
          || List.of("\177ELF", "\317\372\355\376").contains(start); // The second is Mach-O.
    } catch (IOException e) {
      return false;
    }
  }
}
