package io.engramdb.node.search.model;

import io.engramdb.node.base.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed filter, with its fields and parameters resolved. Words and tags are unescaped and
 * otherwise as the client sent them: the index folds case, stems and drops stop words.
 */
public sealed interface Query {

  record All() implements Query {}

  record None() implements Query {}

  /**
   * The intersection.
   *
   * @param slop how many other words may lie between the text children in total; -1 for any number
   * @param inOrder whether the text children must occur in their order
   */
  record And(List<Query> children, int slop, boolean inOrder) implements Query {}

  record Or(List<Query> children) implements Query {}

  record Not(Query child) implements Query {}

  /** Matches every document, and adds the child's score where that matches. */
  record Optionally(Query child) implements Query {}

  /** Multiplies the child's score. */
  record Weighted(Query child, double weight) implements Query {}

  /** A search in text. */
  sealed interface TextQuery extends Query {
    /** The TEXT fields to search; null for all of them. */
    @Nullable List<Field> fields();
  }

  /**
   * A word, which also matches its stem unless it is verbatim.
   *
   * @param phonetic whether it matches by its sound in PHONETIC fields
   * @param synonyms case-folded words that match in its place
   */
  record Word(
      @Nullable List<Field> fields,
      Bytes word,
      boolean verbatim,
      boolean phonetic,
      List<Bytes> synonyms)
      implements TextQuery {
    public Word(@Nullable List<Field> fields, Bytes word, boolean verbatim) {
      this(fields, word, verbatim, !verbatim, List.of());
    }
  }

  /** Consecutive words, without stemming. */
  record Phrase(@Nullable List<Field> fields, List<Bytes> words) implements TextQuery {}

  /** All words that match a pattern. */
  record Words(@Nullable List<Field> fields, Pattern pattern) implements TextQuery {}

  /** All words within a Levenshtein distance of 1 to 3. */
  record Fuzzy(@Nullable List<Field> fields, Bytes word, int distance, int maxExpansions)
      implements TextQuery {
    public Fuzzy(@Nullable List<Field> fields, Bytes word, int distance) {
      this(fields, word, distance, QueryLimits.UNLIMITED);
    }
  }

  /** Any of the tags. */
  record Tags(Field field, List<Pattern> tags) implements Query {}

  record NumericRange(Field field, double min, boolean minOpen, double max, boolean maxOpen)
      implements Query {}

  record GeoRadius(Field field, double longitude, double latitude, double meters)
      implements Query {}

  /** The documents with a shape that has a relation to the given one. */
  record ShapeRelation(Field field, Relation relation, Shape shape) implements Query {}

  /** What a document's shape is to that of the query. */
  enum Relation {
    WITHIN,
    CONTAINS,
    INTERSECTS,
    DISJOINT
  }

  /**
   * The documents within a distance of a vector.
   *
   * @param vector has the field's length
   * @param distanceName the name under which hits carry their distance, if they do
   */
  record VectorRange(
      Field field, Bytes vector, double radius, double epsilon, @Nullable String distanceName)
      implements Query {}

  /** The documents that lack a field. */
  record Missing(Field field) implements Query {}

  /** The documents with these keys. */
  record Keys(List<Bytes> keys) implements Query {}

  /**
   * A test of a word or tag.
   *
   * @param text literal, except that WILDCARD keeps its {@code *}, {@code ?} and backslashes
   */
  record Pattern(Kind kind, Bytes text, int maxExpansions) {
    public Pattern(Kind kind, Bytes text) {
      this(kind, text, QueryLimits.UNLIMITED);
    }

    /** Which part must equal the text. */
    public enum Kind {
      EXACT,
      PREFIX,
      SUFFIX,
      INFIX,
      WILDCARD
    }
  }
}
