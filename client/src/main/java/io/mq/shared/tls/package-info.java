/**
 * Job: TLS from PEM files, for nodes and clients alike. It reads certificates and keys, and
 * explains why a handshake failed. The JDK does all cryptography and verification.
 *
 * <p>Import rule: the JDK and OkHttp.
 */
package io.mq.shared.tls;
