package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.crash.plan.Event;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads an event of {@code chaos crash}, also by the name that its fault has elsewhere. */
final class EventName implements ITypeConverter<Event> {

  @Override
  public Event convert(String word) {
    String name = word.toLowerCase(Locale.ROOT).replace('_', '-');
    return Stream.of(Event.values())
        .filter(
            event -> event.toString().equals(name) || FaultNames.areSame(event.toString(), name))
        .findFirst()
        .orElseThrow(() ->
            new TypeConversionException(
                "expected one of " + List.of(Event.values()) + "; got " + word));
  }
}
