package io.mq.node.sim.engine;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Derives a random generator for each component from one seed, so that additional draws in one
 * component do not change the others.
 */
public record Seeds(long seed) {

  /** Returns a new generator for a component; equal names give equal generators. */
  public RandomGenerator of(String component) {
    long mixed = mix(seed + 0x9E3779B97F4A7C15L);
    for (int i = 0; i < component.length(); i++) {
      mixed = mix(mixed * 31 + component.charAt(i));
    }
    return new SplittableRandom(mixed);
  }

  /** Spreads every bit over all bits (the finalizer of SplitMix64). */
  public static long mix(long bits) {
    long z = (bits ^ (bits >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }
}
