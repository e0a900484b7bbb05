package io.mq.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pages show the examples as they are. End-to-end tests run them. */
class QuotedExamplesTest {

  @ParameterizedTest
  @CsvSource({
    "README.md, examples/registers/cluster.yaml",
    "docs/start/tutorial.md, examples/orders/cluster.yaml",
    "docs/testing/points.md, examples/bank/between.yaml",
    "docs/testing/raft.md, examples/raft/cluster.yaml",
    "docs/testing/raft.md, examples/raft/client.py",
    "docs/queue/http.md, examples/queue/worker.py"
  })
  void a_page_quotes_the_whole_file(String page, String file) throws IOException {
    String language = file.endsWith(".py") ? "python" : "yaml";

    assertTrue(
        read(page).contains("```" + language + "\n" + read(file) + "```"),
        page + " misquotes " + file);
  }

  @Test
  void the_tutorial_quotes_a_part_of_its_test() throws IOException {
    String quoted = read("docs/start/tutorial.md").split("```python\n")[1].split("```")[0];

    assertTrue(read("examples/orders/test_orders.py").contains(quoted), quoted);
  }

  private static String read(String file) throws IOException {
    return Files.readString(Path.of("..", file));
  }
}
