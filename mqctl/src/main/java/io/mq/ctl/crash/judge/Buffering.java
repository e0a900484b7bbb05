package io.mq.ctl.crash.judge;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import java.nio.charset.StandardCharsets;

/**
 * Whether the command's output may have reached its file later than the program printed it. The
 * check then knows of a promise too late, and accepts states that break it.
 */
public enum Buffering {
  NONE,
  /** All output came after the last change, as it also does if the command only reports its end. */
  POSSIBLE,
  /** Several lines came at once after several changes. */
  LIKELY;

  public static Buffering of(CallLog log) {
    int changes = 0;
    boolean hasPrinted = false;
    boolean isInterleaved = false;
    for (Call call : log.calls()) {
      if (call instanceof Call.Print print) {
        if (changes > 1
            && new String(print.bytes(), StandardCharsets.ISO_8859_1).strip().contains("\n")) {
          return LIKELY;
        }
        changes = 0;
        hasPrinted = true;
      } else {
        changes++;
        isInterleaved |= hasPrinted;
      }
    }
    return hasPrinted && !isInterleaved ? POSSIBLE : NONE;
  }
}
