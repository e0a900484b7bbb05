package io.mq.ctl.cluster.config;

import io.mq.ctl.cluster.config.CopyNames.Placement;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what a word of a command means if the folder of the cluster file has an entry of that
 * name. Nodes run in their data folders, where they would not find {@code node.py}; but {@code
 * --dir data} must never lead to the user's own data.
 *
 * <p>So only code is used where it lies. Of all else, each node gets a copy, which is right for
 * what it reads and harmless for what it writes. Only what is plainly the store of nodes that keep
 * data is left alone, because they must not start with the user's records.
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

  /** The usual names of a program's own files and folders. */
  private static final Pattern STORE =
      Pattern.compile(
          "(?i).*\\.(db|sqlite3?|[lmr]db|aof|wal|log|dat|data|journal|snap|state|out)"
              + "|(.*[._-])?(data|db|store|storage|state|wal|logs?|te?mp|run|var)([._-]?[0-9]+)?");

  /** The options that name a store, whatever it is called. */
  private static final Pattern BEFORE_STORE =
      Pattern.compile(
          "(?i)--?(.*[._-])?((data|db|wal|log|state|journal)[._-]?(dir|directory|path)"
              + "|stor(e|age).*)");

  /** The options that may name one, and do so if it is called like one. */
  private static final Pattern BEFORE_ANY =
      Pattern.compile("(?i)-[bdf]|--?(dir|path|file|data|db|database|wal|log|state|journal)");

  /** No program reads these as input, and an old one may keep it from starting. */
  private static final Pattern LEFTOVER = Pattern.compile("(?i).*\\.(pid|lock)");

  private final Path folder;
  private final Description original;
  private final Consumer<String> warnings;
  private final CopyNames copies;
  private final Set<Path> stores = new HashSet<>();

  private RelativeWords(Description original, Path folder, Consumer<String> warnings) {
    this.original = original;
    this.folder = folder.toAbsolutePath().normalize();
    this.warnings = warnings;
    copies = new CopyNames(original, this.folder);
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
    nodes.replaceAll((_, node) ->
        node.with(resolve(Fields.COMMAND, node.command()), resolve(Fields.READY, node.ready())));
    result =
        result
            .with(Fields.PER_NODE, Collections.unmodifiableMap(nodes))
            .withOptional(
                Fields.MEMBERS,
                original
                    .find(Fields.MEMBERS)
                    .map(members -> members.map(words -> resolve(Fields.MEMBERS, words))));
    return copies.addTo(result);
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
    boolean isSettings = Files.isRegularFile(file) && !isNamedLikeStore(file);
    if (field.equals(Fields.CLIENT) && isSettings) {
      return file.toString(); // No fault is meant for the files of a client.
    }
    boolean isOfNode = field.equals(Fields.COMMAND);
    if (isOfNode && isExplained(word)) {
      return word;
    }
    if (isStore(file, before.getLast())) {
      stores.add(file);
      warn(
          field,
          "\"%s\" does not mean %s; write {folder}/%1$s for that, or {data}/%1$s for a node's own",
          word,
          file);
      return word;
    }
    try {
      if (file.getParent() == null || FileTree.of(file, List.of()).isEmpty()) {
        return inPlace(field, word, file);
      }
      String name = isSettings ? copyWithNeighbours(file) : copyAsInput(file);
      warn(field, "\"%s\" means a copy of %s; write {folder}/%1$s to use the original", word, file);
      // A word such as "test" may name a folder by chance, so it stays if it leads to the copy.
      boolean leadsThere = isOfNode && original.find(Fields.CWD).isEmpty() && name.equals(word);
      return leadsThere && Files.isDirectory(file) && !word.contains("/") ? word : "{data}/" + name;
    } catch (IOException e) {
      warn(field, "\"%s\" stays as it is, because %s cannot be read", word, file);
      return word;
    }
  }

  private void warn(Field<?> field, String format, String word, Path file) {
    warnings.accept(field + ": " + format.formatted(word, file) + ".");
  }

  /** In a sandbox, a node's changes to the project go to an overlay. */
  private String inPlace(Field<?> field, String word, Path file) {
    if (field.equals(Fields.COMMAND) && original.get(Fields.SANDBOX)) {
      return file.toString();
    }
    warn(
        field,
        "\"%s\" stays as it is, because %s is too large to copy (more than "
            + FileTree.LIMITS
            + "); write {folder}/%1$s to use it",
        word,
        file);
    return word;
  }

  private boolean keepsData() {
    return original.get(Fields.KEEPS_DATA) || original.get(Fields.DISK_FAULTS).isSupervised();
  }

  private boolean isNamedLikeStore(Path file) {
    return folder.startsWith(file) || STORE.matcher(file.getFileName().toString()).matches();
  }

  private boolean isStore(Path file, String wordBefore) {
    boolean mayBeOne = !wordBefore.startsWith("-") || BEFORE_ANY.matcher(wordBefore).matches();
    boolean looksLikeOne =
        BEFORE_STORE.matcher(wordBefore).matches() || (mayBeOne && isNamedLikeStore(file));
    return stores.contains(file)
        || LEFTOVER.matcher(file.toString()).matches()
        || !(Files.isRegularFile(file) || Files.isDirectory(file))
        || (keepsData() && looksLikeOne);
  }

  /** Returns true if the cluster file itself says where a node finds this name. */
  private boolean isExplained(String word) {
    return Stream.of(Fields.FILES, Fields.COPIES, Fields.INPUTS)
            .flatMap(field -> original.get(field).keySet().stream())
            .anyMatch(name -> (name + "/").startsWith(word + "/"))
        || original
            .find(Fields.CWD)
            .filter(cwd -> folder.resolve(cwd).normalize().equals(folder))
            .isPresent();
  }

  /** Returns the name that the copy has in each data folder. */
  private String copyAsInput(Path file) {
    Placement placement = copies.place(List.of(file));
    copies.add(placement, file, true);
    return placement.nameOf(file);
  }

  /** A node may rewrite its settings, so they do not count as an input. */
  private String copyWithNeighbours(Path file) throws IOException {
    Predicate<Path> isWanted = other -> !isStore(other, "");
    Set<Path> group = new LinkedHashSet<>(List.of(file));
    group.addAll(Neighbours.namedBy(file, folder, isWanted));
    Placement placement = copies.place(group);
    group.addAll(
        Neighbours.beside(file, folder, isWanted.and(other -> copies.isFree(placement, other))));
    group.forEach(each -> copies.add(placement, each, isNamedLikeStore(each)));
    return placement.nameOf(file);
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
