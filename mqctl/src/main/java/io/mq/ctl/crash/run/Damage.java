package io.mq.ctl.crash.run;

import io.mq.ctl.crash.run.CrashResult.Harm;
import io.mq.ctl.os.point.StableText;
import java.util.Map;

/**
 * One thing that is wrong with a state.
 *
 * @param file empty if only the user's process has spoken
 * @param broken for a source, each file that should have its data, and a word such as "empty"
 */
record Damage(Harm harm, String file, String sentence, Map<String, String> broken) {

  Damage(Harm harm, String file, String sentence) {
    this(harm, file, sentence, Map.of());
  }

  /** Returns what it has in common with the same damage in other states and to other files. */
  String kind() {
    String text =
        file.isEmpty()
            ? sentence.replaceFirst(" [(]once .* removed[)]$", "")
            : sentence.substring(sentence.indexOf(file + " ") + file.length()).split("[:;,]", 2)[0];
    return StableText.of(text, 200);
  }
}
