package io.mq.ctl.os.trace;

import io.mq.ctl.os.linux.Linux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a {@link Tracer} needs of the system. */
public final class Requirements {

  private static final String NEED = "power losses of other programs need ";

  private Requirements() {}

  /** Returns a sentence that names what this system lacks, if anything. */
  public static Optional<String> missing() {
    return missing(
            System.getProperty("os.name"),
            System.getProperty("os.arch"),
            System.getProperty("os.version"))
        .or(Requirements::missingOnLinux);
  }

  /** Like {@link #missing()}, for another use of the tracer, which is named in the plural. */
  public static Optional<String> missingFor(String use) {
    return missing().map(sentence -> sentence.replace(NEED, use + " need "));
  }

  static Optional<String> missing(String system, String architecture, String version) {
    if (!system.equals("Linux")) {
      return Optional.of(NEED + "Linux, but this is " + system);
    }
    if (Architecture.named(architecture).isEmpty()) {
      return Optional.of(NEED + "x86-64 or arm64, but this is " + architecture);
    }
    // Since 5.3, ptrace reports the arguments and results of calls.
    Matcher number = Pattern.compile("(\\d{1,4})\\.(\\d{1,3})").matcher(version);
    if (number.lookingAt()
        && Integer.parseInt(number.group(1)) * 1_000 + Integer.parseInt(number.group(2)) < 5_003) {
      return Optional.of(NEED + "Linux 5.3 or later, but this is " + version);
    }
    return Optional.empty();
  }

  private static Optional<String> missingOnLinux() {
    if (!Linux.has(SpawnedProcess.CLOSE_FROM)) {
      return Optional.of(
          NEED + "glibc 2.34 or later, but the C library lacks " + SpawnedProcess.CLOSE_FROM);
    }
    return hasOwnProc()
        ? Optional.empty()
        : Optional.of(NEED + "a /proc that shows the processes of this namespace");
  }

  private static boolean hasOwnProc() {
    try {
      Path self = Files.readSymbolicLink(Path.of("/proc/self"));
      return self.toString().equals(Long.toString(ProcessHandle.current().pid()));
    } catch (IOException e) {
      return false;
    }
  }
}
