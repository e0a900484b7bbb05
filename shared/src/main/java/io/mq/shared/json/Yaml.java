package io.mq.shared.json;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.emitter.Emitter;
import org.yaml.snakeyaml.events.DocumentEndEvent;
import org.yaml.snakeyaml.events.DocumentStartEvent;
import org.yaml.snakeyaml.events.ImplicitTuple;
import org.yaml.snakeyaml.events.MappingEndEvent;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceEndEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;
import org.yaml.snakeyaml.events.StreamEndEvent;
import org.yaml.snakeyaml.events.StreamStartEvent;

/** Writes YAML. Values have the types that {@link Json} uses. */
public final class Yaml {

  /** What a reader of YAML 1.1 or 1.2 would take for another type than text. */
  private static final Pattern OTHER_TYPE =
      Pattern.compile(
          "(?s)(?i:null|true|false|yes|no|on|off|y|n)|~.*|<<|="
              + "|[-+]?([0-9_]*+\\.?[0-9_]*+([eE][-+]?[0-9]+)?|0[xob][0-9a-fA-F_]+|\\.(?i:inf|nan))"
              + "|[-+]?[0-9][0-9_]*+(:[0-5]?[0-9])++(\\.[0-9_]*+)?"
              + "|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([Tt \\t]++[0-9]{1,2}:.*)?");

  /** What looks like syntax, to a parser or to a person: a typographic quote begins no text. */
  private static final Pattern SYNTAX =
      Pattern.compile("[\\[\\]{},]|(^|[ \\t])#|:([ \\t]|\\z)|^[\\u2018\\u201C\\u201E]");

  /** Readers change or drop these unless they are escaped, which takes double quotes. */
  private static final Pattern NEEDS_ESCAPE = Pattern.compile("[\\r\\x85\\u2028\\u2029\\uFEFF]");

  private final Emitter out;

  private Yaml(Emitter out) {
    this.out = out;
  }

  /** Returns {@code value} as a document that ends with a newline. */
  public static String write(Object value) {
    StringWriter text = new StringWriter();
    DumperOptions options = new DumperOptions();
    options.setSplitLines(false);
    Emitter out = new Emitter(text, options);
    try {
      out.emit(new StreamStartEvent(null, null));
      out.emit(new DocumentStartEvent(null, null, false, null, Map.of()));
      new Yaml(out).value(value);
      out.emit(new DocumentEndEvent(null, null, false));
      out.emit(new StreamEndEvent(null, null));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // The library takes the byte order mark for a letter.
    return text.toString().replace("\uFEFF", "\\uFEFF");
  }

  private void value(Object value) throws IOException {
    switch (value) {
      case Map<?, ?> map -> {
        out.emit(new MappingStartEvent(null, null, true, null, null, FlowStyle.BLOCK));
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          text(entry.getKey().toString());
          value(entry.getValue());
        }
        out.emit(new MappingEndEvent(null, null));
      }
      case List<?> list -> {
        out.emit(new SequenceStartEvent(null, null, true, null, null, FlowStyle.BLOCK));
        for (Object element : list) {
          value(element);
        }
        out.emit(new SequenceEndEvent(null, null));
      }
      case null -> scalar("null", ScalarStyle.PLAIN);
      case Boolean _, Integer _, Long _, Double _, BigInteger _ ->
          scalar(value.toString(), ScalarStyle.PLAIN);
      default -> text(value.toString());
    }
  }

  private void text(String text) throws IOException {
    if (NEEDS_ESCAPE.matcher(text).find()) {
      scalar(text, ScalarStyle.DOUBLE_QUOTED);
    } else if (text.contains("\n")) {
      scalar(text, ScalarStyle.LITERAL);
    } else {
      boolean isAmbiguous = OTHER_TYPE.matcher(text).matches() || SYNTAX.matcher(text).find();
      scalar(text, isAmbiguous ? ScalarStyle.DOUBLE_QUOTED : ScalarStyle.PLAIN);
    }
  }

  /** The library adds quotes if the style cannot hold the text. */
  private void scalar(String text, ScalarStyle style) throws IOException {
    out.emit(new ScalarEvent(null, null, new ImplicitTuple(true, true), text, null, null, style));
  }
}
