package io.engramdb.node.search;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.search.aggregate.AggregateResult;
import io.engramdb.node.search.aggregate.Cursors;
import io.engramdb.node.search.aggregate.RowStream;
import io.engramdb.node.search.definitions.Definitions;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.results.ReplyShape;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Opens, serves and expires the cursors of this node. Shard thread only. */
final class NodeCursors {
  private static final long SWEEP_MS = 1000;

  /** The open cursors of this node: all, and those of one index. */
  record Counts(long all, long ofIndex) {}

  private final ServerFeature.Host host;
  private final Definitions definitions;
  private final Cursors cursors;

  /** The names of the indexes that may have cursors, by id. Empty while no sweep is scheduled. */
  private final Map<Long, String> indexNames = new HashMap<>();

  NodeCursors(ServerFeature.Host host, Definitions definitions, QueryMemory memory) {
    this.host = host;
    this.definitions = definitions;
    cursors = new Cursors(memory, () -> TimeUnit.NANOSECONDS.toMillis(host.scheduler().nanoTime()));
  }

  /** Whether a node may have opened a cursor. Several nodes can share a tag. */
  static boolean mayOwn(String nodeId, long cursorId) {
    return tagOf(nodeId) == Cursors.ownerOf(cursorId);
  }

  private static int tagOf(String nodeId) {
    return nodeId.hashCode() & ((1 << Cursors.TAG_BITS) - 1);
  }

  boolean mayOwn(long cursorId) {
    return mayOwn(host.status().self().nodeId(), cursorId);
  }

  Counts counts(IndexDefinition index) {
    return new Counts(cursors.size(), cursors.countOf(index.id()));
  }

  int size() {
    return cursors.size();
  }

  /** Returns a reply that opens a cursor when it is first written. Any thread. */
  Reply opening(
      AggregateResult result, QueryBudget budget, IndexDefinition index, @Nullable String user) {
    return new Reply() {
      private Cursors.@Nullable Page page;

      @Override
      public void write(ReplyWriter reply, ReplyShape shape) {
        if (page == null) {
          int tag = tagOf(host.status().self().nodeId());
          page = cursors.open(result, budget, tag, index.id(), nameOf(user));
          watch(index);
        }
        page.write(reply, shape);
      }
    };
  }

  /** Opens a cursor on all rows of each result, or on none of them. Returns their ids. */
  List<Long> openUnread(
      List<AggregateResult> results,
      QueryBudget budget,
      IndexDefinition index,
      @Nullable String user) {
    int tag = tagOf(host.status().self().nodeId());
    List<Long> ids = new ArrayList<>();
    try {
      for (AggregateResult result : results) {
        ids.add(cursors.openUnread(result, budget, tag, index.id(), nameOf(user)));
      }
    } catch (CommandError refused) {
      ids.forEach(cursors::close);
      throw refused;
    }
    watch(index);
    return ids;
  }

  /** See {@link Cursors#beginFill}. */
  @Nullable RowStream beginFill(CursorRequest cursor, IndexDefinition index) {
    return cursor.reads()
        ? cursors.beginFill(
            cursor.id(), index.id(), nameOf(cursor.request().user()), cursor.count())
        : null;
  }

  void endFill(CursorRequest cursor) {
    cursors.endFill(cursor.id());
  }

  /**
   * Takes the next page or closes the cursor.
   *
   * @param index null if the request names none that exists
   * @param reserve receives the greatest length of the page's reply, and may throw
   */
  Reply use(CursorRequest cursor, @Nullable IndexDefinition index, LongConsumer reserve) {
    if (index == null) {
      throw host.shard().state().showsData()
          ? cursor.request().noSuchIndex()
          : CommandError.LOADING;
    }
    String user = nameOf(cursor.request().user());
    if (!cursor.reads()) {
      cursors.delete(cursor.id(), index.id(), user);
      return (reply, _) -> reply.ok();
    }
    Cursors.Page page = cursors.read(cursor.id(), index.id(), user, cursor.count());
    try {
      reserve.accept(page.rows().replyBytes());
    } catch (CommandError doesNotFit) {
      closeAfterLoss(cursor, index);
      throw doesNotFit;
    }
    return page::write;
  }

  /** Closes a cursor whose page has not reached the client, so that no later read skips it. */
  void closeAfterLoss(CursorRequest cursor, IndexDefinition index) {
    try {
      cursors.delete(cursor.id(), index.id(), nameOf(cursor.request().user()));
    } catch (CommandError expected) {
      // That was its last page.
    }
  }

  private static String nameOf(@Nullable String user) {
    return Objects.requireNonNullElse(user, "");
  }

  private void watch(IndexDefinition index) {
    if (indexNames.isEmpty()) {
      host.scheduler().schedule(this::sweep, SWEEP_MS);
    }
    indexNames.put(index.id(), index.name());
  }

  private void sweep() {
    cursors.expire();
    if (host.shard().state().showsData()) {
      indexNames.entrySet().removeIf(index -> !exists(index.getValue(), index.getKey()));
      cursors.retainIndexes(indexNames::containsKey);
    }
    if (cursors.size() == 0) {
      indexNames.clear();
    } else {
      host.scheduler().schedule(this::sweep, SWEEP_MS);
    }
  }

  private boolean exists(String name, long id) {
    try {
      IndexDefinition index = definitions.find(name);
      return index != null && index.id() == id;
    } catch (CommandError unreadable) {
      return false;
    }
  }
}
