package io.mq.ctl.os.sidecar;

import io.mq.ctl.support.ExternalCommand;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sockets and the processes that own them, from {@code /proc}. Sees only processes whose files this
 * user may read, and none on systems without {@code /proc}.
 */
public final class Sockets {

  private static final Path PROC = Path.of("/proc");
  private static final Pattern SPACES = Pattern.compile(" +");
  private static final int MAX_PID_BYTES = 18;
  private static final int LOCAL = 1;
  private static final int REMOTE = 2;
  private static final int STATE = 3;
  private static final int QUEUES = 4;
  private static final int UID = 7;
  private static final int INODE = 9;
  private static final String LISTENING = "0A";

  private static final String FIND_AS_USER =
      "exec setpriv --reuid \"$0\" --regid \"$(id -g \"$0\")\" --clear-groups"
          + " find /proc/[0-9]*/fd -maxdepth 1 -lname \"socket:?$1?\" -print -quit";

  /** An open socket, and the id of the user who created it. */
  public record Entry(
      int localPort,
      int remotePort,
      boolean isListening,
      boolean hasUnacknowledgedData,
      String user,
      String inode) {

    /** Returns its name among the open files of a process. */
    public String file() {
      return "socket:[" + inode + "]";
    }
  }

  private Sockets() {}

  /** Returns true if this system shows its sockets. */
  public static boolean areVisible() {
    return Files.exists(PROC.resolve("net/tcp"));
  }

  /** Returns the processes that listen on a port, lowest pid first: children inherit sockets. */
  public static Stream<Path> listeners(int port) {
    List<String> sockets =
        all().stream()
            .filter(socket -> socket.isListening() && socket.localPort() == port)
            .map(Entry::file)
            .toList();
    return sockets.isEmpty()
        ? Stream.empty()
        : processes().stream()
            .filter(process -> !Collections.disjoint(openFiles(process), sockets));
  }

  /**
   * Returns true if one of these processes listens on a port, or may do so: it hides its files, and
   * its user owns the socket.
   */
  public static boolean mayListen(List<Path> processes, int port) {
    List<Entry> sockets =
        all().stream().filter(each -> each.isListening() && each.localPort() == port).toList();
    for (Path process : processes) {
      List<String> files = openFiles(process);
      List<String> status = lines(process.resolve("status"));
      boolean isHidden =
          files.stream().allMatch(String::isEmpty)
              && status.stream().noneMatch(line -> line.startsWith("State:\tZ"));
      for (Entry socket : sockets) {
        String ofUser = "Uid:.*\\t" + socket.user() + "(\\t.*)?";
        if (files.contains(socket.file())
            || (isHidden && status.stream().anyMatch(line -> line.matches(ofUser)))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the environment with which a process was started, as {@code NAME=value}. */
  public static List<String> variables(Path process) {
    try {
      // Decodes as the JVM has encoded the variables of its children.
      Charset charset = Charset.forName(System.getProperty("native.encoding"));
      return List.of(
          new String(Files.readAllBytes(process.resolve("environ")), charset).split("\0"));
    } catch (IOException e) {
      return List.of();
    }
  }

  /** Returns the TCP ports that are open in the network namespace of a process. */
  public static Stream<Integer> listeningPorts(Path process) {
    return entries(process + "/net/tcp", process + "/net/tcp6").stream()
        .filter(Entry::isListening)
        .map(Entry::localPort);
  }

  /** Returns true if a process has a TCP or UDP socket with that local port open. */
  public static boolean hasPort(Path process, int port) {
    return of(process).anyMatch(socket -> socket.localPort() == port);
  }

  /** Returns the ports to which a process is connected. */
  public static Stream<Integer> remotePorts(Path process) {
    return of(process).map(Entry::remotePort).filter(port -> port != 0);
  }

  private static Stream<Entry> of(Path process) {
    List<String> files = openFiles(process);
    return Stream.of("tcp", "tcp6", "udp", "udp6")
        .filter(_ -> files.stream().anyMatch(file -> file.startsWith("socket:")))
        .flatMap(table -> entries(process + "/net/" + table).stream())
        .filter(socket -> files.contains(socket.file()));
  }

  /**
   * Returns a process and its descendants. Is much quicker than {@link Process#descendants}, which
   * reads all processes of the machine.
   */
  public static Stream<Path> tree(long pid) {
    Path process = PROC.resolve(Long.toString(pid));
    return Stream.concat(
        Stream.of(process),
        files(process.resolve("task")).stream()
            .flatMap(thread -> lines(thread.resolve("children")).stream())
            .flatMap(SPACES::splitAsStream)
            .filter(child -> !child.isBlank())
            .flatMap(child -> tree(Long.parseLong(child))));
  }

  /** Returns the TCP sockets that some process has open. */
  public static List<Entry> all() {
    return entries("net/tcp", "net/tcp6");
  }

  /** Returns the same for the network namespace of the calling thread. */
  public static List<Entry> ofThisThread() {
    return entries("thread-self/net/tcp", "thread-self/net/tcp6");
  }

  /** Returns the UDP sockets. Those that are not connected have the remote port 0. */
  public static List<Entry> udp() {
    return entries("net/udp", "net/udp6");
  }

  private static List<Entry> entries(String... tables) {
    return Stream.of(tables)
        .flatMap(table -> lines(PROC.resolve(table)).stream().skip(1))
        .map(line -> SPACES.split(line.strip()))
        .filter(fields -> fields.length > INODE && !fields[INODE].equals("0"))
        .map(fields ->
            new Entry(
                port(fields[LOCAL]),
                port(fields[REMOTE]),
                fields[STATE].equals(LISTENING),
                !fields[QUEUES].startsWith("00000000:"),
                fields[UID],
                fields[INODE]))
        .toList();
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(address.indexOf(':') + 1), 16);
  }

  /** Returns the folders of all processes, lowest pid first. */
  public static List<Path> processes() {
    return files(PROC).stream()
        .filter(file -> Character.isDigit(file.getFileName().toString().charAt(0)))
        .sorted(Comparator.comparingLong(file -> Long.parseLong(file.getFileName().toString())))
        .toList();
  }

  /** Returns the paths and sockets that a process has open. */
  public static List<String> openFiles(Path process) {
    return files(process.resolve("fd")).stream().map(Sockets::target).toList();
  }

  /**
   * Looks for the process of a socket with the rights of its user. In most containers root may not
   * see the open files of other users, but may become one of them.
   */
  public static Optional<Path> ownerAsSeenByItsUser(Entry socket) {
    if (socket.user().equals("0") || !System.getProperty("user.name").equals("root")) {
      return Optional.empty();
    }
    ProcessBuilder find =
        new ProcessBuilder("/bin/sh", "-c", FIND_AS_USER, socket.user(), socket.inode())
            .directory(PROC.toFile());
    try {
      String output = ExternalCommand.ask(find).output();
      return output.lines().findFirst().map(file -> Path.of(file).getParent().getParent());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static List<Path> files(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    } catch (IOException | UncheckedIOException e) {
      return List.of(); // The process has ended or belongs to another user.
    }
  }

  /** Returns the lines of a file of {@code /proc}; empty if it cannot be read. */
  public static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return List.of();
    }
  }

  /** Returns the pid of the process that was last started in a node's folder. */
  public static Optional<String> startedPid(Path folder) {
    // Each answer of a node comes here, so it does without the buffers of a reader.
    try (InputStream in = new FileInputStream(folder.resolve("pid").toFile())) {
      byte[] text = new byte[MAX_PID_BYTES];
      int length = Math.max(0, in.read(text));
      int end = 0;
      while (end < length && text[end] >= '0' && text[end] <= '9') {
        end++;
      }
      return end == 0
          ? Optional.empty()
          : Optional.of(new String(text, 0, end, StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns where a link of {@code /proc} points; empty if it cannot be read. */
  public static String target(Path link) {
    try {
      return Files.readSymbolicLink(link).toString();
    } catch (IOException e) {
      return "";
    }
  }
}
