package io.mq.shared.wire;

/**
 * Whether a request that failed may have taken effect.
 *
 * @deprecated use {@link ErrorCode#isDefinite}
 */
@Deprecated
public enum Definiteness {
  /** It did not. */
  DEFINITE,
  /** It may have, or may do so later. */
  MAYBE
}
