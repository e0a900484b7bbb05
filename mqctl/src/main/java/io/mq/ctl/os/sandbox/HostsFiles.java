package io.mq.ctl.os.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The hosts files of a sandbox, whose names follow a node to its new address. A changed line keeps
 * the node's first address in a comment, because each start of the sandbox begins with those.
 */
record HostsFiles(List<Path> files) {

  private static final String MARK = " # first at ";

  /** Gives the names of the node with a first address another one. */
  void move(String first, String to) throws IOException {
    change(line -> {
      String original = original(line);
      return original.startsWith(first + " ")
          ? to + original.substring(first.length()) + MARK + first
          : line;
    });
  }

  /** Gives the node with a first address a new host name, in the place of an earlier new one. */
  void rename(String first, String earlier, String name) throws IOException {
    change(line ->
        original(line).startsWith(first + " ")
            ? line.replace(" " + earlier + " ", " ").replaceFirst(" ", " " + name + " ")
            : line);
  }

  /** Takes all moves back. */
  void reset() throws IOException {
    change(HostsFiles::original);
  }

  private static String original(String line) {
    int mark = line.lastIndexOf(MARK);
    return mark < 0
        ? line
        : line.substring(mark + MARK.length()) + line.substring(line.indexOf(' '), mark);
  }

  /** The files are mounted, so they cannot be replaced, and a reader must never find one empty. */
  private void change(UnaryOperator<String> change) throws IOException {
    for (Path file : files.stream().filter(Files::exists).toList()) {
      String old = Files.readString(file);
      String text = old.strip().lines().map(change).collect(Collectors.joining("\n"));
      if (!text.equals(old.strip())) {
        String padding = "\n".repeat(Math.max(1, old.length() - text.length()));
        Files.writeString(file, text + padding, StandardOpenOption.WRITE);
      }
    }
  }
}
