package io.mq.node.server.auth;

import java.util.Optional;

/** The parts of a request that carry credentials, or that a signature covers. */
public interface ReceivedRequest {

  /** Returns the method, such as {@code GET}. */
  String method();

  /** Returns the path as it was sent, percent-encoded. */
  String path();

  /** Returns the query string as it was sent, or null. */
  String query();

  /** Returns the first value of a header, or null. */
  String header(String name);

  /** Returns the body. */
  byte[] body();

  /** Returns the common name of the client's certificate, if it has a verified one. */
  Optional<String> clientCertificateName();
}
