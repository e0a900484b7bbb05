package io.mq.shared.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator.Feature;
import com.fasterxml.jackson.dataformat.yaml.util.StringQuotingChecker;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.regex.Pattern;

/** Writes YAML. Values have the types that {@link Json} uses. */
public final class Yaml {

  private static final YAMLFactory FACTORY =
      YAMLFactory.builder()
          .disable(Feature.WRITE_DOC_START_MARKER)
          .disable(Feature.SPLIT_LINES)
          .enable(Feature.MINIMIZE_QUOTES)
          .stringQuotingChecker(new Quoting())
          .enable(Feature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
          .build();

  /**
   * Also quotes what a reader of YAML 1.1 or 1.2 would take for a number, a date or a line break,
   * and what begins with a typographic quote.
   */
  private static final class Quoting extends StringQuotingChecker.Default {

    private static final Pattern NO_TEXT =
        Pattern.compile(
            "(?s)[-+]?([0-9_]*+\\.?[0-9_]*+([eE][-+]?[0-9]+)?|0[xob][0-9a-fA-F_]+|\\.(?i:inf|nan))|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}|<<|=|[\\u2018\\u201C\\u201E].*|.*[\\r"
                + "\\x85\\u2028\\u2029].*");

    @Override
    public boolean needToQuoteValue(String value) {
      return super.needToQuoteValue(value) || NO_TEXT.matcher(value).matches();
    }
  }

  private Yaml() {}

  /** Returns {@code value} as a document that ends with a newline. */
  public static String write(Object value) {
    StringWriter out = new StringWriter();
    try (JsonGenerator generator = FACTORY.createGenerator(out)) {
      Json.write(generator, value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toString();
  }
}
