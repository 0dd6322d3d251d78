package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.Replication;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.feature.Features;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command from a replication source runs out of memory after its first change. */
@Tag("cluster")
class ReplicatedRefusalTest {
  private volatile boolean memoryIsFull = true;

  /** Adds {@code CREATE key value}, which is refused halfway if a source has sent it. */
  private final class Refusing implements Feature {
    @Override
    public List<CommandFamily> commands(ValueLimits limits) {
      return List.of(this::register);
    }

    private void register(CommandTable.Builder table) {
      table.group(CommandGroup.STRING, FeatureVersion.INITIAL);
      List<KeySpec> key = List.of(KeySpec.key(1).with(KeyFlag.RW, KeyFlag.INSERT));
      table
          .write("create", "1.0.0", 3, key, Replication.VERBATIM, this::create)
          .flags(CommandFlag.DENYOOM)
          .add(Traits.STORES, KeyEvents.NONE);
    }

    private void create(ExecutionContext context, Args args, ReplyWriter reply) {
      boolean refused = context.fromSource() && memoryIsFull;
      byte[] value = refused ? new byte[0] : args.copy(2);
      context.db().add(args.array(), args.offset(1), args.length(1), StringValue.owning(value));
      if (refused) {
        throw MemoryBudget.Exceeded.permanently();
      }
      reply.ok();
    }
  }

  @Test
  void theNodeRollsBackAndCopiesTheSourceAgain(@TempDir Path root) throws Exception {
    Features features = Features.installed().with(new Refusing());
    try (LoneNode source = new LoneNode(features, root.resolve("source"));
        LoneNode copy = new LoneNode(features, root.resolve("copy"))) {
      source.client.ask("SET count 1");
      assertEquals("+OK|", copy.client.ask("REPLICAOF 127.0.0.1 " + source.port));
      copy.awaitReply("GET count", "$1|1|"::equals);
      for (String command : List.of("MULTI", "INCR count", "CREATE key whole", "EXEC")) {
        source.client.ask(command);
      }
      copy.awaitReply(
          "INFO replication", info -> info.contains("can't be run: command not allowed"));
      memoryIsFull = false;
      copy.awaitReply(
          "MGET count key",
          reply -> {
            boolean copied = reply.equals("*2|$1|2|$5|whole|");
            assertTrue(
                copied || reply.equals("*2|$1|1|$-1|") || reply.startsWith("-LOADING"), reply);
            return copied;
          });
      assertEquals("+OK|", copy.client.ask("REPLICAOF NO ONE"));
    }
    try (LoneNode restarted = new LoneNode(features, root.resolve("copy"))) {
      assertEquals("*2|$1|2|$5|whole|", restarted.client.ask("MGET count key"));
    }
  }
}
