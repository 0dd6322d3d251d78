package io.engramdb.node.command;

import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Where the endpoint sends a command.
 *
 * @param merge how the replies are combined, if the policy makes several requests
 * @param clusterWide whether one shard's result is partial unless the endpoint routes the command,
 *     so that transactions and scripts refuse it
 * @param patternIndex finds the pattern that limits the keys which a request lists; 0 for none
 * @param showsKey whether {@code COMMAND INFO} shows a key that the command does not have
 */
@NullMarked
public record Routing(
    Policy policy,
    ReplyMerge merge,
    boolean clusterWide,
    ToIntFunction<Args> patternIndex,
    boolean showsKey)
    implements CommandTrait {

  /** The shard of the command's keys, which must share a slot. */
  public static final Routing BY_KEY = of(Policy.KEYED);

  /** One shard, the same for all clients. For keyless commands about a single node. */
  public static final Routing ANCHOR = of(Policy.ANCHOR);

  /** The nearest primary. For keyless commands that every primary answers alike. */
  public static final Routing ANY_NODE = of(Policy.ANYWHERE);

  /** The endpoint's ways to execute a command. */
  public enum Policy {
    KEYED,
    ANCHOR,
    ANYWHERE,
    /** Is split by slot. */
    MULTI_KEY,
    /** Covers every slot exactly once. */
    ALL_SLOTS,
    /** Runs on every shard that has slots. */
    ALL_SHARDS,
    /** Changes a setting of the connection. */
    SETTING,
    /** Needs a session on every shard from now on. CLIENT ID precedes a REDIRECT to this client. */
    LISTEN,
    /** Does not exist on a standalone server. */
    HIDDEN,
    /** Becomes {@link #ALL_SHARDS} or {@link #ANCHOR}, depending on the parameters. */
    CONFIGURE,
    // The endpoint implements its own part of each of these commands.
    REPLY_MODE,
    CACHING,
    RESET,
    QUIT,
    MULTI,
    EXEC,
    DISCARD,
    WATCH,
    UNWATCH,
    REPLICATE,
    SCAN,
    WAIT,
    INFO;

    /** Whether the endpoint must learn the connection's new state from the primary. */
    public boolean changesConnection() {
      return this == SETTING
          || this == LISTEN
          || this == REPLY_MODE
          || this == CACHING
          || this == RESET;
    }

    /** Whether the request goes unchanged to the shard of its keys, or else to the anchor. */
    public boolean isDirect() {
      return this == KEYED || this == ANCHOR;
    }
  }

  /** For a policy that sends one request, or that merges replies in its own way. */
  public static Routing of(Policy policy) {
    return of(policy, ReplyMerge.FIRST);
  }

  /** For a policy that sends several requests. */
  public static Routing of(Policy policy, ReplyMerge merge) {
    boolean clusterWide =
        switch (policy) {
          case SCAN, ALL_SLOTS, ALL_SHARDS, REPLICATE -> true;
          default -> false;
        };
    return new Routing(policy, merge, clusterWide, _ -> 0, /* showsKey= */ false);
  }

  /**
   * One request for each slot of the keys. The command needs a single range of keys that is counted
   * from the end of the request. Each part gets its keys with their arguments, and all arguments
   * before and after the range.
   */
  public static Routing bySlot(ReplyMerge merge) {
    return of(Policy.MULTI_KEY, merge);
  }

  /** Every shard, repeated if slots move meanwhile. For keyless commands about all keys. */
  public static Routing allSlots(ReplyMerge merge) {
    return of(Policy.ALL_SLOTS, merge);
  }

  /** Every shard. For keyless commands about state that each shard has. */
  public static Routing allShards(ReplyMerge merge) {
    return of(Policy.ALL_SHARDS, merge);
  }

  /** The same routing for a command whose one node answers for the whole cluster. */
  public Routing forWholeCluster() {
    return new Routing(policy, merge, true, patternIndex, showsKey);
  }

  /**
   * The same routing for a keyless command that any node answers, but that a cluster client sends
   * only if it finds a key. {@code COMMAND INFO} offers it the first argument, as {@code not_key}.
   */
  public Routing showingKey() {
    return new Routing(policy, merge, clusterWide, patternIndex, /* showsKey= */ true);
  }

  /** The same routing for a command that one shard can answer if its pattern fixes the slot. */
  public Routing matching(ToIntFunction<Args> pattern) {
    return new Routing(policy, merge, clusterWide, pattern, showsKey);
  }
}
