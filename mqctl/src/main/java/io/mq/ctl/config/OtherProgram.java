package io.mq.ctl.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Another program than mqnode, and how to start its nodes.
 *
 * @param command the program and its arguments, with placeholders such as {@code {port}}
 * @param ipPrefix prefix of each {@code ip} in its configuration file, such as {@code http://}
 * @param peersDial the port that its nodes use among each other
 * @param env environment variables
 * @param cwd the folder in which nodes run; empty for the data folder of each
 * @param keepsData whether a killed node has its data when it starts again
 * @param files templates of files in a node's data folder, written before its first start, by name
 * @param needs programs and files that must exist, and how to get them
 * @param disks which faults of the disk its nodes can have
 * @param system more settings if it does not speak the RRMQ API
 */
public record OtherProgram(
    List<String> command,
    String ipPrefix,
    PeerPort peersDial,
    Map<String, String> env,
    Optional<String> cwd,
    boolean keepsData,
    Map<String, String> files,
    Map<String, String> needs,
    DiskSettings disks,
    Optional<OtherSystem> system) {

  /** The port that the nodes of another program use among each other. */
  public enum PeerPort {
    /** The client port. */
    PORT("port"),
    /** The internal port. */
    INTERNAL_PORT("internal_port"),
    /** Both ports. */
    BOTH("both");

    private final String word;

    PeerPort(String word) {
      this.word = word;
    }

    /** Returns the single ports that this stands for. */
    public List<PeerPort> each() {
      return this == BOTH ? List.of(PORT, INTERNAL_PORT) : List.of(this);
    }

    /** Returns the name in configuration files. */
    public String word() {
      return word;
    }

    /** Parses a name in a configuration file. */
    public static Optional<PeerPort> parse(String word) {
      for (PeerPort each : values()) {
        if (each.word.equals(word)) {
          return Optional.of(each);
        }
      }
      return Optional.empty();
    }
  }

  /** Creates a program without the settings that few need. */
  public OtherProgram(List<String> command, String ipPrefix, PeerPort peersDial) {
    this(
        command,
        ipPrefix,
        peersDial,
        Map.of(),
        Optional.empty(),
        false,
        Map.of(),
        Map.of(),
        DiskSettings.NONE,
        Optional.empty());
  }

  /** Copies the collections. */
  public OtherProgram {
    command = List.copyOf(command);
    env = Collections.unmodifiableMap(new LinkedHashMap<>(env));
    files = Collections.unmodifiableMap(new LinkedHashMap<>(files));
    needs = Collections.unmodifiableMap(new LinkedHashMap<>(needs));
    if (command.isEmpty()) {
      throw new IllegalArgumentException("the command is empty");
    }
  }

  /**
   * Returns a copy with absolute paths for files in {@code folder}, because nodes run in folders of
   * their own. The first word is searched on the PATH unless it contains a slash.
   */
  public OtherProgram at(Path folder) {
    Map<String, String> here = Map.of("folder", folder.toAbsolutePath().normalize().toString());
    Optional<String> absoluteCwd =
        cwd.map(each -> folder.resolve(each).toAbsolutePath().normalize().toString());
    return new OtherProgram(
        absolute(command, folder, here),
        ipPrefix,
        peersDial,
        fill(env, here),
        absoluteCwd,
        keepsData,
        fill(files, here),
        fill(needs, here),
        disks,
        system.map(other -> other.withCommands(words -> absolute(words, folder, here))));
  }

  private static List<String> absolute(
      List<String> command, Path folder, Map<String, String> here) {
    List<String> words = new ArrayList<>();
    for (String word : command) {
      boolean isName = words.isEmpty() && !word.contains("/");
      Path file = folder.resolve(word).toAbsolutePath().normalize();
      boolean isFile = !isName && !word.isEmpty() && !word.contains("{") && Files.exists(file);
      words.add(isFile ? file.toString() : fill(word, here));
    }
    return words;
  }

  /** Returns a copy whose nodes use another port among each other. */
  public OtherProgram with(PeerPort other) {
    return new OtherProgram(
        command, ipPrefix, other, env, cwd, keepsData, files, needs, disks, system);
  }

  /** Returns a copy with other settings for its disks. */
  public OtherProgram with(DiskSettings other) {
    return new OtherProgram(
        command, ipPrefix, peersDial, env, cwd, keepsData, files, needs, other, system);
  }

  /** Returns the fields of a cluster file. */
  public Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("command", command);
    fields.put("peers_dial", peersDial.word());
    if (!ipPrefix.isEmpty()) {
      fields.put("ip_prefix", ipPrefix);
    }
    if (!env.isEmpty()) {
      fields.put("env", env);
    }
    cwd.ifPresent(folder -> fields.put("cwd", folder));
    if (keepsData) {
      fields.put("keeps_data", true);
    }
    if (!files.isEmpty()) {
      fields.put("files", files);
    }
    if (!needs.isEmpty()) {
      fields.put("needs", needs);
    }
    fields.putAll(disks.fields());
    system.ifPresent(other -> fields.putAll(other.fields()));
    return fields;
  }

  /** Returns the words of all its commands, and the texts of its files. */
  public List<String> texts() {
    List<String> texts = new ArrayList<>(command);
    texts.addAll(files.values());
    system.ifPresent(
        other -> {
          texts.addAll(other.client());
          texts.addAll(other.setup());
        });
    return texts;
  }

  /** Returns the command with all placeholders replaced. */
  public List<String> command(Map<String, String> values) {
    return command.stream().map(word -> fill(word, values)).toList();
  }

  /** Replaces the placeholders in a text. */
  public static String fill(String text, Map<String, String> values) {
    String filled = text;
    for (Map.Entry<String, String> value : values.entrySet()) {
      filled = filled.replace("{" + value.getKey() + "}", value.getValue());
    }
    return filled;
  }

  private static Map<String, String> fill(Map<String, String> texts, Map<String, String> values) {
    Map<String, String> filled = new LinkedHashMap<>();
    texts.forEach((name, text) -> filled.put(fill(name, values), fill(text, values)));
    return filled;
  }
}
