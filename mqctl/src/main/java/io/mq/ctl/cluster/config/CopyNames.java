package io.mq.ctl.cluster.config;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Finds names in the data folder for the files of a project that nodes get a copy of. */
final class CopyNames {

  /** mqctl writes a file of this name to each data folder. */
  private static final String RESERVED = "config.json";

  private final Description original;
  private final Path project;
  private final Map<String, String> copies;
  private final Map<String, String> inputs;

  CopyNames(Description original, Path project) {
    this.original = original;
    this.project = project;
    copies = new LinkedHashMap<>(original.get(Fields.COPIES));
    inputs = new LinkedHashMap<>(original.get(Fields.INPUTS));
  }

  /**
   * Where a group of files goes. They keep their places relative to each other.
   *
   * @param from the folder whose entries become those of {@code to}
   */
  record Placement(Path from, Path to) {

    String nameOf(Path file) {
      return to.resolve(from.relativize(file)).toString();
    }
  }

  /** Returns a place for files, if possible the one that they have in the project. */
  Placement place(Collection<Path> files) {
    boolean areInside = files.stream().allMatch(file -> file.getParent().startsWith(project));
    Path from = areInside ? project : files.iterator().next().getParent();
    for (Path file : files) {
      while (!file.getParent().startsWith(from)) {
        from = from.getParent();
      }
    }
    for (int attempt = 0; ; attempt++) {
      Placement placement = new Placement(from, Path.of(attempt == 0 ? "" : "copy-" + attempt));
      if (files.stream().allMatch(file -> isFree(placement, file))) {
        return placement;
      }
    }
  }

  /** Returns true unless another file has the name, or one above or below it. */
  boolean isFree(Placement placement, Path file) {
    Path name = Path.of(placement.nameOf(file));
    return Stream.concat(
                Stream.of(RESERVED), new OtherProgram(original).filesInData().keySet().stream())
            .map(Path::of)
            .noneMatch(other -> other.startsWith(name) || name.startsWith(other))
        && Stream.concat(copies.entrySet().stream(), inputs.entrySet().stream())
            .allMatch(
                other -> agree(name, file, Path.of(other.getKey()), Path.of(other.getValue())));
  }

  private static boolean agree(Path name, Path source, Path otherName, Path otherSource) {
    return name.startsWith(otherName)
        ? otherSource.resolve(otherName.relativize(name)).equals(source)
        : !otherName.startsWith(name) || agree(otherName, otherSource, name, source);
  }

  void add(Placement placement, Path file, boolean isInput) {
    String name = placement.nameOf(file);
    if (!copies.containsKey(name) && !inputs.containsKey(name)) {
      (isInput ? inputs : copies).put(name, file.toString());
    }
  }

  /** Returns a description with all these copies. */
  Description addTo(Description description) {
    return description
        .with(Fields.COPIES, Collections.unmodifiableMap(copies))
        .with(Fields.INPUTS, Collections.unmodifiableMap(inputs));
  }
}
