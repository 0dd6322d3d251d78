package io.engramdb.node.tidy;

import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Parameter;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a program can check of the documents: that links lead somewhere, that lists are complete.
 */
final class DocumentCheck {

  private static final Pattern LINK = Pattern.compile("]\\(([^)#\\s]*)(?:#([^)\\s]*))?\\)");
  private static final Pattern HEADING = Pattern.compile("#{1,6} (.*)");
  private static final Pattern NO_PART_OF_ANCHOR = Pattern.compile("[^\\p{L}\\p{N}_ -]");
  private static final Pattern PAGE_NAME = Pattern.compile("\\bdocs/[\\w/-]+\\.md(#[\\w-]+)?");
  private static final Pattern SENTENCE_END = Pattern.compile("(?<=[.!?])\\s|\n\n|\\|");
  private static final Path MANUAL = SourceTree.root().resolve("docs");
  private static final Path REFERENCE = MANUAL.resolve("reference");
  private static final Path INTERNALS = MANUAL.resolve("internals");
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

  /**
   * Pages that the files name by their path from the root, and whose file or heading is missing.
   */
  static Set<String> deadMentions(List<Path> files) throws IOException {
    Set<String> dead = new TreeSet<>();
    for (Path file : files) {
      Matcher mention = PAGE_NAME.matcher(Files.readString(file));
      while (mention.find()) {
        String[] pageAndAnchor = mention.group().split("#");
        Path page = SourceTree.root().resolve(pageAndAnchor[0]);
        if (!Files.exists(page)
            || (pageAndAnchor.length == 2 && !anchors(page).contains(pageAndAnchor[1]))) {
          dead.add(SourceTree.root().relativize(file) + ": " + mention.group());
        }
      }
    }
    return dead;
  }

  /** Design pages and reference pages that their index lacks. */
  static Set<String> unlistedPages() throws IOException {
    Set<String> unlisted = new TreeSet<>();
    for (Path page : documents()) {
      Path folder = isDesignPage(page) ? INTERNALS : page.startsWith(REFERENCE) ? REFERENCE : null;
      if (folder == null) {
        continue;
      }
      Path index = folder.resolve("README.md");
      if (!page.equals(index) && !targets(index, withoutCode(index)).contains(page)) {
        unlisted.add(SourceTree.root().relativize(page).toString());
      }
    }
    return unlisted;
  }

  /** The pages of the manual, without those that only keep a released link alive. */
  static List<Path> taskPages() throws IOException {
    List<Path> pages = new ArrayList<>();
    for (Path page : documents()) {
      if (MANUAL.equals(page.getParent()) && !isPointer(page)) {
        pages.add(page);
      }
    }
    return pages;
  }

  /** Packages contain only the pages that are linked to, so a pointer has to be in the list. */
  private static boolean isPointer(Path page) throws IOException {
    Path list = MANUAL.resolve("runbook.md");
    return Files.readString(page).matches("This page has moved to .*\n")
        && targets(list, withoutCode(list)).contains(page);
  }

  /** Sentences for users that link to a design page, without saying that it is for contributors. */
  static Set<String> linksFromUsersToDesignPages() throws IOException {
    Set<String> sentences = new TreeSet<>();
    for (Path page : documents()) {
      boolean isForUsers =
          page.equals(SourceTree.root().resolve("README.md"))
              || (page.startsWith(MANUAL) && !isDesignPage(page));
      if (!isForUsers) {
        continue;
      }
      for (String sentence : SENTENCE_END.split(withoutCode(page))) {
        if (targets(page, sentence).stream().anyMatch(DocumentCheck::isDesignPage)
            && !sentence.toLowerCase(Locale.ROOT).contains("contributors")) {
          sentences.add(SourceTree.root().relativize(page) + ": " + sentence.strip());
        }
      }
    }
    return sentences;
  }

  private static boolean isDesignPage(Path page) {
    return page.startsWith(INTERNALS)
        || page.endsWith("DESIGN.md")
        || SourceTree.root().resolve("node").equals(page.getParent());
  }

  private static List<Path> targets(Path page, String text) {
    return LINK.matcher(text)
        .results()
        .filter(link -> link.group(1).endsWith(".md") && !link.group(1).contains(":"))
        .map(link -> page.resolveSibling(link.group(1)).normalize())
        .toList();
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
    List<Path> found = new ArrayList<>();
    addDocuments(SourceTree.root(), found);
    return found;
  }

  private static void addDocuments(Path folder, List<Path> found) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        if (name.endsWith(".md")) {
          found.add(entry);
        } else if (!PASSED_OVER.contains(name)
            && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          addDocuments(entry, found);
        }
      }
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
