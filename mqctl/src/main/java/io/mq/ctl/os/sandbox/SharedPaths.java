package io.mq.ctl.os.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a machine needs of the folders that are otherwise private to it. A project, its tools and
 * the cluster itself may all lie in {@code /tmp}. The parts mean the same as in {@link
 * MachineSpec}.
 */
public record SharedPaths(List<String> writable, List<String> visible, Optional<String> home) {

  /** A temporary folder, and the text after it in which the name of an entry begins. */
  private static final Pattern IN_TEMPORARY =
      Pattern.compile("(?<![\\w.])(?=(/tmp/|/var/tmp/|/dev/shm/)([^/\\n\\x00]{1,255}))");

  private static final Pattern END_OF_NAME = Pattern.compile("[^\\p{L}\\p{N}_.-]|$");

  /** Variables with paths that no command needs, or at which nodes would collide. */
  private static final Set<String> IGNORED = Set.of("OLDPWD", "XDG_RUNTIME_DIR");

  /**
   * Returns the paths for a cluster that this mqctl starts, with its folder, arguments and
   * environment.
   *
   * @param needed folders that must be writable
   * @param texts the commands and files of the cluster, which may name further paths
   */
  public static SharedPaths ofThisProcess(List<Path> needed, List<String> texts) {
    Path current = Path.of("").toAbsolutePath();
    List<Path> folders = new ArrayList<>(needed);
    folders.add(current);
    List<String> all = new ArrayList<>(texts);
    for (String word : ProcessHandle.current().info().arguments().orElse(new String[0])) {
      all.add(word.startsWith("/") ? word : current + "/" + word);
    }
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.put("java.home", System.getProperty("java.home"));
    environment.put("mq.home", System.getProperty("mq.home", ""));
    return of(folders, all, environment);
  }

  static SharedPaths of(List<Path> needed, List<String> texts, Map<String, String> environment) {
    Set<String> writable = new TreeSet<>();
    Set<String> visible = new TreeSet<>();
    Optional<String> home = Optional.ofNullable(environment.get("HOME")).flatMap(SharedPaths::real);
    needed.forEach(folder -> real(folder.toString()).ifPresent(writable::add));
    home.ifPresent(writable::add);
    for (String name : List.of("PATH", "java.home", "mq.home")) {
      for (String folder : environment.getOrDefault(name, "").split(":", -1)) {
        real(folder).ifPresent(visible::add);
      }
    }
    List<String> all = new ArrayList<>(texts);
    needed.forEach(folder -> all.add(folder.toString()));
    all.addAll(writable);
    environment.forEach((name, value) -> all.add(IGNORED.contains(name) ? "" : value));
    for (String entry : all.stream().flatMap(SharedPaths::temporaryEntries).toList()) {
      if (Files.isDirectory(Path.of(entry))) {
        writable.add(entry);
      } else if (Files.isRegularFile(Path.of(entry))) {
        visible.add(entry);
      }
    }
    return new SharedPaths(List.copyOf(writable), List.copyOf(visible), home);
  }

  /** Returns the entries of temporary folders that a text may name. Names may contain spaces. */
  private static Stream<String> temporaryEntries(String text) {
    List<String> entries = new ArrayList<>();
    Matcher found = IN_TEMPORARY.matcher(text);
    while (found.find()) {
      Matcher end = END_OF_NAME.matcher(found.group(2));
      while (end.find()) {
        String name = found.group(2).substring(0, end.start());
        if (!name.matches("\\.{0,2}") && real(found.group(1) + name).isPresent()) {
          entries.add(real(found.group(1)).orElseThrow() + "/" + name);
        }
      }
    }
    return entries.stream();
  }

  private static Optional<String> real(String path) {
    try {
      return path.startsWith("/")
          ? Optional.of(Path.of(path).toRealPath().toString())
          : Optional.empty();
    } catch (IOException | InvalidPathException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the folders in {@code /var/lib} in which a service keeps its state: all but those in
   * which root has stored something for everyone to read. Inside a user namespace, their owners
   * could not be told apart.
   */
  public static List<String> stateOfServices() {
    String[] names = Path.of("/var/lib").toFile().list();
    return Stream.of(names == null ? new String[0] : names)
        .map(name -> Path.of("/var/lib", name))
        .filter(path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && !isOfSystem(path))
        .map(Path::toString)
        .toList();
  }

  private static boolean isOfSystem(Path folder) {
    try (Stream<Path> entries = Files.list(folder)) {
      Map<String, Object> unix = Files.readAttributes(folder, "unix:uid,mode");
      return unix.get("uid").equals(0)
          && ((int) unix.get("mode") & 0004) != 0
          && entries.findAny().isPresent();
    } catch (IOException e) {
      return false;
    }
  }
}
