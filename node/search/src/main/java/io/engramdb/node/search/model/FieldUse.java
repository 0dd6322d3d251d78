package io.engramdb.node.search.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a read needs of an index, which decides whether it waits for the backfill of new fields.
 *
 * @param count it names only the schema's first so many fields
 * @param allText whether it has a word that is sought in every TEXT field
 */
public record FieldUse(int count, boolean allText) {
  /** Needs the documents, but none of their fields. */
  public static final FieldUse NONE = new FieldUse(0, false);

  public static FieldUse of(Field field) {
    return new FieldUse(field.number() + 1, false);
  }

  public static FieldUse of(Selection selection, IndexDefinition definition) {
    FieldUse use = of(selection.filter());
    Selection united = selection.united();
    if (united != null) {
      use = use.plus(of(united, definition));
    }
    Selection.Knn knn = selection.knn();
    if (knn != null) {
      use = use.plus(of(knn.field()));
    }
    Selection.SortBy sortBy = selection.sortBy();
    Field sortField = sortBy == null ? null : definition.field(sortBy.name());
    return sortField == null ? use : use.plus(of(sortField));
  }

  private static FieldUse of(Query query) {
    return switch (query) {
      case Query.All _, Query.None _, Query.Keys _ -> NONE;
      case Query.And and -> ofAll(and.children());
      case Query.Or or -> ofAll(or.children());
      case Query.Not not -> of(not.child());
      case Query.Optionally optional -> of(optional.child());
      case Query.Weighted weighted -> of(weighted.child());
      case Query.TextQuery text -> ofText(text.fields());
      case Query.Tags tags -> of(tags.field());
      case Query.NumericRange range -> of(range.field());
      case Query.GeoRadius radius -> of(radius.field());
      case Query.ShapeRelation relation -> of(relation.field());
      case Query.VectorRange range -> of(range.field());
      case Query.Missing missing -> of(missing.field());
    };
  }

  private static FieldUse ofAll(List<Query> queries) {
    FieldUse use = NONE;
    for (Query query : queries) {
      use = use.plus(of(query));
    }
    return use;
  }

  private static FieldUse ofText(@Nullable List<Field> fields) {
    return fields == null
        ? new FieldUse(0, true)
        : fields.stream().map(FieldUse::of).reduce(NONE, FieldUse::plus);
  }

  private FieldUse plus(FieldUse other) {
    return new FieldUse(Math.max(count, other.count), allText || other.allText);
  }
}
