package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.aggregate.Columns.Column;
import io.engramdb.node.search.expression.RowBudget;
import io.engramdb.node.search.expression.Values;
import io.engramdb.node.search.index.FieldReader;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.Value;
import io.engramdb.node.search.text.CaseFolding;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns a hit into the first row of the pipeline. Only parsing changes what it loads. */
final class RowLoader {
  private static final Bytes KEY = Bytes.utf8("__key");
  private static final Bytes SCORE = Bytes.utf8("__score");
  private static final Bytes ROOT = Bytes.utf8("$");

  private interface Source {
    @Nullable Value read(Hit hit, Content content, RowBudget budget);
  }

  /**
   * Fills one slot.
   *
   * @param identifier what it reads of the document, if anything
   * @param field null unless the schema has it
   */
  private record Load(int slot, Source source, @Nullable Bytes identifier, @Nullable Field field) {}

  private final IndexDefinition definition;
  private final boolean showsAllMatches;
  private final boolean groupsAllValues;
  private final Columns columns = new Columns();
  private final Map<Bytes, Source> hitProperties = new HashMap<>();

  /** The properties that a step computes, each with the slots that it must fill. */
  private final Map<Bytes, List<Integer>> computed = new HashMap<>();

  private final List<Load> loads = new ArrayList<>();
  private final BitSet readSlots = new BitSet();

  RowLoader(IndexDefinition definition, boolean returnsAllMatches, boolean groupsAllValues) {
    this.groupsAllValues = groupsAllValues && isJson(definition);
    this.definition = definition;
    showsAllMatches = returnsAllMatches && isJson(definition);
    hitProperties.put(KEY, (hit, _, _) -> new Value.Text(hit.key()));
  }

  private static boolean isJson(IndexDefinition definition) {
    return definition.keyType() == KeyType.JSON;
  }

  Columns columns() {
    return columns;
  }

  void addDistance(String name) {
    addHitProperty(
        Bytes.utf8(name),
        (hit, _, _) -> {
          Double distance = hit.distances().get(name);
          return distance == null ? null : new Value.Numeric(distance);
        });
  }

  void addScore() {
    addHitProperty(SCORE, (hit, _, _) -> new Value.Numeric(hit.score()));
  }

  /** Adds a slot that is no property, and returns it. */
  int addHidden(Function<Hit, @Nullable Value> source) {
    int slot = columns.newSlot();
    loads.add(new Load(slot, (hit, _, _) -> source.apply(hit), null, null));
    markRead(slot);
    return slot;
  }

  /** Declares a property that the first step computes. The list gets each slot that loads it. */
  void addComputed(Bytes name, List<Integer> slots) {
    computed.put(name, slots);
  }

  private void addHitProperty(Bytes name, Source source) {
    hitProperties.put(name, source);
    load(name, name);
  }

  /** LOAD *. */
  void loadAll() {
    if (isJson(definition)) {
      load(ROOT, ROOT);
    } else if (columns.allFieldsSlot() < 0) {
      columns.addAllFields();
      Source source = (_, content, budget) -> AllFields.pack(content, budget);
      loads.add(new Load(columns.allFieldsSlot(), source, Bytes.EMPTY, null));
    }
  }

  /** LOAD of a field of the schema, a property of the hit, a hash field or a JSON path. */
  Column load(Bytes property, Bytes name) {
    return load(property, name, false);
  }

  /** Loads a property that a step uses without LOAD. Returns null if it needs LOAD. */
  @Nullable Column loadImplicitly(Bytes name) {
    Field field = definition.field(name.toString());
    boolean loadsAll = columns.allFieldsSlot() >= 0;
    if (field == null
        && !loadsAll
        && !hitProperties.containsKey(name)
        && !computed.containsKey(name)) {
      return null;
    }
    return load(name, name, field != null && !loadsAll && hasFoldedSortKey(field));
  }

  /** Without LOAD, RediSearch gives the value that it keeps for sorting. */
  private boolean hasFoldedSortKey(Field field) {
    return !isJson(definition)
        && field.has(Field.Flag.SORTABLE)
        && !field.has(Field.Flag.UNF)
        && (field.type() instanceof FieldType.Text
            || (field.type() instanceof FieldType.Tag tag && !tag.caseSensitive()));
  }

  private Column load(Bytes property, Bytes name, boolean folded) {
    Column column = columns.add(name);
    List<Integer> computedSlots = computed.get(property);
    if (computedSlots != null) {
      computedSlots.add(column.slot());
      return column;
    }
    Source ofHit = hitProperties.get(property);
    if (ofHit != null) {
      loads.add(new Load(column.slot(), ofHit, null, null));
      return column;
    }
    Field field = definition.field(property.toString());
    Bytes identifier = field == null ? property : Bytes.utf8(field.identifier());
    if (isJson(definition) && field == null && !isPath(identifier)) {
      return column;
    }
    FieldReader reader = FieldReader.of(definition.keyType(), identifier);
    boolean numeric = field != null && field.type() instanceof FieldType.Numeric;
    loads.add(new Load(column.slot(), firstMatch(reader, numeric, folded), identifier, field));
    if (!showsAllMatches) {
      return column;
    }
    int shownSlot = columns.newSlot();
    loads.add(new Load(shownSlot, allMatches(reader), identifier, null));
    return columns.put(new Column(name, column.slot(), shownSlot));
  }

  private static boolean isPath(Bytes identifier) {
    return identifier.length() > 0 && identifier.array()[0] == '$';
  }

  private static Source firstMatch(FieldReader reader, boolean numeric, boolean folded) {
    return (_, content, budget) -> {
      Value value = reader.firstValue(content, budget::allocate);
      if (folded && value instanceof Value.Text(Bytes text)) {
        budget.allocate(Values.textBytes(2L * text.length()));
        return new Value.Text(CaseFolding.fold(text));
      }
      Value number = numeric ? Values.toNumber(value) : null;
      return number != null ? number : Values.isNull(value) ? null : value;
    };
  }

  private static Source allMatches(FieldReader reader) {
    return (_, content, budget) -> {
      Bytes matches = reader.allText(content, budget::allocate);
      return matches == null ? null : new Value.Text(matches);
    };
  }

  /**
   * Adds a slot with all values of the JSON path that a slot holds the first of, for GROUPBY and
   * its reducers. As in the index, the elements of a field's array are values.
   *
   * @return -1 if the slot holds anything else
   */
  int loadAllValues(int slot, boolean distinct) {
    Load first = loads.stream().filter(load -> load.slot == slot).findFirst().orElse(null);
    if (!groupsAllValues || first == null || first.identifier == null) {
      return -1;
    }
    FieldReader reader = FieldReader.of(definition.keyType(), first.identifier);
    Field field = first.field != null ? first.field : fieldAt(first.identifier);
    boolean opensArrays = field != null && !(field.type() instanceof FieldType.Vector);
    if (!opensArrays && reader.isSingular()) {
      return -1;
    }
    var values = new PathValues(reader, opensArrays, distinct);
    int added = columns.newSlot();
    loads.add(
        new Load(
            added, (_, content, budget) -> values.read(content, budget), first.identifier, null));
    return added;
  }

  private @Nullable Field fieldAt(Bytes path) {
    String identifier = path.toString();
    return definition.fields().stream()
        .filter(field -> field.identifier().equals(identifier))
        .findFirst()
        .orElse(null);
  }

  /** Notes that a step reads a slot. */
  void markRead(int slot) {
    readSlots.set(slot);
  }

  /** Drops what no step reads, because the reply will show groups. */
  void dropUnread() {
    loads.removeIf(load -> !readSlots.get(load.slot));
  }

  /** The field of the schema whose value a slot holds, if any. */
  @Nullable Field fieldIn(int slot) {
    for (Load load : loads) {
      if (load.slot == slot) {
        return load.field;
      }
    }
    return null;
  }

  ContentNeeds needs() {
    List<Bytes> identifiers = new ArrayList<>();
    for (Load load : loads) {
      if (load.identifier != null) {
        if (isJson(definition) || load.slot == columns.allFieldsSlot()) {
          return ContentNeeds.ALL;
        }
        identifiers.add(load.identifier);
      }
    }
    return identifiers.isEmpty()
        ? ContentNeeds.NOTHING
        : ContentNeeds.of(identifiers.stream().distinct().toList());
  }

  Row row(Hit hit, Content content, RowBudget budget) {
    var row = new Row(new Value.Text(hit.key()), columns.width());
    for (Load load : loads) {
      budget.work(0);
      row.set(load.slot, load.source.read(hit, content, budget));
    }
    return row;
  }
}
