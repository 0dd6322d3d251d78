package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.search.index.Index;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.FieldUse;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.Hits;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchJob;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes a shard's part of a {@link SearchJob}, with hits and documents of one state.
 *
 * <p>The first attempt costs writers nothing, and is repeated if a hit has changed before it is
 * loaded. The second one saves every document that changes while it selects, so it always succeeds.
 */
final class SearchQuery<P> extends LiveQuery<SearchQuery.Found<P>, P> {
  /** Up to this, the shard thread builds the part itself, which saves two context switches. */
  private static final int SMALL_HITS = 64;

  private static final int SMALL_BYTES = 64 << 10;

  /** A key in a hash set. */
  private static final int KEY_BYTES = 48;

  /**
   * A selection, whose first hits the builder has if it needs no content for them.
   *
   * @param hits the remaining ones
   * @param part null unless none remain
   * @param reservedBytes what the budget gained meanwhile
   */
  record Found<P>(
      SearchJob.PartBuilder<P> builder,
      List<Hit> hits,
      Set<Bytes> keys,
      @Nullable P part,
      long reservedBytes) {}

  private final SearchJob<P, ?> job;
  private @Nullable FieldUse fieldUse;
  private boolean savesChanges;
  private @Nullable HitLoader loader;

  SearchQuery(LiveContext context, LiveIndex index, SearchJob<P, ?> job, QueryBudget budget) {
    super(context, index, budget);
    this.job = job;
  }

  /** Adds the first hits, as far as the job needs no content for them, and returns the others. */
  static List<Hit> addWithoutContent(
      SearchJob<?, ?> job, List<Hit> hits, SearchJob.PartBuilder<?> builder) {
    int count =
        job.needs().extent() == ContentNeeds.Extent.NOTHING
            ? hits.size()
            : Math.min(hits.size(), job.hitsWithoutContent());
    for (int i = 0; i < count; i++) {
      builder.add(hits.get(i), Content.Hash.EMPTY);
    }
    return hits.subList(count, hits.size());
  }

  @Override
  FieldUse fieldUse() {
    if (fieldUse == null) {
      fieldUse = FieldUse.of(job.selection(), index.definition);
    }
    return fieldUse;
  }

  @Override
  SharedIndex.Access prepare(IndexFeed feed) {
    loader = new HitLoader(feed, job.needs(), budget);
    if (!savesChanges) {
      return SharedIndex.Access.AT_LEAST;
    }
    feed.watch(loader);
    return SharedIndex.Access.EXACTLY;
  }

  @Override
  Supplier<Found<P>> select(Index locked, @Nullable SlotSet visible) {
    long reservedBefore = budget.reservedBytes();
    Hits hits = locked.select(job.selection(), visible, budget);
    return () -> {
      SearchJob.PartBuilder<P> builder = job.newPart(hits.total(), budget);
      List<Hit> rest = addWithoutContent(job, hits.hits(), builder);
      budget.reserve((long) KEY_BYTES * rest.size());
      Set<Bytes> keys = HashSet.newHashSet(rest.size());
      rest.forEach(hit -> keys.add(hit.key()));
      P part = rest.isEmpty() ? builder.build() : null;
      return new Found<>(builder, rest, keys, part, budget.reservedBytes() - reservedBefore);
    };
  }

  @Override
  void selected(Attempt attempt, long version, Found<P> found) {
    if (found.part() != null) {
      finish(attempt, found.part());
      return;
    }
    if (!savesChanges && attempt.feed().hasChangedSince(version, found.keys())) {
      savesChanges = true;
      budget.release(Math.max(0, found.reservedBytes()));
      start();
      return;
    }
    releaseChanges();
    HitLoader hits = Objects.requireNonNull(loader);
    hits.load(found.hits(), found.keys());
    loadSlice(attempt, hits, found.builder());
  }

  private void loadSlice(Attempt attempt, HitLoader hits, SearchJob.PartBuilder<P> builder) {
    if (!attempt.feed().equals(index.feed())) {
      start();
      return;
    }
    HitLoader.Slice slice = hits.next();
    if (hits.hasNext()) {
      attempt.feed().watch(hits);
      onPool(() -> add(slice, builder), same -> loadSlice(attempt, hits, same));
    } else if (job.buildsInLinearTime()
        && hits.count() <= SMALL_HITS
        && slice.sizeBytes() <= SMALL_BYTES
        && !slice.isCold()) {
      finish(attempt, add(slice, builder).build());
    } else {
      endAttempt();
      onPool(() -> add(slice, builder).build(), part -> finish(attempt, part));
    }
  }

  private SearchJob.PartBuilder<P> add(HitLoader.Slice slice, SearchJob.PartBuilder<P> builder) {
    slice.addTo(builder, budget);
    return builder;
  }

  @Override
  void endAttempt() {
    super.endAttempt();
    if (loader != null) {
      loader.close();
      loader = null;
    }
  }
}
