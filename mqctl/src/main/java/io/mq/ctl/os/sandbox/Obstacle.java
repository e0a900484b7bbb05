package io.mq.ctl.os.sandbox;

import io.mq.ctl.os.sidecar.Sockets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Why the sandbox cannot run on this machine. Both texts lack a full stop.
 *
 * @param remedy what the user can do, in one line; mqctl changes no setting itself
 */
public record Obstacle(String cause, String remedy) {

  private static final String PROXIES = "or remove sandbox: true to use the proxies";

  /** Tries what a sandbox does, and returns what keeps that from working. */
  public static Optional<Obstacle> find() {
    return ofSystem(System.getProperty("os.name"), System.getProperty("os.version"))
        .or(() -> UserNamespace.failure(trial()).map(error -> explain(error, Obstacle::read)));
  }

  private static List<String> trial() {
    List<String> command = new ArrayList<>(List.of("setsid", "nsenter", "setpriv"));
    command.addAll(List.of("--pdeathsig", "KILL", "unshare", "--net", "--uts", "--ipc"));
    command.addAll(Machine.NEW_PIDS);
    command.addAll(Machine.IDLE);
    return UserNamespace.ofCurrentUser().command(command);
  }

  static Optional<Obstacle> ofSystem(String system, String version) {
    if (!system.equals("Linux")) {
      return Optional.of(
          new Obstacle(
              "the sandbox needs Linux, but this is " + system,
              "run mqctl in a Linux virtual machine, " + PROXIES));
    }
    // Since 5.12, a whole tree of mounts can be made read-only.
    Matcher number = Pattern.compile("(\\d{1,4})\\.(\\d{1,3})").matcher(version);
    if (number.lookingAt()
        && Integer.parseInt(number.group(1)) * 1_000 + Integer.parseInt(number.group(2)) < 5_012) {
      return Optional.of(
          new Obstacle(
              "the sandbox needs Linux 5.12 or later, but this is " + version,
              "upgrade the kernel, " + PROXIES));
    }
    return Optional.empty();
  }

  /**
   * Returns the likely reason for an error of the trial.
   *
   * @param files returns the text of a file of this machine, if it exists
   */
  static Obstacle explain(String error, Function<String, Optional<String>> files) {
    if (error.matches(".*(not found|failed to execute|unrecognized option).*")) {
      return new Obstacle(
          "the sandbox needs util-linux 2.36 and coreutils 8.31 or later (" + error + ")",
          "install or upgrade these packages");
    }
    boolean isContainer =
        files.apply("/.dockerenv").or(() -> files.apply("/run/.containerenv")).isPresent();
    boolean isFiltered = files.apply("/proc/self/status").orElse("").contains("Seccomp:\t2");
    if (isContainer && (isFiltered || error.contains("mount"))) {
      return new Obstacle(
          "this container's security profile forbids the namespaces of the sandbox (" + error + ")",
          "start it with --security-opt seccomp=unconfined --security-opt apparmor=unconfined"
              + " --security-opt systempaths=unconfined");
    }
    return setting(files, "kernel.apparmor_restrict_unprivileged_userns", "1", "0")
        .or(() -> setting(files, "kernel.unprivileged_userns_clone", "0", "1"))
        .or(() -> setting(files, "user.max_user_namespaces", "0", "15000"))
        .orElse(
            new Obstacle(
                "this system does not allow the namespaces of the sandbox (" + error + ")",
                "allow unprivileged user namespaces, " + PROXIES));
  }

  private static Optional<Obstacle> setting(
      Function<String, Optional<String>> files, String name, String forbids, String allows) {
    return files
        .apply("/proc/sys/" + name.replace('.', '/'))
        .filter(forbids::equals)
        .map(_ ->
            new Obstacle(
                "the sandbox needs user namespaces, but %s is %s".formatted(name, forbids),
                "run sudo sysctl -w %s=%s".formatted(name, allows)));
  }

  private static Optional<String> read(String file) {
    return Optional.of(Path.of(file))
        .filter(Files::exists)
        .map(path -> String.join("\n", Sockets.lines(path)));
  }
}
