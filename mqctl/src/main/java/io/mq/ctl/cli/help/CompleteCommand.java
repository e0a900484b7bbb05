package io.mq.ctl.cli.help;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.complete.Completions;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.id.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/**
 * {@code mqctl complete -- WORDS}, which completion scripts call. Prints a completion of the last
 * word and a description on each line, or {@code :files} if the shell should complete a file.
 * Prints nothing if a cluster is missing or slow, because the user is typing.
 */
@Command(
    name = "complete",
    hidden = true,
    description = "Complete a command line for a shell",
    footer = "  mqctl complete -- kill \"\"")
public final class CompleteCommand extends BaseCommand implements Completions.Names {
  private static final int DEADLINE_MILLIS = 700;

  @Parameters(arity = "1..*", paramLabel = "WORD", description = "Words, the last one as typed")
  List<String> words;

  @Override
  protected ExitCode run() {
    // Bash makes --name=value three words.
    List<String> before =
        words.subList(0, words.size() - 1).stream().filter(word -> !word.equals("=")).toList();
    CommandSpec model = commands(context()).model(before);
    try {
      new Completions(model, this)
          .next(before, words.getLast())
          .forEach(each -> out().println(each.word() + "\t" + each.description()));
    } catch (ClusterException e) {
      return ExitCode.OK;
    }
    return ExitCode.OK;
  }

  /** Like {@link #cluster()}, but without the warning about a missing default cluster. */
  private Cluster named() {
    int name = words.indexOf("--cluster") + 1;
    Optional<String> typed =
        name > 0 && name < words.size() - 1 ? Optional.of(words.get(name)) : clusterName();
    return context().clusters().open(context().clusters().home().choose(typed));
  }

  @Override
  public List<String> nodes() {
    return named().state().nodeIds().stream().map(NodeId::toString).toList();
  }

  @Override
  public Map<String, RunState> states() {
    Cluster cluster = named();
    Map<String, RunState> states = new HashMap<>();
    cluster
        .host()
        .states(cluster.state().nodes())
        .forEach((node, state) -> states.put(node.toString(), state));
    return states;
  }

  @Override
  public List<String> topics() {
    MqSession session = context().session(named());
    session.setDeadlineMillis(DEADLINE_MILLIS);
    return session.topicNames() instanceof Outcome.Done<List<String>>(List<String> names)
        ? names
        : List.of();
  }

  @Override
  public List<String> clusters() {
    return context().clusters().home().folders().stream().map(ClusterFolder::name).toList();
  }

  @Override
  public List<Completions.Completion> files(String start) {
    return List.of(new Completions.Completion(":files", "", false));
  }
}
