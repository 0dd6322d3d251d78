package io.engramdb.node.shard;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Holds one client's request back until its cold values are read. Shard thread only. */
public final class ClientPrefetch {

  /**
   * Other values of a request may turn cold while it waits. After this many waits it runs anyway.
   */
  private static final int MAX_WAITS = 3;

  private static final int MAX_QUEUED_LOOKAHEAD = 32;

  private final ShardTier tier;
  private final NeededValues needed;
  private final ClientState client;
  private final Runnable onRead;
  private boolean waiting;

  /** The command count of the last request that waited, and how often it did. */
  private long waitedAt = -1;

  private int waits;

  // Previewed requests below this command count need no second look-up, unless the turn has ended
  // or a value was spilled.
  private long residentUntil;
  private long previewTurn;
  private long previewSpills;

  public ClientPrefetch(ShardTier tier, ClientState client, Runnable resume) {
    this.tier = tier;
    this.client = client;
    needed = tier.needed;
    onRead =
        () -> {
          waiting = false;
          resume.run();
        };
  }

  /** Starts the reads for the next requests of a pipeline. */
  public void preview(Args[] batch, int count) {
    if (!mayRead()) {
      return;
    }
    hint(batch, count);
    residentUntil = needed.records().isEmpty() ? client.commandCount + count : 0;
    previewTurn = tier.shard.turnCount();
    previewSpills = tier.cold.spillCount();
  }

  /** If a request waits for a read, starts the reads for those that are queued after it. */
  public void previewQueued(Collection<Args> queued) {
    if (waiting && mayRead()) {
      Args[] batch = queued.stream().limit(MAX_QUEUED_LOOKAHEAD).toArray(Args[]::new);
      hint(batch, batch.length);
    }
  }

  private void hint(Args[] batch, int count) {
    begin();
    for (int i = 0; i < count; i++) {
      needed.addRequest(tier.shard.executor().resolve(batch[i]), batch[i]);
    }
    tier.prefetcher.hint(needed.records());
  }

  /** Returns true if the request must wait; the session is then resumed later. */
  public boolean holdsBack(@Nullable CommandSpec spec, Args args) {
    if (waiting) {
      return true;
    }
    boolean again = waitedAt == client.commandCount;
    if (spec == null || isKnownResident() || (again && waits == MAX_WAITS) || !mayRead()) {
      return false;
    }
    begin();
    if (!client.transaction.open) {
      needed.addRequest(spec, args);
    } else if (spec.isExec()) {
      client.transaction.queue().forEach(queued -> needed.addRequest(queued.spec(), queued.args()));
    }
    waiting = tier.prefetcher.await(needed.records(), onRead);
    if (waiting) {
      waits = again ? waits + 1 : 1;
      waitedAt = client.commandCount;
    }
    return waiting;
  }

  private boolean isKnownResident() {
    return client.commandCount < residentUntil
        && !client.transaction.open
        && previewTurn == tier.shard.turnCount()
        && previewSpills == tier.cold.spillCount();
  }

  private boolean mayRead() {
    return client.authenticated && !tier.shard.executor().isExecuting();
  }

  private void begin() {
    needed.clear();
    needed.select(client.database);
  }
}
