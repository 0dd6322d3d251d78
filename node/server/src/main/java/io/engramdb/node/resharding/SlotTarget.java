package io.engramdb.node.resharding;

import io.engramdb.node.cluster.EffectSlots;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.rdb.SavedStates;
import io.engramdb.node.replication.BatchLoader;
import io.engramdb.node.replication.CommandTarget;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.SourceLink;
import io.engramdb.node.replication.StreamPlayer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Brings what another shard says about keys of the slots that arrive to this one, in batches: one
 * runs while the next one is filled. Scripts and functions are copied too. Other keys, which a
 * source without a slot filter sends, are dropped. One thread.
 */
final class SlotTarget implements CommandTarget {
  /** From this size on a batch is full; one command, or transaction, may exceed it. */
  private static final long BATCH_BYTES = 256 << 10;

  private final SlotMover mover;
  private final SlotImport task;
  private final EffectSlots.Finder slotFinder;
  private final LibraryCopy libraries;
  private final List<KeyedState> states;
  private final BatchLoader batch;
  private long sentOffset;
  private boolean released;

  SlotTarget(SlotMover mover, SlotImport task, LibraryCopy libraries) {
    this.libraries = libraries;
    this.mover = mover;
    this.task = task;
    slotFinder = mover.node().slotFinder();
    states = mover.keyedStates();
    batch = mover.loader(task, BATCH_BYTES);
  }

  /** Queues an AUX field of the initial copy, if it is a row of a state that moves with keys. */
  void enqueueRow(byte[] field, byte[] row) throws IOException {
    for (KeyedState state : states) {
      if (Arrays.equals(field, SavedStates.fieldOf(state.name()))) {
        enqueue(0, state.effectOfRow(row));
      }
    }
  }

  @Override
  public void sendOfKey(byte[] key, boolean mayLeaveOut, int database, long offset, byte[]... words)
      throws IOException {
    // The snapshot's other keys were left out before.
    enqueue(database, words);
  }

  /** Queues a command of the initial copy, which needs no filtering. */
  void enqueue(int database, byte[]... command) throws IOException {
    batch.add(database, command);
    if (batch.isFull()) {
      flush();
      task.yieldToClients();
    }
  }

  @Override
  public void sendEverywhere(int database, long offset, byte[]... words) throws IOException {
    send(database, offset, words);
  }

  @Override
  public void send(int database, long offset, byte[]... words) throws IOException {
    String name = SourceLink.name(words);
    if (name.equals("FLUSHALL") || (name.equals("FLUSHDB") && database == 0)) {
      throw new ImportException("all keys of the source were removed meanwhile");
    }
    if (name.equals("CLUSTER")) {
      released |= isRelease(words);
      return;
    }
    if (name.equals("FUNCTION")) {
      libraries.apply(words);
      return;
    }
    if (name.equals("SCRIPT")) {
      // SCRIPT FLUSH would also remove this shard's own scripts.
      if (new String(words[1], StandardCharsets.US_ASCII).equalsIgnoreCase("LOAD")) {
        batch.add(database, words);
      }
      return;
    }
    if (KeyedState.ownerOf(Args.of(words[0]), states) != null) {
      // The source has restricted it to the moving slots.
      batch.add(database, words);
      return;
    }
    List<Integer> slots = slotFinder.slotsOf(database, words);
    long moving = slots.stream().filter(task::moves).count();
    if (moving == 0) {
      return;
    }
    if (moving < slots.size()) {
      // Without the other keys, the command could have a different result here.
      throw new ImportException("the source ran " + name + " on both moving and other keys");
    }
    batch.add(database, words);
  }

  @Override
  public void sendTransaction(List<StreamPlayer.Command> commands, long offset) throws IOException {
    for (StreamPlayer.Command each : commands) {
      send(each.database(), offset, each.words());
    }
  }

  /** The source's log says that it has given up the slots: nothing about them follows. */
  private boolean isRelease(byte[][] words) {
    ShardSlots slots = new ShardSlots();
    slots.load(
        Arrays.stream(words)
            .skip(2)
            .map(word -> new String(word, StandardCharsets.US_ASCII))
            .toList());
    Move leaving = slots.leaving();
    return leaving != null && leaving.id().equals(task.move().id());
  }

  /** Whether everything that the source will ever say about the slots was said. */
  boolean isReleased() {
    return released;
  }

  @Override
  public void sent(long offset, long selected) throws IOException {
    sentOffset = offset;
    if (batch.isFull()) {
      submit();
    }
  }

  @Override
  public long sentOffset() {
    return sentOffset;
  }

  private void submit() throws IOException {
    batch.submit(commands -> mover.run(task, commands));
  }

  /** Everything that was said has run when this returns. */
  void flush() throws IOException {
    if (!batch.isEmpty()) {
      submit();
    }
    batch.finish();
  }
}
