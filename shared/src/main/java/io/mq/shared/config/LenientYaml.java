package io.mq.shared.config;

import java.io.Reader;
import java.util.Locale;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.JsonSchema;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.io.IOContext;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLFactoryBuilder;
import tools.jackson.dataformat.yaml.YAMLParser;
import tools.jackson.dataformat.yaml.YAMLReadFeature;

/**
 * Gives unquoted values the types of YAML 1.1, as people and PyYAML write them: {@code yes}, {@code
 * ~} and {@code 10_000}. Jackson would take all three for text. It reads only from a {@link
 * Reader}.
 */
final class LenientYaml extends YAMLFactory {

  private static final Pattern NULL = Pattern.compile("|~|null|Null|NULL");
  private static final Pattern BOOLEAN =
      Pattern.compile("yes|Yes|YES|no|No|NO|true|True|TRUE|false|False|FALSE|on|On|ON|off|Off|OFF");
  private static final Pattern INTEGER =
      Pattern.compile(
          "[-+]?(0|[1-9][0-9_]*+|0_*+[0-7][0-7_]*+|0b_*+[01][01_]*+|0x_*+\\p{XDigit}[\\p{XDigit}_]*+)");
  private static final Pattern FRACTION =
      Pattern.compile(
          "[-+]?([0-9][0-9_]*+\\.[0-9_]*+|\\.[0-9_]++)([eE][-+]?[0-9]++)?"
              + "|[-+]?[0-9][0-9_]*+[eE][-+]?[0-9]++");

  private static final LoadSettings SETTINGS =
      LoadSettings.builder()
          .setSchema(
              new JsonSchema() {
                @Override
                public ScalarResolver getScalarResolver() {
                  return (value, isUnquoted) -> isUnquoted ? typeOf(value) : Tag.STR;
                }
              })
          .build();

  LenientYaml(YAMLFactoryBuilder builder) {
    super(builder.disable(YAMLReadFeature.EMPTY_STRING_AS_NULL));
  }

  private static Tag typeOf(String value) {
    if (NULL.matcher(value).matches()) {
      return Tag.NULL;
    }
    if (BOOLEAN.matcher(value).matches()) {
      return Tag.BOOL;
    }
    if (INTEGER.matcher(value).matches()) {
      return Tag.INT;
    }
    return FRACTION.matcher(value).matches() ? Tag.FLOAT : Tag.STR;
  }

  @Override
  protected YAMLParser _createParser(ObjectReadContext context, IOContext io, Reader text) {
    return new YAMLParser(
        context,
        io,
        _getBufferRecycler(),
        _streamReadFeatures,
        _formatReadFeatures,
        SETTINGS,
        text,
        false) {
      @Override
      protected Boolean _matchYAMLBoolean(String value, int length) {
        return switch (value.toLowerCase(Locale.ROOT)) {
          case "true", "yes", "on" -> true;
          case "false", "no", "off" -> false;
          default -> null;
        };
      }
    };
  }
}
