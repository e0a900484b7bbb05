package io.mq.node.http;

import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.mq.shared.wire.CrossSite;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;
import java.util.Set;

/** Rejects requests of other sites' web pages; see {@link CrossSite}. */
final class CrossSiteGuard implements Handler {

  private final Set<String> hostNames;

  /** A guard that accepts IP addresses, private names and {@code hostNames} as host. */
  CrossSiteGuard(Set<String> hostNames) {
    this.hostNames = hostNames;
  }

  @Override
  public void handle(Context ctx) throws ApiException {
    Optional<String> objection = CrossSite.objection(ctx::header, hostNames);
    if (objection.isPresent()) {
      String host = ctx.header("Host");
      boolean isUnlisted = host != null && !CrossSite.isOwn(host, hostNames);
      String advice = isUnlisted ? "; add it to host_names in the configuration of the node" : "";
      throw new ApiException(ErrorCode.SITE_REFUSED, objection.get() + advice);
    }
  }
}
