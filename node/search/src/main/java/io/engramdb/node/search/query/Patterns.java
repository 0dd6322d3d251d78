package io.engramdb.node.search.query;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Query.Pattern;

/** The rules that patterns of words and of tags share. */
final class Patterns {
  private Patterns() {}

  static Pattern of(QueryContext context, boolean leadingStar, Bytes text, boolean trailingStar) {
    int limit = context.limits().maxExpansions();
    if (leadingStar) {
      return new Pattern(trailingStar ? Pattern.Kind.INFIX : Pattern.Kind.SUFFIX, text, limit);
    }
    return new Pattern(trailingStar ? Pattern.Kind.PREFIX : Pattern.Kind.EXACT, text, limit);
  }

  /** Whether it is a prefix, suffix or infix that matches nothing, as in RediSearch. */
  static boolean isTooShort(QueryContext context, Pattern pattern) {
    return switch (pattern.kind()) {
      case PREFIX, SUFFIX, INFIX -> pattern.text().length() < context.limits().minPrefix();
      case EXACT, WILDCARD -> false;
    };
  }

  /** Returns the offset of the closing quote if {@code w'…'} begins at an offset, or else END. */
  static int wildcardEnd(QueryContext context, int offset) {
    QueryScanner scanner = context.scanner;
    boolean opens =
        scanner.at(offset) == 'w'
            && QueryScanner.isQuote(scanner.at(offset + 1))
            && context.options.dialect() > 1;
    return opens ? scanner.closingQuote(offset + 1) : QueryScanner.END;
  }

  /** Reads {@code w'…'}, whose content may be a parameter. */
  static Pattern wildcard(QueryContext context, int closingQuote) {
    QueryScanner scanner = context.scanner;
    int start = scanner.position() + 2;
    scanner.moveTo(start);
    boolean isParameter =
        scanner.isParameterAt(start) && scanner.wordEnd(start + 1) == closingQuote;
    Bytes text = isParameter ? context.parameter() : scanner.raw(start, closingQuote);
    scanner.moveTo(closingQuote + 1);
    return new Pattern(Pattern.Kind.WILDCARD, text, context.limits().maxExpansions());
  }
}
