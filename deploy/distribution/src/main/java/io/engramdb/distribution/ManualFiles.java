package io.engramdb.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds the files that a reader can reach from the README, so that links work in a package. */
final class ManualFiles {
  /** A link without a scheme; the group omits its anchor. */
  private static final Pattern RELATIVE_LINK = Pattern.compile("]\\(([^)#:]+)(?:#[^)]*)?\\)");

  private ManualFiles() {}

  /** Returns the README and every file that it links to, directly or through other pages. */
  static Set<Path> in(Path checkout) throws IOException {
    Set<Path> found = new TreeSet<>();
    Deque<Path> unread = new ArrayDeque<>(List.of(checkout.resolve("README.md")));
    while (!unread.isEmpty()) {
      Path file = unread.remove();
      if (Files.isRegularFile(file) && found.add(file) && file.toString().endsWith(".md")) {
        unread.addAll(linksOf(file));
      }
    }
    return found;
  }

  static List<Path> linksOf(Path page) throws IOException {
    return RELATIVE_LINK
        .matcher(Files.readString(page))
        .results()
        .map(link -> page.resolveSibling(link.group(1)).normalize())
        .toList();
  }
}
