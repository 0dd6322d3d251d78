package io.engramdb.node.changes;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.changes.v1.ShardReply.Status;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.changes.v1.ShardRequest.Kind;
import io.engramdb.node.engine.ShardSlots.Move;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves current parts back to a past time. Nothing stores who owned a slot then, so in cluster mode
 * it reads each log since that time for the slots that the shard has taken, and rewinds those on
 * their source instead. Shard thread only.
 */
final class Rewind {
  private final ChangeCommand command;
  private final long timeMs;
  private final Consumer<Part> results;
  private final Runnable whenDone;
  private List<Part> idle = List.of();
  private int running;

  Rewind(ChangeCommand command, long timeMs, Consumer<Part> results, Runnable whenDone) {
    this.command = command;
    this.timeMs = timeMs;
    this.results = results;
    this.whenDone = whenDone;
  }

  /** An idle part stays where it is if its shard retains nothing from before the time. */
  void start(List<Part> current, List<Part> idleParts) {
    idle = idleParts;
    running = 1;
    for (Part part : current) {
      rewind(part, ShardRequest.newBuilder().setUntil(part.position().toData()), null);
    }
    ended();
  }

  /**
   * Rewinds slots that a shard owned up to a limit.
   *
   * @param ifReleased the result if the shard had released them before the time
   */
  private void rewind(Part part, ShardRequest.Builder limit, @Nullable Part ifReleased) {
    running++;
    ask(
        part,
        ShardRequest.newBuilder().setKind(Kind.SEEK).setTimeMs(timeMs),
        command.elapsedMs(),
        reply -> {
          Part past = Part.of(reply.getPart());
          if (!command.node.host().peers().isClusterEnabled()) {
            results.accept(past);
            ended();
          } else {
            new Search(past, limit.setKind(Kind.TAKES), ifReleased).continueAt(past);
          }
        });
  }

  private void ask(
      Part part, ShardRequest.Builder request, long sinceMs, Consumer<ShardReply> next) {
    command.then(
        command.node.calls().call(part, request),
        reply -> {
          if (reply.getStatus() == Status.OK) {
            next.accept(reply);
          } else if (reply.getStatus() == Status.MISSING && idle.contains(part)) {
            results.accept(part);
            ended();
          } else if (reply.getStatus() != Status.MISSING
              && reply.getStatus() != Status.UNCLEAR_TIME
              && command.elapsedMs() - sinceMs < ChangeCommand.PATIENCE_MS) {
            command.retry(() -> ask(part, request, sinceMs, next));
          } else {
            throw ChangeErrors.of(part.shard(), reply);
          }
        });
  }

  private void ended() {
    if (--running == 0) {
      whenDone.run();
    }
  }

  /** Collects the takes of one shard. */
  private final class Search {
    private final Part past;
    private final ShardRequest.Builder request;
    private final @Nullable Part ifReleased;
    private final List<ShardReply.Take> takes = new ArrayList<>();

    Search(Part past, ShardRequest.Builder request, @Nullable Part ifReleased) {
      this.past = past;
      this.request = request;
      this.ifReleased = ifReleased;
    }

    void continueAt(Part part) {
      ask(part, request, command.elapsedMs(), this::answered);
    }

    private void answered(ShardReply reply) {
      takes.addAll(reply.getTakesList());
      if (!reply.getReached() && !reply.hasEndIndex()) {
        continueAt(Part.of(reply.getPart()));
        return;
      }
      if (reply.getReached() || ifReleased == null) {
        divide();
      } else {
        results.accept(ifReleased);
      }
      ended();
    }

    /** The last take of a slot leads to its previous owner. */
    private void divide() {
      SlotSet kept = past.slots();
      for (ShardReply.Take take : takes.reversed()) {
        Move move = SlotCodec.move(take.getMove());
        Move share = new Move(move.slots().common(kept), move.shard(), move.id());
        if (!share.slots().isEmpty()) {
          kept = kept.minus(share.slots());
          rewind(
              Part.unplaced(move.shard(), share.slots(), null),
              ShardRequest.newBuilder().setMove(move.id()),
              Part.awaiting(past.shard(), take.getIndex(), share));
        }
      }
      if (!kept.isEmpty()) {
        results.accept(past.placed(requireNonNull(past.incarnation()), past.position(), kept));
      }
    }
  }
}
