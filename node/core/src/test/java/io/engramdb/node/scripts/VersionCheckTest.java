package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.EventClass;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.Replication;
import io.engramdb.node.command.Traits;
import io.engramdb.node.commands.AclCommands;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.security.GatedRules;
import io.engramdb.node.security.UserRegistry;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nothing of a command reaches the log before the shard has the version that it requires. */
@NullMarked
class VersionCheckTest {
  private static final String REFUSAL =
      "ERR 'new.incr' needs feature version 2, but the version in force is 0."
          + " It becomes available when all members have been upgraded";

  private final UserRegistry users = UserRegistry.open();
  private final TestShard shard = new TestShard(this::register);

  private void register(CommandTable.Builder table) {
    CommandHandler incr =
        Objects.requireNonNull(TestShard.table(new ValueLimits()).find("incr")).handler();
    table.include(new AclCommands(users, () -> fail("no client is connected")));
    table
        .group(CommandGroup.STRING, FeatureVersion.INITIAL)
        .write("new.incr", "1.0.0", 2, List.of(KeySpec.key(1)), Replication.VERBATIM, incr)
        .requires(FeatureVersion.EXTENSIONS)
        .add(Traits.STORES, KeyEvents.events(EventClass.MODULE, "new.incr"));
  }

  @BeforeEach
  void giveUsersTheTable() {
    users.speakOf(shard.table());
  }

  @Test
  void aRequestIsRefusedUntilTheVersionRises() {
    assertEquals("-" + REFUSAL + "\r\n", run("NEW.INCR", "k"));
    assertEquals(List.of(), shard.commit());
    raiseVersion();
    assertEquals(":1\r\n", run("NEW.INCR", "k"));
    assertEquals(List.of("NEW.INCR k"), shard.commit());
  }

  @Test
  void aQueuedRequestAbortsItsTransaction() {
    run("MULTI");
    assertEquals("+QUEUED\r\n", run("SET", "other", "1"));
    assertEquals("-" + REFUSAL + "\r\n", run("NEW.INCR", "k"));
    raiseVersion();
    assertTrue(run("EXEC").startsWith("-EXECABORT"));
    assertEquals(List.of(), shard.commit());
  }

  @Test
  void scriptsAndFunctionsAreRefused() {
    String call = "return redis.call('new.incr', 'k')";
    run(
        "FUNCTION",
        "LOAD",
        "#!lua name=l\nredis.register_function('f', function() %s end)".formatted(call));
    shard.commit();
    assertTrue(run("EVAL", call, "0").startsWith("-" + REFUSAL));
    assertTrue(run("FCALL", "f", "0").startsWith("-" + REFUSAL));
    assertEquals(":0\r\n", run("EXISTS", "k"));
    raiseVersion();
    assertEquals(":1\r\n", run("EVAL", call, "0"));
    assertEquals(":2\r\n", run("FCALL", "f", "0"));
  }

  @Test
  void aReplicationSourceIsRefused() {
    byte[] refusal = Objects.requireNonNull(shard.replicate("NEW.INCR", "k")).line();
    assertEquals(REFUSAL, new String(refusal, StandardCharsets.US_ASCII));
    raiseVersion();
    assertNull(shard.replicate("NEW.INCR", "k"));
    assertEquals(List.of("NEW.INCR k"), shard.commit());
  }

  @Test
  void aCategoryThatOnlyNewCommandsHaveIsRefused() {
    CommandTable.Builder builder = new CommandTable.Builder();
    builder
        .group(CommandGroup.GEO, FeatureVersion.EXTENSIONS)
        .other("x", "1.0.0", 1, (_, _, _) -> {})
        .add(Traits.ON_ANCHOR);
    CommandTable table = builder.build();
    List<String> rules = List.of("on ~* +@GEO");
    assertThrows(CommandError.class, () -> GatedRules.check(table, FeatureVersion.CATALOG, rules));
    GatedRules.check(table, FeatureVersion.CATALOG, List.of("on ~* +@all"));
    GatedRules.check(table, FeatureVersion.EXTENSIONS, rules);
  }

  @Test
  void rulesThatLimitDatabasesWaitForVersion3() {
    CommandTable table = new CommandTable.Builder().build();
    for (String rule : List.of("db=1", "RESETDBS", "(db=1,2 +get)", "(+get resetdbs)")) {
      List<String> rules = List.of("on", rule);
      assertThrows(
          CommandError.class, () -> GatedRules.check(table, FeatureVersion.EXTENSIONS, rules));
      GatedRules.check(table, FeatureVersion.CLOCK_STEPS, rules);
    }
    GatedRules.check(table, FeatureVersion.EXTENSIONS, List.of("alldbs", "~db=1", ">db=1"));
  }

  @Test
  void aclRulesThatNameTheCommandAreRefused() {
    List<String> rules = List.of("+new.incr", "-NEW.INCR", "+new.incr|k", "(~* +new.incr)");
    for (String rule : rules) {
      assertEquals("-" + REFUSAL + "\r\n", run("ACL", "SETUSER", "u", rule));
    }
    assertEquals(List.of(), shard.commit());
    assertEquals("+OK\r\n", run("ACL", "SETUSER", "u", "+@string", "~+new.incr", "+incr"));
    raiseVersion();
    for (String rule : rules) {
      assertEquals("+OK\r\n", run("ACL", "SETUSER", "u", rule));
    }
  }

  @Test
  void replayIgnoresTheVersion() {
    raiseVersion();
    run("NEW.INCR", "k");
    shard.commit();
    Keyspaces replica = shard.replayed();
    assertEquals(FeatureVersion.INITIAL, replica.features().current());
    assertNotNull(replica.database(0).find(new byte[] {'k'}));
  }

  private void raiseVersion() {
    shard.keyspaces().features().set(FeatureVersion.EXTENSIONS);
  }

  private String run(String... words) {
    return shard.run(Args.of(words));
  }
}
