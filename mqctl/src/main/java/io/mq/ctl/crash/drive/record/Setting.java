package io.mq.ctl.crash.drive.record;

import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.os.disk.Blocks;
import io.mq.ctl.os.linux.MountTable;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Where a command is recorded.
 *
 * @param mounts those of this machine, which may differ from those of the command
 * @param writable the places in which it changes the real files
 * @param sources the {@link Outside#missedSources} of earlier runs, in which files are followed
 * @param blocks of the files that the setup has changed, by their paths
 */
public record Setting(
    Roots roots,
    MountTable mounts,
    List<Path> writable,
    Set<Path> sources,
    Map<String, Blocks> blocks) {}
