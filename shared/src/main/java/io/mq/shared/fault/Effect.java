package io.mq.shared.fault;

import io.mq.shared.json.Json;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * What a fault does. The components of each record are the effect's parameters, under the same
 * names as in JSON. Constructors throw {@link IllegalArgumentException} for values out of range.
 */
public sealed interface Effect {

  /** An effect on the messages from one node to another. */
  sealed interface NetworkEffect extends Effect {}

  /** An effect on a node's data directory. */
  sealed interface DiskEffect extends Effect {}

  /** An effect on a node's timers. */
  sealed interface ClockEffect extends Effect {}

  /** The longest delay, and the longest jump of a clock. */
  long MAX_MILLIS = 60_000;

  /** Drops every message. Connections stay open, and the sender gets no error. */
  record Block() implements NetworkEffect {}

  /** Delays every message by {@code delayMillis} +- {@code jitterMillis} and keeps their order. */
  record Delay(long delayMillis, long jitterMillis) implements NetworkEffect {
    /** Checks the ranges. */
    public Delay {
      checkDelay(delayMillis, jitterMillis);
    }
  }

  /** Drops some messages. */
  record Drop(double rate) implements NetworkEffect {
    /** Checks the range. */
    public Drop {
      checkRate(rate);
    }
  }

  /** Delivers some messages twice. */
  record Duplicate(double rate) implements NetworkEffect {
    /** Checks the range. */
    public Duplicate {
      checkRate(rate);
    }
  }

  /** Delays some messages so that later ones overtake them. */
  record Reorder(double rate, long delayMillis) implements NetworkEffect {

    /** The delay if none is given. */
    public static final long DEFAULT_DELAY_MILLIS = 20;

    /** Checks the ranges. */
    public Reorder {
      checkRate(rate);
      FaultFields.checkRange("delayMillis", delayMillis, 1, MAX_MILLIS);
    }
  }

  /** Limits the throughput of each connection. */
  record Bandwidth(long bytesPerSecond) implements NetworkEffect {
    /** Checks the range. */
    public Bandwidth {
      FaultFields.checkRange("bytesPerSecond", bytesPerSecond, 1, 1L << 40);
    }
  }

  /** Drops some messages and closes their connection, like a crash of the peer. */
  record Reset(double rate) implements NetworkEffect {
    /** Checks the range. */
    public Reset {
      checkRate(rate);
    }
  }

  /** Delays every fsync by {@code delayMillis} +- {@code jitterMillis}. */
  record SlowForce(long delayMillis, long jitterMillis) implements DiskEffect {
    /** Checks the ranges. */
    public SlowForce {
      checkDelay(delayMillis, jitterMillis);
    }
  }

  /**
   * Fails some fsyncs. The node stops at the first one.
   *
   * @param calls if not 0, how many fail at most
   * @param keepsBytes whether the bytes of a failed fsync stay readable until a power loss
   */
  record FailForce(double rate, long calls, boolean keepsBytes) implements DiskEffect {
    /** Checks the ranges. */
    public FailForce {
      checkRate(rate);
      FaultFields.checkRange("calls", calls, 0, 1_000_000);
    }
  }

  /**
   * Rejects writes that would make a file grow. Space already allocated can still be written.
   *
   * @param calls if not 0, there is space again after so many have failed
   */
  record FullDisk(long calls) implements DiskEffect {
    /** Checks the range. */
    public FullDisk {
      FaultFields.checkRange("calls", calls, 0, 1_000_000);
    }
  }

  /** Flips one bit in some writes. The node detects it when it reads its log again. */
  record BitFlip(double rate) implements DiskEffect {
    /** Checks the range. */
    public BitFlip {
      checkRate(rate);
    }
  }

  /**
   * Cuts the power in the middle of the next write: only its first bytes become durable.
   *
   * @param atFsync if not 0, cuts it at that fsync instead, counted from 1, before it takes effect
   */
  record TornTail(long atFsync) implements DiskEffect {
    /** Checks the range. */
    public TornTail {
      FaultFields.checkRange("atFsync", atFsync, 0, 1_000_000);
    }
  }

  /** Makes timers run too fast or too slow: at a speed of 2, twice as fast. */
  record ClockDrift(double speed) implements ClockEffect {

    private static final double MIN_SPEED = 0.05;
    private static final double MAX_SPEED = 20;

    /** Checks the range. */
    public ClockDrift {
      if (!(speed >= MIN_SPEED && speed <= MAX_SPEED)) {
        throw new IllegalArgumentException(
            "speed must be " + MIN_SPEED + " to " + MAX_SPEED + "; got " + speed);
      }
    }
  }

  /**
   * Moves the timers once, when the fault begins: forward, so that they expire early, or back, so
   * that they stand still that long. The end of the fault does not move them again.
   */
  record ClockJump(long jumpMillis) implements ClockEffect {
    /** Checks the range. */
    public ClockJump {
      FaultFields.checkRange("jumpMillis", jumpMillis, -MAX_MILLIS, MAX_MILLIS);
      if (jumpMillis == 0) {
        throw new IllegalArgumentException("jumpMillis must not be 0");
      }
    }
  }

  /** All effects, in the order of the documentation, and how to read each from JSON. */
  enum Type {
    BLOCK(Block.class, _ -> new Block()),
    DELAY(Delay.class, in -> new Delay(in.number("delayMillis"), in.number("jitterMillis", 0))),
    DROP(Drop.class, in -> new Drop(in.rate())),
    DUPLICATE(Duplicate.class, in -> new Duplicate(in.rate())),
    REORDER(
        Reorder.class,
        in -> new Reorder(in.rate(), in.number("delayMillis", Reorder.DEFAULT_DELAY_MILLIS))),
    BANDWIDTH(Bandwidth.class, in -> new Bandwidth(in.number("bytesPerSecond"))),
    RESET(Reset.class, in -> new Reset(in.rate())),
    SLOW_FORCE(
        SlowForce.class,
        in -> new SlowForce(in.number("delayMillis"), in.number("jitterMillis", 0))),
    FAIL_FORCE(
        FailForce.class,
        in -> new FailForce(in.rate(), in.number("calls", 0), in.truth("keepsBytes"))),
    FULL_DISK(FullDisk.class, in -> new FullDisk(in.number("calls", 0))),
    BIT_FLIP(BitFlip.class, in -> new BitFlip(in.rate())),
    TORN_TAIL(TornTail.class, in -> new TornTail(in.number("atFsync", 0))),
    CLOCK_DRIFT(ClockDrift.class, in -> new ClockDrift(in.decimal("speed"))),
    CLOCK_JUMP(ClockJump.class, in -> new ClockJump(in.number("jumpMillis")));

    private final Class<? extends Record> implementation;

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    private final Function<FaultFields, Effect> reader;

    Type(Class<? extends Record> implementation, Function<FaultFields, Effect> reader) {
      this.implementation = implementation;
      this.reader = reader;
    }

    /** Returns the name in JSON, in schedules and on the command line, such as {@code bit-flip}. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the other names of this effect, which the admin API and schedules accept too. */
    public List<String> aliases() {
      return switch (this) {
        case SLOW_FORCE -> List.of("disk-slow");
        case FAIL_FORCE -> List.of("disk-fail");
        case FULL_DISK -> List.of("disk-full");
        default -> List.of();
      };
    }

    static Effect read(String name, FaultFields parameters) {
      for (Type type : values()) {
        if (type.toString().equals(name)
            || type.aliases().stream().anyMatch(alias -> alias.equals(name))) {
          return type.reader.apply(parameters);
        }
      }
      List<String> names = Arrays.stream(values()).map(Type::toString).toList();
      throw new IllegalArgumentException(
          "effect must be one of " + String.join(", ", names) + "; got " + name);
    }
  }

  /** Returns the type of this effect. */
  default Type type() {
    return Arrays.stream(Type.values())
        .filter(type -> type.implementation == getClass())
        .findFirst()
        .orElseThrow();
  }

  /** Returns the parameters by their names in JSON. */
  default Map<String, Object> parameters() {
    return Json.fields((Record) this);
  }

  /**
   * Returns true if the effect is a state, which goes on when its node restarts. The others act
   * once, count calls or damage the disk. A node that met them at each start could never recover.
   */
  default boolean isLasting() {
    return switch (this) {
      case NetworkEffect _, SlowForce _, ClockDrift _ -> true;
      case FullDisk(long calls) -> calls == 0;
      case FailForce _, BitFlip _, TornTail _, ClockJump _ -> false;
    };
  }

  /** Returns true if the effect makes random choices, so that a seed makes a difference. */
  default boolean isRandom() {
    return switch (this) {
      case Delay(_, long jitterMillis) -> jitterMillis > 0;
      case SlowForce(_, long jitterMillis) -> jitterMillis > 0;
      case Drop(double rate) -> rate < 1;
      case Duplicate(double rate) -> rate < 1;
      case Reorder(double rate, _) -> rate < 1;
      case Reset(double rate) -> rate < 1;
      case FailForce(double rate, _, _) -> rate < 1;
      case BitFlip _, TornTail _ -> true;
      case Block _, Bandwidth _, FullDisk _, ClockDrift _, ClockJump _ -> false;
    };
  }

  /** Returns a short form for people, such as {@code drop 10%}. */
  default String describe() {
    String parameters =
        switch (this) {
          case Block _ -> "";
          case FullDisk(long calls) -> describeCalls(calls);
          case TornTail(long atFsync) -> atFsync == 0 ? "" : " at fsync " + atFsync;
          case Delay(long delay, long jitter) -> describe(delay, jitter);
          case SlowForce(long delay, long jitter) -> describe(delay, jitter);
          case Drop(double rate) -> percent(rate);
          case Duplicate(double rate) -> percent(rate);
          case Reorder(double rate, long delay) -> percent(rate) + " by " + delay + " ms";
          case Bandwidth(long bytesPerSecond) -> " " + bytesPerSecond + " B/s";
          case Reset(double rate) -> percent(rate);
          case FailForce(double rate, long calls, _) -> percent(rate) + describeCalls(calls);
          case BitFlip(double rate) -> percent(rate);
          case ClockDrift(double speed) -> percent(speed);
          case ClockJump(long jumpMillis) -> " " + jumpMillis + " ms";
        };
    return type() + parameters;
  }

  private static String describe(long delayMillis, long jitterMillis) {
    return " " + delayMillis + " ms" + (jitterMillis > 0 ? " +-" + jitterMillis : "");
  }

  private static String describeCalls(long calls) {
    return calls == 0 ? "" : " for " + calls + (calls == 1 ? " call" : " calls");
  }

  /** Formats 0.125 as 12.5%. */
  private static String percent(double rate) {
    String text = String.format(Locale.ROOT, "%.2f", rate * 100);
    return " " + text.replaceFirst("\\.?0+$", "") + "%";
  }

  private static void checkDelay(long delayMillis, long jitterMillis) {
    FaultFields.checkRange("delayMillis", delayMillis, 1, MAX_MILLIS);
    FaultFields.checkRange("jitterMillis", jitterMillis, 0, delayMillis);
  }

  private static void checkRate(double rate) {
    if (!(rate > 0 && rate <= 1)) {
      throw new IllegalArgumentException("rate must be above 0 and up to 1; got " + rate);
    }
  }
}
