package io.engramdb.node.orchestration;

import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.Placement.Position;
import java.util.List;
import java.util.Locale;

/**
 * One action of a plan. Only the first step of a plan is executed; later ones may have placeholders
 * for the names of new shards and members.
 */
public sealed interface Step {

  /** Returns the kind of step as the command line prints it, such as {@code move-slots}. */
  default String name() {
    return getClass().getSimpleName().replaceAll("(?<=.)(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
  }

  String description();

  /** Blocks the steps after it. */
  record Wait(String description) implements Step {}

  /** Starts stopped members. */
  record StartMembers(List<String> members) implements Step {
    @Override
    public String description() {
      return "start " + String.join(", ", members);
    }
  }

  /** Applies the current build and settings to one process. */
  record RestartNode(String node) implements Step {
    @Override
    public String description() {
      return "restart " + node;
    }
  }

  /** Precedes the restart or removal of a primary. */
  record TransferLeadership(String shard, String target) implements Step {
    @Override
    public String description() {
      return "make " + target + " the primary of " + shard;
    }
  }

  /** Provisions and starts a member, which then asks to join. */
  record CreateMember(String shard, Position position) implements Step {
    @Override
    public String description() {
      return "start " + member() + " for " + shard;
    }

    String member() {
      return "a new "
          + (position.role() == MemberRole.DATA ? "data node" : "log voter")
          + " in zone "
          + position.zone();
    }
  }

  /** Gives a new member its vote once it has caught up. */
  record AddMember(String shard, String member) implements Step {
    @Override
    public String description() {
      return "add " + member + " to " + shard;
    }
  }

  /** Takes a member out of its shard, then deletes it. */
  record RemoveMember(String shard, String member) implements Step {
    @Override
    public String description() {
      return "remove " + member + " from " + shard;
    }
  }

  /** Provisions and starts a member in the place of a lost one. */
  record CreateSuccessor(String shard, String member) implements Step {
    @Override
    public String description() {
      return "start a successor of " + member + ", which has lost its log";
    }
  }

  /** Passes the vote of a lost member to its successor. */
  record ReplaceMember(String shard, String lost, String member) implements Step {
    @Override
    public String description() {
      return "replace " + lost + " with " + member;
    }
  }

  /** Provisions and starts a shard without slots. */
  record CreateShard(String shard) implements Step {
    @Override
    public String description() {
      return "start the members of " + shard;
    }
  }

  /** From this step on, no voter of the shard may start with an empty disk. */
  record ActivateShard(String shard) implements Step {
    @Override
    public String description() {
      return "record that " + shard + " serves";
    }
  }

  /** Lowers the heap size once the data fits. */
  record ResizeShard(String shard) implements Step {
    @Override
    public String description() {
      return "apply the new heap size to " + shard;
    }
  }

  /** Moves slots with their keys. */
  record MoveSlots(String from, String to, SlotSet slots) implements Step {
    @Override
    public String description() {
      return "move slots " + slots + " from " + from + " to " + to;
    }
  }

  /** Commits to the removal of a drained shard. */
  record RetireShard(String shard) implements Step {
    @Override
    public String description() {
      return "complete the backups of " + shard;
    }
  }

  /** Takes a retired shard out of the catalog, then deletes it. */
  record RemoveShard(String shard) implements Step {
    @Override
    public String description() {
      return "remove " + shard;
    }
  }
}
