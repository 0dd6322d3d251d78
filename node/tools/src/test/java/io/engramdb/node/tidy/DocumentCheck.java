package io.engramdb.node.tidy;

import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Parameter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a program can check of the documents: that links lead somewhere, that lists are complete.
 */
final class DocumentCheck {

  private static final Pattern LINK = Pattern.compile("]\\(([^)#\\s]*)(?:#([^)\\s]*))?\\)");
  private static final Pattern HEADING = Pattern.compile("#{1,6} (.*)");
  private static final Pattern NO_PART_OF_ANCHOR = Pattern.compile("[^\\p{L}\\p{N}_ -]");
  private static final Set<String> PASSED_OVER = Set.of("target", "node_modules", ".git");

  private DocumentCheck() {}

  /** Links within the repository whose file or heading is missing. */
  static Set<String> deadLinks() throws IOException {
    Set<String> dead = new TreeSet<>();
    for (Path document : documents()) {
      Matcher link = LINK.matcher(withoutCode(document));
      while (link.find()) {
        if (link.group(1).contains(":")) {
          continue;
        }
        Path file = link.group(1).isEmpty() ? document : document.resolveSibling(link.group(1));
        boolean leadsSomewhere =
            Files.exists(file)
                && (link.group(2) == null || anchors(file.normalize()).contains(link.group(2)));
        if (!leadsSomewhere) {
          dead.add(SourceTree.root().relativize(document) + ": " + link.group());
        }
      }
    }
    return dead;
  }

  /** Directives that the page about configuration lacks, or has among those of another use. */
  static Set<String> directivesOutOfPlace() throws IOException {
    String page = Files.readString(SourceTree.root().resolve("docs/configuration.md"));
    String[] parts = page.split("\n### Fixed\n|\n### Accepted without effect\n");
    Set<String> wrong = new TreeSet<>();
    for (Parameter row : ConfigTable.standard().rows()) {
      int part =
          switch (row.use()) {
            case LIVE, AT_START -> 0;
            case FIXED -> 1;
            case AT_LEAST, WITHOUT_EFFECT -> 2;
          };
      if (!row.hidden() && !parts[part].contains("`" + row.name() + "`")) {
        wrong.add(
            "docs/configuration.md lacks " + row.name() + " among those that are " + row.use());
      }
    }
    return wrong;
  }

  private static List<Path> documents() throws IOException {
    try (Stream<Path> files = Files.walk(SourceTree.root())) {
      return files
          .filter(file -> file.toString().endsWith(".md"))
          .filter(
              file ->
                  Stream.iterate(file, Path::getParent)
                      .takeWhile(each -> !each.equals(SourceTree.root()))
                      .noneMatch(each -> PASSED_OVER.contains(each.getFileName().toString())))
          .toList();
    }
  }

  private static String withoutCode(Path document) throws IOException {
    return Files.readString(document).replaceAll("(?s)```.*?```|`[^`\n]*`", "");
  }

  /** As GitHub makes them of headings. */
  private static Set<String> anchors(Path document) throws IOException {
    return Files.readString(document)
        .replaceAll("(?s)```.*?```", "")
        .lines()
        .map(HEADING::matcher)
        .filter(Matcher::matches)
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(text -> NO_PART_OF_ANCHOR.matcher(text).replaceAll("").replace(' ', '-'))
        .collect(Collectors.toSet());
  }
}
