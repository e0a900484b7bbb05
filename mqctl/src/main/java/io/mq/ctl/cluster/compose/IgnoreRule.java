package io.mq.ctl.cluster.compose;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of {@code .dockerignore}, as Docker reads it.
 *
 * @param isException whether it begins with {@code !}, and so takes files back in
 * @param glob in a form that means the same to podman 4.3
 * @param paths what it matches, with everything below that
 */
record IgnoreRule(boolean isException, String glob, Pattern paths) {

  private static final Pattern TOKEN = Pattern.compile("[*][*]/?|\\\\.|\\[(\\\\.|[^]])+]|.");

  /** Podman would take the blanks around a rule and a slash at its start for parts of the name. */
  static IgnoreRule parse(String line) throws IOException {
    boolean isException = line.strip().startsWith("!");
    String path = line.strip().substring(isException ? 1 : 0).strip();
    try {
      String glob =
          Path.of(path)
              .normalize()
              .toString()
              .replaceFirst("^/(?=.)", "")
              .replaceFirst("^$", ".")
              .replaceFirst("^[!#]", "\\\\$0")
              // Only to Docker, **.log is any path that ends like this.
              .replaceFirst("^[*][*](?=[^/*?\\[\\\\][^*?\\[\\\\]*$)", "**/*");
      String regex =
          TOKEN.matcher(glob).replaceAll(token -> Matcher.quoteReplacement(regex(token, glob)));
      return new IgnoreRule(isException, glob, Pattern.compile(regex + "(/.*)?", Pattern.DOTALL));
    } catch (IllegalArgumentException e) {
      throw new IOException("its .dockerignore has the invalid pattern " + path, e);
    }
  }

  private static String regex(MatchResult token, String glob) {
    String text = token.group();
    return switch (text) {
      case "**", "**/" -> token.end() == glob.length() ? ".*" : "(.*/)?";
      case "*" -> "[^/]*";
      case "?" -> "[^/]";
      default ->
          text.startsWith("[") && text.length() > 1
              ? "[" + text.substring(1).replaceAll("(?<!\\\\)[\\[&]", "\\\\$0")
              : Pattern.quote(text.replaceFirst("^\\\\(?=.)", ""));
    };
  }

  boolean matches(String path) {
    return paths.matcher(path).matches();
  }

  /** Returns true if this is an exception that does not spell out the folders of its files. */
  boolean reachesUnnamedFolders() {
    return isException && glob.matches(".*([*][*].*|[*?\\[\\\\].*/.*)");
  }

  String line() {
    return (isException ? "!" : "") + glob;
  }
}
