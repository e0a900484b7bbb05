package io.mq.ctl.os.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostsFilesTest {

  @Test
  void names_follow_a_node_through_its_moves_and_return_at_the_next_start(@TempDir Path folder)
      throws IOException {
    String first = "127.0.0.1 localhost\n10.77.0.1 db n1\n10.77.0.10 n10";
    Path file = Files.writeString(folder.resolve("hosts"), first + "\n");
    HostsFiles files = new HostsFiles(List.of(file, folder.resolve("not yet there")));

    files.move("10.77.0.1", "10.77.0.101");
    files.move("10.77.0.1", "10.77.0.102");

    assertEquals(
        List.of("127.0.0.1 localhost", "10.77.0.102 db n1 # first at 10.77.0.1", "10.77.0.10 n10"),
        Files.readAllLines(file));
    files.reset();
    assertEquals(first, Files.readString(file).strip());
  }
}
