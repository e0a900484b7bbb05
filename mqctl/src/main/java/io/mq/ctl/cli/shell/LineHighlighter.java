package io.mq.ctl.cli.shell;

import io.mq.ctl.cli.complete.Completions;
import io.mq.ctl.cluster.script.Keywords;
import io.mq.ctl.cluster.script.Words;
import io.mq.ctl.cluster.script.Words.Scan;
import io.mq.ctl.cluster.script.Words.Word;
import java.util.List;
import org.jline.reader.Highlighter;
import org.jline.reader.LineReader;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;

/** Colors a line while it is typed. Unknown commands and options are red. */
record LineHighlighter(Completions completions) implements Highlighter {

  private static final AttributedStyle PLAIN = AttributedStyle.DEFAULT;
  private static final AttributedStyle COMMAND = PLAIN.bold();
  private static final AttributedStyle KEYWORD = PLAIN.foreground(AttributedStyle.MAGENTA);
  private static final AttributedStyle UNKNOWN = PLAIN.foreground(AttributedStyle.RED);
  private static final AttributedStyle OPTION = PLAIN.foreground(AttributedStyle.CYAN);
  private static final AttributedStyle QUOTED = PLAIN.foreground(AttributedStyle.YELLOW);
  private static final AttributedStyle COMMENT =
      PLAIN.foreground(AttributedStyle.BRIGHT + AttributedStyle.BLACK);

  @Override
  public AttributedString highlight(LineReader reader, String buffer) {
    return highlight(buffer);
  }

  AttributedString highlight(String line) {
    Scan scan = Words.scan(line);
    List<String> texts = scan.words().stream().map(Word::text).toList();
    int commandIndex = Shell.commandIndex(texts);
    AttributedStringBuilder colored = new AttributedStringBuilder();
    int end = 0;
    for (int i = 0; i < texts.size(); i++) {
      Word word = scan.words().get(i);
      AttributedStyle style =
          i < commandIndex
              ? keywordStyle(word, i == 0)
              : commandStyle(word, texts.subList(commandIndex, i));
      colored.append(line.substring(end, word.start()), PLAIN);
      colored.append(line.substring(word.start(), word.end()), style);
      end = word.end();
    }
    colored.append(line.substring(end, scan.comment()), PLAIN);
    colored.append(line.substring(scan.comment()), COMMENT);
    return colored.toAttributedString();
  }

  private static AttributedStyle keywordStyle(Word word, boolean first) {
    if (word.quoted()) {
      return QUOTED;
    }
    return first || Keywords.ALL.contains(word.text()) ? KEYWORD : PLAIN;
  }

  private AttributedStyle commandStyle(Word word, List<String> before) {
    return switch (completions.meaning(before, word.text())) {
      case COMMAND -> COMMAND;
      case UNKNOWN -> UNKNOWN;
      case OPTION -> OPTION;
      case VALUE -> word.quoted() ? QUOTED : PLAIN;
    };
  }
}
