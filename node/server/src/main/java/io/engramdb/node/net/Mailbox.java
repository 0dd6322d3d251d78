package io.engramdb.node.net;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.NullMarked;

/**
 * Carries tasks from one event loop to another, in order. What the sender adds in one iteration
 * travels as one batch, so the receiver is woken once for all of it. The users bound its size.
 */
@NullMarked
final class Mailbox {
  private final Executor sender;
  private final Executor receiver;
  private final Queue<List<Runnable>> batches = new ConcurrentLinkedQueue<>();
  private final Runnable sendTask = this::send;
  private final Runnable deliverTask = this::deliverBatch;
  private List<Runnable> collected = new ArrayList<>();

  Mailbox(Executor sender, Executor receiver) {
    this.sender = sender;
    this.receiver = receiver;
  }

  /** On the sender's loop. */
  void add(Runnable task) {
    collected.add(task);
    if (collected.size() == 1) {
      executeUnlessStopped(sender, sendTask);
    }
  }

  /** Sends the batch now, and not at the end of the iteration. On the sender's loop. */
  void send() {
    if (!collected.isEmpty()) {
      batches.add(collected);
      collected = new ArrayList<>(collected.size());
      executeUnlessStopped(receiver, deliverTask);
    }
  }

  /** Runs all that has arrived, for a receiver that cannot run its loop's tasks just now. */
  void deliverAll() {
    for (int left = batches.size(); left > 0; left--) {
      deliverBatch();
    }
  }

  private void deliverBatch() {
    List<Runnable> batch = batches.poll();
    if (batch != null) {
      batch.forEach(Runnable::run);
    }
  }

  private static void executeUnlessStopped(Executor loop, Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException _) {
      // The server has closed, and its sockets with it.
    }
  }
}
