package io.mq.ctl.os.point;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Learns which parts of the names of files vary, where their letters alone do not show it. Bounded
 * and thread-safe.
 *
 * <ul>
 *   <li>If a name has had a number in some place, a later one that has only hexadecimal letters
 *       there has a number too: {@code log.ab} after {@code log.a9}.
 *   <li>If three names of one length in a directory have come and gone, and never come back, the
 *       part in which they differ is random: {@code tmpqwhzkd}.
 * </ul>
 */
public final class FileKinds {

  private static final int MAX_REMEMBERED = 10_000;
  private static final int SAMPLES = 3;
  private static final int MIN_RANDOM_CHARS = 5;
  private static final Pattern HEX_LETTERS =
      Pattern.compile("(?<![A-Za-z0-9])([a-f]+|[A-F]+)(?![A-Za-z0-9])");

  /** The names of one length in one kind of directory. */
  private record Family(String directory, int length) {}

  /** What stays of a random name. */
  private record Frame(String prefix, String suffix) {
    boolean fits(String name) {
      return name.startsWith(prefix) && name.endsWith(suffix);
    }

    String kind() {
      return prefix + "0" + suffix;
    }
  }

  /** The kinds that have been given out, as paths. One that is here is never taken for another. */
  private final Set<String> kinds = new HashSet<>();

  /** The same folders come with each file, and a server's files again with each of its starts. */
  private final Map<String, String> stableNames = new HashMap<>();

  private final Set<String> removed = new HashSet<>();
  private final Map<Family, List<String>> gone = new HashMap<>();
  private final Map<Family, List<Frame>> frames = new HashMap<>();

  /** The kinds that the samples of random names have got, and what they have turned out to be. */
  private final Map<String, String> corrections = new HashMap<>();

  /** Returns the kind of a path that is relative to a data folder; {@code .} for the folder. */
  public synchronized String of(String path) {
    String kind = "";
    for (String name : path.split("/", -1)) {
      kind = of(kind, name);
    }
    return kind.isEmpty() ? "." : kind;
  }

  private String of(String directory, String name) {
    String plain = join(directory, name);
    if (kinds.contains(plain)) {
      return corrections.getOrDefault(plain, plain);
    }
    String kind =
        frames.getOrDefault(new Family(directory, name.length()), List.of()).stream()
            .filter(frame -> frame.fits(name))
            .map(frame -> join(directory, frame.kind()))
            .findFirst()
            .or(() -> withNumber(directory, name))
            .orElse(plain);
    if (kinds.size() < MAX_REMEMBERED) {
      kinds.add(kind);
    }
    return kind;
  }

  private Optional<String> withNumber(String directory, String name) {
    return HEX_LETTERS
        .matcher(name)
        .results()
        .map(part ->
            join(directory, name.substring(0, part.start()) + "0" + name.substring(part.end())))
        .filter(kinds::contains)
        .findFirst();
  }

  private String join(String directory, String name) {
    if (stableNames.size() >= MAX_REMEMBERED) {
      stableNames.clear();
    }
    return (directory.isEmpty() ? "" : directory + "/")
        + stableNames.computeIfAbsent(name, StableText::of);
  }

  /** Takes a name that is removed, or renamed to another. */
  public synchronized void removed(String path) {
    int slash = path.lastIndexOf('/');
    String directory = slash < 0 ? "" : of(path.substring(0, slash));
    String name = path.substring(slash + 1);
    String kind = join(directory, name);
    if (!kind.equals(of(directory, name)) || removed.size() >= MAX_REMEMBERED) {
      return;
    }
    Family family = new Family(directory, name.length());
    if (!removed.add(kind)) {
      // A kind that comes back is no accident.
      gone.getOrDefault(family, new ArrayList<>()).removeIf(it -> join(directory, it).equals(kind));
      return;
    }
    List<String> samples = gone.computeIfAbsent(family, _ -> new ArrayList<>());
    samples.add(name);
    if (samples.size() == SAMPLES) {
      learn(family, samples);
    }
  }

  private void learn(Family family, List<String> samples) {
    String first = samples.getFirst();
    int start = 0;
    int end = first.length();
    while (start < end && agree(samples, start)) {
      start++;
    }
    while (end > start && agree(samples, end - 1)) {
      end--;
    }
    if (end - start < MIN_RANDOM_CHARS) {
      samples.removeFirst();
      return;
    }
    Frame frame = new Frame(first.substring(0, start), first.substring(end));
    frames.computeIfAbsent(family, _ -> new ArrayList<>()).add(frame);
    samples.forEach(it ->
        corrections.put(join(family.directory(), it), join(family.directory(), frame.kind())));
    samples.clear();
  }

  private static boolean agree(List<String> names, int index) {
    return names.stream().allMatch(name -> name.charAt(index) == names.getFirst().charAt(index));
  }

  /** Returns the name of a call as it would be given now. */
  synchronized String corrected(String point) {
    int start = point.indexOf(' ') + 1;
    for (int end = start; end < point.length() && !corrections.isEmpty(); end++) {
      if (point.charAt(end) == '/' || point.startsWith(" after ", end)) {
        String better = corrections.get(point.substring(start, end));
        if (better != null) {
          return point.substring(0, start) + better + point.substring(end);
        }
      }
    }
    return point;
  }
}
