package io.mq.ctl.cluster.config;

import io.mq.ctl.cluster.config.Field.Scope;
import io.mq.ctl.cluster.config.Field.Trait;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What a cluster file says about the cluster as a whole: a value for each of the {@link Fields}.
 * The saved state embeds it, and the export prints it. Immutable.
 */
public final class Description {

  /** All fields have their defaults. */
  public static final Description DEFAULT = new Description(Map.of(), Set.of());

  static final String ONLY_MQNODE = "applies to mqnode only, but the file has command; remove it";

  /** Holds no default values, so that descriptions with the same meaning are equal. */
  private final Map<Field<?>, Object> values;

  /** The fields that were set, if only to their defaults. Equality ignores this. */
  private final Set<Field<?>> given;

  private Description(Map<Field<?>, Object> values, Set<Field<?>> given) {
    this.given = given;
    this.values = values;
  }

  /** Reads the fields of a file, and refuses those that would have no effect on its cluster. */
  static Description read(ConfigValue root) throws ConfigException {
    return read(root, false);
  }

  /** Reads the fields of a saved cluster, without those that never had an effect on it. */
  public static Description readSaved(ConfigValue root) throws ConfigException {
    return read(root, true);
  }

  private static Description read(ConfigValue root, boolean isSaved) throws ConfigException {
    boolean hasCommand = root.field(Fields.COMMAND.name()).isPresent();
    boolean hasOwnProbes =
        Fields.PER_NODE.read(root).orElseThrow().values().stream()
            .anyMatch(it -> !it.ready().isEmpty());
    boolean isReady = hasOwnProbes || root.field(Fields.READY.name()).isPresent();
    boolean isSystem = isReady || root.field(Fields.CLIENT.name()).isPresent();
    boolean isSandboxed = Fields.SANDBOX.read(root).orElseThrow();
    Description read = DEFAULT;
    for (Field<?> field : Fields.all()) {
      Optional<ConfigValue> found = root.field(field.name());
      if (found.isEmpty() || (field.equals(Fields.SANDBOX) && !isSandboxed)) {
        continue;
      }
      String misfit = "";
      if (isSandboxed && !hasCommand) {
        read.withValueIn(root, field).requireFitsSandboxedMqnode(field, found.get());
      } else if (field.scope() == Scope.SANDBOX && !isSandboxed) {
        misfit = "requires sandbox: true";
      } else if (field.scope().needsCommand() && !hasCommand) {
        misfit = "requires the field command";
      } else if (field.scope().needsMqnode() && hasCommand) {
        misfit = ONLY_MQNODE;
      } else if (field.equals(Fields.LEADER) && !isReady) {
        misfit = "requires the field ready";
      } else if (field.scope() == Scope.CLIENT && !isSystem) {
        misfit = "requires the field client or ready";
      }
      if (misfit.isEmpty()) {
        read = read.withValueIn(root, field);
      } else if (!isSaved) {
        throw new ConfigException(found.get().place() + misfit);
      }
    }
    if (hasOwnProbes && read.find(Fields.READY).isEmpty()) {
      if (read.find(Fields.CLIENT).isPresent()) {
        throw new ConfigException(
            root.place()
                + "per_node has ready, so the client is asked about no node; add the field ready"
                + " for the other nodes");
      }
      return read.with(Fields.READY, List.of("{port}"));
    }
    return read;
  }

  private void requireFitsSandboxedMqnode(Field<?> field, ConfigValue value)
      throws ConfigException {
    if (field.scope() == Scope.MQNODE && values.containsKey(field)) {
      throw new ConfigException(
          value.place() + "does not work in a sandbox; remove either this field or sandbox: true");
    }
    if (field.scope().needsCommand() && !field.is(Trait.OF_SANDBOXED_MQNODE)) {
      throw new ConfigException(value.place() + "requires the field command");
    }
  }

  private <T> Description withValueIn(ConfigValue root, Field<T> field) throws ConfigException {
    return withOptional(field, field.read(root));
  }

  /** Returns the value of a field, or else its default, if it has one. */
  @SuppressWarnings("unchecked") // Only withOptional stores values.
  public <T> Optional<T> find(Field<T> field) {
    return values.containsKey(field) ? Optional.of((T) values.get(field)) : field.defaultValue();
  }

  /** Returns true if a field was set, if only to its default. */
  public boolean isGiven(Field<?> field) {
    return given.contains(field);
  }

  /** Returns the value of a field that is set or has a default. */
  public <T> T get(Field<T> field) {
    return find(field).orElseThrow();
  }

  public <T> Description with(Field<T> field, T value) {
    return withOptional(field, Optional.of(value));
  }

  /** Returns a copy with this value, or with the field's default if it is empty. */
  public <T> Description withOptional(Field<T> field, Optional<T> value) {
    Map<Field<?>, Object> copy = new HashMap<>(values);
    if (value.isEmpty() || value.equals(field.defaultValue())) {
      copy.remove(field);
    } else {
      copy.put(field, value.get());
    }
    Set<Field<?>> named = new HashSet<>(given);
    named.remove(field);
    value.ifPresent(_ -> named.add(field));
    return new Description(copy, named);
  }

  /** Returns a copy in which these fields have their defaults. */
  public Description without(Predicate<Field<?>> fields) {
    Map<Field<?>, Object> copy = new HashMap<>(values);
    copy.keySet().removeIf(fields);
    return new Description(
        copy, given.stream().filter(fields.negate()).collect(Collectors.toSet()));
  }

  /** Returns the program that runs instead of mqnode, or mqnode itself if it is in a sandbox. */
  public Optional<OtherProgram> program() {
    return values.containsKey(Fields.COMMAND) || get(Fields.SANDBOX)
        ? Optional.of(new OtherProgram(without(field -> !field.scope().needsCommand())))
        : Optional.empty();
  }

  /** Returns a copy with absolute paths, for a file in {@code folder}. */
  Description at(Path folder) {
    Description resolved = this;
    for (Field<?> field : values.keySet()) {
      resolved = resolved.at(folder, field);
    }
    return resolved;
  }

  private <T> Description at(Path folder, Field<T> field) {
    return with(field, field.syntax().resolve(get(field), folder));
  }

  /** Returns the fields as they stand in a file; the inverse of {@link #read}. */
  public Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (Field<?> field : Fields.all()) {
      // A saved cluster of another program may have a heap, which a file must not have.
      boolean isSet = values.containsKey(field) && (!field.scope().needsMqnode() || applies(field));
      if (isSet || (field.is(Trait.ALWAYS_WRITTEN) && applies(field))) {
        fields.put(field.name(), written(field));
      }
    }
    return fields;
  }

  /** Returns true if the nodes have a protocol of their own, and not the RRMQ API. */
  boolean isSystem() {
    return values.containsKey(Fields.CLIENT) || values.containsKey(Fields.READY);
  }

  private boolean applies(Field<?> field) {
    return switch (field.scope()) {
      case ANY -> true;
      case MQNODE, ANY_MQNODE -> !values.containsKey(Fields.COMMAND);
      case PROGRAM -> values.containsKey(Fields.COMMAND);
      case CLIENT -> isSystem();
      case SANDBOX -> get(Fields.SANDBOX);
    };
  }

  private <T> Object written(Field<T> field) {
    return field.syntax().write(get(field));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Description that && values.equals(that.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return without(field -> field.is(Trait.SECRET)).fields().toString();
  }
}
