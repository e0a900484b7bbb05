package io.mq.testing;

import java.util.List;
import java.util.Locale;

/**
 * What one class of tests has cost.
 *
 * @param cpuSeconds the processor time of the test's JVM and of all processes that it has started
 * @param skips the reason for each test that was skipped
 */
record Cost(String name, double seconds, double cpuSeconds, int jvms, List<String> skips) {

  static final String HEADING = "%7s %7s %5s  %s".formatted("wall s", "CPU s", "JVMs", "class");

  static Cost parse(String line) {
    List<String> fields = List.of(line.split("\t"));
    return new Cost(
        fields.get(0),
        Double.parseDouble(fields.get(1)),
        Double.parseDouble(fields.get(2)),
        Integer.parseInt(fields.get(3)),
        fields.subList(4, fields.size()));
  }

  /** Returns the line that {@link #parse} reads. */
  String line() {
    StringBuilder line = new StringBuilder(name + "\t" + seconds + "\t" + cpuSeconds + "\t" + jvms);
    skips.forEach(reason -> line.append('\t').append(reason.replaceAll("\\s+", " ")));
    return line.toString();
  }

  /** Returns the row below {@link #HEADING}. */
  String row() {
    return String.format(Locale.ROOT, "%7.1f %7.1f %5d  %s", seconds, cpuSeconds, jvms, name);
  }
}
