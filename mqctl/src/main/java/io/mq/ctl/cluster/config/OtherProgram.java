package io.mq.ctl.cluster.config;

import io.mq.shared.id.NodeId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Another program than mqnode, and how to start its nodes. In a sandbox mqnode counts as one, too:
 * there its faults come from outside, like those of any program that speaks the RRMQ API.
 *
 * @param description the fields of a cluster that need {@code command}
 */
public record OtherProgram(Description description) {

  /** Each start replaces the first word by the path of the program. */
  private static final List<String> MQNODE =
      List.of("mqnode", "{config}", "{index}", "--data", "{data}/queues");

  private static final Pattern ADDRESS = Pattern.compile("\\{((\\w+\\.)?ip|config)}|10\\.77\\.");

  /** The port that the nodes of another program use among each other. */
  public enum PeerPort {
    /** The client port. */
    PORT,
    /** The internal port. */
    INTERNAL_PORT,
    /** Both ports. */
    BOTH;

    /** Returns the single ports that this stands for. */
    public List<PeerPort> each() {
      return this == BOTH ? List.of(PORT, INTERNAL_PORT) : List.of(this);
    }

    /** Returns the name in configuration files. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Parses a name in a configuration file. */
    public static Optional<PeerPort> parse(String word) {
      return Stream.of(values()).filter(each -> each.word().equals(word)).findFirst();
    }
  }

  /** Returns true for mqnode in a sandbox. */
  public boolean isMqnode() {
    return description.find(Fields.COMMAND).isEmpty();
  }

  /** Returns the program and its arguments, with placeholders such as {@code {port}}. */
  public List<String> command() {
    return description.find(Fields.COMMAND).orElse(MQNODE);
  }

  /** Returns the command of a node with all placeholders replaced. */
  public List<String> command(NodeId node, Map<String, String> values) {
    List<String> own = extras(node).command();
    return (own.isEmpty() ? command() : own).stream().map(word -> fill(word, values)).toList();
  }

  /** Returns what sets a node of a sandbox apart from the others. */
  public NodeExtras extras(NodeId node) {
    return description.get(Fields.PER_NODE).getOrDefault(node, NodeExtras.NONE);
  }

  /** Returns the probe that tells whether a node is up; empty if its client or its API does. */
  public Optional<List<String>> ready(NodeId node) {
    List<String> own = extras(node).ready();
    return own.isEmpty() ? description.find(Fields.READY) : Optional.of(own);
  }

  /** Returns the names of a host in a sandbox, its host name first. */
  public List<String> names(NodeId host) {
    return Stream.concat(extras(host).names().stream(), Stream.of(host.toString()))
        .distinct()
        .toList();
  }

  /** Returns true if each node has a machine of its own in a sandbox. */
  public boolean isSandboxed() {
    return description.get(Fields.SANDBOX);
  }

  /** Returns the prefix of each {@code ip} in its configuration, such as {@code http://}. */
  public String ipPrefix() {
    return description.get(Fields.IP_PREFIX);
  }

  public PeerPort peersDial() {
    return description.get(Fields.PEERS_DIAL);
  }

  public Map<String, String> env() {
    return description.get(Fields.ENV);
  }

  /** Returns the folder in which nodes run; empty for the data folder of each. */
  public Optional<String> cwd() {
    return description.find(Fields.CWD);
  }

  /** Returns true if a killed node has its data when it starts again. */
  public boolean keepsData() {
    return isMqnode() || description.get(Fields.KEEPS_DATA);
  }

  /** Returns the templates of files, by their path or their name in a node's data folder. */
  public Map<String, String> files() {
    return description.get(Fields.FILES);
  }

  /** Returns the files that mqctl writes itself, by their name relative to the data folder. */
  public Map<String, String> filesInData() {
    Map<String, String> files = new LinkedHashMap<>();
    files().forEach((name, text) -> inData(name).ifPresent(known -> files.put(known, text)));
    return files;
  }

  /** Returns the originals of all copies by their names, each folder before what is in it. */
  public SortedMap<String, String> copies() {
    SortedMap<String, String> copies = new TreeMap<>(description.get(Fields.COPIES));
    copies.putAll(description.get(Fields.INPUTS));
    return copies;
  }

  /** Returns the names of all files that a node finds in its data folder at its first start. */
  public List<String> givenFiles() {
    return Stream.concat(filesInData().keySet().stream(), copies().keySet().stream()).toList();
  }

  /** Returns the files that exist only in a node's sandbox, by their absolute path. */
  public Map<String, String> filesOutsideData() {
    Map<String, String> files = new LinkedHashMap<>(files());
    files.keySet().removeIf(name -> inData(name).isPresent());
    return files;
  }

  private Optional<String> inData(String name) {
    if (!isSandboxed() || !name.startsWith("/")) {
      return Optional.of(name);
    }
    Path file = Path.of(name).normalize();
    return description
        .find(Fields.DATA_PATH)
        .map(Path::of)
        .filter(file::startsWith)
        .map(data -> data.relativize(file).toString());
  }

  /** Returns the programs and files that must exist, and how to get them. */
  public Map<String, String> needs() {
    return description.get(Fields.NEEDS);
  }

  /** Returns true if each node gets a wall clock that faults can move. */
  public boolean hasOwnClocks() {
    return description.get(Fields.CLOCK_FAULTS);
  }

  public DiskMode disks() {
    return description.get(Fields.DISK_FAULTS);
  }

  /** Returns true if it has a protocol of its own, and not the RRMQ API. */
  public boolean isSystem() {
    return description.isSystem();
  }

  /** Returns the command of its client; empty if the file names none. */
  public List<String> client() {
    return description.find(Fields.CLIENT).orElse(List.of());
  }

  /** Returns the words of all its commands, and the texts of its files. */
  public List<String> texts() {
    List<String> texts = new ArrayList<>(command());
    description.get(Fields.PER_NODE).values().forEach(node -> texts.addAll(node.command()));
    if (isMqnode()) {
      texts.add("{port}"); // It stands in the configuration that mqctl writes.
    }
    texts.addAll(files().values());
    texts.addAll(copies().values());
    texts.addAll(client());
    texts.addAll(description.get(Fields.SETUP));
    return texts;
  }

  /** Returns true if the address of a node may stand in a command or a file. */
  public boolean usesAddresses() {
    return !isSystem()
        || Stream.of(
                texts().stream(), env().values().stream(), Stream.of(description.get(Fields.PEER)))
            .flatMap(texts -> texts)
            .anyMatch(ADDRESS.asPredicate());
  }

  /** Replaces the placeholders in a text. */
  public static String fill(String text, Map<String, String> values) {
    String filled = text;
    for (Map.Entry<String, String> value : values.entrySet()) {
      filled = filled.replace("{" + value.getKey() + "}", value.getValue());
    }
    return filled;
  }
}
