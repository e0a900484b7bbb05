package io.mq.shared.json;

import java.io.StringWriter;
import java.io.Writer;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.io.IOContext;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLGenerator;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;
import tools.jackson.dataformat.yaml.util.StringQuotingChecker;

/** Writes YAML. Values have the types that {@link Json} uses. */
public final class Yaml {

  /**
   * The library may write these as they are. Readers of YAML 1.1, such as PyYAML, take three of them
   * for line breaks, and drop or refuse the others.
   */
  private static final Pattern NEEDS_ESCAPE = Pattern.compile("[\\x7F-\\x9F\\u2028\\u2029\\uFEFF\\uFFFE\\uFFFF]");

  private static final YAMLFactory FACTORY = new Factory();

  /** Puts each text with a character that {@link #NEEDS_ESCAPE} into double quotes, where it can be escaped. */
  private static final class Factory extends YAMLFactory {

    Factory() {
      super(
          YAMLFactory.builder()
              .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER)
              .disable(YAMLWriteFeature.SPLIT_LINES)
              .enable(YAMLWriteFeature.MINIMIZE_QUOTES)
              .enable(YAMLWriteFeature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS));
    }

    @Override
    protected YAMLGenerator _createGenerator(ObjectWriteContext context, IOContext io, Writer out) {
      return new YAMLGenerator(
          context, io, _streamWriteFeatures, _formatWriteFeatures, new Quoting(), out, null, null) {
        @Override
        protected ScalarEvent _scalarEvent(String text, ScalarStyle style) {
          boolean needsEscapes = NEEDS_ESCAPE.matcher(text).find();
          return super._scalarEvent(text, needsEscapes ? ScalarStyle.DOUBLE_QUOTED : style);
        }
      };
    }
  }

  /**
   * Also quotes what a reader of YAML 1.1 or 1.2 would take for a number, a date, a time or a line break,
   * and what begins with a typographic quote.
   */
  private static final class Quoting extends StringQuotingChecker.Default {

    private static final Pattern NO_TEXT =
        Pattern.compile(
            "(?s)[-+]?([0-9_]*+\\.?[0-9_]*+([eE][-+]?[0-9]+)?|0[xob][0-9a-fA-F_]+|\\.(?i:inf|nan))"
                + "|[-+]?[0-9][0-9_]*+(:[0-5]?[0-9])++(\\.[0-9_]*+)?"
                + "|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([Tt \\t]++[0-9]{1,2}:.*)?|<<|=|[\\u2018\\u201C\\u201E].*|.*\\r.*");

    @Override
    public boolean needToQuoteValue(String value) {
      return super.needToQuoteValue(value) || NO_TEXT.matcher(value).matches();
    }
  }

  private Yaml() {}

  /** Returns {@code value} as a document that ends with a newline. */
  public static String write(Object value) {
    StringWriter out = new StringWriter();
    try (JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
      Json.write(generator, value);
    }
    return NEEDS_ESCAPE
        .matcher(out.toString())
        .replaceAll(it -> "\\\\u%04X".formatted((int) it.group().charAt(0)));
  }
}
