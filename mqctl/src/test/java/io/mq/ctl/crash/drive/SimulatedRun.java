package io.mq.ctl.crash.drive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Recording;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One run of a {@link Script} in memory. It does what {@code crash/script.py} does. */
final class SimulatedRun {

  private static final AtomicLong CLOCK = new AtomicLong();
  private static final int GOES_ON = -1;
  private static final Pattern ROW = Pattern.compile("\\{\"id\":(\\d+),\"name\":\"(\\w+)\"}");

  private final SimulatedKernel kernel;
  private final Semaphore port;
  private final Map<String, String> values = new HashMap<>();
  private boolean hasPort;
  private boolean hasPrintedAnError;

  /** Takes the port that all runs of one program share. */
  SimulatedRun(Folder start, Intervention intervention, Semaphore port) {
    kernel = new SimulatedKernel(start, intervention);
    this.port = port;
  }

  boolean hasPrintedAnError() {
    return hasPrintedAnError;
  }

  Recording of(Script script) {
    int exitCode = GOES_ON;
    for (int i = 0; i < script.steps.size() && exitCode == GOES_ON; i++) {
      Script.Step step = script.steps.get(i);
      try {
        exitCode = run(step.verb(), step.words());
      } catch (IOException e) {
        hasPrintedAnError = step.isChecked();
        exitCode = step.isChecked() ? 1 : GOES_ON;
      }
    }
    if (hasPort) {
      port.release();
    }
    return kernel.recording(Math.max(exitCode, 0));
  }

  private int run(String verb, List<String> words) throws IOException {
    String a = words.isEmpty() ? "" : words.getFirst();
    String b = words.size() < 2 ? "" : words.get(1);
    switch (verb) {
      case "read" -> values.put(a, kernel.text(kernel.openForReading(b)));
      case "let" -> values.put(a, form(b, joined(words.get(2))));
      case "write", "overwrite", "append" -> write(verb, a, values.get(b));
      case "sync" -> kernel.sync(kernel.openForReading(a));
      case "move" ->
          kernel.rename(
              a, kernel.isDirectory(b) ? b + "/" + a.substring(a.lastIndexOf('/') + 1) : b);
      case "rename" -> kernel.rename(a, b);
      case "link" -> kernel.link(a, b);
      case "symlink" -> kernel.make("symlink", b, SimulatedKernel.symlink(a));
      case "unlink", "rmdir" -> kernel.remove(verb, a);
      case "mkdir" -> kernel.make("mkdir", a, new Inode.Directory(0755));
      case "listen" -> listen();
      case "print" -> kernel.log(new Call.Print((a + "\n").getBytes(ISO_8859_1)));
      case "stop-unless" -> {
        return values.get(a).contains(b) ? GOES_ON : 0;
      }
      case "exit" -> {
        return Integer.parseInt(a);
      }
      default -> throw new IllegalArgumentException(verb);
    }
    return GOES_ON;
  }

  /** Runs that start at the same time meet here. The verdict must not depend on whether they do. */
  private void listen() throws IOException {
    hasPort = port.tryAcquire();
    if (!hasPort) {
      throw new IOException("the port is in use");
    }
    LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(500));
  }

  private void write(String verb, String path, String text) throws IOException {
    if (kernel.find(path) == Folder.NONE) {
      kernel.make("create", path, new Inode.File(Bytes.EMPTY, 0644));
    }
    int file = kernel.find(path);
    if (verb.equals("write")) {
      kernel.truncate(file);
    }
    if (!text.isEmpty()) {
      kernel.write(file, verb.equals("append") ? kernel.size(file) : 0, text.getBytes(ISO_8859_1));
    }
  }

  private String joined(String names) {
    return Stream.of(names.split("[+]", -1))
        .map(name -> values.getOrDefault(name, name + "\n"))
        .collect(Collectors.joining());
  }

  private static String form(String form, String text) throws IOException {
    return switch (form) {
      case "copy" -> text;
      case "edit" -> text + "one more line\n";
      case "mend" -> text.replace("old", "new");
      case "pack" -> pack(text);
      case "unpack" -> unpack(text);
      case "convert" -> convert(text);
      case "count" -> "migrated " + text.lines().count() + " rows\n";
      case "sum" -> "%016d\n".formatted(text.chars().sum());
      case "head" -> text.substring(0, text.length() / 2);
      case "tail" -> text.substring(text.length() / 2);
      case "journal" -> text + "END";
      case "stamp" -> "%s%020d\n".formatted(text, CLOCK.incrementAndGet());
      default -> throw new IllegalArgumentException(form);
    };
  }

  /** Turns JSON into CSV, and rejects anything else. */
  private static String convert(String text) throws IOException {
    if (!ROW.matcher(text).replaceAll("").matches("\\[,*]\n")) {
      throw new IOException("not a list of rows");
    }
    return ROW.matcher(text)
        .results()
        .map(it -> it.group(1) + "," + it.group(2) + "\n")
        .collect(Collectors.joining());
  }

  /** Counts equal lines, and writes that backward, so that no part of the text can be found. */
  static String pack(String text) {
    StringBuilder counted = new StringBuilder();
    String[] lines = text.split("\n", -1);
    int from = 0;
    for (int i = 1; i <= lines.length; i++) {
      if (i == lines.length || !lines[i].equals(lines[from])) {
        counted.append(i - from).append(' ').append(lines[from]).append('\n');
        from = i;
      }
    }
    return "Z" + counted.reverse();
  }

  private static String unpack(String text) throws IOException {
    if (!text.startsWith("Z")) {
      throw new IOException("not packed");
    }
    List<String> lines = new ArrayList<>();
    for (String member : text.substring(1).split("Z", -1)) {
      for (String line : new StringBuilder(member).reverse().toString().lines().toList()) {
        String[] pair = line.split(" ", 2);
        if (pair.length < 2 || !pair[0].matches("\\d{1,4}")) {
          throw new IOException("not packed");
        }
        Stream.generate(() -> pair[1]).limit(Integer.parseInt(pair[0])).forEach(lines::add);
      }
    }
    return String.join("\n", lines);
  }
}
