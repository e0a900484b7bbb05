package io.mq.ctl.search.model;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.os.point.PointPattern;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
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
  private static final String STORM = "storm";
  private static final String BEFORE = " before ";
  private static final List<String> FAULTS = Stream.of(Outage.values()).map(Outage::word).toList();

  private static final List<String> STORMS =
      Stream.of(Situation.values()).map(Situation::storm).toList();

  /** An empty part matches everything. */
  private record Term(String service, String fault) {
    boolean matches(Service other, String kind) {
      return List.of("", other.name(), other.group()).contains(service)
          && List.of("", kind).contains(fault);
    }
  }

  /** A pattern of points, such as {@code kill before sync *}; the fault may be empty. */
  private record PointTerm(String fault, PointPattern pattern) {
    boolean matches(String kind, Point point) {
      return allows(kind) && pattern.matches(point.name());
    }

    boolean allows(String kind) {
      return List.of("", kind).contains(fault);
    }
  }

  /** An outage of a service, in the table or at points. */
  public record Choice(Service service, Outage outage) {}

  /** Returns true if a cell is chosen. */
  public boolean includes(Service service, Outage outage) {
    return !choosesPoints()
        && !isOnlyOfStorms()
        && !skips(service, outage)
        && wants(service, outage.word());
  }

  /** Returns true if a fault at a point of a service is chosen. */
  public boolean includes(Service service, Outage outage, Point point) {
    if (only.isEmpty() && skip.isEmpty()) {
      return true;
    }
    List<PointTerm> wanted = pointTerms(only);
    return !skips(service, outage)
        && wants(service, outage.word())
        && (wanted.isEmpty() || wanted.stream().anyMatch(it -> it.matches(outage.word(), point)))
        && pointTerms(skip).stream().noneMatch(it -> it.matches(outage.word(), point));
  }

  /**
   * Returns true if the storms of a situation are chosen. Like points, they lie beyond the table.
   */
  public boolean includes(Situation situation) {
    List<String> names = List.of(STORM, situation.storm());
    return Collections.disjoint(skip, names)
        && (isOfWholeServices() ? !skip.contains(POINTS) : !Collections.disjoint(only, names));
  }

  /**
   * Returns true if {@code --only} names nothing but services. A trial that can hit any node of a
   * replicated system belongs to each of them, or else one search for each would leave it out.
   */
  public boolean isOfWholeServices() {
    return terms(only).stream().filter(term -> term.fault().isEmpty()).count() == only.size();
  }

  private boolean isOnlyOfStorms() {
    return !only.isEmpty() && only.stream().allMatch(Selection::isStorm);
  }

  private static boolean isStorm(String word) {
    return word.equals(STORM) || STORMS.contains(word);
  }

  /** Returns true unless a value singles a node out, which then cannot stand for its replicas. */
  public boolean isLikeOthers(Service service, Outage outage) {
    return Stream.concat(terms(only).stream(), terms(skip).stream())
        .noneMatch(
            term -> term.service().equals(service.name()) && term.matches(service, outage.word()));
  }

  /** Returns true if the search also tries points. A value like {@code db:kill} names one cell. */
  public boolean hasPoints() {
    return !skip.contains(POINTS)
        && !isOnlyOfStorms()
        && (choosesPoints()
            || terms(only).stream()
                .allMatch(term -> term.service().isEmpty() || term.fault().isEmpty()));
  }

  /** Returns true unless {@code --only} leaves out some points or faults. */
  public boolean isOfAllPoints() {
    return only.stream().allMatch(POINTS::equals);
  }

  /** Returns true if {@code --only} has a pattern for a point. */
  public boolean names(Point point) {
    return pointTerms(only).stream().anyMatch(place -> place.pattern().matches(point.name()));
  }

  /** An outage of a service that a search has covered, at a point or in its table. */
  public record Strike(Service service, Outage outage, Optional<Point> point) {}

  /**
   * Returns the values of {@code --only} that stand for none of some strikes. Which faults fit a
   * point is known only after it was seen, so the start of a search cannot refuse these.
   */
  public List<String> unmet(List<Strike> strikes, List<Service> services) {
    return only.stream()
        .filter(word -> !new Selection(List.of(word), skip).isTakenBack(services))
        .filter(word -> strikes.stream().noneMatch(it -> standsFor(word, it)))
        .toList();
  }

  /** Returns true if {@code --only} names nothing that {@code --skip} leaves over. */
  private boolean isTakenBack(List<Service> services) {
    boolean hasBarePattern = pointTerms(only).stream().anyMatch(it -> it.fault().isEmpty());
    return !hasBarePattern && demands(services).isEmpty();
  }

  private static boolean standsFor(String word, Strike strike) {
    String fault = strike.outage().word();
    return terms(List.of(word)).stream().anyMatch(it -> it.matches(strike.service(), fault))
        || pointTerms(List.of(word)).stream()
            .anyMatch(it -> strike.point().filter(point -> it.matches(fault, point)).isPresent());
  }

  /** Returns true if {@code --only} asks for calls on files, or for errors of them. */
  public boolean namesFiles() {
    return pointTerms(only).stream().anyMatch(place -> place.pattern().kind() == Point.Kind.FILE)
        || Stream.of(Outage.values()).anyMatch(it -> it.error().isPresent() && names(it));
  }

  /** Returns true if {@code --only} names an outage. */
  public boolean names(Outage outage) {
    return terms(only).stream().anyMatch(term -> term.fault().equals(outage.word()));
  }

  /** Returns true if a fault of a service is chosen at the points that have the right names. */
  public boolean includesAtPoints(Service service, Outage outage) {
    List<PointTerm> wanted = pointTerms(only);
    return hasPoints()
        && outage.isTriedAtPoints()
        && !skips(service, outage)
        && wants(service, outage.word())
        && (wanted.isEmpty() || wanted.stream().anyMatch(it -> it.allows(outage.word())));
  }

  /**
   * Returns, for each value of {@code --only} that names a service or a fault, all that it may
   * stand for. A search must try at least one of each list. What {@code --skip} takes back is left
   * out.
   */
  public List<List<Choice>> demands(List<Service> services) {
    List<Choice> all =
        Stream.of(Outage.values())
            .flatMap(outage -> services.stream().map(service -> new Choice(service, outage)))
            .filter(it -> !skips(it.service(), it.outage()))
            .toList();
    Stream<Predicate<Choice>> ofTerms =
        terms(only).stream()
            .map(term ->
                it ->
                    term.matches(it.service(), it.outage().word())
                        && wants(it.service(), it.outage().word()));
    Stream<Predicate<Choice>> ofPlaces =
        pointTerms(only).stream().map(place -> it -> place.fault().equals(it.outage().word()));
    return Stream.concat(ofTerms, ofPlaces)
        .map(isMeant -> all.stream().filter(isMeant).toList())
        .filter(choices -> !choices.isEmpty())
        .toList();
  }

  /** Returns true if {@code --only} names the storms of this very situation. */
  public boolean names(Situation situation) {
    return only.contains(situation.storm()) && includes(situation);
  }

  /**
   * Returns true if {@code --only} asks for any storm, and {@code --skip} does not take it back.
   */
  public boolean namesStorms() {
    return only.stream().anyMatch(Selection::isStorm)
        && Stream.of(Situation.values()).anyMatch(this::includes);
  }

  /** Returns true if a trial that is chosen cannot do without tracing the files of a service. */
  public boolean needsDiskOf(Service service) {
    return namesFiles()
        || service.fits().stream()
            .filter(it -> it.needsDisk() && !skips(service, it) && wants(service, it.word()))
            .anyMatch(it -> hasPoints() || Outage.ofTable().contains(it));
  }

  /** Returns true if {@code --only} asks for points, which leaves out the table. */
  public boolean choosesPoints() {
    return only.contains(POINTS) || !pointTerms(only).isEmpty();
  }

  public boolean skips(Service service, Outage outage) {
    return terms(skip).stream().anyMatch(term -> term.matches(service, outage.word()));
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

  /**
   * Returns the same values, with a colon after each service that has the name of a fault.
   *
   * @param outage translates any name of a fault to that of its outage, and keeps other words
   */
  public Selection among(List<Service> all, UnaryOperator<String> outage) {
    UnaryOperator<List<String>> marked =
        words ->
            words.stream()
                .map(word ->
                    names(all).contains(word) && (FAULTS.contains(word) || isStorm(word))
                        ? word + ":"
                        : word)
                .map(word -> names(all).contains(word) ? word : translated(word, outage))
                .toList();
    return new Selection(marked.apply(only), marked.apply(skip));
  }

  private static String translated(String word, UnaryOperator<String> outage) {
    int end = word.contains(BEFORE) ? word.indexOf(BEFORE) : word.length();
    int start = word.contains(" ") ? 0 : word.indexOf(':') + 1;
    String fault = word.substring(start, end);
    return FAULTS.contains(fault)
        ? word
        : word.substring(0, start) + outage.apply(fault) + word.substring(end);
  }

  private static List<String> names(List<Service> all) {
    return all.stream().flatMap(each -> Stream.of(each.group(), each.name())).distinct().toList();
  }

  private static List<Term> terms(List<String> words) {
    return words.stream()
        .filter(word -> !word.equals(POINTS) && !isStorm(word) && !word.contains(" "))
        .map(Selection::term)
        .toList();
  }

  private static Term term(String word) {
    int colon = word.indexOf(':');
    if (colon >= 0) {
      return new Term(word.substring(0, colon), word.substring(colon + 1));
    }
    return FAULTS.contains(word) ? new Term("", word) : new Term(word, "");
  }

  private static List<PointTerm> pointTerms(List<String> words) {
    return words.stream()
        .filter(word -> word.contains(" ") && !isStorm(word))
        .map(Selection::pointTerm)
        .toList();
  }

  private static PointTerm pointTerm(String word) {
    String[] parts = word.split(BEFORE, 2);
    return parts.length == 2 && FAULTS.contains(parts[0])
        ? new PointTerm(parts[0], new PointPattern(KnownPoint.general(parts[1])))
        : new PointTerm("", new PointPattern(KnownPoint.general(word)));
  }

  /**
   * Returns a sentence about the first value that names nothing, if there is one.
   *
   * @param ending ends the sentence, given that value and the names of the services
   */
  public Optional<String> mistake(
      List<Service> all, BiFunction<String, List<String>, String> ending) {
    return mistake("--only", only, all, ending).or(() -> mistake("--skip", skip, all, ending));
  }

  private static Optional<String> mistake(
      String option,
      List<String> words,
      List<Service> all,
      BiFunction<String, List<String>, String> ending) {
    for (String word : words) {
      if (word.startsWith(STORM + " ") && !isStorm(word)) {
        return Optional.of(
            "%s: there is no \"%s\"; choose from %s."
                .formatted(option, word, List.of(Situation.values())));
      }
    }
    try {
      var _ = pointTerms(words);
    } catch (IllegalArgumentException e) {
      return Optional.of(option + ": " + e.getMessage() + ".");
    }
    Predicate<Term> isUnknown =
        term ->
            term.equals(new Term("", ""))
                || !(term.service().isEmpty() || names(all).contains(term.service()))
                || !(term.fault().isEmpty() || FAULTS.contains(term.fault()));
    return words.stream()
        .filter(word -> terms(List.of(word)).stream().anyMatch(isUnknown))
        .findFirst()
        .map(word ->
            "%s takes a service (%s), a fault, SERVICE:FAULT, points, or the name of a point; got \"%s\"%s"
                .formatted(
                    option, String.join(", ", names(all)), word, ending.apply(word, names(all))));
  }
}
