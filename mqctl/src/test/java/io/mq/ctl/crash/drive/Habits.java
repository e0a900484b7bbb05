package io.mq.ctl.crash.drive;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Draws a program from what people write: it saves settings, packs, rotates, deploys or tidies up.
 * Half of the programs have one planted bug by which a crash loses data. The seed decides what the
 * program does, and the variant what must not matter: its names, other files, and the jobs.
 */
final class Habits {

  /**
   * A drawn program.
   *
   * @param bug empty for a sound one
   */
  record Drawn(String habit, String bug, Script script, int jobs) {

    boolean isSound() {
      return bug.isEmpty();
    }

    @Override
    public String toString() {
      return habit + (isSound() ? "" : " with the bug " + bug) + ", jobs " + jobs + ", " + script;
    }
  }

  private static final List<String> STEMS = List.of("orders", "app", "state", "0001", "x", "db");
  private static final List<String> ENDS =
      List.of(
          "",
          "",
          ".json",
          ".csv",
          ".gz",
          ".bak",
          ".tmp",
          ".lock",
          ".pid",
          ".sha256",
          ".1",
          "~",
          ".log",
          ".new",
          "-journal",
          ".wal");

  private final Random dice;
  private final Random naming;
  private final boolean isBuggy;
  private final String home;
  private final Set<String> names = new HashSet<>();
  private final Script script = new Script();
  private String bug = "";

  private Habits(long seed, long variant) {
    dice = new Random(seed * 0x9E3779B97F4A7C15L);
    naming = new Random((seed * 31 + variant) * 0xC2B2AE3D27D4EB4FL);
    isBuggy = dice.nextBoolean();
    home = List.of("", "", "var/", "app.d/journal/").get(naming.nextInt(4));
  }

  static Drawn draw(long seed, long variant) {
    Habits habits = new Habits(seed, variant);
    String habit = habits.program();
    for (int others = habits.naming.nextInt(4); others > 0; others--) {
      habits.script.files.put(habits.name(), "other " + habits.naming.nextInt(2) + "\n");
    }
    return new Drawn(habit, habits.bug, habits.script, 1 + habits.naming.nextInt(3));
  }

  private String program() {
    String habit =
        pick(
            "settings",
            "settings",
            "settings",
            "backup",
            "backup",
            "pack",
            "pack",
            "pack",
            "unpack",
            "bundle",
            "split",
            "migrate",
            "rotate",
            "rotate",
            "deploy",
            "deploy",
            "tidy",
            "tidy",
            "database",
            "lint");
    if (oneIn(10)) {
      script.add("listen");
    }
    if (oneIn(8)) {
      String stale = name();
      script.files.put(stale, "4711\n");
      script.add(false, "read", "pid", stale).add(false, "unlink", stale);
    }
    Optional<String> lock = oneIn(6) ? Optional.of(name()) : Optional.empty();
    lock.ifPresent(it -> script.add("let", "me", "copy", "815").add("write", it, "me"));
    switch (habit) {
      case "settings" -> settings();
      case "backup" -> backup();
      case "pack", "unpack" -> pack(habit);
      case "bundle" -> bundle();
      case "split" -> split();
      case "migrate" -> migrate();
      case "rotate" -> rotate();
      case "deploy" -> deploy();
      case "tidy" -> tidy();
      case "database" -> database();
      default -> lint();
    }
    if (oneIn(6)) {
      script.add("let", "done", "stamp", "done").add("write", name(), "done");
    }
    lock.ifPresent(it -> script.add("unlink", it));
    return habit;
  }

  private void settings() {
    plant(
        "in place",
        "no sync",
        "ignores a write",
        "ignores an append",
        "ignores a sync",
        "removes first");
    String file = given();
    if (oneIn(5)) {
      String link = name();
      script.links.put(link, "$/" + file);
      script.add("read", "old", link);
    } else {
      script.add("read", "old", file);
    }
    script.add("let", "new", oneIn(4) ? "stamp" : "edit", "old");
    save(file, "new");
  }

  private void backup() {
    plant("in place", "no sync", "ignores a write");
    String file = given();
    String backup = oneIn(2) ? given() : name();
    script.add("read", "old", file).add("let", "new", "edit", "old");
    script.add("let", "kept", oneIn(4) ? "pack" : "copy", "old");
    String way = has("in place") ? "copy" : pick("copy", "replace", "link");
    if (way.equals("link")) {
      script.add(false, "unlink", backup).add("link", file, backup);
    } else if (way.equals("replace")) {
      String draft = name();
      script.add("write", draft, "kept").add("sync", draft).add("rename", draft, backup);
    } else {
      script.add("write", backup, "kept");
      syncUnless(has("in place"), backup);
    }
    save(file, "new");
  }

  private void pack(String form) {
    plant("no sync", "ignores a write", "ignores a sync", "removes first");
    List<String> sources = sources(form);
    String culprit = sources.get(dice.nextInt(sources.size()));
    String checksum = pick("none", "none", "first", "first", "last");
    boolean syncsChecksum = !oneIn(3);
    boolean removesAtOnce = has("removes first") || !oneIn(3);
    for (String source : sources) {
      String planted = source.equals(culprit) ? bug : "";
      script.add("read", "data", source).add("let", "out", form, "data");
      if (checksum.equals("first")) {
        checksum(syncsChecksum);
      }
      if (planted.equals("removes first")) {
        script.add("unlink", source);
      }
      create("out", planted);
      if (checksum.equals("last")) {
        checksum(syncsChecksum);
      }
      if (removesAtOnce && !planted.equals("removes first")) {
        script.add("unlink", source);
      }
    }
    if (!removesAtOnce) {
      sources.forEach(source -> script.add("unlink", source));
    }
  }

  private void checksum(boolean syncs) {
    String file = name();
    script.add("let", "sum", "sum", "data").add("write", file, "sum");
    syncUnless(!syncs, file);
  }

  /** Packs several files into one, as tar does, and perhaps through a plain archive. */
  private void bundle() {
    plant("no sync", "ignores a write", "ignores a sync");
    List<String> sources = sources("pack");
    script.add("let", "all", "copy", "header");
    sources.forEach(it -> script.add("read", "one", it).add("let", "all", "copy", "all+one"));
    script.add("let", "out", "pack", "all");
    if (oneIn(4)) {
      String plain = create("all", "");
      sources.forEach(source -> script.add("unlink", source));
      script.add("read", "all", plain).add("let", "out", "pack", "all");
      sources = List.of(plain);
    }
    create("out", bug);
    sources.forEach(source -> script.add("unlink", source));
  }

  private void split() {
    plant("no sync", "ignores a write");
    String source = given();
    boolean isFirstBad = oneIn(2);
    script.add("read", "data", source);
    script.add("let", "first", "head", "data").add("let", "second", "tail", "data");
    create("first", isFirstBad ? bug : "");
    create("second", isFirstBad ? "" : bug);
    script.add("unlink", source);
  }

  /** Converts a file with a strict parser, and notes the new version and perhaps a log. */
  private void migrate() {
    plant("no sync", "ignores a write", "ignores an append", "removes first");
    String source = name();
    script.files.put(source, rows(List.of(1, 2, 30, 400).get(dice.nextInt(4))));
    script.add("read", "data", source).add("let", "out", "convert", "data");
    if (has("removes first")) {
      script.add("unlink", source);
    }
    create("out", bug);
    script.add("let", "version", "copy", "2");
    create("version", "");
    if (oneIn(2)) {
      script.add("let", "note", "count", "out").add("write", name(), "note");
    }
    if (!has("removes first")) {
      script.add("unlink", source);
    }
  }

  static String rows(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(it -> "{\"id\":%d,\"name\":\"user%d\"}".formatted(it, it))
        .collect(Collectors.joining(",", "[", "]\n"));
  }

  private void rotate() {
    plant("no sync", "ignores a write", "ignores a rename");
    String log = given();
    String newest = name();
    if (has("ignores a rename") || oneIn(2)) {
      script.files.put(newest, contents());
      String oldest = !has("ignores a rename") && oneIn(2) ? given() : name();
      script.add(!has("ignores a rename"), "rename", newest, oldest).add("sync", folder());
    }
    if (has("ignores a rename") || (!isBuggy && oneIn(2))) {
      script.add("rename", log, newest);
    } else {
      script.add("read", "data", log).add("let", "out", pick("copy", "pack"), "data");
      write(newest, "out", bug);
    }
    script.add("let", "nothing", "head", "").add("write", log, "nothing");
  }

  private void deploy() {
    plant("no sync", "ignores a write", "switches first", "removes first");
    String old = name();
    String next = name();
    String link = name();
    String app = "/" + word();
    String inside = oneIn(3) ? app : "";
    boolean isAbsolute = naming.nextInt(3) == 0;
    script.files.put(old + app, contents());
    script.links.put(link, (isAbsolute ? "$/" + old : old.substring(home.length())) + inside);
    String target = (isAbsolute ? "$/" + next : next.substring(home.length())) + inside;
    script.add("mkdir", next).add("let", "release", "edit", "release");
    if (!has("switches first")) {
      write(next + app, "release", bug);
      script.add("sync", next).add("sync", folder());
    }
    if (has("removes first")) {
      script.add("unlink", link).add("symlink", target, link);
    } else {
      String draft = name();
      script.add("symlink", target, draft).add("rename", draft, link);
    }
    if (has("switches first")) {
      write(next + app, "release", "");
    }
    script.add("sync", folder());
    if (oneIn(2)) {
      script.add("unlink", old + app).add("rmdir", old);
    }
  }

  /** Moves files into a new folder, as mv does or with hard links. */
  private void tidy() {
    plant("ignores a mkdir", "ignores a link");
    String folder = name();
    boolean links = has("ignores a link") || (!isBuggy && oneIn(2));
    script.add(!has("ignores a mkdir"), "mkdir", folder);
    for (String file : List.of(given(), given())) {
      if (links) {
        script.add(!has("ignores a link"), "link", file, folder + "/" + word());
        script.add("sync", folder).add("sync", folder()).add("unlink", file);
      } else {
        script.add("move", file, folder);
      }
    }
  }

  /** Overwrites a file behind an undo journal. Most users say how the program reads it. */
  private void database() {
    plant("no sync", "removes first");
    String file = name();
    String journal = name();
    script.files.put(file, ("old row " + dice.nextInt(100) + "\n").repeat(700));
    script.add("read", "old", file).add("let", "undo", "journal", "old");
    write(journal, "undo", bug);
    script.add("let", "new", "mend", "old").add("overwrite", file, "new");
    syncUnless(has("removes first"), file);
    script.add("unlink", journal);
    script.reader = oneIn(4) ? Optional.empty() : Optional.of(new Script.Reader(file, journal));
  }

  /** Mends a file and exits with 1. One that dies halfway never gets to its unsafe save. */
  private void lint() {
    plant("in place", "no sync", "dies", "dies silently");
    String file = name();
    script.files.put(file, "old code\nbad code\n");
    script.add("read", "code", file).add("let", "mended", "mend", "code");
    boolean dies = bug.startsWith("dies");
    if (!dies) {
      script.add("stop-unless", "code", pick("old", "bad"));
    }
    save(file, "mended");
    if (!has("dies silently")) {
      script.add("print", "problems");
    }
    script.add("exit", "1");
    if (dies) {
      script.add("write", given(), "mended");
    }
  }

  /** Replaces a file atomically, but for the bug. */
  private void save(String file, String value) {
    if (has("in place")) {
      script.add("write", file, value).add("sync", file);
      return;
    }
    String draft = name();
    write(draft, value, bug);
    if (has("removes first")) {
      script.add("unlink", file);
    }
    script.add("rename", draft, file);
    syncUnless(oneIn(2), folder());
  }

  /** Makes a new file, directly or through a draft, and returns its name. */
  private String create(String value, String planted) {
    String file = name();
    String draft = oneIn(3) ? name() : file;
    write(draft, value, planted);
    if (!draft.equals(file)) {
      script.add("rename", draft, file).add("sync", folder());
    }
    return file;
  }

  private void write(String file, String value, String planted) {
    if (planted.equals("ignores an append")) {
      script.add("let", "end", "copy", "trailer");
      script.add("write", file, value).add(false, "append", file, "end");
    } else if (planted.isEmpty() && oneIn(8)) {
      script.add("let", "start", "head", value).add("let", "rest", "tail", value);
      script.add("write", file, "start").add("append", file, "rest");
    } else {
      script.add(!planted.equals("ignores a write"), "write", file, value);
    }
    if (!planted.equals("no sync")) {
      script.add(!planted.equals("ignores a sync"), "sync", file);
    }
  }

  private void syncUnless(boolean isLeftOut, String path) {
    if (!isLeftOut) {
      script.add("sync", path);
    }
  }

  private List<String> sources(String form) {
    List<String> sources = new ArrayList<>();
    for (int count = oneIn(2) ? 1 : 2; count > 0; count--) {
      sources.add(name());
      script.files.put(
          sources.getLast(), form.equals("unpack") ? SimulatedRun.pack(contents()) : contents());
    }
    return sources;
  }

  private void plant(String... bugs) {
    bug = isBuggy ? pick(bugs) : "";
  }

  private boolean has(String planted) {
    return bug.equals(planted);
  }

  private String given() {
    String file = name();
    script.files.put(file, contents());
    return file;
  }

  private String contents() {
    return ("record " + dice.nextInt(1_000_000) + "\n")
        .repeat(List.of(1, 3, 30, 400).get(dice.nextInt(4)));
  }

  private String folder() {
    return home.isEmpty() ? "." : home.substring(0, home.length() - 1);
  }

  private String name() {
    return home + word();
  }

  /** Names say nothing of their files, and often resemble each other. */
  private String word() {
    String word;
    do {
      word = STEMS.get(naming.nextInt(STEMS.size())) + ENDS.get(naming.nextInt(ENDS.size()));
    } while (!names.add(word));
    return word;
  }

  private String pick(String... choices) {
    return choices[dice.nextInt(choices.length)];
  }

  private boolean oneIn(int chances) {
    return dice.nextInt(chances) == 0;
  }
}
