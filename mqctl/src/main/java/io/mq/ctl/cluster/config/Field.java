package io.mq.ctl.cluster.config;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A field of a cluster file; {@link Fields} has all of them. This one definition decides how the
 * field is read, saved and exported.
 *
 * @param <T> the type of its values, which are immutable
 */
public final class Field<T> {

  /**
   * The clusters to which a field applies. The file of any other is refused if it has the field.
   */
  public enum Scope {
    ANY,
    /** Those of mqnode, with or without a sandbox. */
    ANY_MQNODE,
    /** Those of mqnode without a sandbox. */
    MQNODE,
    /** Those with {@code command}. */
    PROGRAM,
    /** Those with {@code command}, and with {@code client} or {@code ready}. */
    CLIENT,
    /** Those with {@code command} and a sandbox. */
    SANDBOX;

    boolean needsMqnode() {
      return this == ANY_MQNODE || this == MQNODE;
    }

    /** Returns true if the field describes another program than mqnode. */
    public boolean needsCommand() {
      return this == PROGRAM || this == CLIENT || this == SANDBOX;
    }
  }

  /** What sets a field apart from most others. */
  public enum Trait {
    /** The value is never exported or printed. */
    SECRET,
    /** The value names a folder or port that a cluster may use, so temporary clusters ignore it. */
    EXCLUSIVE,
    /** The field is written even if it has its default value. */
    ALWAYS_WRITTEN,
    /** The field needs no {@code command} in a sandbox, where it then applies to mqnode. */
    OF_SANDBOXED_MQNODE
  }

  /** How values of one type stand in a file. */
  interface Syntax<T> {
    T read(ConfigValue value) throws ConfigException;

    /** Returns the maps, lists and scalars that {@link #read} turns into this value. */
    default Object write(T value) {
      return value;
    }

    /** Returns the value with the paths in it made absolute, for a file in {@code folder}. */
    default T resolve(T value, Path folder) {
      return value;
    }
  }

  private final String name;
  private final Scope scope;
  private final Syntax<T> syntax;
  private final Optional<T> defaultValue;
  private final List<Trait> traits;

  Field(String name, Scope scope, Syntax<T> syntax, Optional<T> defaultValue, Trait... traits) {
    this.name = name;
    this.scope = scope;
    this.syntax = syntax;
    this.defaultValue = defaultValue;
    this.traits = List.of(traits);
  }

  public String name() {
    return name;
  }

  public Scope scope() {
    return scope;
  }

  public boolean is(Trait trait) {
    return traits.contains(trait);
  }

  Syntax<T> syntax() {
    return syntax;
  }

  Optional<T> defaultValue() {
    return defaultValue;
  }

  /** Returns the value of this field in an object, or else its default. */
  Optional<T> read(ConfigValue object) throws ConfigException {
    Optional<ConfigValue> found = object.field(name);
    return found.isPresent() ? Optional.of(syntax.read(found.get())) : defaultValue;
  }

  @Override
  public String toString() {
    return name;
  }
}
