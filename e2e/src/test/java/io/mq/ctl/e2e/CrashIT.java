package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code mqctl chaos crash} with real commands, on a folder whose file f holds "old". */
class CrashIT {

  private static final String OLD_OR_NEW = "grep -qxE 'old|new' \"$MQ_DATA/f\"";
  private static final String SAFE_SAVE = "echo new > t && sync t && mv t f";

  /** Once the command has said "saved", only the new contents will do. */
  private static final String AS_SAID =
      "cd \"$MQ_DATA\"; if grep -q saved \"$MQ_SAID\"; then grep -qx new f; else %s; fi"
          .formatted(OLD_OR_NEW);

  @TempDir Path folder;
  private Path data;
  private Path temporary;
  private Tool mqctl;

  @BeforeEach
  void createFolder() throws IOException {
    data = Files.createDirectory(folder.resolve("my data"));
    temporary = Files.createDirectory(folder.resolve("tmp"));
    Files.writeString(data.resolve("f"), "old\n");
    mqctl = new Tool(Map.of("TMPDIR", temporary.toString()));
  }

  @AfterEach
  void nothing_has_changed_or_is_left() throws IOException {
    mqctl.close();
    assertEquals(List.of("f"), names(data));
    assertEquals("old\n", Files.readString(data.resolve("f")));
    assertEquals(List.of(), names(temporary));
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.map(each -> each.getFileName().toString()).sorted().toList();
    }
  }

  private Ended crash(String script, String check, String... options) {
    List<String> words = new ArrayList<>(List.of("chaos", "crash", "--data", data.toString()));
    words.addAll(List.of("--runs", folder.resolve("runs").toString(), "--check", check));
    if (!List.of(options).contains("--time")) {
      words.add("--time=8m"); // No verdict may depend on the speed of the machine.
    }
    words.addAll(List.of(options));
    words.addAll(List.of("--", "sh", "-c", "cd \"$MQ_DATA\" && " + script));
    return mqctl.run("", words.toArray(String[]::new));
  }

  private Ended crashOfPython(String program, String check) throws IOException {
    Path file = Files.writeString(folder.resolve("program.py"), program);
    return crash(RequiredProgram.find("python3") + " -IS " + file, check);
  }

  static void assertSays(int status, String pattern, Ended ended) {
    assertEquals(status, ended.status(), ended.toString());
    assertTrue(
        Pattern.compile(pattern, Pattern.DOTALL).matcher(ended.out() + ended.err()).find(),
        ended.toString());
  }

  @Test
  void overwriting_a_file_is_convicted_confirmed_and_rebuilt() throws IOException {
    Path xml = folder.resolve("junit.xml");

    Ended ended = crash("echo new > f", OLD_OR_NEW, "--junit", xml.toString());

    assertSays(4, "^VIOLATION after a kill.*truncate f.*Confirmed with a real kill", ended);
    assertTrue(Files.readString(xml).contains("<failure"));
    String run = folder.resolve("runs/latest").toString();
    Path copy = folder.resolve("copy");
    mqctl.run("", "chaos", "rebuild", run, "1", "--into", copy.toString()).done();
    assertEquals("", Files.readString(copy.resolve("f")));
    String isEmpty = "test ! -s \"$0/f\" && rm \"$0/f\"";
    mqctl.run("", "chaos", "rebuild", run, "1", "--", "sh", "-c", isEmpty, data.toString()).done();
    assertSays(2, "exists already", mqctl.run("chaos rebuild " + run + " 1 --into " + copy));
    assertSays(2, "no state of a finding 9", mqctl.run("chaos rebuild " + run + " 9"));
  }

  @Test
  void the_file_system_can_be_chosen() {
    String create = "echo new > g && sync g && echo saved";
    String isKept = "! grep -q saved \"$MQ_SAID\" || grep -qx new \"$MQ_DATA/g\"";

    assertSays(4, "^VIOLATION .*POSIX", crash(create, isKept, "--fs=posix", "--only=power-loss"));
  }

  @Test
  void ignored_errors_are_found_in_further_runs() throws IOException {
    Ended ended = crash("echo new > t; sync t; mv t f", OLD_OR_NEW, "-o", "json");

    assertEquals(4, ended.status(), ended.toString());
    List<JsonObject> findings = Json.parse(ended.out()).objects("findings");
    assertEquals(
        List.of("failed-sync", "short-write"),
        findings.stream().map(each -> each.text("loss", "")).sorted().toList());
  }

  @Test
  void a_short_write_is_no_error() throws IOException {
    String program =
        """
        import os
        file = os.open("t", os.O_WRONLY | os.O_CREAT)
        os.write(file, b"x" * 9000 + b"\\nnew\\n")
        os.fsync(file)
        os.rename("t", "f")
        """;

    assertSays(4, "^VIOLATION after a full disk", crashOfPython(program, OLD_OR_NEW));
  }

  @Test
  void threads_mappings_links_and_unnamed_files_are_followed() throws IOException {
    String program =
        """
        import mmap, os, threading
        def append(name):
            for _ in range(2):
                os.write(log, name)
        os.mkdir("d")
        log = os.open("d/log", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
        threads = [threading.Thread(target=append, args=(name,)) for name in (b"a", b"b")]
        [thread.start() for thread in threads]
        [thread.join() for thread in threads]
        os.chmod("d/log", 0o400)
        os.symlink("log", "d/link")
        unnamed = os.open("d", os.O_TMPFILE | os.O_WRONLY)
        os.write(unnamed, b"c")
        os.link(f"/proc/self/fd/{unnamed}", "d/named", src_dir_fd=log)
        pages = mmap.mmap(os.open("f", os.O_RDWR), 0)
        pages[:3] = b"new"
        os.write(1, b"saved")
        """;

    assertSays(
        4, "^VIOLATION after a power loss.*store 4 bytes to f", crashOfPython(program, AS_SAID));
    String calls = Files.readString(folder.resolve("runs/latest/calls.txt"));
    assertTrue(calls.contains("chmod d/log to 400") && calls.contains("link d/named"), calls);
  }

  @Test
  void what_was_not_seen_is_never_ok() throws IOException {
    String ring = "import ctypes, os\nctypes.CDLL(None).syscall(425, 1, bytes(120))\nos.mkdir('d')";
    String unseen = "import os\nos.mknod('made-without-open')";

    assertSays(5, "^UNDECIDED the command changed nothing", crash("cat f", OLD_OR_NEW));
    assertSays(5, "^UNDECIDED .*io_uring", crashOfPython(ring, OLD_OR_NEW));
    assertSays(5, "made-without-open was changed in a way", crashOfPython(unseen, OLD_OR_NEW));
    assertSays(5, "did not end within 1s", crash("sleep 600", OLD_OR_NEW, "--time", "1s"));
  }

  @Test
  void programs_that_fail_without_a_crash_are_refused_and_a_blind_check_gets_a_warning() {
    assertSays(2, "check must pass.*: broken", crash(SAFE_SAVE, "echo broken; false"));
    assertSays(
        2, "command must succeed.*exited with code 3: no", crash("echo no >&2; exit 3", "true"));
    assertSays(2, "setup exited with code 1", crash(SAFE_SAVE, "true", "--setup", "false"));
    assertSays(2, "never changed", crash(SAFE_SAVE, "true", "--junit", data + "/out/junit.xml"));
    assertSays(0, "passes even on an empty folder", crash(SAFE_SAVE, "true"));
  }

  @Test
  void the_folder_and_the_log_have_limits() {
    assertSays(
        2, "more than 1024 MiB", crash("true", "true", "--setup", "truncate -s 2G \"$MQ_DATA/f\""));
    assertSays(5, "grew to more than 1024 MiB", crash("truncate -s 2G f", "true"));
    assertSays(5, "printed more than 4 MiB", crash("yes", "true"));
  }

  @Test
  void a_check_that_hangs_or_floods_is_ended() {
    assertSays(4, "printed more than 16 MiB", crash("echo new > f", OLD_OR_NEW + " || yes"));
    assertSays(
        2,
        "did not end within 200ms",
        crash("echo new > f", "sleep 600", "--check-timeout", "200ms"));
  }

  @Test
  void a_check_that_contradicts_itself_convicts_nothing() {
    String once = "test -s \"$MQ_DATA/f\" -o ! -e \"$MQ_DATA/f\" || ! mkdir " + folder + "/seen";

    assertSays(
        5,
        "passed it when it ran alone",
        crash("echo new > f", once, "--jobs", "1", "--writable", folder.toString()));
  }

  @Test
  void checks_that_disturb_each_other_take_turns() {
    // The second run keeps the lock until the third one, on the other worker, has met it.
    String check =
        """
        cd %s
        if ! mkdir first; then
          mkdir lock || { mkdir met; exit 1; }
          until [ -e met ]; do sleep 0.02; done
          rmdir lock
        fi
        %s
        """
            .formatted(folder, OLD_OR_NEW);

    assertSays(
        0,
        "^OK.*one runs at a time",
        crash(SAFE_SAVE, check, "--jobs", "2", "--writable", folder.toString()));
  }

  @Test
  void a_check_that_stays_gets_each_state_at_a_new_path_and_may_damage_it() {
    String check =
        """
        while read -r state said; do
          if [ "$state" != "$last" ] && cmp -s "$state/f" "$MQ_DATA/f" && [ ! -e "$state/junk" ] &&
            grep -qxE 'old|new' "$state/f"; then answer=ok; else answer="bad f in $state"; fi
          last=$state
          echo junk > "$state/f"; mkdir -p "$state/junk/more"
          echo "= $answer"
        done
        """;

    String deletes =
        "while read -r d _; do test -s $d/f && rm -r $d && echo = ok || echo = no; done";

    assertSays(0, "^OK", crash(SAFE_SAVE, check, "--check-stays"));
    assertSays(0, "^OK", crash(SAFE_SAVE, deletes, "--check-stays"));
    assertSays(4, "bad f in " + data + "\n", crash("echo new > f", check, "--check-stays"));
  }

  @Test
  void what_any_program_changes_outside_is_discarded_and_that_of_the_command_is_named()
      throws IOException {
    Path report = Files.writeString(folder.resolve("report"), "new\n");
    Path other = Files.writeString(folder.resolve("other"), "old\n");
    Path log = Files.createFile(folder.resolve("log"));
    String script = "mv ../report f && echo new > ../other && echo ran >> ../log";
    String check = "cd %s && grep -qx old other && rm other && %s".formatted(folder, OLD_OR_NEW);

    Ended ended = crash(script, check, "--writable", log.toString());

    assertSays(0, "^OK[^\n]*; not tested: .*Not tested: [^\n]*log, .*other, .*report", ended);

    assertEquals("new\nold\n", Files.readString(report) + Files.readString(other));
    assertEquals(List.of("ran"), Files.readAllLines(log));
  }

  /** Returns a command that connects to a server, and fails if it cannot. */
  private static String connect(ServerSocketChannel server) throws IOException {
    String arguments =
        server.getLocalAddress() instanceof InetSocketAddress address
            ? "PeerAddr => q(127.0.0.1:%d)".formatted(address.getPort())
            : "Peer => q(%s)".formatted(server.getLocalAddress());
    String kind = server.getLocalAddress() instanceof InetSocketAddress ? "INET" : "UNIX";
    return "%s -MIO::Socket -e 'IO::Socket::%s->new(%s) or die qq(no server\\n)'"
        .formatted(RequiredProgram.find("perl"), kind, arguments);
  }

  private ServerSocketChannel listen(StandardProtocolFamily family) throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open(family);
    server.bind(
        family == StandardProtocolFamily.UNIX
            ? UnixDomainSocketAddress.of(folder.resolve("socket"))
            : new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    server.configureBlocking(false);
    return server;
  }

  @ParameterizedTest
  @EnumSource(names = {"INET", "UNIX"})
  void no_program_reaches_a_server_of_this_machine_unless_the_user_allows_it(
      StandardProtocolFamily family) throws IOException {
    try (ServerSocketChannel server = listen(family)) {
      String upload = connect(server);
      String rebuild = "chaos rebuild %s/runs/latest 1".formatted(folder);

      assertSays(2, "command must succeed.*no server.*--allow-network", crash(upload, "true"));
      assertSays(
          4,
          "^VIOLATION",
          crash(
              upload + "; echo new > f",
              upload + "; " + OLD_OR_NEW,
              "--setup=! " + upload,
              "--only=kill"));
      if (family == StandardProtocolFamily.INET) {
        assertEquals(1, inShell(rebuild, upload).status());
      }
      assertNull(server.accept());

      assertSays(
          4,
          "chaos rebuild --allow-network",
          crash(
              upload + " && echo new > f",
              upload + " && " + OLD_OR_NEW,
              "--allow-network",
              "--only=kill"));
      inShell(rebuild + " --allow-network", upload).done();
    }
  }

  private Ended inShell(String command, String line) {
    return mqctl.run(
        "",
        Stream.concat(Stream.of(command.split(" ")), Stream.of("--", "sh", "-c", line))
            .toArray(String[]::new));
  }

  /** Without root, a folder with a mount below it gets no overlay, which would cut a socket off. */
  @Test
  void an_ordinary_user_has_a_loopback_of_its_own_and_no_socket_of_this_machine() throws Exception {
    try (ServerSocketChannel tcp = listen(StandardProtocolFamily.INET);
        ServerSocketChannel unix = listen(StandardProtocolFamily.UNIX)) {
      Files.setAttribute(folder.resolve("socket"), "unix:mode", 0777);
      Files.writeString(
          folder.resolve("upload"),
          """
          if %s || %s; then exit 1; fi
          perl -MIO::Socket -e '$own = IO::Socket::INET->new(Listen => 1, LocalAddr => q(127.0.0.1));
            IO::Socket::INET->new(q(127.0.0.1:) . $own->sockport) or die'
          """
              .formatted(connect(tcp), connect(unix)));
      String script =
          """
          mkdir data && echo old > data/f
          "$MQ/mqctl/bin/mqctl" chaos crash --data data --only kill -- \\
            sh -ec 'sh ../upload; echo new > data/t; mv data/t data/f' < /dev/null
          """;

      assertSays(0, "^OK", withoutRoot(script));
      assertNull(tcp.accept());
      assertNull(unix.accept());
    }
  }

  @Test
  void a_file_that_is_renamed_in_from_next_door_is_judged_like_any_other() {
    String save = "mkdir ../new$$ && cd ../new$$ && echo new > t && %s mv t \"$MQ_DATA/f\"";

    assertSays(
        0,
        "^OK checked \\d+ states that 5 calls can leave",
        crash(save.formatted("sync t &&"), OLD_OR_NEW));
    assertSays(4, "Fix: sync the file that becomes `f`", crash(save.formatted(""), OLD_OR_NEW));
  }

  @Test
  void a_journal_outside_convicts_nothing_and_is_tested_as_a_second_folder() throws IOException {
    Path journal = Files.createDirectory(folder.resolve("journal"));
    String script = "cp f ../journal && %s echo new > f && sync f && rm ../journal/f";
    String check = "test -s " + journal + "/f || " + OLD_OR_NEW;

    assertSays(
        5,
        "passed it with the command's changes to [^\n]*journal/f",
        crash(script.formatted(""), check));
    assertSays(
        4,
        "Fix: sync the file `journal/f`",
        crash(script.formatted(""), check, "--data", journal.toString()));
    String areBoth = "test -e " + journal + "/f -a -e \"$MQ_DATA/f\"";
    mqctl
        .run("", "chaos", "rebuild", folder + "/runs/latest", "1", "--", "sh", "-c", areBoth)
        .done();
    assertEquals(List.of(), names(journal));
  }

  @Test
  void the_command_and_the_check_see_the_times_of_the_files() throws IOException {
    Files.setLastModifiedTime(data.resolve("f"), FileTime.from(Instant.ofEpochSecond(1_000)));
    String isOld = "test $(stat -c %Y \"$MQ_DATA/f\") = 1000";
    String isNewer = "cd \"$MQ_DATA\" && { test ! -e g || test g -nt f; }";

    assertSays(0, "^OK", crash(isOld + " && echo > g", isOld + " && " + isNewer));
  }

  @Test
  void a_move_that_the_test_cannot_follow_is_stopped_and_named() throws IOException {
    Path report = Files.writeString(folder.resolve("report"), "new\n");

    assertSays(
        5,
        "^UNDECIDED [^\n]*\"rename [^\n]*report",
        crash("mv ../report f", OLD_OR_NEW, "--writable", folder.toString()));
    assertTrue(Files.exists(report));
    assertSays(5, "renames or removes", crash("mv \"$PWD\" ../gone", OLD_OR_NEW));
    assertSays(2, "never changed", crash("true", "true", "--writable", data + "/f"));
  }

  @Test
  void nothing_runs_where_linux_allows_no_namespaces() throws IOException {
    Path unshare = Files.writeString(folder.resolve("unshare"), "echo not permitted >&2; exit 1");
    Files.setPosixFilePermissions(unshare, PosixFilePermissions.fromString("rwxr-xr-x"));
    mqctl.close();
    mqctl =
        new Tool(
            Map.of("TMPDIR", temporary.toString(), "PATH", folder + ":" + System.getenv("PATH")));

    assertSays(
        1,
        "cannot keep the test from changing your files \\(not permitted\\)",
        crash("rm f", "true"));
  }

  /** Without root, an overlay can rename no folder of the machine, and none lies on all of it. */
  @Test
  void an_ordinary_user_renames_and_links_as_without_the_test() throws Exception {
    String script =
        """
        mkdir -p data tree/sub && echo old | tee data/f tree/sub/x mine >/dev/null
        export FAR=/var/tmp
        [ "$(stat -c %m $FAR)" = "$(stat -c %m .)" ] || FAR=.
        "$MQ/mqctl/bin/mqctl" chaos crash --data data --check 'test -s data/f' -- sh -ec '
          mv tree data; ln mine data/link; test mine -ef data/link
          echo new >$FAR/mq-staged-$$; mv $FAR/mq-staged-$$ data/f' || test $? = 4
        grep -q 'rename ../tree to tree' runs/latest/calls.txt
        test "$(echo $(cat tree/sub/x; stat -c %h mine; ls data))" = 'old 1 f'
        """;

    assertSays(0, "mq-staged-.*Fix: sync the file that becomes `f`", withoutRoot(script));
  }

  private Ended withoutRoot(String script) throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path launcher = Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/without-root.sh");
    Path output = folder.resolve("output");
    Process run =
        new ProcessBuilder(launcher.toString(), Tool.root().toString(), script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    return new Ended(run.waitFor(), Files.readString(output), "");
  }

  @Test
  void an_ordinary_user_gets_verdicts_and_a_killed_mqctl_leaves_nothing() throws Exception {
    String script =
        """
        mkdir data tmp && : > pid && cd data
        export TMPDIR=$HOME/tmp
        set -- "$MQ/mqctl/bin/mqctl" chaos crash --data . --setup 'echo old > f' --writable ../pid \\
          --check 'grep -qxE "old|new" f && grep -q "CapEff:.0*$" /proc/self/status' --
        "$@" sh -c 'echo new > t && mv t f' || test $? = 4
        "$@" sh -c '%s'
        "$@" sh -c 'echo new > f; echo $$ > ../pid; exec sleep 600' &
        until [ -s ../pid ]; do kill -0 $!; sleep 0.1; done
        kill -9 $!
        """
            .formatted(SAFE_SAVE);
    Path home = folder.resolve("home");

    Ended ended = withoutRoot(script);

    assertSays(0, "VIOLATION after a power loss.*\nOK checked", ended);
    waitFor("the clean-up").until(() -> names(home.resolve("tmp")).isEmpty());
    long pid = Long.parseLong(Files.readString(home.resolve("pid")).strip());
    assertFalse(ProcessHandle.of(pid).flatMap(each -> each.info().command()).isPresent());
    assertEquals(List.of(), names(home.resolve("data")));
  }
}
