package io.engramdb.node.search.query;

import static io.engramdb.node.search.query.QueryScanner.END;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.Query.Pattern;
import io.engramdb.node.search.text.CaseFolding;
import io.engramdb.node.search.text.StopWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Parses one word, phrase, pattern or fuzzy word. */
final class TextParser {
  private static final int MAX_FUZZY_DISTANCE = 3;

  private final QueryContext context;
  private final QueryScanner scanner;
  private final TextExpander expander;

  /** Under NOSTOPWORDS they stay in the query, where they match no document. */
  private final @Nullable StopWords keptStopWords;

  TextParser(QueryContext context) {
    this.context = context;
    scanner = context.scanner;
    expander = new TextExpander(context);
    keptStopWords = context.options.keepsStopWords() ? new StopWords(context.definition) : null;
  }

  /** Whether the star at the position begins a suffix or infix. */
  boolean isAtSuffix() {
    int next = scanner.position() + 1;
    return scanner.startsTextAt(next) || scanner.isParameterAt(next) || scanner.at(next) == '"';
  }

  Query text(TextScope scope) {
    Query query = scanner.peek() == '%' ? fuzzy(scope) : wordOrPattern(scope);
    return scope.isEmpty() || hasKeptStopWord(query) ? new Query.None() : expander.expand(query);
  }

  private boolean hasKeptStopWord(Query query) {
    return switch (query) {
      case Query.Word word -> isKeptStopWord(word.word());
      case Query.Phrase phrase ->
          keptStopWords != null && phrase.words().stream().anyMatch(this::isKeptStopWord);
      default -> false;
    };
  }

  private boolean isKeptStopWord(Bytes word) {
    return keptStopWords != null && keptStopWords.contains(CaseFolding.fold(word));
  }

  private Query fuzzy(TextScope scope) {
    int distance = 0;
    while (distance < MAX_FUZZY_DISTANCE && scanner.accept('%')) {
      distance++;
    }
    Bytes word = word();
    for (int i = 0; i < distance; i++) {
      scanner.expect('%');
    }
    return word.length() == 0
        ? new Query.None()
        : new Query.Fuzzy(scope.fields(), word, distance, context.limits().maxExpansions());
  }

  private Query wordOrPattern(TextScope scope) {
    int offset = scanner.position();
    int wildcardEnd = Patterns.wildcardEnd(context, offset);
    if (wildcardEnd != END) {
      return new Query.Words(scope.fields(), Patterns.wildcard(context, wildcardEnd));
    }
    boolean leadingStar = scanner.accept('*');
    int start = scanner.position();
    Bytes text;
    if (QueryScanner.isQuote(scanner.at(start))) {
      int closingQuote = scanner.closingQuote(start);
      if (closingQuote == END) {
        throw scanner.syntaxError();
      }
      if (!leadingStar && scanner.at(closingQuote + 1) != '*' && closingQuote > start + 1) {
        return phrase(scope, closingQuote);
      }
      text = scanner.unescaped(start + 1, closingQuote);
      scanner.moveTo(closingQuote + 1);
    } else {
      text = word();
    }
    boolean trailingStar = scanner.at(scanner.position()) == '*' && scanner.accept('*');
    if (leadingStar || trailingStar) {
      Pattern pattern = Patterns.of(context, leadingStar, text, trailingStar);
      return Patterns.isTooShort(context, pattern)
          ? new Query.None()
          : new Query.Words(scope.fields(), pattern);
    }
    if (text.length() == 0 && !indexesEmptyText(scope)) {
      throw context.emptyValueNotIndexed(offset);
    }
    return new Query.Word(scope.fields(), text, context.options.verbatim());
  }

  private Query phrase(TextScope scope, int closingQuote) {
    List<Bytes> words = new ArrayList<>();
    scanner.moveTo(scanner.position() + 1);
    while (scanner.position() < closingQuote) {
      if (scanner.isTextAt(scanner.position(), true)) {
        context.countTerm();
        words.add(scanner.quotedText(closingQuote));
      } else {
        scanner.moveTo(scanner.position() + 1);
      }
    }
    scanner.moveTo(closingQuote + 1);
    return switch (words.size()) {
      case 0 -> new Query.None();
      case 1 -> new Query.Word(scope.fields(), words.getFirst(), true);
      default -> new Query.Phrase(scope.fields(), words);
    };
  }

  /** A parameter is one word, whatever it contains. */
  private Bytes word() {
    return scanner.peek() == '$' && !scanner.startsTextAt(scanner.position())
        ? QueryScanner.unescapeLiteral(context.parameter())
        : scanner.text();
  }

  private boolean indexesEmptyText(TextScope scope) {
    for (Field field : Objects.requireNonNullElse(scope.fields(), context.definition.fields())) {
      if (field.type() instanceof FieldType.Text && field.has(Field.Flag.INDEXEMPTY)) {
        return true;
      }
    }
    return false;
  }
}
