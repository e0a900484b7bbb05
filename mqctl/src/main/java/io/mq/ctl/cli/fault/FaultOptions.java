package io.mq.ctl.cli.fault;

import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.Setting;
import io.mq.ctl.chaos.faults.Setting.Unit;
import io.mq.ctl.chaos.faults.Settings;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.config.Durations;
import io.mq.shared.config.ConfigException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** The options of {@code fault add} that come from the settings of a kind. */
final class FaultOptions {

  private static final long USUAL_MILLIS = 600_000;

  private static final Set<String> OF_LINKS =
      Set.of("--from", "--to", "--both", "--shape", "--types", "--port", "--rate", "--jitter");

  private FaultOptions() {}

  static void add(FaultKind kind, CommandSpec spec) {
    kind.settings()
        .forEach(setting -> setting.option().ifPresent(it -> spec.addOption(option(it))));
    OptionSpec time = spec.findOption("--for");
    if (kind.usualMillis().isPresent()) {
      spec.remove(time);
      spec.addOption(
          time.toBuilder()
              .description("End the fault after this time (default: " + usualTime(kind) + ")")
              .build());
    }
  }

  /** Refuses an option of selected links with the kind that has it, and not with a similar word. */
  static void refuseThoseOfLinks(CommandSpec spec, String kindOfLinks) {
    spec.preprocessor((arguments, _, _, _) -> {
      for (String argument : arguments.reversed()) {
        String name = argument.split("=", 2)[0];
        if (OF_LINKS.contains(name)) {
          throw new ParameterException(
              spec.commandLine(),
              "fault add %s affects all links of its nodes, and has no option %s; use fault add %s."
                  .formatted(spec.name(), name, kindOfLinks));
        }
      }
      return false;
    });
  }

  /** Returns how long a fault lasts without {@code --for}. */
  static TimeSpan usualTime(FaultKind kind) {
    long millis = kind.usualMillis().orElse(USUAL_MILLIS);
    return new TimeSpan(millis == USUAL_MILLIS ? "10m" : millis / 1_000 + "s", millis);
  }

  static Settings read(FaultKind kind, CommandSpec spec) throws ConfigException {
    Map<String, String> written = new LinkedHashMap<>();
    for (Setting<?> setting : kind.settings()) {
      if (setting.option().isPresent()) {
        Setting.Option option = setting.option().get();
        String text = spec.findOption(option.name()).getValue();
        written.put(setting.name(), parse(option, text).toString());
      }
    }
    try {
      return kind.read(written);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(e.getMessage());
    }
  }

  private static OptionSpec option(Setting.Option option) {
    boolean isRequired = option.defaultValue() == null;
    return OptionSpec.builder(option.name())
        .type(String.class)
        .paramLabel(option.unit().name())
        .required(isRequired)
        .defaultValue(option.defaultValue())
        .description(
            escaped(option.description())
                + (isRequired || option.defaultValue().isEmpty()
                    ? ""
                    : " (default: ${DEFAULT-VALUE})"))
        .build();
  }

  /** Help texts are format strings for picocli. */
  static String escaped(String text) {
    return text.replace("%", "%%");
  }

  /** Returns the value of an option in the unit of its setting. */
  private static Object parse(Setting.Option option, String text) throws ConfigException {
    try {
      return switch (option.unit()) {
        case TIME ->
            text.startsWith("-")
                ? -Durations.parseMillis(text.substring(1))
                : Durations.parseMillis(text);
        case BYTES, N -> Long.parseLong(text);
        case WORD -> text;
        case RATE -> Setting.parseShare(text);
      };
    } catch (NumberFormatException e) {
      String expected = option.unit() == Unit.RATE ? "a rate such as 10% or 0.1" : "a whole number";
      throw new ConfigException(option.name() + " must be " + expected + "; got \"" + text + "\"");
    } catch (ConfigException e) {
      throw new ConfigException(option.name() + ": " + e.getMessage());
    }
  }
}
