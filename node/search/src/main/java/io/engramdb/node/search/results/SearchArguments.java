package io.engramdb.node.search.results;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.query.ArgumentReader;
import io.engramdb.node.search.query.QueryDefaults;
import io.engramdb.node.search.query.QueryOptions;
import io.engramdb.node.search.query.Ranges;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The arguments of FT.SEARCH from the query on, before their names are resolved. */
final class SearchArguments {
  private static final int DEFAULT_LIMIT = 10;

  /** For RETURN, for filters and for markup, each of which looks its fields up in a list. */
  private static final int MAX_FIELDS = 4096;

  final Bytes query;
  final QueryOptions options;

  /** FILTER and GEOFILTER. */
  final List<Query> filters = new ArrayList<>();

  /** The identifiers of RETURN by their names in the reply. Empty if everything is returned. */
  final Map<Bytes, Bytes> returned = new LinkedHashMap<>();

  boolean withContent = true;
  boolean withScores;
  boolean explainsScores;
  boolean withSortKeys;
  @Nullable Markup markup;
  @Nullable Bytes sortBy;
  boolean ascending = true;
  int offset;
  int limit;

  private boolean countOnly;

  SearchArguments(ArgumentReader arguments, IndexDefinition definition, QueryDefaults defaults) {
    query = arguments.bytes("QUERY");
    options = new QueryOptions(definition, defaults);
    limit = Math.min(DEFAULT_LIMIT, defaults.limits().maxResults());
    while (arguments.hasNext()) {
      if (!read(arguments, definition) && !options.read(arguments)) {
        throw arguments.unknownArgument();
      }
      checkFieldCount("FILTER", filters.size());
    }
    if (explainsScores && !withScores) {
      throw SearchErrors.of("EXPLAINSCORE must be accompanied with WITHSCORES");
    }
    if (countOnly || limit == 0) {
      offset = 0;
      limit = 0;
    }
    // Markup would damage JSON text.
    boolean returnsJson =
        definition.keyType() == IndexDefinition.KeyType.JSON
            && withContent
            && (returned.isEmpty() || options.returnsAllMatches());
    if (markup != null && returnsJson) {
      throw SearchErrors.of("HIGHLIGHT and SUMMARIZE of JSON require RETURN, and dialect 1 or 2");
    }
  }

  private boolean read(ArgumentReader arguments, IndexDefinition definition) {
    if (arguments.accept("LIMIT")) {
      offset = readBound(arguments, "OFFSET");
      limit = readBound(arguments, "LIMIT");
    } else if (arguments.accept("RETURN")) {
      readReturn(arguments);
    } else if (arguments.accept("SORTBY")) {
      readSortBy(arguments);
    } else if (arguments.accept("NOCONTENT")) {
      withContent = false;
    } else if (arguments.accept("WITHSCORES")) {
      withScores = true;
    } else if (arguments.accept("EXPLAINSCORE")) {
      options.defaults().requireExtended("EXPLAINSCORE");
      explainsScores = true;
    } else if (arguments.accept("WITHSORTKEYS")) {
      withSortKeys = true;
    } else if (arguments.accept("COUNT")) {
      countOnly = true;
    } else if (arguments.accept("FILTER")) {
      filters.add(Ranges.readFilter(arguments, definition));
    } else if (arguments.accept("GEOFILTER")) {
      filters.add(Ranges.readGeoFilter(arguments, definition));
    } else if (arguments.accept("HIGHLIGHT")) {
      markup(definition).readHighlight(arguments);
    } else if (arguments.accept("SUMMARIZE")) {
      markup(definition).readSummarize(arguments);
    } else {
      return false;
    }
    return true;
  }

  private Markup markup(IndexDefinition definition) {
    if (markup == null) {
      markup = new Markup(definition);
    }
    return markup;
  }

  private int readBound(ArgumentReader arguments, String name) {
    if (!arguments.hasNext()) {
      throw SearchErrors.of("LIMIT requires two arguments");
    }
    long value = arguments.integer("LIMIT", 0, Long.MAX_VALUE);
    int maximum = options.defaults().limits().maxResults();
    if (value > maximum) {
      throw SearchErrors.of(name + " exceeds maximum of " + maximum);
    }
    return (int) value;
  }

  private void readReturn(ArgumentReader arguments) {
    int count = arguments.count("RETURN");
    withContent &= count > 0;
    int end = arguments.remaining() - count;
    while (arguments.remaining() > end) {
      Bytes identifier = arguments.bytes("RETURN");
      Bytes name = identifier;
      if (arguments.remaining() > end && arguments.accept("AS")) {
        if (arguments.remaining() == end) {
          throw SearchErrors.of("RETURN path AS name - must be accompanied with NAME");
        }
        name = arguments.bytes("RETURN");
      }
      returned.putIfAbsent(name, identifier);
      checkFieldCount("RETURN", returned.size());
    }
  }

  static void checkFieldCount(String option, int count) {
    if (count > MAX_FIELDS) {
      throw SearchErrors.of(option + " exceeds maximum of " + MAX_FIELDS + " fields");
    }
  }

  private void readSortBy(ArgumentReader arguments) {
    if (sortBy != null) {
      throw SearchErrors.of("Multiple SORTBY steps are not allowed");
    }
    sortBy = arguments.bytes("SORTBY");
    ascending = arguments.accept("ASC") || !arguments.accept("DESC");
  }
}
