package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.AttachedMembers;
import io.mq.ctl.cluster.host.Route;
import io.mq.ctl.cluster.state.AddressMapping;
import io.mq.ctl.cluster.state.AddressMapping.Address;
import io.mq.ctl.cluster.state.Attachment;
import io.mq.ctl.cluster.state.ClusterAccess;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.Dialer;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.HttpResponse;
import io.mq.shared.client.NoResponseException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * Finds the node behind a URL that a user has given. The URL may be that of a tunnel, so it adds a
 * mapping where the address that the node advertises does not lead to it from here.
 */
final class NodeFinder {

  private static final int CONNECT_MILLIS = 2_000;
  private static final int ANSWER_MILLIS = 8_000;
  private static final int REDIRECT = 307;

  /** A node, with the addresses that it advertises. */
  record Found(AdminState state, NodeRecord record) {}

  private final String token;
  private ClusterAccess access;

  /** Uses access that has an attachment. */
  NodeFinder(ClusterAccess access, String token) {
    this.access = access;
    this.token = token;
  }

  /** Returns the access with the mappings that were added. */
  ClusterAccess access() {
    return access;
  }

  /**
   * Returns the address in a URL.
   *
   * @throws ClusterException if it is invalid, or has another scheme than the cluster
   */
  Address address(String url) {
    Address address =
        Address.ofUrl(url)
            .orElseThrow(() ->
                ClusterException.usage(
                    "expected a URL such as https://mq1.example:5001, without a path; got \"%s\"."
                        .formatted(url)));
    if (!url.startsWith(scheme())) {
      throw ClusterException.usage(
          "all URLs of the cluster must begin with %s; got \"%s\".".formatted(scheme(), url));
    }
    return address;
  }

  private String scheme() {
    return access.tls().isUsed() ? "https://" : "http://";
  }

  /**
   * Asks the node at an internal or a client port.
   *
   * @throws IOException with a sentence about the address, if no node answers there
   */
  Found find(Address given) throws IOException {
    HttpResponse answer = ask(given);
    Optional<Address> internal = internalPort(answer).map(address -> reachable(address, given));
    if (internal.isEmpty()) {
      Found found = read(given, answer);
      Address advertised = new Address(found.record().ip(), found.record().internalPort());
      if (!advertised.equals(given) && !isAt(advertised, found.state())) {
        map(advertised, given);
      }
      return found;
    }
    Found found;
    try {
      requireNode(internal.get());
      found = read(internal.get(), ask(internal.get()));
    } catch (IOException e) {
      throw new IOException(
          "%s is a client port, and its node's internal port %s".formatted(given, e.getMessage()),
          e);
    }
    Address advertised = new Address(found.record().ip(), found.record().port());
    // Behind a tunnel, even a node that answers there may be one of another cluster.
    boolean isTunneled = !target(internal.get()).equals(internal.get());
    if (!advertised.equals(given) && (isTunneled || !leadsTo(advertised, answer))) {
      map(advertised, given);
    }
    return found;
  }

  /** Returns why the client port of a node does not answer; empty if it does. */
  Optional<String> clientTrouble(NodeRecord node) {
    try {
      var _ = ask(new Address(node.ip(), node.port()));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(e.getMessage());
    }
  }

  private boolean isAt(Address address, AdminState node) {
    try {
      AdminState there = read(address, ask(address)).state();
      return there.clusterId().equals(node.clusterId()) && there.node().equals(node.node());
    } catch (IOException e) {
      return false;
    }
  }

  private boolean leadsTo(Address address, HttpResponse expected) {
    try {
      return ask(address).location().equals(expected.location());
    } catch (IOException e) {
      return false;
    }
  }

  private Address target(Address address) {
    return AddressMapping.apply(attachment().mappings(), address);
  }

  /** The user's own mappings are left as they are. */
  private void map(Address advertised, Address given) {
    if (target(advertised).equals(advertised)) {
      access = access.with(attachment().plus(new AddressMapping(advertised, target(given))));
    }
  }

  private Attachment attachment() {
    return access.attachment().orElseThrow();
  }

  /** A client port redirects requests of the admin API to the node's internal port. */
  private static Optional<Address> internalPort(HttpResponse answer) {
    return answer
        .location()
        .filter(_ -> answer.status() == REDIRECT)
        .flatMap(location -> Address.ofUrl(location.replaceFirst("/admin/state$", "")));
  }

  /** A node that listens on all addresses is on the host at which it has answered. */
  private static Address reachable(Address advertised, Address given) {
    return advertised.isWildcard() ? new Address(given.host(), advertised.port()) : advertised;
  }

  /** A gateway redirects as a client port does, but the host that it names must get no token. */
  private void requireNode(Address address) throws IOException {
    HttpResponse refusal = ask(address, "none");
    if (refusal.errorCode().isEmpty()) {
      throw new IOException(
          "%s answered %d, and is not the internal port of an mqnode"
              .formatted(address, refusal.status()));
    }
  }

  private HttpResponse ask(Address address) throws IOException {
    return ask(address, token);
  }

  private HttpResponse ask(Address address, String secret) throws IOException {
    Dialer dialer = Route.remote(attachment().mappings()).dialer();
    try (Http http = new Http(CONNECT_MILLIS, 1, access.credentials().withToken(secret), dialer)) {
      return http.send(scheme() + address, HttpRequest.of("GET", "/admin/state"), ANSWER_MILLIS);
    } catch (NoResponseException e) {
      throw new IOException(address + " does not answer: " + e.getMessage(), e);
    }
  }

  private Found read(Address given, HttpResponse answer) throws IOException {
    if (answer.status() == 401 || answer.status() == 403) {
      throw new RefusedTokenException(given + " refused the admin token");
    }
    if (answer.status() == 400 && !access.tls().isUsed()) {
      throw new IOException(given + " answered 400; if it uses TLS, give its https URL");
    }
    AdminState state;
    try {
      JsonObject json = answer.json();
      var _ = json.text("clusterId") + json.text("node") + json.objects("members").getFirst();
      state = json.as(AdminState.class);
    } catch (IOException | NoSuchElementException e) {
      throw new IOException(
          "%s answered %d, and is not the internal port of an mqnode"
              .formatted(given, answer.status()),
          e);
    }
    NodeRecord own =
        state.members().stream()
            .filter(member -> member.node().equals(state.node()))
            .flatMap(member -> AttachedMembers.record(member).stream())
            .findFirst()
            .orElseThrow(
                () -> new IOException(given + " is " + state.node() + ", which is no member"));
    String host = reachable(new Address(own.ip(), 0), given).urlHost();
    return new Found(
        state, new NodeRecord(own.id(), host, own.port(), own.internalPort(), Optional.empty()));
  }

  /** A node has answered, but does not accept the admin token. */
  static final class RefusedTokenException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedTokenException(String message) {
      super(message);
    }
  }
}
