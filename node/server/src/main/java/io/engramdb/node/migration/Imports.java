package io.engramdb.node.migration;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.command.SlotMoves.Task;
import io.engramdb.node.commands.SlotCommands;
import io.engramdb.node.migration.Migration.State;
import io.engramdb.node.peer.v1.ImportReply;
import io.engramdb.node.peer.v1.ImportRequest;
import io.engramdb.node.resharding.SlotMover;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The target's side: starts, reports and cancels the imports that other shards ask for. */
final class Imports {
  private final SlotMover mover;
  private final ShardStatus status;

  /** The sources' names, by the ids of the moves that {@link SlotMover} still remembers. */
  private final Map<String, String> names = new HashMap<>();

  Imports(SlotMover mover, ShardStatus status) {
    this.mover = mover;
    this.status = status;
  }

  ImportReply answer(ImportRequest request, ClusterView view) {
    List<Task> tasks = mover.tasks();
    names.keySet().retainAll(tasks.stream().map(Task::id).toList());
    for (Task task : tasks) {
      if (request.getName().equals(names.get(task.id()))) {
        if (request.getCancel()) {
          mover.cancel(task.id());
        }
        return report(task);
      }
    }
    return request.getSlots().isEmpty() || request.getCancel()
        ? reply(ImportReply.State.OVER, "the target's primary has changed")
        : start(request, view);
  }

  private ImportReply start(ImportRequest request, ClusterView view) {
    if (!mover.mayImport()) {
      return reply(ImportReply.State.WAITING, "");
    }
    try {
      SlotSet slots = SlotSet.parse(request.getSlots());
      String id = mover.startImport(slots, view, status.appliedIndex(), Refused::new).id();
      names.put(id, request.getName());
      return reply(ImportReply.State.RUNNING, "");
    } catch (Refused refused) {
      return reply(
          refused.temporary ? ImportReply.State.WAITING : ImportReply.State.OVER,
          String.valueOf(refused.getMessage()));
    }
  }

  private static ImportReply report(Task task) {
    return switch (state(task)) {
      case CONNECTING, REPLICATING -> reply(ImportReply.State.RUNNING, "");
      case SUCCESS -> reply(ImportReply.State.COMPLETED, "");
      case CANCELLED, FAILED -> reply(ImportReply.State.OVER, task.lastError());
    };
  }

  private static ImportReply reply(ImportReply.State state, String error) {
    return ImportReply.newBuilder().setState(state).setError(error).build();
  }

  private static State state(Task task) {
    return switch (task.state()) {
      case "copying" -> State.REPLICATING;
      case "completed" -> State.SUCCESS;
      case "canceled" -> State.CANCELLED;
      default -> State.FAILED;
    };
  }

  /** All recent imports, whoever has started them. */
  List<Migration> list(ClusterView view) {
    return mover.tasks().stream()
        .map(
            task ->
                new Migration(
                    names.getOrDefault(task.id(), task.id()),
                    task.slots(),
                    SlotCommands.primaryOf(view, task.source()),
                    view.self().id(),
                    task.createdMs(),
                    Math.max(task.createdMs(), task.endedMs()),
                    state(task),
                    task.lastError()))
        .toList();
  }

  private static final class Refused extends RuntimeException {
    final boolean temporary;

    Refused(String message, boolean temporary) {
      super(message, null, false, false);
      this.temporary = temporary;
    }
  }
}
