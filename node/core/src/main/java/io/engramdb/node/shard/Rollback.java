package io.engramdb.node.shard;

/** Takes a primary into and out of {@link ShardState#ROLLING_BACK}. Shard thread only. */
public final class Rollback implements AtomicBatch.Host {
  private final Shard shard;

  Rollback(Shard shard) {
    this.shard = shard;
  }

  @Override
  public MessageOutlet outlet() {
    return shard.outlet();
  }

  @Override
  public void rollBack() {
    shard.enter(ShardState.ROLLING_BACK);
    shard.keyspaces().resetKeys();
  }

  /**
   * Resumes service in the same epoch, after memory has been rebuilt from the log.
   *
   * @param handingOver whether a leadership transfer is running, whose outcome clients must await
   */
  public void finish(boolean handingOver) {
    if (handingOver) {
      shard.enter(ShardState.HANDING_OVER);
    } else {
      shard.takeBack();
    }
    for (int i = 0; i < shard.keyspaces().count(); i++) {
      shard.blocked().signalAll(i);
    }
    shard.serveBlocked();
  }
}
