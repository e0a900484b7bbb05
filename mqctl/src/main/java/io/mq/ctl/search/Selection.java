package io.mq.ctl.search;

import io.mq.ctl.support.ClusterException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The values of {@code --only} and {@code --skip}. Each is a service, a fault, or both with a colon
 * between them. With services and faults, {@code --only} means each of those with each of these.
 */
public record Selection(List<String> only, List<String> skip) {

  /** An empty part matches everything. */
  private record Term(String service, String fault) {

    boolean matches(Service other, Outage outage) {
      return List.of("", other.name(), other.group()).contains(service)
          && List.of("", outage.word()).contains(fault);
    }
  }

  /**
   * Returns true if a cell is chosen.
   *
   * @throws ClusterException if a value names nothing
   */
  boolean includes(Service service, Outage outage, List<Service> all) {
    Predicate<Term> matches = term -> term.matches(service, outage);
    List<Term> wanted = terms("--only", only, all);
    List<Term> services = wanted.stream().filter(term -> term.fault().isEmpty()).toList();
    List<Term> faults = wanted.stream().filter(term -> term.service().isEmpty()).toList();
    boolean isWanted =
        (services.isEmpty() || faults.isEmpty())
            ? wanted.isEmpty() || wanted.stream().anyMatch(matches)
            : (services.stream().anyMatch(matches) && faults.stream().anyMatch(matches))
                || wanted.contains(new Term(service.name(), outage.word()))
                || wanted.contains(new Term(service.group(), outage.word()));
    return terms("--skip", skip, all).stream().noneMatch(matches) && isWanted;
  }

  private static List<Term> terms(String option, List<String> words, List<Service> all) {
    List<String> services =
        all.stream().flatMap(each -> Stream.of(each.group(), each.name())).distinct().toList();
    return words.stream().map(word -> term(option, word, services)).toList();
  }

  private static Term term(String option, String word, List<String> services) {
    int colon = word.indexOf(':');
    Term term =
        colon >= 0
            ? new Term(word.substring(0, colon), word.substring(colon + 1))
            : services.contains(word) ? new Term(word, "") : new Term("", word);
    if (term.equals(new Term("", ""))
        || !(term.service().isEmpty() || services.contains(term.service()))
        || !(term.fault().isEmpty() || Outage.words().contains(term.fault()))) {
      throw ClusterException.usage(
          "%s takes a service (%s), a fault (%s), or SERVICE:FAULT; got \"%s\"."
              .formatted(
                  option, String.join(", ", services), String.join(", ", Outage.words()), word));
    }
    return term;
  }
}
