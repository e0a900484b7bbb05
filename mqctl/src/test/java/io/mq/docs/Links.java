package io.mq.docs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The references to files below a folder: links in Markdown, and paths of pages in any other text,
 * such as comments and messages. Links to other sites are not followed.
 */
final class Links {

  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern CODE = Pattern.compile("`[^`]*`");
  private static final Pattern LINK = Pattern.compile("]\\((?!\\w+:)([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
  private static final Pattern PATH_OF_PAGE =
      Pattern.compile("https?://\\S+|\\b(docs/[\\w/-]+\\.md(#[\\w-]+)?)");

  /** Folders that tools write, and those with the stored data of earlier releases. */
  private static final Set<String> SKIPPED =
      Set.of(".git", "target", "lib", "node_modules", "releases");

  private final Path root;
  private final List<Path> files = new ArrayList<>();

  Links(Path root) throws IOException {
    this.root = root;
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return !folder.equals(root) && SKIPPED.contains(folder.getFileName().toString())
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            // A larger file is something that a user has left here, such as a download.
            if (attributes.isRegularFile() && attributes.size() < 1 << 20) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    files.sort(null);
  }

  /** Returns each reference to a missing file or heading, after the file that contains it. */
  List<String> broken() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path file : files) {
      List<String> references = new ArrayList<>(isPage(file) ? links(file) : List.of());
      PATH_OF_PAGE
          .matcher(read(file))
          .results()
          .filter(match -> match.group(1) != null)
          .forEach(match -> references.add("/" + match.group(1)));
      for (String reference : references) {
        Path target = target(file, reference);
        String[] parts = reference.split("#", 2);
        if (!Files.exists(target) || (parts.length == 2 && !anchors(target).contains(parts[1]))) {
          broken.add(root.relativize(file) + ": " + reference);
        }
      }
    }
    return broken;
  }

  /** Returns the pages in the folder of an index, or below it, that the index does not link. */
  List<Path> missingFrom(Path index) throws IOException {
    List<Path> linked = links(index).stream().map(link -> target(index, link)).toList();
    return files.stream()
        .filter(file -> isPage(file) && file.startsWith(index.getParent()))
        .filter(page -> !page.equals(index) && !linked.contains(page))
        .map(root::relativize)
        .toList();
  }

  private Path target(Path file, String reference) {
    String path = reference.split("#", 2)[0];
    if (path.startsWith("/")) {
      return root.resolve(path.substring(1));
    }
    return path.isEmpty() ? file : file.resolveSibling(path).normalize();
  }

  private static List<String> links(Path page) throws IOException {
    String text = CODE.matcher(prose(page)).replaceAll("");
    return LINK.matcher(text).results().map(link -> link.group(1)).toList();
  }

  /** Names the headings as GitHub does, which numbers those that repeat. */
  private static Set<String> anchors(Path page) throws IOException {
    Set<String> anchors = new HashSet<>();
    for (var heading : HEADING.matcher(prose(page)).results().toList()) {
      String name =
          heading.group(1).toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
      String anchor = name;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = name + "-" + repeat;
      }
    }
    return anchors;
  }

  private static boolean isPage(Path file) {
    return file.toString().endsWith(".md");
  }

  private static String prose(Path page) throws IOException {
    return CODE_BLOCK.matcher(read(page)).replaceAll("");
  }

  /** Unlike {@link Files#readString}, accepts files that are not text. */
  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }
}
