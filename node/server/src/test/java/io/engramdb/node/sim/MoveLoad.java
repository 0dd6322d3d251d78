package io.engramdb.node.sim;

import io.engramdb.node.command.Args;
import io.engramdb.node.sim.History.Kind;
import io.engramdb.node.sim.History.Operation;
import io.engramdb.node.sim.History.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Clients that send commands on all slots to both shards, and their history. Registers must be
 * linearizable, and lists reveal any write that a move loses or applies twice.
 */
final class MoveLoad {
  private static final int KEYS_PER_TYPE = 8;
  private static final int CLIENTS_PER_SHARD = 2;
  private static final long MAX_THINK_NANOS = 20_000_000;

  private final Random random;
  private final Map<String, List<Operation>> history = new TreeMap<>();
  private int values;
  private boolean stopped;

  MoveLoad(Random random) {
    this.random = random;
  }

  void start(SimWorld shard) {
    for (int i = 0; i < CLIENTS_PER_SHARD; i++) {
      new Client(shard).think();
    }
  }

  void stop() {
    stopped = true;
  }

  /** Reads each key from its final owner and returns the violations. */
  List<String> check(Function<String, TestClient> owner) {
    List<String> found = new ArrayList<>();
    history.forEach(
        (key, operations) -> {
          if (key.startsWith("list")) {
            checkList(operations, (List<?>) owner.apply(key).call("LRANGE", key, "0", "-1"), found);
          } else {
            Operation last = new Operation(Kind.READ, key, null, Long.MAX_VALUE - 2);
            complete(last, owner.apply(key).call("GET", key), Long.MAX_VALUE - 1);
            operations.add(last);
            found.addAll(ZoneCheck.violations(operations));
          }
        });
    return found;
  }

  private static void checkList(List<Operation> pushes, List<?> list, List<String> found) {
    for (Operation push : pushes) {
      int copies = Collections.frequency(list, push.value);
      int least = push.outcome == Outcome.DONE ? 1 : 0;
      int most = push.outcome == Outcome.REFUSED ? 0 : 1;
      if (copies < least || copies > most) {
        found.add("applied " + copies + " times: " + push);
      }
    }
  }

  private static void complete(Operation operation, Object reply, long nowNs) {
    String text = reply.toString();
    operation.endedNanos = nowNs;
    operation.outcome = text.startsWith("-") ? Outcome.REFUSED : Outcome.DONE;
    if (operation.kind == Kind.READ) {
      operation.value = text.equals(SimReply.NIL) ? null : text;
    }
  }

  private final class Client implements SimConnection.Peer {
    private final SimWorld shard;
    private SimConnection connection;
    private Operation open;

    Client(SimWorld shard) {
      this.shard = shard;
    }

    private void think() {
      open = null;
      if (!stopped) {
        shard.log().schedule(random.nextLong(MAX_THINK_NANOS), this::send);
      }
    }

    private void send() {
      if (connection == null) {
        SimNode node = shard.leading();
        if (node == null) {
          think();
          return;
        }
        connection = node.connect(this);
      }
      String command = List.of("GET", "SET", "RPUSH").get(random.nextInt(3));
      boolean reads = command.equals("GET");
      String key = (command.equals("RPUSH") ? "list" : "register") + random.nextInt(KEYS_PER_TYPE);
      open =
          new Operation(reads ? Kind.READ : Kind.WRITE, key, "v" + values++, shard.log().nowNs());
      history.computeIfAbsent(key, _ -> new ArrayList<>()).add(open);
      connection.send(reads ? Args.of(command, key) : Args.of(command, key, open.value), () -> {});
    }

    @Override
    public void replied(Object reply) {
      shard.trace(reply.toString());
      complete(open, reply, shard.log().nowNs());
      if (open.outcome == Outcome.REFUSED && !reply.toString().startsWith("-MOVED")) {
        connection.abandon();
        connection = null;
      }
      think();
    }

    @Override
    public void disconnected() {
      connection = null;
      if (open != null) {
        think();
      }
    }
  }
}
