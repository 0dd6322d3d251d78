package io.engramdb.node.search.query;

import static io.engramdb.node.search.query.QueryScanner.END;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.Query.Pattern;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses a list of tags. Quotes and wildcards count only if they make up a whole tag. Any other tag
 * is literal up to an unescaped bar or brace, apart from parameters and a star at either end.
 */
final class TagParser {
  private final QueryContext context;
  private final QueryScanner scanner;

  TagParser(QueryContext context) {
    this.context = context;
    scanner = context.scanner;
  }

  /** Reads what follows the opening brace. */
  Query tags(Field field) {
    List<Pattern> tags = new ArrayList<>();
    do {
      int offset = scanner.afterSpaces(scanner.position());
      scanner.moveTo(offset);
      context.countTerm();
      Pattern tag = tag(offset);
      boolean isEmpty = tag.kind() == Pattern.Kind.EXACT && tag.text().length() == 0;
      if (isEmpty && !field.has(Field.Flag.INDEXEMPTY)) {
        throw context.emptyValueNotIndexed(offset);
      }
      if (!Patterns.isTooShort(context, tag)) {
        tags.add(tag);
      }
    } while (scanner.accept('|'));
    scanner.expect('}');
    return tags.isEmpty() ? new Query.None() : new Query.Tags(field, tags);
  }

  private Pattern tag(int start) {
    int wildcardEnd = Patterns.wildcardEnd(context, start);
    if (wildcardEnd != END && endsTag(wildcardEnd + 1)) {
      return Patterns.wildcard(context, wildcardEnd);
    }
    Pattern tag = quotedOrParameter(start);
    return tag != null ? tag : literal(start);
  }

  private @Nullable Pattern quotedOrParameter(int start) {
    boolean leadingStar = scanner.at(start) == '*';
    int from = leadingStar ? start + 1 : start;
    boolean isParameter = scanner.isParameterAt(from);
    int closingQuote = QueryScanner.isQuote(scanner.at(from)) ? scanner.closingQuote(from) : END;
    if (!isParameter && closingQuote == END) {
      return null;
    }
    int to = isParameter ? scanner.wordEnd(from + 1) : closingQuote + 1;
    boolean trailingStar = scanner.at(to) == '*';
    int end = trailingStar ? to + 1 : to;
    if (!endsTag(end)) {
      return null;
    }
    scanner.moveTo(from);
    Bytes text = isParameter ? context.parameter() : scanner.raw(from + 1, closingQuote);
    scanner.moveTo(end);
    return Patterns.of(context, leadingStar, QueryScanner.unescapeLiteral(text), trailingStar);
  }

  private Pattern literal(int start) {
    int end = start;
    boolean endsInStar = false;
    int at = start;
    for (int c = scanner.at(at); c != END && c != '|' && c != '}'; c = scanner.at(at)) {
      at += c == '\\' && scanner.at(at + 1) != END ? 2 : 1;
      if (!QueryScanner.isSpace(c)) {
        end = at;
        endsInStar = c == '*';
      }
    }
    if (end == start) {
      throw scanner.syntaxError();
    }
    boolean leadingStar = end - start > 1 && scanner.at(start) == '*';
    boolean trailingStar = end - start > 1 && endsInStar;
    Bytes text = withParameters(leadingStar ? start + 1 : start, trailingStar ? end - 1 : end);
    scanner.moveTo(at);
    return Patterns.of(context, leadingStar, text, trailingStar);
  }

  private Bytes withParameters(int from, int to) {
    var text = new ByteArrayOutputStream(to - from);
    int copied = from;
    int at = from;
    while (at < to) {
      if (isParameter(at, from)) {
        text.writeBytes(QueryScanner.unescapeLiteral(scanner.raw(copied, at)).array());
        scanner.moveTo(at);
        text.writeBytes(QueryScanner.unescapeLiteral(context.parameter()).array());
        at = Math.min(scanner.position(), to);
        copied = at;
      } else {
        at += scanner.at(at) == '\\' ? 2 : 1;
      }
    }
    text.writeBytes(QueryScanner.unescapeLiteral(scanner.raw(copied, to)).array());
    return Bytes.wrap(text.toByteArray());
  }

  /**
   * A name that PARAMS lacks is literal in a price or within a word. Elsewhere it is taken for a
   * misspelled parameter, which fails the query.
   */
  private boolean isParameter(int at, int tagStart) {
    // Shards of an earlier release would take the name literally.
    if (!context.options.defaults().extended()
        || !context.options.hasParameters()
        || !scanner.isParameterAt(at)) {
      return false;
    }
    boolean startsWord = at == tagStart || QueryScanner.isSpace(scanner.at(at - 1));
    return (startsWord && !Character.isDigit(scanner.at(at + 1)))
        || context.options.parameter(scanner.unescaped(at + 1, scanner.wordEnd(at + 1))) != null;
  }

  private boolean endsTag(int offset) {
    int c = scanner.at(scanner.afterSpaces(offset));
    return c == '|' || c == '}';
  }
}
