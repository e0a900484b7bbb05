package io.mq.node.server.auth;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.User;
import io.mq.shared.config.UsersFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Follows the file of users. While it is broken or missing, the last valid users stay. Thread-safe.
 *
 * <p>It compares the content and not the time stamp or events of the file system, so it does not
 * matter how the file is replaced: in place, by a rename, or by the swap of a symbolic link to a
 * directory, as Kubernetes does.
 */
public final class UserDirectory implements AutoCloseable {

  private static final long POLL_MILLIS = 500;

  /**
   * The outcome of the last reload.
   *
   * @param users the number of those in use
   * @param error why the file is not in use
   */
  public record Status(int users, Optional<String> error) {}

  /** The text of the file, or why it cannot be read. */
  private record Content(String text, boolean isError) {}

  private final Path file;
  private final Consumer<List<User>> target;
  private final Consumer<String> log;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("users").daemon().factory());
  private Content loaded;
  private Content lastSeen;
  private volatile Status status;

  /**
   * Reads the file for the first time.
   *
   * @param target gets the users, now and after each change
   */
  public UserDirectory(Path file, Consumer<List<User>> target, Consumer<String> log)
      throws ConfigException {
    this.file = file;
    this.target = target;
    this.log = log;
    this.loaded = new Content(UsersFile.text(file), false);
    use(UsersFile.parse(file, loaded.text()));
  }

  /** Starts to look for changes. */
  public void start() {
    var _ =
        timer.scheduleWithFixedDelay(this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Returns the outcome of the last reload. */
  public Status status() {
    return status;
  }

  /** Reloads the file now, if it has changed. */
  public synchronized void reload() {
    load(read());
  }

  /**
   * Reloads the file when it is the same for the second time. The first half of a file that is
   * being written may be valid, but lack users or end in the name of another topic.
   */
  synchronized void poll() {
    Content content = read();
    if (content.equals(lastSeen)) {
      load(content);
    }
    lastSeen = content;
  }

  private Content read() {
    try {
      return new Content(UsersFile.text(file), false);
    } catch (ConfigException e) {
      return new Content(e.getMessage(), true);
    }
  }

  private void load(Content content) {
    if (content.equals(loaded)) {
      return;
    }
    loaded = content;
    if (content.isError()) {
      keepUsers(content.text());
      return;
    }
    try {
      use(UsersFile.parse(file, content.text()));
    } catch (ConfigException e) {
      keepUsers(e.getMessage());
    } catch (RuntimeException e) {
      // It would end the polling for good. Its message may quote the file.
      keepUsers("cannot parse users file " + file + ": " + e.getClass().getName());
    }
  }

  private void use(List<User> users) {
    target.accept(users);
    status = new Status(users.size(), Optional.empty());
    log.accept(
        "loaded " + users.size() + (users.size() == 1 ? " user" : " users") + " from " + file);
  }

  private void keepUsers(String error) {
    status = new Status(status.users(), Optional.of(error));
    log.accept("keeps the previous users: " + error);
  }

  @Override
  public void close() {
    timer.shutdown();
  }
}
