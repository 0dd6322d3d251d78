package io.engramdb.node.search.vectorset;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.Entry;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/** VSIM. A long scan continues in slices between other commands, one scan at a time. */
final class SimilarityCommand implements CommandFamily {
  private static final long SLICE_WORK = 16 << 20;
  private static final long FIRST_SLICE_WORK = 4 * SLICE_WORK;

  /** By client, the oldest first. */
  private final LinkedHashMap<Long, PausedSearch> paused = new LinkedHashMap<>();

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.MODULE, VectorSetValue.TYPE.requiredVersion());
    table.read("vsim", "8.0.0", -4, ReadCommands.KEY, this::search).add(Traits.READS);
  }

  private void search(ExecutionContext context, Args args, ReplyWriter reply) {
    PausedSearch resumed = paused.isEmpty() ? null : paused.get(context.client().id);
    if (resumed != null) {
      // The lookup holds the reply until the changes that the search has seen are committed.
      var _ = context.db().find(args.array(), args.offset(1), args.length(1));
      // An invalidation during the pause has preceded the reply.
      context.preventCaching(args);
      resumed.write(reply);
      return;
    }
    Entry key = context.db().read(args.array(), args.offset(1), args.length(1));
    if (key == null) {
      reply.array(0);
      return;
    }
    VectorSetValue set = VectorSetValue.of(key.value());
    // A set that comes back from flash has no graph.
    context.db().requestUpkeep(key, set);
    CommandMemory memory = context.memory();
    var search = new SimilaritySearch(set, new SimilarityRequest(args, set, memory));
    memory.reserve(search.heapBytes());
    search.begin(set);
    boolean mayPause = context.mayDefer();
    if (search.scan(mayPause ? FIRST_SLICE_WORK : Work.LIMIT)) {
      search.write(reply);
    } else if (mayPause) {
      context.defer(new PausedSearch(context, args.detached(), search));
    } else {
      throw Work.TOO_LONG;
    }
  }

  private final class PausedSearch implements DeferredReply.Resumed {
    private final long client;
    private final Args request;
    private final SimilaritySearch search;
    private final MemoryBudget budget;
    private final long heldBytes;
    private @Nullable CommandError failure;

    PausedSearch(ExecutionContext context, Args request, SimilaritySearch search) {
      this.request = request;
      this.search = search;
      client = context.client().id;
      budget = context.memory().budget();
      heldBytes = context.memory().reservedBytes() + request.sizeBytes();
      budget.charge(Use.CLIENTS, heldBytes);
      paused.put(client, this);
    }

    void write(ReplyWriter reply) {
      if (failure != null) {
        throw failure;
      }
      search.write(reply);
    }

    @Override
    public boolean isReady(boolean expired) {
      if (expired) {
        failure = CommandError.UNBLOCKED_BY_CLIENT;
      }
      try {
        return failure != null
            || (paused.firstEntry().getKey() == client && search.scan(SLICE_WORK));
      } catch (CommandError error) {
        failure = error;
        return true;
      }
    }

    @Override
    public Args executedAgain() {
      return request;
    }

    @Override
    public void ended() {
      paused.remove(client, this);
      budget.charge(Use.CLIENTS, -heldBytes);
    }
  }
}
