package io.mq.ctl.search.model;

import io.mq.shared.json.JsonText;
import java.util.stream.Stream;

/**
 * Identifies a point in all calls and all shards of a search.
 *
 * @param service the group of services that shows it; empty for the nodes of a cluster file
 * @param name such as {@code sync wal after write}
 */
public record PointId(String service, String name, Stage stage)
    implements JsonText, Comparable<PointId> {

  /** The same call is another point while its node starts, or while it catches up. */
  public enum Stage {
    WORK(""),
    START("|start"),
    CATCHING_UP("|long");

    private final String suffix;

    Stage(String suffix) {
      this.suffix = suffix;
    }
  }

  /** Reads a text such as {@code db:sync wal after write|start}. */
  public static PointId parse(String text) {
    int colon = text.indexOf(':');
    Stage stage =
        Stream.of(Stage.START, Stage.CATCHING_UP)
            .filter(it -> text.endsWith(it.suffix))
            .findFirst()
            .orElse(Stage.WORK);
    String name = text.substring(colon + 1, text.length() - stage.suffix.length());
    return new PointId(text.substring(0, colon), name, stage);
  }

  @Override
  public int compareTo(PointId other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public String toString() {
    return service + ":" + name + stage.suffix;
  }
}
