package io.mq.ctl.cli.base;

import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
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

  /** Does not wait for the script, which may be blocked reading a key. */
  private void interruptAndRemove() {
    script.interrupt();
    remove();
  }

  private void remove() {
    name.map(cluster -> context.clusters().home().folder(cluster))
        .filter(folder -> folder.read().isPresent())
        .map(context.clusters()::open)
        .ifPresent(cluster -> cluster.down(true, STOP_MILLIS, Progress.NONE));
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
