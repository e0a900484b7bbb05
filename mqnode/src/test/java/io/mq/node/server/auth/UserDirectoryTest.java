package io.mq.node.server.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.config.User;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file of users, laid out as Kubernetes mounts a Secret. */
final class UserDirectoryTest {

  @TempDir private Path folder;

  private final List<String> log = new ArrayList<>();
  private Path file;
  private UserDirectory directory;
  private List<User> users;

  @BeforeEach
  void open() throws Exception {
    publish("users: [{name: ann}]");
    file = Files.createSymbolicLink(folder.resolve("users.yaml"), Path.of("..data/users.yaml"));
    directory = new UserDirectory(file, loaded -> users = loaded, log::add);
  }

  @AfterEach
  void close() {
    directory.close();
  }

  private void publish(String text) throws IOException {
    Path version = Files.createTempDirectory(folder, "..version");
    Files.setLastModifiedTime(
        Files.writeString(version.resolve("users.yaml"), text), FileTime.fromMillis(0));
    Path link = Files.createSymbolicLink(folder.resolve("..data_tmp"), version.getFileName());
    Files.move(link, folder.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
  }

  private String afterPolls(int count) {
    for (int i = 0; i < count; i++) {
      directory.poll();
    }
    return users.toString();
  }

  @Test
  void a_swapped_link_is_noticed_even_with_the_same_size_and_time() throws Exception {
    publish("users: [{name: bob}]");

    assertEquals("[bob]", afterPolls(2));
  }

  @Test
  void the_first_half_of_a_file_is_not_used() throws Exception {
    Files.writeString(file, "users:\n- name: bob\n");
    assertEquals("[ann]", afterPolls(1));
    Files.writeString(file, "users:\n- name: bob\n- name: ann\n");

    assertEquals("[ann]", afterPolls(1));
    assertEquals("[bob, ann]", afterPolls(1));
  }

  @Test
  void a_broken_or_missing_file_is_reported_once_and_the_users_stay() throws Exception {
    publish("users: [{name: bob, consumer: a}]");
    assertEquals("[ann]", afterPolls(5));
    assertEquals(2, log.size(), log::toString);
    assertTrue(log.getLast().contains("line 1: unknown field consumer"), log::toString);

    Files.delete(file.toRealPath());
    assertEquals("[ann]", afterPolls(5));
    assertEquals(
        new UserDirectory.Status(1, Optional.of("users file " + file + " does not exist")),
        directory.status());

    publish("users: [{name: ann}]");
    directory.reload();
    assertEquals(new UserDirectory.Status(1, Optional.empty()), directory.status());
  }
}
