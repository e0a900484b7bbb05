package io.mq.ctl.crash.run;

import io.mq.ctl.disk.FileSystemKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What to test.
 *
 * @param setup a line for the shell, as is {@code check}
 * @param checkStays whether one process of the check answers for many states
 * @param checkTimeout empty to derive it from how long the check takes without a crash
 * @param isPosixBinding whether states that only POSIX allows are violations, and not notes
 * @param jobs how many checks and commands run at once
 */
public record CrashPlan(
    Places places,
    Optional<String> setup,
    List<String> command,
    String check,
    boolean checkStays,
    Optional<Duration> checkTimeout,
    Set<FileSystemKind> fileSystems,
    boolean isPosixBinding,
    Duration time,
    int jobs,
    Map<String, String> environment) {}
