package io.mq.node.server.tls;

import io.mq.shared.tls.TlsContext;
import io.mq.shared.tls.TlsFileException;
import io.mq.shared.wire.AdminState;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The certificate, key and authorities that a node uses now. The three files count as one: the node
 * changes to new ones when they work together, so they can be replaced in any order. Thread-safe.
 */
public final class NodeTls implements AutoCloseable {

  /** How often the files are read. */
  public static final Duration POLL = Duration.ofSeconds(1);

  /** Polls between a change and the end of connections that the new files would not allow. */
  static final int GRACE_POLLS = 30;

  private final TlsSettings settings;
  private final String url;
  private final Consumer<String> log;
  private final List<Runnable> onChange = new CopyOnWriteArrayList<>();
  private final List<Runnable> afterGrace = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("tls-files").factory());

  private volatile TlsContext context;
  private volatile boolean hasPeers = true;
  private volatile String problem;
  private volatile Optional<Instant> caExpiry;
  private String lastFailure;
  private int graceLeft;

  /**
   * Reads the files.
   *
   * @param url at which peers reach the node
   * @param hasPeers whether these files must work for links; for later ones, see {@link
   *     #setHasPeers}
   * @throws TlsFileException if the node would not work with them
   */
  public NodeTls(TlsSettings settings, String url, boolean hasPeers, Consumer<String> log)
      throws TlsFileException {
    this.settings = settings;
    this.url = url;
    this.log = log;
    use(
        TlsContext.load(
            Optional.of(settings.ca()),
            Optional.of(settings.certificate()),
            Optional.of(settings.key())),
        hasPeers);
  }

  /** Says whether the next files must work for links, which they must until this is called. */
  public void setHasPeers(boolean hasPeers) {
    this.hasPeers = hasPeers;
  }

  /** Calls {@link #poll} from now on. */
  public void watch(Duration interval) {
    long millis = interval.toMillis();
    var _ = timer.scheduleWithFixedDelay(this::poll, millis, millis, TimeUnit.MILLISECONDS);
  }

  /** Reads the files, and uses them if they have changed and work. */
  synchronized void poll() {
    try {
      if (graceLeft > 0 && --graceLeft == 0) {
        afterGrace.forEach(Runnable::run);
      }
      TlsContext next = context.reload();
      if (!next.equals(context)) {
        use(next, hasPeers);
        graceLeft = GRACE_POLLS;
        onChange.forEach(Runnable::run);
      } else if (problem != null) {
        log.accept("TLS files are back to those in use");
      }
      problem = null;
      lastFailure = null;
    } catch (TlsFileException e) {
      report(e.getMessage());
    } catch (RuntimeException e) {
      report(e.toString()); // It would cancel all later polls.
    }
  }

  private void use(TlsContext next, boolean forLinks) throws TlsFileException {
    Certificates.requireUsable(next, settings, url, forLinks);
    caExpiry = Certificates.caExpiry(next);
    context = next;
    AdminState.Tls now = status();
    log.accept(
        "TLS %s: certificate %s from %s, valid until %s; trusts %s"
            .formatted(
                now.mode(),
                now.serial(),
                now.issuer(),
                now.expiresAt(),
                String.join(" and ", now.authorities())));
  }

  /** A failure that lasts for one poll is normal while files are replaced one by one. */
  private void report(String failure) {
    if (failure.equals(lastFailure) && !failure.equals(problem)) {
      problem = failure;
      log.accept("TLS files not reloaded, the old ones stay in use: " + failure);
    }
    lastFailure = failure;
  }

  /** Registers a task for the moment when new files are in use. */
  public void onChange(Runnable task) {
    onChange.add(task);
  }

  /**
   * Registers a task for the end of the grace period after a change, in which the other nodes get
   * their files and replace their links.
   */
  public void afterGrace(Runnable task) {
    afterGrace.add(task);
  }

  public TlsContext context() {
    return context;
  }

  public TlsSettings.Mode mode() {
    return settings.mode();
  }

  /** Returns true if a handshake with this client certificate would succeed now. */
  public boolean trusts(List<X509Certificate> chain) {
    try {
      context
          .trust()
          .checkClientTrusted(chain.toArray(X509Certificate[]::new), Certificates.KEY_EXCHANGE);
      return true;
    } catch (CertificateException e) {
      return false;
    }
  }

  /** Describes the files in use. */
  public AdminState.Tls status() {
    TlsContext now = context;
    X509Certificate own = now.chain().getFirst();
    Instant expiry = Certificates.expiry(now);
    return new AdminState.Tls(
        settings.mode().name().toLowerCase(Locale.ROOT),
        own.getSerialNumber().toString(16),
        own.getIssuerX500Principal().getName(),
        expiry.toString(),
        caExpiry.orElse(expiry).toString(),
        Stream.of(now.trust().getAcceptedIssuers())
            .map(ca -> ca.getSubjectX500Principal().getName())
            .sorted()
            .toList(),
        problem);
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
