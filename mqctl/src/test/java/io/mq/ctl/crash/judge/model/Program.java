package io.mq.ctl.crash.judge.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Builds a log call by call, and a Python program that makes the same calls. */
public final class Program {

  private static final int[] LENGTHS = {1, 100, 700, 4096, 5000, 13_000};

  private Folder initial = Folder.empty();
  private Folder now = initial;
  private final List<Call> calls = new ArrayList<>();
  private final List<String> python = new ArrayList<>();
  private int inodes = 1;

  /** Returns a program that works on a few files and directories at random. */
  public static Program random(long seed, int steps) {
    Random random = new Random(seed);
    Program program = new Program();
    while (program.calls.size() < steps) {
      program.randomStep(random);
    }
    return program;
  }

  private void randomStep(Random random) {
    List<String> files = new ArrayList<>();
    List<String> directories = new ArrayList<>(List.of("."));
    for (Folder.Entry entry : now.entries()) {
      (entry.inode() instanceof Inode.File ? files : directories).add(entry.path());
    }
    String directory = directories.get(random.nextInt(directories.size()));
    String prefix = directory.equals(".") ? "" : directory + "/";
    String target = prefix + "f" + random.nextInt(3);
    String newDirectory = prefix + "d" + random.nextInt(3);
    String file = files.isEmpty() ? null : files.get(random.nextInt(files.size()));
    String text =
        Character.toString('a' + random.nextInt(26))
            .repeat(LENGTHS[random.nextInt(LENGTHS.length)]);
    switch (file == null ? 0 : random.nextInt(17)) {
      case 0, 1 -> when(inodeAt(target) == Folder.NONE, () -> create(target));
      case 2, 3, 4 -> append(file, text);
      case 5, 6 -> write(file, random.nextInt(10_000), text);
      case 7 ->
          truncate(
              file, random.nextBoolean() && size(file) > 0 ? 0 : size(file) / 2 * 3 % 9000 + 1);
      case 8 -> when(inodeAt(target) != inodeAt(file), () -> rename(file, target));
      case 9 -> when(inodeAt(target) == Folder.NONE, () -> link(file, target));
      case 10 -> unlink(file);
      case 11 -> when(inodeAt(newDirectory) == Folder.NONE, () -> mkdir(newDirectory));
      case 12 -> {
        String moved = directories.get(random.nextInt(directories.size()));
        boolean isOutside = !moved.equals(".") && !newDirectory.startsWith(moved);
        when(isOutside && inodeAt(newDirectory) == Folder.NONE, () -> rename(moved, newDirectory));
      }
      case 13 -> fsync(random.nextInt(3) == 0 ? directory : file);
      case 14 -> fdatasync(file);
      default -> print("step " + calls.size());
    }
  }

  private static void when(boolean isPossible, Runnable step) {
    if (isPossible) {
      step.run();
    }
  }

  /** Adds a file that is there before the program starts. */
  public Program given(String path, String text) {
    initial = initial.with(inodes, new Inode.File(Bytes.of(text.getBytes(ISO_8859_1)), 0644));
    initial = initial.link(Folder.ROOT, path, inodes++);
    now = initial;
    return this;
  }

  public Program create(String path) {
    int inode = add(new Inode.File(Bytes.EMPTY, 0644));
    return names(
        "create " + path, "os.open('%s', os.O_CREAT, 0o644)".formatted(path), name(path, inode));
  }

  Program mkdir(String path) {
    int inode = add(new Inode.Directory(0755));
    return names("mkdir " + path, "os.mkdir('%s', 0o755)".formatted(path), name(path, inode));
  }

  public Program rename(String from, String to) {
    String code = "os.rename('%s', '%s')".formatted(from, to);
    return names(
        "rename " + from + " to " + to, code, name(from, Folder.NONE), name(to, inodeAt(from)));
  }

  /** Adds a directory that is there before the program starts. */
  Program givenDirectory(String path) {
    initial = initial.with(inodes, new Inode.Directory(0755)).link(Folder.ROOT, path, inodes++);
    now = initial;
    return this;
  }

  Program link(String from, String to) {
    return names("link " + to, "os.link('%s', '%s')".formatted(from, to), name(to, inodeAt(from)));
  }

  public Program unlink(String path) {
    return names("unlink " + path, "os.unlink('%s')".formatted(path), name(path, Folder.NONE));
  }

  public Program append(String path, String text) {
    return write(path, size(path), text);
  }

  Program write(String path, long offset, String text) {
    int room = Math.clamp(Math.ceilDiv(size(path), 4096) * 4096 - offset, 0, text.length());
    return call(
        new Call.Write(inodeAt(path), path, offset, text.getBytes(ISO_8859_1), room, false),
        "os.pwrite(os.open('%s', os.O_WRONLY), b'%s', %d)".formatted(path, text, offset));
  }

  Program store(String path, long offset, String text) {
    byte[] bytes = text.getBytes(ISO_8859_1);
    return call(new Call.Write(inodeAt(path), path, offset, bytes, bytes.length, true), null);
  }

  public Program truncate(String path, long size) {
    return size == size(path)
        ? this
        : call(
            new Call.Resize(inodeAt(path), path, size, false),
            "os.truncate('%s', %d)".formatted(path, size));
  }

  Program removeFirstPage(String path) {
    byte[] all = now.bytes(inodeAt(path)).toArray();
    Bytes rest = Bytes.of(Arrays.copyOfRange(all, 4096, all.length));
    return call(new Call.Remap("remove", inodeAt(path), path, 0, 4096, Long.MAX_VALUE, rest), null);
  }

  public Program fsync(String path) {
    return call(Call.Sync.fsync(inodeAt(path), path), "os.fsync(os.open('%s', 0))".formatted(path));
  }

  Program fdatasync(String path) {
    return call(
        Call.Sync.fdatasync(inodeAt(path), path), "os.fdatasync(os.open('%s', 0))".formatted(path));
  }

  Program msync(String path, long from, long to) {
    return call(new Call.Sync("msync", inodeAt(path), path, from, to, true), null);
  }

  public Program fail(Failure.Errno errno, String path) {
    Failure.Kind kind = errno == Failure.Errno.EIO ? Failure.Kind.SYNC : Failure.Kind.WRITE;
    return call(new Call.Failed(kind.verb(), errno, inodeAt(path), path, kind.attempt(path)), null);
  }

  public Program print(String line) {
    return call(
        new Call.Print((line + "\n").getBytes(ISO_8859_1)),
        "os.write(1, b'%s\\n')".formatted(line));
  }

  public CallLog log() {
    return new CallLog(initial, calls);
  }

  /** Returns the program, which kills itself after a number of calls if it has more. */
  String python(int killAfter) {
    List<String> lines = new ArrayList<>(python);
    if (killAfter < lines.size()) {
      lines.add(killAfter, "os.kill(os.getpid(), 9)");
    }
    return "import os\nos.umask(0o22)\n" + String.join("\n", lines) + "\n";
  }

  /** Returns the text of each file by its path. A directory has the text "/". */
  public static Map<String, String> texts(Folder folder) {
    Map<String, String> texts = new TreeMap<>();
    folder.entries().forEach(entry -> texts.put(entry.path(), text(entry.inode())));
    return texts;
  }

  static String text(Inode inode) {
    return inode instanceof Inode.File file ? new String(file.bytes().toArray(), ISO_8859_1) : "/";
  }

  private long size(String path) {
    return now.bytes(inodeAt(path)).size();
  }

  private int add(Inode inode) {
    initial = initial.with(inodes, inode);
    now = now.with(inodes, inode);
    return inodes++;
  }

  private int inodeAt(String path) {
    Call.Name name = name(path, Folder.NONE);
    return path.equals(".") ? Folder.ROOT : now.lookUp(name.directory(), name.name());
  }

  private Call.Name name(String path, int inode) {
    int slash = path.lastIndexOf('/');
    int directory = slash < 0 ? Folder.ROOT : inodeAt(path.substring(0, slash));
    return new Call.Name(directory, path.substring(slash + 1), inode);
  }

  private Program names(String text, String code, Call.Name... changes) {
    Call.Name last = changes[changes.length - 1];
    boolean isNew = now.lookUp(last.directory(), last.name()) == Folder.NONE;
    return call(new Call.Names(text.split(" ", 2)[0], text, List.of(changes), isNew), code);
  }

  private Program call(Call call, String code) {
    calls.add(call);
    python.add(code);
    now = now.after(call);
    return this;
  }
}
