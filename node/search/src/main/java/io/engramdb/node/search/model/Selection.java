package io.engramdb.node.search.model;

import io.engramdb.node.base.Bytes;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which documents a shard returns, and in which order. Hits are ordered by {@code sortBy}, or else
 * by ascending KNN distance, or else by descending score if there is a scorer.
 *
 * @param language stems the words of the query
 * @param scorer null if nothing needs scores, which are then 0
 * @param limit how many of the first hits are wanted; 0 only counts
 * @param page if present, it decides the order instead
 * @param united a selection whose hits are added, in no order. A hit then has the score of this
 *     selection, or NaN, and the distances of that one
 */
public record Selection(
    Query filter,
    @Nullable Knn knn,
    Language language,
    @Nullable Scorer scorer,
    @Nullable SortBy sortBy,
    int limit,
    Normalization normalization,
    @Nullable KeyPage page,
    @Nullable Selection united,
    Set<Option> options) {

  /** What a selection does beyond finding its hits. */
  public enum Option {
    /** Gives each hit an {@link Explanation}, if there is a scorer. */
    EXPLAINS,
    /** The explanation follows a query of dialect 1, which joins fewer nested groups. */
    EXPLAINS_DIALECT_1,
    /** Of tied hits, those with shorter keys come first, so numbered keys are in their order. */
    SHORT_KEYS_FIRST
  }

  public Selection(
      Query filter,
      @Nullable Knn knn,
      Language language,
      @Nullable Scorer scorer,
      @Nullable SortBy sortBy,
      int limit) {
    this(filter, knn, language, scorer, sortBy, limit, Normalization.NONE, null, null, Set.of());
  }

  public Selection withLimit(int hits) {
    return new Selection(
        filter, knn, language, scorer, sortBy, hits, normalization, page, united, options);
  }

  public Selection normalized(Normalization how) {
    return new Selection(filter, knn, language, scorer, sortBy, limit, how, page, united, options);
  }

  public Selection paged(KeyPage keys) {
    return new Selection(
        filter, knn, language, scorer, null, limit, normalization, keys, united, options);
  }

  public Selection unitedWith(Selection other) {
    return new Selection(
        filter, knn, language, scorer, sortBy, limit, normalization, page, other, options);
  }

  /** Adds an option, if it is on. */
  public Selection with(Option option, boolean on) {
    if (!on) {
      return this;
    }
    Set<Option> more = EnumSet.of(option);
    more.addAll(options);
    return new Selection(
        filter, knn, language, scorer, sortBy, limit, normalization, page, united, more);
  }

  public boolean has(Option option) {
    return options.contains(option);
  }

  public boolean explains() {
    return has(Option.EXPLAINS);
  }

  /**
   * Selects matches in the order of their keys.
   *
   * @param after only later keys are selected, and the total is then unspecified; null at first
   */
  public record KeyPage(@Nullable Bytes after) {}

  /**
   * Keeps the k matches that are nearest to a vector.
   *
   * @param vector has the field's length
   */
  public record Knn(Field field, Bytes vector, int k, int efRuntime, String distanceName) {}

  /**
   * Missing values come last in both directions.
   *
   * @param name of a field, or of a distance
   */
  public record SortBy(String name, boolean ascending) {}
}
