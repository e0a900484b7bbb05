package io.mq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader who follows a link, or the path of a page in a message, finds what it names. */
class LinksTest {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  @Test
  void every_link_and_every_path_of_a_page_leads_to_a_file_and_heading() throws IOException {
    assertEquals(List.of(), new Links(ROOT).broken());
  }

  @Test
  void the_pages_of_the_archive_need_nothing_of_the_checkout(@TempDir Path archive)
      throws Exception {
    String copy =
        "cp -R CHANGELOG.md CONTRIBUTING.md docs examples \"$0\" && scripts/archive-readme >"
            + " \"$0/README.md\"";
    assertEquals(
        0,
        new ProcessBuilder("sh", "-c", copy, archive.toString())
            .directory(ROOT.toFile())
            .start()
            .waitFor());

    assertEquals(List.of(), new Links(archive).broken());
    String readme = Files.readString(archive.resolve("README.md"));
    assertTrue(readme.contains("```sh\nbin/mqctl cluster up -n 5"), readme);
    assertFalse(readme.contains("mvn ") || readme.contains("mqctl/bin"), readme);
  }

  @Test
  void the_index_lists_every_page() throws IOException {
    assertEquals(List.of(), new Links(ROOT).missingFrom(ROOT.resolve("docs/README.md")));
  }

  @Test
  void missing_files_and_headings_and_forgotten_pages_are_found(@TempDir Path root)
      throws IOException {
    Path docs = Files.createDirectory(root.resolve("docs"));
    Path gone = root.relativize(docs.resolve("gone.md"));
    Files.writeString(docs.resolve("forgotten.md"), "# Forgotten\n");
    Files.writeString(docs.resolve("page.md"), "# The `/v1` API\n## Use\n## Use\n```\n# Code\n```");
    Files.writeString(root.resolve("script"), "# See " + gone + ".");
    Files.writeString(
        docs.resolve("index.md"),
        """
        # Index
        [Fine](page.md#the-v1-api), [fine](page.md#use-1), [fine](#index), [fine](../script),
        [elsewhere](https://example.org/gone), `[code](gone.md)`, [over two
        lines](gone.md), [a comment in code](page.md#code), ![a picture](gone.png)
        """);

    Links links = new Links(root);

    String index = root.relativize(docs.resolve("index.md")) + ": ";
    assertEquals(
        List.of(index + "gone.md", index + "page.md#code", index + "gone.png", "script: /" + gone),
        links.broken());
    assertEquals(
        List.of(root.relativize(docs.resolve("forgotten.md"))),
        links.missingFrom(docs.resolve("index.md")));
  }
}
