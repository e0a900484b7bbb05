package io.mq.ctl.crash.store;

import io.mq.ctl.crash.drive.record.Originals;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Folder.Entry;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.Progress;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The files of a large folder that the command did not touch. A saved state only lists them, and
 * takes them from the tested folder when it is rebuilt.
 */
public final class UntouchedFiles {

  private static final String FILE = "untouched.json";

  /** Up to this size, they are copied like all other files. */
  private static final long MAX_COPIED_BYTES = 16 << 20;

  private UntouchedFiles() {}

  /** Lists them in the folder of a finding, and returns the rest of its state. */
  public static Folder save(Folder state, Path folder) throws IOException {
    List<Map<String, Object>> files = new ArrayList<>();
    Folder rest = state;
    long bytes = 0;
    boolean areUnchanged = true;
    for (Entry entry : state.entries()) {
      if (entry.inode() instanceof Inode.Unread file) {
        files.add(
            Json.object(
                "path",
                entry.path(),
                "origin",
                file.origin(),
                "size",
                file.size(),
                "mode",
                file.mode(),
                "modified",
                file.modified().toString()));
        bytes += file.size();
        areUnchanged = areUnchanged && bytes <= MAX_COPIED_BYTES && Originals.isUnchanged(file);
        rest = Trees.link(rest, entry.path(), Folder.NONE);
      }
    }
    if (areUnchanged) {
      return state;
    }
    Files.writeString(folder.resolve(FILE), Json.write(Json.object("files", files)));
    return rest;
  }

  /** Adds these files to a saved state, and warns of those that have changed since. */
  public static Folder restore(Folder saved, Path folder, Roots tested, Progress progress)
      throws IOException {
    if (!Files.exists(folder.resolve(FILE))) {
      return saved;
    }
    Folder state = saved;
    Map<String, Integer> numbers = new HashMap<>();
    List<String> changed = new ArrayList<>();
    int first = saved.nextNumber();
    for (JsonObject listed : Json.parse(Files.readString(folder.resolve(FILE))).objects("files")) {
      String path = listed.text("path");
      Path origin = Path.of(listed.text("origin")).normalize();
      // The results may have come from another user, and must lead nowhere else.
      if (!tested.contains(origin) || !Trees.hasPlaceFor(state, path)) {
        throw listed.wrong("path", "a file of the tested folders");
      }
      boolean exists = Files.isRegularFile(origin, LinkOption.NOFOLLOW_LINKS);
      if (!exists
          || Files.size(origin) != listed.number("size")
          || !Files.getLastModifiedTime(origin).toString().equals(listed.text("modified"))) {
        changed.add(path);
      }
      if (exists) {
        Inode file =
            new Inode.Unread(
                origin.toString(),
                Files.size(origin),
                (int) listed.number("mode", 0, 07777),
                Files.getLastModifiedTime(origin),
                Originals.SOURCE);
        numbers.putIfAbsent(origin.toString(), first + numbers.size());
        int number = numbers.get(origin.toString());
        state = Trees.link(state.with(number, file), path, number);
      }
    }
    if (!changed.isEmpty()) {
      progress.note(
          "warning: since the test, %s changed in the tested folder; the state has what is there now."
              .formatted(Excerpt.some(changed, 3)));
    }
    return state;
  }
}
