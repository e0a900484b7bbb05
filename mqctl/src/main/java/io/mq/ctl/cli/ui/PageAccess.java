package io.mq.ctl.cli.ui;

import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HttpStatus;
import io.mq.shared.wire.CrossSite;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Rejects every request without the cookie that the one-time link sets, and all requests of other
 * sites' web pages. Only reports need no cookie.
 */
final class PageAccess implements Handler {

  private static final int SECRET_BYTES = 24;

  private final AtomicReference<String> token = new AtomicReference<>(secret());
  private final String session = secret();
  private final String reports = "/reports/" + secret() + "/";

  /**
   * Returns the path below which reports are served. A report runs in a sandbox, whose links are
   * cross-site and carry no cookie, so a secret in this path admits them instead.
   */
  String reports() {
    return reports;
  }

  /** Returns the path and query of the link, which works once. */
  String link() {
    return "/?token=" + token.get();
  }

  private static String secret() {
    byte[] bytes = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  @Override
  public void handle(Context ctx) {
    if (ctx.path().length() > reports.length()
        && equal(reports, ctx.path().substring(0, reports.length()))
        && ctx.path().substring(reports.length()).matches("[\\w-][\\w.-]*/\\w+\\.\\w+")) {
      return;
    }
    Optional<String> objection = CrossSite.objection(ctx::header, Set.of());
    if (objection.isPresent()) {
      refuse(ctx, HttpStatus.FORBIDDEN, objection.get() + ".");
      return;
    }
    // Browsers send cookies to all ports of a host.
    String cookie = "mqctl-" + ctx.port();
    String expected = token.get();
    if (expected != null
        && equal(expected, ctx.queryParam("token"))
        && token.compareAndSet(expected, null)) {
      ctx.header("Set-Cookie", cookie + "=" + session + "; Path=/; HttpOnly; SameSite=Strict");
      ctx.redirect("/", HttpStatus.SEE_OTHER);
      ctx.skipRemainingHandlers();
    } else if (!equal(session, ctx.cookie(cookie))) {
      refuse(
          ctx,
          HttpStatus.UNAUTHORIZED,
          "Open the link that mqctl ui has printed. It works once; for another one, start mqctl ui"
              + " again.");
    }
  }

  private static boolean equal(String expected, String given) {
    return given != null
        && MessageDigest.isEqual(
            expected.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
  }

  private static void refuse(Context ctx, HttpStatus status, String reason) {
    ctx.status(status).result(reason);
    ctx.skipRemainingHandlers();
  }
}
