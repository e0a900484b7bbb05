package io.mq.ctl.cli.user;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.User;
import io.mq.shared.config.UsersFile;
import io.mq.shared.files.AtomicFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Changes a file of users, so that nodes never see half of it and no concurrent change is lost. */
final class UsersEditor {

  private UsersEditor() {}

  /**
   * Lets {@code change} edit the list of users, and writes it. Synchronized, because a lock on a
   * file only keeps other processes out.
   *
   * @param creates whether a missing file is one without users
   */
  static synchronized void edit(Path given, boolean creates, Consumer<List<User>> change)
      throws ConfigException {
    if (!creates) {
      var _ = UsersFile.text(given); // Reports a missing file before there is a lock file.
    }
    try {
      Path file = Files.exists(given) ? given.toRealPath() : given.toAbsolutePath();
      Path lockFile = file.resolveSibling("." + file.getFileName() + ".lock");
      try (FileChannel channel =
              FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          FileLock _ = channel.lock()) {
        boolean isNew = creates && (!Files.exists(file) || Files.size(file) == 0);
        List<User> users = new ArrayList<>(isNew ? List.of() : UsersFile.read(given));
        change.accept(users);
        String text = UsersFile.write(users);
        var _ = UsersFile.parse(given, text); // It may exceed a limit now.
        replace(file, text);
      }
    } catch (IOException e) {
      String reason =
          switch (e) {
            case AccessDeniedException _ -> "permission denied";
            case NoSuchFileException _ -> "its folder does not exist";
            default -> e.getMessage();
          };
      throw ClusterException.failed("cannot write " + given + ": " + reason + ".");
    }
  }

  /** A new file is private. An existing one keeps its owner and mode, so that nodes can read it. */
  private static void replace(Path file, String text) throws IOException {
    try (AtomicFile next = AtomicFile.replacing(file)) {
      Files.writeString(next.draft(), text);
      if (Files.exists(file)) {
        PosixFileAttributes old = Files.readAttributes(file, PosixFileAttributes.class);
        PosixFileAttributeView view =
            Files.getFileAttributeView(next.draft(), PosixFileAttributeView.class);
        view.setOwner(old.owner());
        view.setGroup(old.group());
        view.setPermissions(old.permissions());
      }
      next.commit();
    }
  }
}
