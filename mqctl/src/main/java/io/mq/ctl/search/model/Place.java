package io.mq.ctl.search.model;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.shared.json.JsonText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a search strikes, in terms that stay the same in each search of a system. A team accepts a
 * finding by its place, whichever attempt there has shown it.
 */
public sealed interface Place extends JsonText {

  /**
   * An outage at no particular point, as the table has them.
   *
   * @param target the name of a service, or the role that stands for equal replicas
   */
  record Cell(String target, Outage outage) implements Place {
    private static final Pattern TEXT = Pattern.compile("([^ ]+):([^ :]+)");

    @Override
    public String toString() {
      return target + ":" + outage.word();
    }
  }

  /** An outage just before a request or a file operation. */
  record AtPoint(PointId point, Outage outage) implements Place {
    private static final Pattern TEXT = Pattern.compile("([^: ]*:.+)[|]([^|]+)");

    @Override
    public String toString() {
      return point + "|" + outage.word();
    }
  }

  /** The storms that aim at one situation. */
  record Storm(Situation situation) implements Place {
    @Override
    public String toString() {
      return situation.storm();
    }
  }

  /**
   * Plain outages in a row.
   *
   * @param steps each a fault and its nodes, such as {@code kill leader}
   */
  record Sequence(boolean isLong, List<String> steps) implements Place {
    private static final String LONG = "long ";

    /** Returns the sequence of some moves, with other names for their selectors. */
    public static Sequence of(boolean isLong, List<Move> moves, UnaryOperator<String> names) {
      List<String> steps = new ArrayList<>();
      for (Move move : moves) {
        // Accepted findings call it so, also where there are only clients to cut it off from.
        String fault = move.outage() == Outage.CUT_OFF ? "isolate" : move.kind();
        steps.add(fault + " " + names.apply(move.nodes()));
      }
      return new Sequence(isLong, List.copyOf(steps));
    }

    public boolean startsWith(Sequence start) {
      return isLong == start.isLong && Collections.indexOfSubList(steps, start.steps) == 0;
    }

    @Override
    public String toString() {
      return (isLong ? LONG : "") + String.join(", ", steps);
    }
  }

  /** Returns a text such as {@code kill before write log after sync}, as --skip takes it. */
  default String name() {
    return switch (this) {
      case AtPoint(PointId point, Outage outage) -> before(outage, point.name());
      case Cell _, Storm _, Sequence _ -> toString();
    };
  }

  /** Returns the {@link #name} of an outage at the point with this name. */
  static String before(Outage outage, String point) {
    return outage.word() + " before " + point;
  }

  /** Reads what {@code toString} has written in any release. An unknown text is a sequence. */
  static Place parse(String text) {
    for (Situation situation : Situation.values()) {
      if (situation.storm().equals(text)) {
        return new Storm(situation);
      }
    }
    Matcher aimed = AtPoint.TEXT.matcher(text);
    Matcher cell = Cell.TEXT.matcher(text);
    for (Outage outage : Outage.values()) {
      if (aimed.matches() && aimed.group(2).equals(outage.word())) {
        return new AtPoint(PointId.parse(aimed.group(1)), outage);
      }
      if (cell.matches() && cell.group(2).equals(outage.word())) {
        return new Cell(cell.group(1), outage);
      }
    }
    boolean isLong = text.startsWith(Sequence.LONG);
    String steps = isLong ? text.substring(Sequence.LONG.length()) : text;
    return new Sequence(isLong, List.of(steps.split(", ", -1)));
  }
}
