package io.mq.ctl.cli.user;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.output.Terminals;
import io.mq.shared.config.UsersFile;
import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code mqctl user} with a file that belongs to no cluster. */
final class UserCommandsTest {

  private static final String SECRET = "a-secret-from-stdin";

  @TempDir private Path folder;
  private Path file;

  private record Ended(int status, String out, String err) {}

  @BeforeEach
  void addShop() {
    file = folder.resolve("users.yaml");
    assertEquals("", done("add shop --produce orders --secret-stdin"));
  }

  private Ended run(String words) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    try (Context context =
        new Context(
            Map.of("XDG_STATE_HOME", folder.toString()),
            new ByteArrayInputStream((SECRET + "\n").getBytes(StandardCharsets.UTF_8)),
            new PrintWriter(out),
            new PrintWriter(err),
            Terminals.NONE)) {
      int status =
          new CommandTree(context).run(List.of(("user " + words + " -f " + file).split(" ")));
      return new Ended(status, out.toString().strip(), err.toString());
    }
  }

  private String done(String words) {
    Ended ended = run(words);
    assertEquals(0, ended.status(), ended::toString);
    return ended.out();
  }

  private List<String> secrets() throws Exception {
    return UsersFile.read(file).getFirst().secrets();
  }

  @Test
  void rights_are_granted_revoked_and_listed_without_secrets() {
    String secret = done("add ops --manage * --manage tmp-");
    assertTrue(run("grant shop --consume a,b").err().contains("several topics"));
    done("grant shop --consume literal:a,b --consume c* --produce orders");
    done("revoke shop --consume c*");
    assertTrue(run("revoke ops --manage tmp-").err().contains("ops keeps manage on *"));

    assertEquals(secret, done("secret ops"));
    assertEquals(
        """
        NAME  SECRETS  PRODUCE  CONSUME  MANAGE  MONITOR
        shop        1  orders   a,b      -       -
        ops         1  -        -        *       -\
        """,
        done("list"));
    done("remove shop ops");
    assertEquals("[]", done("list -o json").replace(" ", ""));
  }

  @Test
  void a_rotation_keeps_the_previous_secret_until_it_is_finished() throws Exception {
    String second = done("rotate shop");
    assertEquals(List.of(second, SECRET), secrets());
    assertTrue(run("rotate shop").err().contains("still has a previous secret"));

    done("rotate shop --finish");
    assertEquals(List.of(second), secrets());
    assertEquals(List.of(done("rotate shop --now")), secrets());
  }

  @Test
  void a_new_file_is_private_and_an_old_one_keeps_its_mode_and_its_link() throws Exception {
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    Path real = Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    file = Files.createSymbolicLink(folder.resolve("link"), real);

    done("add billing --no-secret");

    assertEquals("[shop, billing]", UsersFile.read(real).toString());
    assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(real)));
  }

  @Test
  void another_kind_of_file_is_not_overwritten() throws Exception {
    Files.writeString(file, "nodes: 3");

    assertEquals(2, run("add ops").status());
    assertEquals("nodes: 3", Files.readString(file));
  }

  @ParameterizedTest
  @CsvSource({
    "add shop, 1, already exists",
    "add a/b, 2, the name must have",
    "add ops --secret-stdin, 2, already has this secret",
    "add ops --secret-stdin --no-secret, 2, exclude each other",
    "add ops --produce= --no-secret, 2, --produce must be",
    "grant shop, 2, name a right",
    "grant ops --produce a, 1, there is no user ops",
    "revoke shop --produce orders-eu, 1, was not granted",
    "rotate shop --finish --now, 2, excludes",
    "remove shop ops, 1, there is no user ops"
  })
  void a_refused_command_changes_nothing(String words, int status, String reason) throws Exception {
    String before = Files.readString(file);

    Ended ended = run(words);

    assertEquals(status, ended.status(), ended::toString);
    assertTrue(ended.err().contains(reason), ended::toString);
    assertFalse(ended.toString().contains(SECRET));
    assertEquals(before, Files.readString(file));
  }
}
