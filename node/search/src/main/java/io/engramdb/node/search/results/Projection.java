package io.engramdb.node.search.results;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.index.FieldReader;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.Decimals;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.text.Highlighter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Computes the names and values that FT.SEARCH returns for a hit. Immutable. */
final class Projection {
  private static final Bytes ROOT = Bytes.utf8("$");

  /** A name or value in the row's list, and its framing in the reply. */
  private static final int ITEM_BYTES = 48;

  private static final int ROW_BYTES = 128;

  /** The heap of a compiled path, per byte of its text. */
  private static final int PATH_EXPANSION = 64;

  /** Each column may read the whole document. */
  private static final int FEW_COLUMNS = 32;

  private sealed interface Column {
    Bytes name();
  }

  private record Distance(Bytes name, String distanceName) implements Column {}

  /** {@code markedUp} is the field of the schema, if HIGHLIGHT or SUMMARIZE changes it. */
  private record Stored(Bytes name, FieldReader reader, @Nullable Field markedUp)
      implements Column {}

  private final List<Column> columns = new ArrayList<>();
  private final boolean wholeHash;
  private final boolean allMatches;
  private final ContentNeeds needs;
  private final IndexDefinition definition;
  private final @Nullable Markup markup;
  private final Map<Bytes, Field> markedUpFields;

  Projection(
      SearchArguments arguments,
      IndexDefinition definition,
      List<String> distanceNames,
      @Nullable Field sortField,
      LongConsumer reserve) {
    this.definition = definition;
    markup = arguments.markup;
    markedUpFields = markup == null ? Map.of() : markup.changedFields();
    boolean wanted = arguments.withContent && arguments.limit > 0;
    boolean everything = arguments.returned.isEmpty();
    wholeHash = wanted && everything && definition.keyType() == KeyType.HASH;
    allMatches = arguments.options.returnsAllMatches();
    if (wanted) {
      (everything ? defaultColumns(definition, distanceNames, sortField) : arguments.returned)
          .forEach((name, source) -> addColumn(name, source, distanceNames, reserve));
    }
    needs = wholeHash ? ContentNeeds.ALL : needsOfColumns(definition.keyType());
  }

  /** Without RETURN, RediSearch shows the distances and the sort field before the document. */
  private static Map<Bytes, Bytes> defaultColumns(
      IndexDefinition definition, List<String> distanceNames, @Nullable Field sortField) {
    Map<Bytes, Bytes> columns = new LinkedHashMap<>();
    for (String name : distanceNames) {
      columns.computeIfAbsent(Bytes.utf8(name), same -> same);
    }
    if (sortField != null) {
      columns.computeIfAbsent(Bytes.utf8(sortField.name()), same -> same);
    }
    if (definition.keyType() == KeyType.JSON) {
      columns.put(ROOT, ROOT);
    }
    return columns;
  }

  /** A source is a distance, a field of the schema, or else a hash field or JSON path. */
  private void addColumn(
      Bytes name, Bytes source, List<String> distanceNames, LongConsumer reserve) {
    String text = source.toString();
    if (distanceNames.contains(text)) {
      columns.add(new Distance(name, text));
      return;
    }
    Field field = definition.field(text);
    Bytes identifier = field == null ? source : Bytes.utf8(field.identifier());
    if (definition.keyType() == KeyType.JSON) {
      if (field == null && !text.startsWith("$")) {
        return;
      }
      reserve.accept((long) PATH_EXPANSION * identifier.length());
    }
    Field markedUp = null;
    if (markup != null) {
      markedUp =
          field == null ? markedUpFields.get(identifier) : markup.changes(field) ? field : null;
    }
    columns.add(new Stored(name, FieldReader.of(definition.keyType(), identifier), markedUp));
  }

  private ContentNeeds needsOfColumns(KeyType keyType) {
    Set<Bytes> identifiers = new LinkedHashSet<>();
    for (Column column : columns) {
      if (column instanceof Stored stored) {
        identifiers.add(stored.reader().identifier());
      }
    }
    if (identifiers.isEmpty()) {
      return ContentNeeds.NOTHING;
    }
    return keyType == KeyType.JSON ? ContentNeeds.ALL : ContentNeeds.of(List.copyOf(identifiers));
  }

  ContentNeeds needs() {
    return needs;
  }

  /** Markup tests each word against the query's patterns, and a path may have costly filters. */
  boolean takesLinearTime() {
    if (markup != null || columns.size() > FEW_COLUMNS) {
      return false;
    }
    for (Column column : columns) {
      if (column instanceof Stored stored && !stored.reader().isSingular()) {
        return false;
      }
    }
    return true;
  }

  boolean returnsWholeHash() {
    return wholeHash;
  }

  Run start(Selection selection, QueryBudget budget) {
    return new Run(selection, budget);
  }

  private boolean isColumn(Bytes name) {
    for (Column column : columns) {
      if (column.name().equals(name)) {
        return true;
      }
    }
    return false;
  }

  /** Projects the hits of one shard, on one thread at a time. */
  final class Run {
    private final Selection selection;
    private final QueryBudget budget;
    private @Nullable Highlighter highlighter;

    private Run(Selection selection, QueryBudget budget) {
      this.selection = selection;
      this.budget = budget;
    }

    /** Reserves the row's share of the reply, also for values that it only refers to. */
    List<Bytes> fields(Hit hit, Content content) {
      Content.Hash rest =
          wholeHash && content instanceof Content.Hash hash ? hash : Content.Hash.EMPTY;
      List<Bytes> fields = new ArrayList<>(2 * (columns.size() + rest.names().size()));
      for (Column column : columns) {
        Bytes value =
            column instanceof Stored stored
                ? stored(stored, content)
                : distance((Distance) column, hit);
        if (value != null) {
          fields.add(column.name());
          fields.add(value);
        }
      }
      for (int i = 0; i < rest.names().size(); i++) {
        Bytes name = rest.names().get(i);
        if (!isColumn(name)) {
          fields.add(name);
          Bytes value = rest.values().get(i);
          fields.add(markup == null ? value : markedUp(markedUpFields.get(name), value));
        }
      }
      long bytes = ROW_BYTES;
      for (Bytes item : fields) {
        bytes += ITEM_BYTES + (long) item.length();
      }
      budget.reserve(bytes);
      return fields;
    }

    private static @Nullable Bytes distance(Distance column, Hit hit) {
      Double distance = hit.distances().get(column.distanceName());
      return distance == null ? null : Bytes.wrap(Decimals.format(distance));
    }

    private @Nullable Bytes stored(Stored column, Content content) {
      FieldReader reader = column.reader();
      Bytes value;
      if (content instanceof Content.Hash hash) {
        value = hash.get(reader.identifier());
      } else {
        budget.checkTime();
        value =
            allMatches
                ? reader.allText(content, budget::reserve)
                : reader.firstText(content, budget::reserve);
      }
      return value == null ? null : markedUp(column.markedUp(), value);
    }

    private Bytes markedUp(@Nullable Field field, Bytes value) {
      if (markup == null || field == null) {
        return value;
      }
      if (highlighter == null) {
        highlighter = new Highlighter(definition, selection.filter(), selection.language(), budget);
      }
      Bytes result = markup.apply(highlighter, field, value);
      // Long tags can multiply the text, so it cannot wait for the end of the row.
      budget.reserve(Math.max(0, result.length() - value.length()));
      return result;
    }
  }
}
