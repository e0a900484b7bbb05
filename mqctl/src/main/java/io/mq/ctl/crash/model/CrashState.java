package io.mq.ctl.crash.model;

import io.mq.ctl.disk.FileSystemKind;
import io.mq.ctl.disk.Loss;
import java.util.List;
import java.util.Set;

/**
 * What a crash leaves. A check's answer depends only on the folder's identity and on the output.
 *
 * @param point how many calls had begun. The last of them has returned, unless the loss cuts it.
 * @param said how many bytes the command had printed
 * @param fileSystems where it can happen: empty if only POSIX allows it
 * @param lost the calls that are lost, wholly or in part, in order
 */
public record CrashState(
    Folder folder,
    int point,
    int said,
    Loss loss,
    Set<FileSystemKind> fileSystems,
    List<Integer> lost) {

  public boolean isOnlyPosix() {
    return fileSystems.isEmpty();
  }
}
