package io.mq.lint;

import com.google.googlejavaformat.java.Main;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs google-java-format, which also removes unused imports. */
final class Format {
  private static final int MAX_REWRITES = 5;

  private Format() {}

  /** Returns true if all files are well formatted, or have been rewritten so. */
  static boolean run(List<Path> files, Passed passed, boolean write) throws Exception {
    // The formatter may change its own output again. So a rewritten file is formatted once more,
    // and a content counts as well formatted only when a pass has left it alone.
    List<Path> todo = passed.without(files);
    for (int pass = 0; !todo.isEmpty(); pass++) {
      List<String> before = Passed.digests(todo);
      if (!format(todo, write && pass < MAX_REWRITES)) {
        return false;
      }
      passed.add(Passed.digests(todo).stream().filter(before::contains).toList());
      todo = passed.without(todo);
    }
    return true;
  }

  private static boolean format(List<Path> files, boolean write) throws Exception {
    List<String> arguments = new ArrayList<>();
    if (write) {
      arguments.add("--replace");
    } else {
      arguments.add("--dry-run");
      arguments.add("--set-exit-if-changed");
    }
    files.forEach(file -> arguments.add(file.toString()));
    var changed = new StringWriter();
    var complaints = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    int code =
        new Main(new PrintWriter(changed, true), complaints, InputStream.nullInputStream())
            .format(arguments.toArray(String[]::new));
    complaints.flush();
    List<String> names = changed.toString().lines().toList();
    for (String name : names) {
      System.err.println("not formatted: " + name);
    }
    if (!names.isEmpty()) {
      System.err.println("Files above differ from google-java-format; .ci/format rewrites them.");
    }
    return code == 0;
  }
}
