package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How the endpoint treats a command. A command that is not named here is {@link #KEYED}. */
enum Policy {
  /** Goes to the shard of its keys, or without keys to the anchor. */
  KEYED(""),
  /** Any primary can answer. */
  ANYWHERE("ping echo time client|getname client|getredir client|trackinginfo"),
  SETTING(
      "auth hello select client|setname client|setinfo client|no-touch client|no-evict"
          + " client|consistency"),
  /** Needs a session on every shard from now on. CLIENT ID precedes a REDIRECT to this client. */
  LISTEN(
      "subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe monitor"
          + " client|tracking client|id"),
  REPLY_MODE("client|reply"),
  CACHING("client|caching"),
  RESET("reset"),
  QUIT("quit"),
  MULTI("multi"),
  EXEC("exec"),
  DISCARD("discard"),
  WATCH("watch"),
  UNWATCH("unwatch"),
  REPLICATE("sync psync"),
  /** Does not exist on a standalone server. */
  HIDDEN("sentinel"),
  /** Is split by slot. */
  MULTI_KEY("del unlink exists touch mget mset"),
  SCAN("scan"),
  /** Covers every slot exactly once. */
  ALL_SLOTS("keys dbsize randomkey flushall flushdb"),
  ALL_SHARDS(
      "script|load script|exists script|show script|flush script|kill function|load function|delete"
          + " function|flush function|restore function|kill function|stats client|unblock"
          + " client|pause client|unpause config|resetstat config|rewrite save bgsave bgrewriteaof"
          + " lastsave slowlog|get slowlog|len slowlog|reset acl|log latency|reset memory|purge"),
  /** Becomes {@link #ALL_SHARDS} or {@link #KEYED}, depending on the parameters. */
  CONFIGURE("config|set"),
  WAIT("wait waitaof"),
  INFO("info");

  private static final Map<String, Policy> BY_NAME = byName();
  private static final Set<String> UNFLAGGED_EFFECTS =
      Set.of("script|flush", "script|kill", "function|kill");

  /** Only the anchor has a session of every client. */
  private static final Set<String> NEED_ANCHOR = Set.of("client|list", "client|kill");

  private final String commands;

  Policy(String commands) {
    this.commands = commands;
  }

  private static Map<String, Policy> byName() {
    Map<String, Policy> policies = new HashMap<>();
    for (Policy policy : values()) {
      for (String name : policy.commands.split(" ", -1)) {
        policies.put(name, policy);
      }
    }
    return policies;
  }

  static Policy of(@Nullable CommandSpec spec, Args args) {
    if (spec == null) {
      return Control.matches(args) ? HIDDEN : ANYWHERE;
    }
    // Even a malformed EXEC ends the transaction.
    if (!spec.acceptsWords(args.count()) && !spec.isExec()) {
      return ANYWHERE;
    }
    CommandSpec container = spec.container();
    return BY_NAME.getOrDefault(
        spec.fullName(), container == null ? KEYED : BY_NAME.getOrDefault(container.name(), KEYED));
  }

  /** Whether a command may be sent again although it may have run. */
  static boolean isRepeatable(@Nullable CommandSpec spec) {
    if (spec == null || spec.has(CommandFlag.READONLY)) {
      return true;
    }
    return !(spec.isWrite()
        || spec.isLogged()
        || spec.has(CommandFlag.MAY_REPLICATE)
        || spec.has(CommandFlag.ADMIN)
        || UNFLAGGED_EFFECTS.contains(spec.fullName()));
  }

  boolean changesConnection() {
    return this == SETTING
        || this == LISTEN
        || this == REPLY_MODE
        || this == CACHING
        || this == RESET;
  }

  /**
   * Whether a request of this policy would give a partial result inside a transaction or script,
   * which runs on one of several shards.
   */
  boolean spansShards(CommandSpec spec, Args args) {
    return switch (this) {
      case SCAN, ALL_SLOTS, ALL_SHARDS, REPLICATE -> true;
      case INFO -> InfoPlan.namesKeyspace(args);
      case KEYED -> spec.container() != null && NEED_ANCHOR.contains(spec.fullName());
      default -> false;
    };
  }
}
