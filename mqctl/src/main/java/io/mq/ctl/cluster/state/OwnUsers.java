package io.mq.ctl.cluster.state;

import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.Right;
import io.mq.shared.config.User;
import io.mq.shared.config.UsersFile;
import io.mq.shared.files.AtomicFile;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The users that mqctl stores itself, in the folder of a local cluster or of servers.
 *
 * <p>Up to release 0.11, every right was on a prefix, and mqctl stored it without a star. Release
 * 0.12 went on serving such a file that way. Nodes refuse a field for the version, so it is in a
 * second file, which the folders of those releases lack.
 */
public final class OwnUsers {

  static final String FILE = "users.yaml";
  static final String VERSION_FILE = "users.version";

  /** A name without a star is exact. */
  private static final String VERSION = "2\n";

  private OwnUsers() {}

  /** Records that the users of a folder need no conversion, whoever writes them from now on. */
  public static void markCurrent(Path folder) {
    ClusterFolder.writePrivately(folder.resolve(VERSION_FILE), VERSION);
  }

  /**
   * Adds the stars to mqctl's own file in a folder of an earlier release, once. Leaves every other
   * file alone. Synchronized, because a lock on a file only keeps other processes out.
   *
   * @return the given file
   */
  public static synchronized Path upgraded(Path file) {
    Path version = file.resolveSibling(VERSION_FILE);
    if (version.toFile().length() > 0 || !isOwn(file)) {
      return file;
    }
    try (FileChannel channel =
            FileChannel.open(
                version,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(LocalFiles.PRIVATE_FILE));
        FileLock _ = channel.lock()) {
      if (channel.size() == 0) {
        addStars(file);
        channel.write(ByteBuffer.wrap(VERSION.getBytes(StandardCharsets.US_ASCII)));
        channel.force(true);
      }
      return file;
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot convert the users in %s: %s; make its folder writable."
              .formatted(file, e.getMessage()));
    }
  }

  private static boolean isOwn(Path file) {
    return file.endsWith(FILE)
        && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
        && (isStateOfMqctl(file.resolveSibling("cluster.json"), "lastNumber")
            || isStateOfMqctl(file.resolveSibling("secrets.json"), "firstNodes"));
  }

  /** A project of the user's may have files of the same names. */
  private static boolean isStateOfMqctl(Path file, String field) {
    try {
      Set<String> fields = Json.parse(Files.readString(file)).fields().keySet();
      return fields.containsAll(List.of("clusterId", "adminToken", field));
    } catch (IOException e) {
      return false;
    }
  }

  /** If 0.12 or a person has changed the file, its names were exact already, and stay so. */
  private static void addStars(Path file) throws IOException {
    String text = Files.readString(file, StandardCharsets.UTF_8);
    List<User> users;
    try {
      users = UsersFile.parse(file, text);
    } catch (ConfigException e) {
      return; // mqctl has not written this, and whoever reads it next reports the error.
    }
    if (isSameText(text, UsersFile.writeAsPrefixes(users))) {
      try (AtomicFile next = AtomicFile.replacing(file)) {
        Files.writeString(
            next.draft(), UsersFile.write(users.stream().map(OwnUsers::withStars).toList()));
        next.commit();
      }
    }
  }

  /** Earlier releases put fewer texts into quotes than today's writer, such as {@code 1:30}. */
  private static boolean isSameText(String stored, String written) {
    String[] old = stored.split("\n", -1);
    String[] now = written.split("\n", -1);
    return old.length == now.length
        && IntStream.range(0, old.length)
            .allMatch(i -> old[i].equals(now[i]) || old[i].equals(now[i].replace("\"", "")));
  }

  private static User withStars(User user) {
    Map<Right, List<String>> topics = new EnumMap<>(user.topics());
    topics.replaceAll(
        (_, names) -> names.stream().map(name -> name.equals("*") ? name : name + "*").toList());
    return new User(user.name(), user.secret(), user.previousSecret(), topics);
  }
}
