package io.mq.node.server.http;

import io.mq.shared.wire.CrossSite;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;
import java.util.Set;

/** Rejects requests of other sites' web pages; see {@link CrossSite}. */
final class CrossSiteGuard {

  private CrossSiteGuard() {}

  /**
   * Accepts any host. A browser may send a client certificate for any page, so pages are checked.
   */
  static void checkAuthenticated(HttpRequest request) throws ApiException {
    Optional<String> objection = CrossSite.pageObjection(request::header);
    if (objection.isPresent()) {
      throw new ApiException(ErrorCode.SITE_REFUSED, objection.get());
    }
  }

  /** Accepts IP addresses, private names and {@code hostNames} as host. */
  static void check(HttpRequest request, Set<String> hostNames) throws ApiException {
    Optional<String> objection = CrossSite.objection(request::header, hostNames);
    if (objection.isPresent()) {
      String host = request.header("Host");
      boolean isUnlisted = host != null && !CrossSite.isOwn(host, hostNames);
      String advice = isUnlisted ? "; add it to host_names in the configuration of the node" : "";
      throw new ApiException(ErrorCode.SITE_REFUSED, objection.get() + advice);
    }
  }

  /** Rejects a GET with an effect, unless it comes from a program or a page of the same origin. */
  static void checkChangingGet(HttpRequest request) throws ApiException {
    if (CrossSite.mayBeOfOtherPage(request::header)) {
      throw new ApiException(
          ErrorCode.SITE_REFUSED,
          "this GET can change or take messages, so a browser may send it only for a page of the"
              + " same origin; use a program such as curl, without a browser's User-Agent");
    }
  }
}
