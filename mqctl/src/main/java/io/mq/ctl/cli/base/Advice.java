package io.mq.ctl.cli.base;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes the commands that a message suggests act on the cluster that the message is about. */
final class Advice {

  /** The commands that act on the selected cluster, and those of their words that are known. */
  private static final Pattern COMMAND =
      Pattern.compile(
          "\\bmqctl (?:start|resume|kill|heal|explain|status|logs|events|node"
              + " rejoin|(?:fault|tls|user) [a-z]+|topic create(?: [\\w.-]*\\w)?|cluster"
              + " (?:up|down|restart|scale|init|add|backup))(?:"
              + " (?:n?\\d+|all|FILE|--(?:purge|rolling|offline|ca|users)))*(?=[,;.]?(?:\\s|$))");

  /** The rest of a clause that names a cluster. */
  private static final Pattern NAMED = Pattern.compile("(?:(?![,;.] ).)* --(?:cluster|name) ");

  private Advice() {}

  /** Adds {@code --cluster} to each suggested command that names no cluster. */
  static String forCluster(String message, String cluster) {
    return COMMAND
        .matcher(message)
        .replaceAll(found -> {
          String rest = message.substring(found.end());
          boolean isNamed =
              NAMED.matcher(rest).lookingAt()
                  || (found.group().startsWith("mqctl cluster")
                      && rest.matches("(?s) " + Pattern.quote(cluster) + "\\b.*"));
          return Matcher.quoteReplacement(found.group() + (isNamed ? "" : " --cluster " + cluster));
        });
  }
}
