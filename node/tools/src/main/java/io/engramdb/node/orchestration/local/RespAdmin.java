package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.ServerAddress;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The calls of the admin API as commands, for members of the release that has no admin API. */
record RespAdmin(ServerAddress address) {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  void failover(ClusterMember target) {
    try (MemberClient client = connect()) {
      String port = Integer.toString(target.port());
      client.call(
          "FAILOVER", "TO", target.host(), port, "TIMEOUT", Long.toString(TIMEOUT.toMillis()));
      if (!Poll.until(TIMEOUT, () -> !"master".equals(client.info("replication").get("role")))) {
        throw new AdminException(Reason.OPERATION_FAILED, target.name() + " did not take over");
      }
    }
  }

  void replaceMember(String lost, String successor) {
    call("ENGRAM", "REPLACE", lost, successor);
  }

  /** Runs a slot move with this login as {@code masterauth}, unless the member has one. */
  void withLogin(String user, String password, Runnable move) {
    Object before = call("CONFIG", "GET", "masteruser", "masterauth");
    if (!value(before, "masterauth").isEmpty()) {
      move.run();
      return;
    }
    try {
      call("CONFIG", "SET", "masteruser", user, "masterauth", password);
      move.run();
    } finally {
      call("CONFIG", "SET", "masteruser", value(before, "masteruser"), "masterauth", "");
    }
  }

  void importSlots(SlotSet slots) {
    List<String> command = new ArrayList<>(List.of("CLUSTER", "MIGRATION", "IMPORT"));
    for (SlotSet.Range range : slots.ranges()) {
      command.add(Integer.toString(range.first()));
      command.add(Integer.toString(range.last()));
    }
    try (MemberClient client = connect()) {
      String id = Replies.text(client.call(command));
      Object task =
          Poll.value(
              ChronoUnit.FOREVER.getDuration(),
              () -> task(client, id),
              each -> !value(each, "state").equals("copying"));
      if (!value(task, "state").equals("completed")) {
        throw new AdminException(
            Reason.OPERATION_FAILED, "the slots did not move: " + value(task, "last_error"));
      }
    }
  }

  private MemberClient connect() {
    return new MemberClient(address, TIMEOUT);
  }

  private @Nullable Object call(String... command) {
    try (MemberClient client = connect()) {
      return client.call(command);
    }
  }

  private Object task(MemberClient client, String id) {
    if (client.call("CLUSTER", "MIGRATION", "STATUS", "ID", id) instanceof List<?> tasks
        && !tasks.isEmpty()) {
      return tasks.getFirst();
    }
    throw new AdminException(
        Reason.UNAVAILABLE, address + ": the primary no longer knows the move");
  }

  /** Looks a name up in a reply of names and values. */
  private static String value(@Nullable Object reply, String name) {
    return Replies.text(Replies.fields(reply).getOrDefault(name, ""));
  }
}
