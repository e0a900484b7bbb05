package io.mq.ctl.cluster.compose;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildContextTest {

  @TempDir Path project;

  private void write(String name, String text) throws IOException {
    Files.createDirectories(project.resolve(name).getParent());
    Files.writeString(project.resolve(name), text);
  }

  @Test
  void runs_stay_out_of_an_image_and_files_of_the_user_beside_them_stay_in() throws IOException {
    write(".dockerignore", "*.md");
    write("runs/20261229-120000-search-seed1/progress.json", "");
    write("out/20261229-120000-chaos-seed1/evidence.jsonl", "");
    write("out/20261229-120000-photos/a.jpg", "");
    Files.createSymbolicLink(
        project.resolve("runs/latest"), Path.of("20261229-120000-search-seed1"));

    List<String> rules =
        BuildContext.ignoreRules(project, project.resolve("Dockerfile")).lines().toList();

    assertEquals("*.md", rules.getFirst());
    assertEquals(
        List.of("out/20261229-120000-chaos-seed1", "runs"),
        rules.stream().filter(rule -> rule.matches("[a-z/].*")).sorted().toList());
  }

  @Test
  void rules_mean_what_they_mean_to_docker() throws IOException {
    write(".dockerignore", "\uFEFF/.env*\r\n# logs\r\n  ./log/* \r\n! /log/.keep\r\n**.tmp");

    assertEquals(
        List.of(".env*", "log/*", "!log/.keep", "**/*.tmp"),
        BuildContext.ignoreRules(project, project.resolve("Dockerfile")).lines().limit(4).toList());
  }

  @Test
  void podman_is_led_into_each_ignored_folder_from_which_an_exception_takes_a_file()
      throws IOException {
    write(".dockerignore", "*\n!**/*.py\n!*/v[0-9]/?.sql\nvenv");
    for (String name :
        List.of(
            "main.py",
            "shop/orders.py",
            "shop/[id]/page.py",
            "db/v1/a.sql",
            "db/v2/ab.sql",
            "docs/notes.txt",
            "venv/lib/six.py")) {
      write(name, "");
    }

    assertEquals(
        List.of("!db/v1/*", "!shop/*", "*", "!**/*.py"),
        BuildContext.ignoreRules(project, project.resolve("Dockerfile")).lines().limit(4).toList());
  }

  @Test
  void the_name_of_a_folder_never_becomes_a_pattern() throws IOException {
    write(".dockerignore", "*\n!**/*.py");
    write("app/[post-id]/page.py", "");
    write("app/[post-id]/secret", "");

    assertEquals(
        List.of("!app/\\[post-id\\]", "app/\\[post-id\\]/secret"),
        BuildContext.ignoreRules(project, project.resolve("Dockerfile"))
            .lines()
            .filter(rule -> rule.contains("post"))
            .toList());
  }
}
