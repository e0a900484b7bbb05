package io.mq.ctl.search.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.launch.Choices;
import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.config.ClusterSource;
import io.mq.ctl.search.SimulatedSearch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which changes of a checkout outdate the results of a search, which runs in its folder tests. */
class InputsTest {

  /**
   * One way for a system to depend on a file.
   *
   * @param fields of the cluster file
   * @param test the command of the tests
   * @param file from the top of the checkout
   */
  private record Use(String fields, String test, String file) {}

  private static final List<Use> USES =
      List.of(
          new Use("command: python3 ../src/app.py", "true", "src/app.py"),
          new Use("command: python3 {folder}/../src/app.py", "true", "src/prices.json"),
          new Use("command: python3 ../src/shop/cart.py", "true", "src/lib/tax.py"),
          new Use("command: [sh, -c, 'cd {folder}/../src && make run']", "true", "src/app.py"),
          new Use("command: python3 -m app\ncwd: ../src", "true", "src/lib/tax.py"),
          new Use("command: app\nenv: {PYTHONPATH: 'x:{folder}/../src'}", "true", "src/app.py"),
          new Use("command: app --config={folder}/../conf/app.json", "true", "conf/app.json"),
          new Use("command: app\ncopies: {a.json: ../conf/app.json}", "true", "conf/app.json"),
          new Use(
              "command: app\nsetup: psql -f {folder}/../conf/app.json", "true", "conf/app.json"),
          new Use(
              "command: app\nper_node: {n1: {command: node ../src/app.py}}", "true", "src/app.py"),
          new Use("command: app\nper_node: {n1: {ready: ../src/app.py}}", "true", "src/app.py"),
          new Use("command: ./build/server", "true", "tests/build/server"),
          new Use("command: java -cp {folder}/../conf/* Main", "true", "conf/app.json"),
          new Use("command: sh start.sh", "true", "src/lib/tax.py"),
          new Use("command: serve {folder}/README.md", "true", "tests/README.md"),
          new Use("command: app", "python -m doctest README.md", "tests/README.md"),
          new Use("command: sh jar.sh", "true", "tests/target/app.jar"),
          new Use("command: sh jar.sh", "true", "tests/build/main.js"),
          new Use("command: app", "pytest ../checks", "checks/test_shop.py"),
          new Use("command: app", "true", "linked/rules.txt"),
          new Use("command: app", "true", "tests/page.md"));

  private static final List<String> HARMLESS =
      List.of(
          "tests/README",
          "tests/CHANGELOG.md",
          "tests/.gitignore",
          "src/README.md",
          "src/LICENSE",
          "unrelated/other.py");

  @TempDir Path machine;

  private final Random random = new Random(Long.getLong("seed", 1));

  /** Returns the top of a new checkout, at any depth and with files of any age. */
  private Path checkOut(Use use) throws IOException {
    Path top =
        Files.createTempDirectory(machine, "at")
            .resolve("deep/".repeat(random.nextInt(3)) + "shop");
    for (Use each : USES) {
      write(top.resolve(each.file()), "as it was");
    }
    write(top.resolve("src/shop/cart.py"), "import lib.tax");
    write(top.resolve("tests/start.sh"), "exec python3 \"$(dirname \"$0\")/../src/app.py\"");
    write(
        top.resolve("tests/jar.sh"),
        "#!/bin/sh\nnode \"$(dirname \"$0\")/build/main.js\" &\njava -jar target/app.jar");
    write(top.resolve("tests/cluster.yaml"), "nodes: 1\nsandbox: true\nready: 80\n" + use.fields());
    Files.createSymbolicLink(top.resolve("tests/rules"), Path.of("../linked"));
    return top;
  }

  private void write(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    Files.setLastModifiedTime(file, FileTime.fromMillis(random.nextLong(1L << 40)));
  }

  private static Fingerprint fingerprint(Path top, Use use) throws Exception {
    Path here = top.resolve("tests");
    Path file = here.resolve("cluster.yaml");
    Choices choices =
        new Choices(
            new Subject.FromFile(ClusterSource.of(file), new ClusterFileReader(_ -> {}).read(file)),
            () -> null);
    choices.tests =
        Optional.of(new TestPlan(List.of(use.test().split(" ")), Optional.empty(), here));
    Path runs = here.resolve("runs");
    return Inputs.of(
        choices.trial(runs, "search"),
        SimulatedSearch.options("", ""),
        runs,
        here.resolve("mq-accepted.yaml"),
        here);
  }

  private static String contents(Path top, Use use) throws Exception {
    return fingerprint(top, use).plain(_ -> false).contents().orElseThrow();
  }

  @Test
  void any_change_of_a_file_that_the_system_runs_or_reads_is_noticed() throws Exception {
    for (Use use : USES) {
      Path top = checkOut(use);
      String before = contents(top, use);
      StringBuilder text = new StringBuilder("as it was");
      text.setCharAt(random.nextInt(text.length()), '!');

      write(top.resolve(use.file()), text.toString());
      assertNotEquals(before, contents(top, use), "an edit: " + use);
      Files.delete(top.resolve(use.file()));
      assertNotEquals(before, contents(top, use), "a deletion: " + use);
      write(top.resolve(use.file()), "as it was");
      assertEquals(before, contents(top, use), "all is undone: " + use);
    }
  }

  @Test
  void neither_the_place_of_a_checkout_nor_its_times_nor_its_harmless_files_count()
      throws Exception {
    for (Use use : USES) {
      Path other = checkOut(use);
      for (String file : HARMLESS) {
        if (random.nextBoolean()) {
          write(other.resolve(file), "news " + random.nextInt());
        }
      }

      assertEquals(contents(checkOut(use), use), contents(other, use), use.toString());
    }
  }

  @Test
  void an_edited_program_outside_the_folder_is_named() throws Exception {
    Use use = USES.getFirst();
    Path top = checkOut(use);
    Fingerprint before = fingerprint(top, use);
    before.list().write(machine);

    write(top.resolve("src/app.py"), "it is longer now");
    write(top.resolve("tests/README.md"), "and so is this");

    Fingerprint after = fingerprint(top, use);
    assertFalse(after.plain(_ -> false).matches(before.plain(_ -> false), true));
    assertEquals("../src/app.py has changed", after.describeChange(machine, true));
  }

  @Test
  void a_new_readme_does_not_hide_that_a_file_is_gone() throws Exception {
    Use use = USES.getFirst();
    Path top = checkOut(use);
    fingerprint(top, use).list().write(machine);
    Files.writeString(machine.resolve(SearchFolder.STATE), "{}");
    assertTrue(fingerprint(top, use).changeSince(machine).isEmpty());

    Files.delete(top.resolve("src/prices.json"));
    write(top.resolve("src/README.md"), "prices are gone");

    assertEquals(
        Optional.of(Path.of("../src/prices.json")), fingerprint(top, use).changeSince(machine));
  }

  @Test
  void a_jar_that_is_built_again_counts_only_if_its_classes_differ() throws Exception {
    Use use = new Use("command: java -jar target/app.jar", "true", "tests/target/app.jar");

    assertEquals(withJar(use, 1), withJar(use, 1));
    assertNotEquals(withJar(use, 1), withJar(use, 2));
  }

  private String withJar(Use use, int code) throws Exception {
    Path top = checkOut(use);
    Files.createDirectories(top.resolve(use.file()).getParent());
    try (ZipOutputStream jar =
        new ZipOutputStream(Files.newOutputStream(top.resolve(use.file())))) {
      ZipEntry entry = new ZipEntry("Main.class");
      entry.setTime(random.nextLong(1L << 39, 1L << 40));
      jar.putNextEntry(entry);
      jar.write(code);
    }
    return contents(top, use);
  }
}
