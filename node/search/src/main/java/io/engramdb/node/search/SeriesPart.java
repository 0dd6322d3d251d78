package io.engramdb.node.search;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Failures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.search.fanout.Gather;
import io.engramdb.node.search.fanout.Part;
import io.engramdb.node.search.fanout.RetryException;
import io.engramdb.node.search.fanout.v1.PartRequest;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.ReadConfirmer;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.timeseries.Effort;
import io.engramdb.node.timeseries.LabelQuery;
import io.engramdb.node.timeseries.Matches;
import io.engramdb.node.timeseries.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Computes a shard's part of a label query, within the query's budget and a limit of bytes. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
record SeriesPart(
    SearchNode node, LabelQuery query, int database, QueryBudget budget, long maxBytes)
    implements Gather.Source<Matches>, Effort {

  /** A primary that cannot confirm a read within this time is asked again. */
  private static final long CONFIRM_MS = 5000;

  /** Tells another node that its query may fit later. */
  static final CommandError BUSY =
      new CommandError("OOM", "command not allowed because other queries use the memory.");

  /** Also recognizes the error after its way between nodes. */
  static boolean isBusy(RuntimeException failure) {
    return failure instanceof CommandError
        && Objects.equals(BUSY.getMessage(), failure.getMessage());
  }

  @Override
  public PartRequest request() {
    PartRequest.Builder message = PartRequest.newBuilder();
    Args args = query.args();
    for (int word = 0; word < args.count(); word++) {
      message.addWords(ByteString.copyFrom(args.array(), args.offset(word), args.length(word)));
    }
    message.getSeriesBuilder().setKind(query.kind().name()).setDatabase(database);
    return message.build();
  }

  @Override
  public boolean isOutdated() {
    return false;
  }

  /** Selects in a task of its own, because the caller may be a command. */
  @Override
  public CompletableFuture<Part.Local<Matches>> runHere(boolean onReplica) {
    Selection selection = new Selection(query, this);
    FeatureShard shard = node.host().shard();
    return CompletableFuture.completedFuture(selection)
        .thenComposeAsync(
            _ -> {
              if (!onReplica && shard.state() != ShardState.LEADING) {
                throw ReadConfirmer.UNCONFIRMED;
              }
              return shard.reads().read(() -> select(shard, selection), CONFIRM_MS);
            },
            node.host().scheduler()::execute)
        .thenCompose(
            slots -> node.computeOnPool(() -> new Part.Local<>(slots, selection.evaluate())))
        .whenComplete((_, _) -> selection.close())
        .exceptionally(SeriesPart::translate);
  }

  /** Returns the slots that the selection covers. */
  private SlotSet select(FeatureShard shard, Selection selection) {
    Keyspaces keyspaces = shard.keyspaces();
    if (!node.knowsOwnSlots()
        || keyspaces.source().isLoading()
        || shard.admission().isIncomplete()) {
      throw new RetryException("their shard is loading");
    }
    Keyspace keys = keyspaces.database(database);
    KeyInspector inspector = new KeyInspector(keys);
    List<Bytes> expired = new ArrayList<>();
    selection.select(
        keys,
        key -> {
          Entry entry = inspector.find(key);
          if (entry != null && inspector.isExpired(entry, shard.nowMs())) {
            expired.add(Bytes.wrap(key));
            return null;
          }
          return entry;
        });
    // A key that is reported as absent must be deleted in the log (R5), unless a source does that.
    if (!expired.isEmpty() && !keyspaces.source().exists()) {
      if (shard.state() != ShardState.LEADING) {
        throw new RetryException("their primary has yet to delete an expired key");
      }
      shard.expireKeys(database, expired);
    }
    return keyspaces.ownedSlots();
  }

  private static Part.Local<Matches> translate(Throwable failure) {
    RuntimeException cause = Failures.causeOf(failure);
    if (cause.equals(ReadConfirmer.UNCONFIRMED)) {
      throw new RetryException("their shard is changing its primary");
    }
    throw cause instanceof ColdReadException ? CommandError.FLASH_READ_FAILED : cause;
  }

  @Override
  public void spend(long steps) {
    budget.checkTime();
  }

  @Override
  public void reserve(long bytes) {
    budget.reserve(bytes);
    if (budget.reservedBytes() > maxBytes) {
      throw CommandError.DOES_NOT_FIT;
    }
  }

  @Override
  public void release(long bytes) {
    budget.release(bytes);
  }
}
