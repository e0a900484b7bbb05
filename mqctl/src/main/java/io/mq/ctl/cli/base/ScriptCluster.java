package io.mq.ctl.cli.base;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The temporary cluster of a script. It is the default cluster of the script's commands and is
 * removed when the script ends, even after a failure or Ctrl-C.
 */
public final class ScriptCluster implements AutoCloseable {

  private static final long STOP_MILLIS = 5_000;

  private final Context context;
  private final boolean isDemo;
  private final Optional<String> outerCluster;
  private final Thread script = Thread.currentThread();
  private final Thread shutdownHook = new Thread(this::interruptAndRemove, "script-cluster");
  private volatile Optional<String> name = Optional.empty();

  public ScriptCluster(Context context, boolean isDemo) {
    this.context = context;
    this.isDemo = isDemo;
    this.outerCluster = context.cluster();
  }

  /** Registers a cluster before it is started, and removes the previous one. */
  public void use(String newName) {
    if (name.isPresent()) {
      remove();
    } else {
      Runtime.getRuntime().addShutdownHook(shutdownHook);
    }
    name = Optional.of(newName);
    context.setCluster(name);
  }

  /** Lets commands in other terminals find the started cluster, unless it belongs to a demo. */
  public void offer() {
    if (!isDemo) {
      name.ifPresent(cluster -> context.clusters().home().folder(cluster).markScripted());
    }
  }

  /**
   * Keeps the timeline and the logs of the cluster, because its script has failed.
   *
   * @return a sentence that says where; empty if there is no cluster
   */
  public Optional<String> keepHistory() {
    try {
      Optional<Cluster> cluster = existing();
      if (cluster.isEmpty()) {
        return Optional.empty();
      }
      Path kept = new FailedScripts(context.clusters().home().failedScripts()).keep(cluster.get());
      return Optional.of("The events and logs of the temporary cluster are kept in\n  " + kept);
    } catch (IOException | ClusterException e) {
      // The failure of the script matters more.
      return Optional.of("Cannot keep the logs of the temporary cluster: " + e.getMessage());
    }
  }

  /** Does not wait for the script, which may be blocked reading a key. */
  private void interruptAndRemove() {
    script.interrupt();
    remove();
  }

  private void remove() {
    existing().ifPresent(cluster -> cluster.down(true, STOP_MILLIS, Progress.NONE));
  }

  private Optional<Cluster> existing() {
    return name.map(cluster -> context.clusters().home().folder(cluster))
        .filter(folder -> folder.read().isPresent())
        .map(context.clusters()::open);
  }

  @Override
  public void close() {
    if (name.isEmpty()) {
      return;
    }
    context.setCluster(outerCluster);
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException e) {
      return; // The shutdown hook removes the cluster.
    }
    Threads.finish(this::remove);
  }
}
