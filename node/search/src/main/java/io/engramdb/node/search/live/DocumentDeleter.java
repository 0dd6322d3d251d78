package io.engramdb.node.search.live;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Futures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.search.model.FieldUse;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.Provenance;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the keys that an index has in the shard's slots, in slices of logged deletions. It lists
 * them in several rounds if their names do not fit into memory. Shard thread only.
 */
final class DocumentDeleter {
  private static final byte[] DEL = "del".getBytes(StandardCharsets.US_ASCII);
  private static final int SLICE_KEYS = 500;
  private static final long PAUSE_MS = 2;

  /** What listing one key takes, with room to spare. */
  private static final int LISTED_KEY_BYTES = 512;

  private static final int MIN_ROUND_KEYS = 1000;

  final CompletableFuture<Answer<Long>> result = new CompletableFuture<>();
  private final LiveContext context;
  private final ShardIndexes indexes;
  private final IndexDefinition definition;
  private final Documents documents;
  private final long role;
  private final SlotSet slots;
  private long deleted;

  DocumentDeleter(LiveContext context, ShardIndexes indexes, IndexDefinition definition) {
    this.context = context;
    this.indexes = indexes;
    this.definition = definition;
    documents = new Documents(definition, context.keyspaces());
    role = context.roles().role();
    slots = context.keyspaces().slots().visible();
  }

  static IndexQuery.Reading<List<Hit>> listing(int limit, QueryBudget budget) {
    Selection all = new Selection(new Query.All(), null, Language.ENGLISH, null, null, limit);
    return (index, visible) -> index.select(all, visible, budget).hits();
  }

  /** Deletes listed keys as a part of the running command. */
  static long deleteInline(ExecutionContext command, List<Hit> hits) {
    command.memory().require(hits.stream().mapToLong(hit -> hit.key().length() + 16L).sum());
    Keyspace database = command.keyspaces().database(0);
    long count = 0;
    for (Hit hit : hits) {
      Entry entry = database.find(hit.key().array());
      if (entry != null) {
        database.remove(entry);
        command.effects().record(0, DEL, hit.key().array());
        count++;
      }
    }
    return count;
  }

  /**
   * Lists and deletes the next keys.
   *
   * @param timeoutMs for the listing; once deletions have begun, they are finished
   */
  void startRound(long timeoutMs) {
    QueryBudget budget = new QueryBudget(indexes.memory(), timeoutMs);
    int limit =
        Math.clamp(
            context.memory().availableBytes() / LISTED_KEY_BYTES,
            MIN_ROUND_KEYS,
            Integer.MAX_VALUE);
    Futures.whenDone(
        indexes.read(definition, budget, FieldUse.NONE, listing(limit, budget)),
        (answer, failure) -> {
          if (failure != null) {
            end(budget, failure);
          } else {
            deleteSlice(answer.part(), 0, answer.part().size() == limit, budget);
          }
        },
        thrown -> end(budget, thrown));
  }

  private void end(QueryBudget budget, Throwable failure) {
    budget.close();
    result.completeExceptionally(failure);
  }

  private void deleteSlice(List<Hit> hits, int from, boolean more, QueryBudget budget) {
    FeatureShard shard = context.shard();
    RuntimeException refusal = refusal();
    if (refusal != null) {
      end(budget, refusal);
    } else if (from == hits.size()) {
      budget.close();
      finishRound(more);
    } else if (!shard.hasBudget() || shard.isPaused() || isLocked(hits, from)) {
      context.scheduler().schedule(() -> deleteSlice(hits, from, more, budget), PAUSE_MS);
    } else {
      int to = Math.min(from + SLICE_KEYS, hits.size());
      CommandError failure = delete(hits.subList(from, to));
      if (failure != null) {
        end(budget, failure);
      } else {
        context.scheduler().schedule(() -> deleteSlice(hits, to, more, budget), 0);
      }
    }
  }

  /** Whether a transaction across shards holds a key of the next slice. */
  private boolean isLocked(List<Hit> hits, int from) {
    FeatureShard shard = context.shard();
    for (Hit hit : hits.subList(from, Math.min(from + SLICE_KEYS, hits.size()))) {
      Args del = Args.of(DEL, hit.key().array());
      if (shard.isLocked(requireNonNull(shard.commandTable().resolve(del)), del, 0)) {
        return true;
      }
    }
    return false;
  }

  private @Nullable RuntimeException refusal() {
    if (role == ReadRoles.REPLICA || role != context.roles().role()) {
      return context.roles().unavailable();
    }
    if (!slots.equals(context.keyspaces().slots().visible())) {
      return IndexUnavailableException.because("Slots are moving");
    }
    return context.shard().isReadOnly() ? CommandError.READ_ONLY : null;
  }

  private @Nullable CommandError delete(List<Hit> hits) {
    List<byte[]> words = new ArrayList<>(List.of(DEL));
    for (Hit hit : hits) {
      if (documents.find(hit.key()) != null) {
        words.add(hit.key().array());
      }
    }
    if (words.size() == 1) {
      return null;
    }
    deleted += words.size() - 1;
    FeatureShard shard = context.shard();
    EffectReader.Effect deletion = new EffectReader.Effect(0, words.toArray(byte[][]::new));
    CommandError failure =
        shard.callInTurn(() -> shard.runFor(Provenance.CLIENT, List.of(deletion)));
    shard.serveBlocked();
    return failure;
  }

  private void finishRound(boolean more) {
    if (more) {
      startRound(0);
    } else {
      long newest = context.shard().position().sequence();
      context.roles().confirm(role, newest, result, new Answer<>(deleted, slots, true, false));
    }
  }
}
