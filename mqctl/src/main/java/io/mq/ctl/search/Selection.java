package io.mq.ctl.search;

import io.mq.ctl.point.Point;
import io.mq.ctl.point.PointPattern;
import io.mq.ctl.support.ClusterException;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The values of {@code --only} and {@code --skip}. Each is a service, a fault, both with a colon
 * between them, the word {@code points}, or a pattern of points, which has a blank in it. With
 * services and faults, {@code --only} means each of those with each of these.
 */
public record Selection(List<String> only, List<String> skip) {

  private static final String POINTS = "points";
  private static final String BEFORE = " before ";

  /** An empty part matches everything. */
  private record Term(String service, String fault) {
    boolean matches(Service other, String kind) {
      return List.of("", other.name(), other.group()).contains(service)
          && List.of("", kind).contains(fault);
    }
  }

  /** A pattern of points, such as {@code kill before sync *}; the fault may be empty. */
  private record Place(String fault, PointPattern pattern) {
    boolean matches(String kind, Point point) {
      return List.of("", kind).contains(fault) && pattern.matches(point.name());
    }
  }

  /**
   * Returns true if a cell is chosen.
   *
   * @throws ClusterException if a value names nothing
   */
  boolean includes(Service service, Outage outage, List<Service> all) {
    require("--only", only, all);
    require("--skip", skip, all);
    return !choosesPoints() && !skips(service, outage.word()) && wants(service, outage.word());
  }

  /** Returns true if a fault at a point of a service is chosen. */
  boolean includes(Service service, String kind, Point point) {
    List<Place> wanted = places(only);
    return !skips(service, kind)
        && wants(service, word(kind))
        && (wanted.isEmpty() || wanted.stream().anyMatch(place -> place.matches(kind, point)))
        && places(skip).stream().noneMatch(place -> place.matches(kind, point));
  }

  /** Returns true if the search also tries points. A value like {@code db:kill} names one cell. */
  boolean hasPoints() {
    return !skip.contains(POINTS)
        && (choosesPoints()
            || terms(only).stream()
                .allMatch(term -> term.service().isEmpty() || term.fault().isEmpty()));
  }

  /** Returns true unless {@code --only} leaves out some points or faults. */
  boolean isOfAllPoints() {
    return only.stream().allMatch(POINTS::equals);
  }

  private boolean choosesPoints() {
    return only.contains(POINTS) || !places(only).isEmpty();
  }

  boolean skips(Service service, String kind) {
    return terms(skip).stream().anyMatch(term -> term.matches(service, word(kind)));
  }

  private static String word(String kind) {
    return List.of("terminate", "isolate").contains(kind) ? Move.plainOutage(kind).word() : kind;
  }

  private boolean wants(Service service, String fault) {
    Predicate<Term> matches = term -> term.matches(service, fault);
    List<Term> wanted = terms(only);
    List<Term> services = wanted.stream().filter(term -> term.fault().isEmpty()).toList();
    List<Term> faults = wanted.stream().filter(term -> term.service().isEmpty()).toList();
    return (services.isEmpty() || faults.isEmpty())
        ? wanted.isEmpty() || wanted.stream().anyMatch(matches)
        : (services.stream().anyMatch(matches) && faults.stream().anyMatch(matches))
            || wanted.contains(new Term(service.name(), fault))
            || wanted.contains(new Term(service.group(), fault));
  }

  /** Returns the same values, with a colon after each service that has the name of a fault. */
  Selection among(List<Service> all) {
    UnaryOperator<List<String>> marked =
        words ->
            words.stream()
                .map(
                    word ->
                        names(all).contains(word) && faults().contains(word) ? word + ":" : word)
                .toList();
    return new Selection(marked.apply(only), marked.apply(skip));
  }

  private static List<String> names(List<Service> all) {
    return all.stream().flatMap(each -> Stream.of(each.group(), each.name())).distinct().toList();
  }

  private static List<String> faults() {
    return Stream.concat(Outage.words().stream(), Move.DISK_ERRORS.stream()).toList();
  }

  private static List<Term> terms(List<String> words) {
    return words.stream()
        .filter(word -> !word.equals(POINTS) && !word.contains(" "))
        .map(Selection::term)
        .toList();
  }

  private static Term term(String word) {
    int colon = word.indexOf(':');
    if (colon >= 0) {
      return new Term(word.substring(0, colon), word.substring(colon + 1));
    }
    return faults().contains(word) ? new Term("", word) : new Term(word, "");
  }

  private static List<Place> places(List<String> words) {
    return words.stream().filter(word -> word.contains(" ")).map(Selection::place).toList();
  }

  private static Place place(String word) {
    String[] parts = word.split(BEFORE, 2);
    return parts.length == 2 && faults().contains(parts[0])
        ? new Place(parts[0], new PointPattern(parts[1]))
        : new Place("", new PointPattern(word));
  }

  private static void require(String option, List<String> words, List<Service> all) {
    try {
      var _ = places(words);
    } catch (IllegalArgumentException e) {
      throw ClusterException.usage(option + ": " + e.getMessage() + ".");
    }
    for (String word : words) {
      for (Term term : terms(List.of(word))) {
        if (term.equals(new Term("", ""))
            || !(term.service().isEmpty() || names(all).contains(term.service()))
            || !(term.fault().isEmpty() || faults().contains(term.fault()))) {
          throw ClusterException.usage(
              "%s takes a service (%s), a fault (%s), SERVICE:FAULT, points, or the name of a point; got \"%s\"."
                  .formatted(
                      option, String.join(", ", names(all)), String.join(", ", faults()), word));
        }
      }
    }
  }
}
