package io.mq.ctl.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes schedules that end at an event, so that a run does as much on a busy machine as on an idle
 * one. Each fault is given as the fields between its braces.
 */
final class Schedules {

  /**
   * For a run that restarts JVMs. By default it ends after ten seconds without an acknowledgement,
   * and on a busy machine a node can need longer than that to start.
   */
  static final String PATIENT_RUN = "chaos run --back-within 3m ";

  private Schedules() {}

  /** Returns a schedule that ends with its last fault. */
  static Path of(Path folder, String... faults) throws IOException {
    return write(folder, "linger: 0s", faults);
  }

  /** Returns a schedule that ends when so many operations were acknowledged after its faults. */
  static Path thenAcknowledging(int operations, Path folder, String... faults) throws IOException {
    return until("acknowledged >= " + operations, folder, faults);
  }

  /** Returns a schedule that ends when a condition holds after its faults. */
  static Path until(String condition, Path folder, String... faults) throws IOException {
    return write(folder, "until: " + condition, faults);
  }

  /** Only a test that fails reaches the duration. */
  private static Path write(Path folder, String end, String... faults) throws IOException {
    String list = Stream.of(faults).map(it -> "{" + it + "}").collect(Collectors.joining(", "));
    return Files.writeString(
        folder.resolve("planned.yaml"), "duration: 4m\n%s\nfaults: [%s]\n".formatted(end, list));
  }
}
