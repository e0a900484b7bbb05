package io.mq.ctl.cluster.config;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.json.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The field {@code members} of a cluster file.
 *
 * @param remove the command that takes a node out of the cluster
 * @param add the command that makes it a member again
 * @param startsFirst whether the node must run when it is added
 */
public record MemberCommands(List<String> remove, List<String> add, boolean startsFirst) {

  private static final String REMOVE = "remove";
  private static final String ADD = "add";
  private static final String START_FIRST = "start_first";

  static final Field.Syntax<MemberCommands> SYNTAX =
      Syntaxes.resolved(
          Syntaxes.written(MemberCommands::read, MemberCommands::fields), MemberCommands::at);

  private static MemberCommands read(ConfigValue value) throws ConfigException {
    value.requireOnly(List.of(REMOVE, ADD, START_FIRST));
    Map<String, ConfigValue> fields = value.fields();
    if (!fields.containsKey(REMOVE) || !fields.containsKey(ADD)) {
      throw new ConfigException(value.place() + "expected the commands remove and add");
    }
    return new MemberCommands(
        Syntaxes.COMMAND.read(fields.get(REMOVE)),
        Syntaxes.COMMAND.read(fields.get(ADD)),
        fields.containsKey(START_FIRST) && Syntaxes.FLAG.read(fields.get(START_FIRST)));
  }

  private Map<String, Object> fields() {
    return Json.object(REMOVE, remove, ADD, add, START_FIRST, startsFirst);
  }

  private MemberCommands at(Path folder) {
    return map(words -> Syntaxes.COMMAND.resolve(words, folder));
  }

  /** Returns a copy in which both commands are changed. */
  MemberCommands map(UnaryOperator<List<String>> change) {
    return new MemberCommands(change.apply(remove), change.apply(add), startsFirst);
  }
}
