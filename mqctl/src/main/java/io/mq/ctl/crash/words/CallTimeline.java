package io.mq.ctl.crash.words;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.support.Escape;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Draws calls from left to right, in a lane for each file, one for names and one for output. */
final class CallTimeline {

  /** The crash point of a timeline without a crash. */
  static final int NO_CRASH = Integer.MAX_VALUE;

  private static final int WIDTH = 1_000;
  private static final int LABEL_WIDTH = 190;
  private static final int LANE_HEIGHT = 24;
  private static final int MAX_STEP = 48;
  private static final int MAX_LANES = 10;
  private static final int MAX_LABEL_CHARS = 24;

  /** A file may have any name, so a label alone does not identify a lane. */
  private record Lane(String label, boolean isFile) {}

  private static final Lane OTHERS = new Lane("other files", false);

  private CallTimeline() {}

  /**
   * Returns the picture of the calls {@code [from, to)}. Its size is bounded, because marks that
   * would cover each other are drawn once.
   *
   * @param point how many calls come before the crash
   */
  static String svg(List<Call> calls, int from, int to, Set<Integer> lost, int point) {
    double step = Math.min(MAX_STEP, (WIDTH - LABEL_WIDTH - 2.0) / (to - from));
    int width = (int) Math.clamp(step - 3, 2, 18);
    List<Lane> lanes = new ArrayList<>();
    Set<String> drawn = new HashSet<>();
    StringBuilder marks = new StringBuilder();
    StringBuilder lostMarks = new StringBuilder();
    for (int i = from; i < to; i++) {
      Call call = calls.get(i);
      Lane lane = lane(call);
      lane = lane.isFile() && !lanes.contains(lane) && lanes.size() >= MAX_LANES ? OTHERS : lane;
      if (!lanes.contains(lane)) {
        lanes.add(lane);
      }
      String place =
          "class=\"%s%s\" x=\"%s\" y=\"%s\""
              .formatted(
                  lost.contains(i) ? "lost" : style(call),
                  i < point ? "" : " later",
                  LABEL_WIDTH + (int) ((i - from + 0.5) * step - width / 2.0) / 2 * 2,
                  lanes.indexOf(lane) * LANE_HEIGHT + 4);
      if (drawn.add(place)) {
        (lost.contains(i) ? lostMarks : marks)
            .append(
                "<rect %s width=\"%s\" height=\"16\" rx=\"2\"><title>%s  %s</title></rect>\n"
                    .formatted(place, width, i + 1, Escape.html(call.text())));
      }
    }
    int height = lanes.size() * LANE_HEIGHT;
    StringBuilder svg = frame(lanes, from, to).append(marks).append(lostMarks);
    if (point != NO_CRASH) {
      int x = LABEL_WIDTH + (int) ((point - from) * step);
      svg.append("<line class=\"crash\" x1=\"%s\" x2=\"%1$s\" y2=\"%s\"/>".formatted(x, height));
    }
    return svg + "</svg>\n";
  }

  private static StringBuilder frame(List<Lane> lanes, int from, int to) {
    int height = lanes.size() * LANE_HEIGHT;
    StringBuilder svg = new StringBuilder();
    svg.append(
        "<svg viewBox=\"0 0 %s %s\" role=\"img\" aria-label=\"Timeline of the calls\">\n"
            .formatted(WIDTH, height + LANE_HEIGHT));
    for (int i = 0; i < lanes.size(); i++) {
      int y = i * LANE_HEIGHT + LANE_HEIGHT / 2;
      svg.append(
          "<text y=\"%s\">%s</text><line x1=\"%s\" x2=\"%s\" y1=\"%s\" y2=\"%5$s\"/>\n"
              .formatted(
                  y + 5, Escape.html(shortened(lanes.get(i).label())), LABEL_WIDTH, WIDTH, y));
    }
    svg.append(
        "<text x=\"%s\" y=\"%s\">calls %s to %s:"
            .formatted(LABEL_WIDTH, height + 18, from + 1, to));
    for (String style : List.of("write", "name", "sync", "print", "lost")) {
      svg.append(
          "<tspan dx=\"16\" class=\"%s\" fill=\"currentColor\">■</tspan> %1$s".formatted(style));
    }
    return svg.append("</text>\n");
  }

  private static String shortened(String label) {
    int excess = label.codePointCount(0, label.length()) - MAX_LABEL_CHARS;
    return excess <= 0 ? label : "…" + label.substring(label.offsetByCodePoints(0, excess + 1));
  }

  private static Lane lane(Call call) {
    return switch (call) {
      case Call.OnInode change -> new Lane(change.path(), true);
      case Call.Failed failed -> new Lane(failed.path(), true);
      case Call.Sync sync when !sync.path().equals(".") -> new Lane(sync.path(), true);
      case Call.Sync _, Call.Names _ -> new Lane("names", false);
      case Call.Print _ -> new Lane("output", false);
    };
  }

  private static String style(Call call) {
    return switch (call) {
      case Call.OnInode _ -> "write";
      case Call.Names _ -> "name";
      case Call.Sync _ -> "sync";
      case Call.Print _ -> "print";
      case Call.Failed _ -> "bad";
    };
  }
}
