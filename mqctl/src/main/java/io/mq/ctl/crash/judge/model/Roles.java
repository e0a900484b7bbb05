package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Shapes;
import io.mq.ctl.crash.events.Trees;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Guesses from their names what the files of one log are for. A temporary file has the role of the
 * file that it becomes, and many files of one type in one place share a role. So the calls of one
 * line of a program have one shape, whichever file they are made on.
 */
final class Roles {

  private static final Pattern EXTENSION = Pattern.compile("(?<=[^/])\\.[A-Za-z][A-Za-z0-9]{0,5}$");

  /** A name that a programmer chose: short words, such as "t" or ".new". */
  private static final Pattern PLAIN =
      Pattern.compile("[^A-Za-z0-9]*([a-z]{1,5}([^A-Za-z0-9]+|$))*");

  /** More files than this share a role, if they lie in one directory or deep in one tree. */
  private static final int FEW_NEIGHBOURS = 8;

  private static final int FEW_IN_FOLDER = 24;

  private final Replay replay;

  /** The last path of each inode that a call concerns. */
  private final Map<Integer, String> names = new HashMap<>();

  private final Map<Integer, String> roles = new HashMap<>();

  Roles(Replay replay) {
    this.replay = replay;
    for (int index = 0; index < replay.end(); index++) {
      int inode = inodeOf(index);
      if (inode != Folder.NONE) {
        names.put(
            inode,
            pathAt(index + 1, inode)
                .orElse(names.getOrDefault(inode, pathAt(index, inode).orElse("?"))));
      }
    }
    names.replaceAll((inode, name) -> pathAt(replay.end(), inode).orElse(name));
    names.forEach(
        (inode, name) -> roles.put(inode, Shapes.of(name) + (isDirectory(inode) ? "/" : "")));
    merge(Integer.MAX_VALUE, FEW_NEIGHBOURS);
    merge(2, FEW_NEIGHBOURS);
    merge(1, FEW_IN_FOLDER);
    merge(0, FEW_IN_FOLDER);
  }

  /** Gives one role to the files of a type below a directory of some depth, if they are many. */
  private void merge(int depth, int few) {
    Map<String, Set<String>> groups = new HashMap<>();
    roles
        .values()
        .forEach(
            role -> groups.computeIfAbsent(group(role, depth), _ -> new HashSet<>()).add(role));
    roles.replaceAll(
        (_, role) -> groups.get(group(role, depth)).size() > few ? group(role, depth) : role);
  }

  private static String group(String role, int depth) {
    List<String> parts = List.of(role.replaceFirst("/$", "").split("/", -1));
    String directory = String.join("/", parts.subList(0, Math.min(depth, parts.size() - 1)));
    return directory + "/*" + (role.endsWith("/") ? "/" : extension(role));
  }

  private static String extension(String path) {
    Matcher found = EXTENSION.matcher(path);
    return found.find() ? found.group() : "";
  }

  /** Returns the inode that a call is about, or {@link Folder#NONE}. */
  private int inodeOf(int index) {
    return switch (replay.call(index)) {
      case Call.OnInode change -> change.inode();
      case Call.Sync sync -> sync.inode();
      case Call.Failed failed -> failed.inode();
      case Call.Names change -> {
        Call.Name last = change.changes().getLast();
        yield last.inode() != Folder.NONE
            ? last.inode()
            : replay.disk(index).running.lookUp(last.directory(), last.name());
      }
      case null, default -> Folder.NONE;
    };
  }

  private Optional<String> pathAt(int point, int inode) {
    return replay.disk(point).running.shownPath(inode);
  }

  private boolean isDirectory(int inode) {
    return replay.disk(0).running.inode(inode) instanceof Inode.Directory;
  }

  /** Returns what a call has in common with those from the same line of the program. */
  String shape(int index) {
    int inode = inodeOf(index);
    String verb = replay.call(index).name();
    if (inode == Folder.NONE) {
      return verb;
    }
    boolean isEarly = !pathAt(index + 1, inode).equals(Optional.of(names.get(inode)));
    return (replay.call(index) instanceof Call.Failed failed ? failed.errno() : verb)
        + " "
        + of(inode)
        + (isEarly ? " under another name" : "");
  }

  String of(int inode) {
    return roles.getOrDefault(inode, "");
  }

  /** Returns the last path of the file that a call is about, or an empty text. */
  String fileOf(int index) {
    return names.getOrDefault(inodeOf(index), "");
  }

  /**
   * Names a file or directory so that it can be found in the program, which a random name cannot.
   */
  Advice.Target target(int inode, String path) {
    String last =
        names.containsKey(inode) ? names.get(inode) : pathAt(replay.end(), inode).orElse(path);
    return isLasting(path) || isPlain(path, last)
        ? new Advice.Target(path, false)
        : new Advice.Target(isLasting(last) ? last : "", true);
  }

  private boolean isLasting(String path) {
    return path.equals(".")
        || Stream.of(0, replay.end())
            .anyMatch(point -> Trees.find(replay.disk(point).running, path).isPresent());
  }

  private boolean isPlain(String path, String last) {
    int slash = path.lastIndexOf('/');
    String name = Trees.nameOf(path);
    String added =
        isLasting(last) ? name.replaceFirst(Pattern.quote(Trees.nameOf(last)), "") : name;
    return PLAIN.matcher(added).matches()
        && (slash < 0
            || isLasting(path.substring(0, slash))
            || isPlain(path.substring(0, slash), "."));
  }
}
