package io.engramdb.node.shard;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.TransactionState;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Requests the memory that follows from the size of a request, before its handler runs: new data,
 * effects, and copies of arguments. Handlers request what depends on the stored data themselves.
 */
final class RequestCosts {
  /** The table node, key header or temporary object that an argument may become. */
  private static final int WORD_BYTES = 32;

  /** A watched key or a subscription in the tables of the client and of the shard. */
  private static final int REGISTRATION_BYTES = ConnectedClient.NAME_BYTES;

  /** A queue of this size is never refused. */
  private static final int SMALL_QUEUE_BYTES = 256 << 10;

  /** A large queue or batch reads the ledger once per this much growth. */
  private static final int CHECK_BYTES = 64 << 10;

  /** Buffers that idle connections keep, for which waiting is pointless. */
  private static final int IDLE_BYTES = 1 << 20;

  /** The effects of one atomic batch must fit into one array on a replica. */
  private static final long MAX_BATCH_BYTES = 1536L << 20;

  /** Commands that add data although Redis accepts them above {@code maxmemory}. */
  private static final Set<String> ALSO_GROW =
      Set.of(
          "rename",
          "renamenx",
          "smove",
          "xreadgroup",
          "xclaim",
          "xautoclaim",
          "xnack",
          "hexpire",
          "hpexpire",
          "hexpireat",
          "hpexpireat",
          "hgetex",
          "script|load");

  /**
   * How a command multiplies its arguments.
   *
   * @param grows whether they become data
   * @param copies how often they are copied besides that, for example into the effect
   * @param wordBytes the overhead of each argument
   */
  private record Profile(boolean grows, int copies, int wordBytes) {}

  private final CommandMemory memory;
  private long joinCheckedBytes;

  /** By command number, filled at first use. */
  private @Nullable Profile[] profiles = {};

  RequestCosts(CommandMemory memory) {
    this.memory = memory;
  }

  /** For one command that is about to execute. */
  void require(CommandSpec spec, Args args) {
    require(spec, args, 0);
  }

  /** For a committed effect, which is not recorded again. */
  void requireToReplay(CommandSpec spec, Args args) {
    require(spec, args, 1);
  }

  private void require(CommandSpec spec, Args args, int copiesSaved) {
    Profile profile = profile(spec);
    long content = contentBytes(args);
    long growth = profile.grows ? content : 0;
    long overhead = (long) profile.wordBytes * args.count();
    if (profile.grows) {
      memory.keep(growth + overhead);
    }
    memory.require(growth + overhead + (profile.copies - copiesSaved) * content);
  }

  /** For all queued writes together, so that a transaction is refused before its first change. */
  void require(TransactionState transaction) {
    long growth = 0;
    long effects = 0;
    for (TransactionState.Queued queued : transaction.queue()) {
      if (queued.spec().isWrite()) {
        long content = contentBytes(queued.args());
        effects += content;
        growth += profile(queued.spec()).grows ? content + WORD_BYTES : 0;
      }
    }
    if (effects > MAX_BATCH_BYTES) {
      throw MemoryBudget.Exceeded.permanently();
    }
    if (growth > 0) {
      memory.keep(growth);
    }
    memory.require(growth + effects);
  }

  /**
   * For the effects of a script so far. A replica holds them twice while it joins their parts, and
   * the primary has no request of that size to stand for the second copy.
   */
  void requireToJoin(long effectBytes) {
    if (effectBytes > MAX_BATCH_BYTES) {
      throw MemoryBudget.Exceeded.permanently();
    }
    if (effectBytes > CommitPipeline.PART_BYTES
        && Math.abs(effectBytes - joinCheckedBytes) > CHECK_BYTES) {
      memory.require(effectBytes);
      joinCheckedBytes = effectBytes;
    }
  }

  /** Whether a transaction's queue has room for another request. */
  boolean admitsQueued(TransactionState transaction, Args args) {
    long bytes = TransactionState.heapBytesOf(args);
    long total = transaction.heapBytes() + bytes;
    MemoryBudget budget = memory.budget();
    return total <= SMALL_QUEUE_BYTES
        || total / CHECK_BYTES == transaction.heapBytes() / CHECK_BYTES
        || (total <= budget.requestLimitBytes() && bytes <= budget.availableBytes());
  }

  /** Whether other work holds enough memory, for the time being, to cover what a request lacks. */
  boolean waitingHelps(Args args, long missingBytes) {
    return memory.budget().transientBytes() - HeapCost.ofArray(args.sizeBytes()) - IDLE_BYTES
        >= missingBytes;
  }

  private static long contentBytes(Args args) {
    long bytes = 0;
    for (int i = 1; i < args.count(); i++) {
      bytes += HeapCost.ofArray(args.length(i));
    }
    return bytes;
  }

  private Profile profile(CommandSpec spec) {
    if (spec.number() >= profiles.length) {
      profiles = Arrays.copyOf(profiles, spec.number() + 1);
    }
    Profile profile = profiles[spec.number()];
    if (profile == null) {
      profile = classify(spec);
      profiles[spec.number()] = profile;
    }
    return profile;
  }

  private static Profile classify(CommandSpec spec) {
    boolean grows = spec.isDenyOom() || ALSO_GROW.contains(spec.fullName());
    if (spec.has(CommandFlag.BLOCKING) && spec.usesData()) {
      // A client that waits keeps its request, and is registered under each key.
      return new Profile(grows, 2, REGISTRATION_BYTES / 2);
    }
    return switch (spec.fullName()) {
      case "lpush", "rpush", "lpushx", "rpushx", "pfadd" -> new Profile(true, 1, 0);
      // These build their element in steps.
      case "lset", "linsert", "xadd", "geoadd" -> new Profile(true, 2, WORD_BYTES);
      // The message, its copy for other nodes, and the pages for subscribers.
      case "publish", "spublish" -> new Profile(false, 3, WORD_BYTES);
      case "watch", "subscribe", "psubscribe", "ssubscribe" ->
          new Profile(false, 2, REGISTRATION_BYTES);
      case "acl|setuser" -> new Profile(false, 8, REGISTRATION_BYTES);
      case "ping", "echo", "auth", "cluster|keyslot", "client|list", "script|load" ->
          new Profile(grows, 1, WORD_BYTES);
      case "client|setname", "client|setinfo", "client|tracking", "script|exists" ->
          new Profile(false, 2, WORD_BYTES);
      // Commands without data parse their arguments as text.
      default -> new Profile(grows, spec.usesData() ? 1 : 4, WORD_BYTES);
    };
  }
}
