package io.engramdb.node.search.suggest;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.DELETE;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.Replication.EFFECTS;
import static io.engramdb.node.command.Replication.VERBATIM;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.EventClass;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.command.RegionRule;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.search.model.Decimals;
import io.engramdb.node.search.model.SearchErrors;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@code FT.SUG*} commands. Scores are floats, so replay repeats their sums exactly. */
public final class SuggestionCommands implements CommandFamily {
  private static final String SINCE = "1.0.0";
  private static final int DEFAULT_LIMIT = 5;

  /** The work of a fuzzy lookup grows with the square of this. RediSearch allows 100. */
  private static final int MAX_FUZZY_BYTES = 1024;

  /** RDB readers refuse values above 512 MB. */
  private static final long MAX_VALUE_BYTES = 500L << 20;

  /** A text is copied, folded and logged. */
  private static final MemoryCost FOLDED = MemoryCost.PARSED;

  /** A prefix is also converted to UTF-16, as is an entry of its length. */
  private static final MemoryCost COMPARED = new MemoryCost(false, 10, MemoryCost.WORD_BYTES);

  @Override
  public void register(CommandTable.Builder table) {
    List<KeySpec> read = List.of(KeySpec.key(1).with(RO, ACCESS));
    List<KeySpec> updated = List.of(KeySpec.key(1).with(RW, UPDATE));
    List<KeySpec> reduced = List.of(KeySpec.key(1).with(RW, DELETE));
    RegionRule reported = RegionRule.reported(RegionRule.Update.ADJUSTS);
    RegionRule merged = RegionRule.sent(RegionRule.Update.ADJUSTS);
    table.group(CommandGroup.SEARCH, SuggestionValue.TYPE.requiredVersion());
    table
        .write("ft.sugadd", SINCE, -4, updated, EFFECTS, SuggestionCommands::add)
        .flags(DENYOOM)
        .add(Traits.STORES, FOLDED.growing(), events("ft.sugadd"), reported);
    table
        .write("ft.sugdel", SINCE, 3, reduced, VERBATIM, SuggestionCommands::delete)
        .add(Traits.CHANGES, FOLDED, events("ft.sugdel"), merged);
    table.read("ft.sugget", SINCE, -3, read, SuggestionCommands::get).add(Traits.READS, COMPARED);
    table.read("ft.suglen", SINCE, 2, read, SuggestionCommands::length).add(Traits.READS);
  }

  private static KeyEvents events(String name) {
    return KeyEvents.events(EventClass.MODULE, name);
  }

  private static SuggestionValue asSuggestions(Value value) {
    if (value instanceof SuggestionValue suggestions) {
      return suggestions;
    }
    throw CommandError.WRONG_TYPE;
  }

  private static @Nullable SuggestionValue read(ExecutionContext context, Args args) {
    Entry key = context.db().read(args.array(), args.offset(1), args.length(1));
    return key == null ? null : asSuggestions(key.valueToRead());
  }

  private static CommandError unrecognized(Args args, int word) {
    return new CommandError("Unrecognized", "argument: " + args.briefToZero(word));
  }

  /** {@code FT.SUGADD key text score [INCR] [PAYLOAD payload]}. */
  private static void add(ExecutionContext context, Args args, ReplyWriter reply) {
    boolean increments = false;
    byte[] payload = null;
    for (int word = 4; word < args.count(); word++) {
      if (args.is(word, "INCR")) {
        increments = true;
      } else if (args.is(word, "PAYLOAD") && word + 1 < args.count()) {
        payload = args.copy(++word);
      } else {
        throw unrecognized(args, word);
      }
    }
    int from = args.offset(3);
    float score = (float) Decimals.parse(args.array(), from, from + args.length(3));
    if (Float.isNaN(score)) {
      throw CommandError.err("invalid score");
    }
    Entry key = context.db().find(args.array(), args.offset(1), args.length(1));
    SuggestionValue value = key == null ? new SuggestionValue() : asSuggestions(key.value());
    // RediSearch ignores these two.
    if (score != 0 && args.length(2) > 0) {
      Suggestion entry =
          new Suggestion(args.copy(2), score, requireNonNullElse(payload, Suggestion.NO_PAYLOAD));
      Suggestion old = value.find(entry);
      Args effect = args;
      if (payload == null && old != null && old.payload.length > 0 && keepsPayloads(context)) {
        entry = old.withScore(score);
        effect = withPayload(context, args, old.payload);
      }
      if (increments && old != null) {
        entry = incremented(entry, old.score);
      }
      requireRoom(context, value, entry.heapBytes() - (old == null ? 0 : old.heapBytes()));
      if (context.operations() instanceof OperationRecorder operations) {
        operations.report(effect);
      }
      if (key != null) {
        context.db().edit(key);
      }
      value.put(entry, old);
      if (key == null) {
        context.db().add(args.array(), args.offset(1), args.length(1), value);
      }
      context.effects().request(context.client().database, effect);
    }
    reply.integer(value.count());
  }

  /**
   * In a log or from another region, a request without PAYLOAD removes the payload, as it does in
   * release 0.4. The effect therefore names one that stays.
   */
  private static boolean keepsPayloads(ExecutionContext context) {
    return !context.replaying() && context.keyspaces().features().current().supportsRedis8Forms();
  }

  private static Args withPayload(ExecutionContext context, Args args, byte[] payload) {
    context.memory().reserve(FOLDED.copies() * (args.sizeBytes() + payload.length));
    byte[][] words = new byte[args.count() + 2][];
    for (int word = 0; word < args.count(); word++) {
      words[word] = args.copy(word);
    }
    words[args.count()] = Bytes.utf8("PAYLOAD").array();
    words[args.count() + 1] = payload;
    return Args.of(words);
  }

  private static Suggestion incremented(Suggestion entry, float increment) {
    if (Float.isNaN(entry.score + increment)) {
      throw CommandError.err("resulting score is not a number (NaN)");
    }
    return entry.withScore(entry.score + increment);
  }

  /** A slot move sends the whole value as one RESTORE. */
  private static void requireRoom(ExecutionContext context, SuggestionValue value, long growth) {
    long limit = Math.min(MAX_VALUE_BYTES, context.memory().budget().valueLimitBytes());
    if (growth > 0 && !context.replaying() && value.sizeBytes() + growth > limit) {
      throw MemoryBudget.Exceeded.permanently();
    }
  }

  /** {@code FT.SUGDEL key text}. */
  private static void delete(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry key = context.db().find(args.array(), args.offset(1), args.length(1));
    if (key == null) {
      reply.integer(0);
      return;
    }
    SuggestionValue value = asSuggestions(key.value());
    Suggestion entry = value.find(Suggestion.named(args.copy(2)));
    if (entry != null && value.count() == 1) {
      context.db().remove(key);
    } else if (entry != null) {
      context.db().edit(key);
      value.remove(entry);
    }
    reply.integer(entry == null ? 0 : 1);
  }

  /** {@code FT.SUGLEN key}. */
  private static void length(ExecutionContext context, Args args, ReplyWriter reply) {
    SuggestionValue value = read(context, args);
    reply.integer(value == null ? 0 : value.count());
  }

  /** {@code FT.SUGGET key prefix [FUZZY] [WITHSCORES] [WITHPAYLOADS] [MAX n]}. */
  private static void get(ExecutionContext context, Args args, ReplyWriter reply) {
    boolean fuzzy = false;
    boolean withScores = false;
    boolean withPayloads = false;
    long limit = DEFAULT_LIMIT;
    for (int word = 3; word < args.count(); word++) {
      if (args.is(word, "FUZZY")) {
        fuzzy = true;
      } else if (args.is(word, "WITHSCORES")) {
        withScores = true;
      } else if (args.is(word, "WITHPAYLOADS")) {
        withPayloads = true;
      } else if (args.is(word, "MAX")) {
        limit = ++word < args.count() ? args.longOr(word, -1) : -1;
      } else {
        throw unrecognized(args, word);
      }
    }
    if (limit < 0) {
      throw SearchErrors.of("ERR MAX needs an integer that is not negative");
    }
    if (fuzzy && args.length(2) > MAX_FUZZY_BYTES) {
      throw SearchErrors.of("ERR A FUZZY prefix may not exceed " + MAX_FUZZY_BYTES + " bytes");
    }
    Collection<Completion.Candidate> found =
        complete(context, args, Math.clamp(limit, 0, Integer.MAX_VALUE), fuzzy);
    reply.array(found.size() * (1 + (withScores ? 1 : 0) + (withPayloads ? 1 : 0)));
    for (Completion.Candidate each : found) {
      Suggestion entry = each.subtree().first();
      reply.bulk(entry.text);
      if (withScores) {
        reply.real(each.rank());
      }
      if (withPayloads && entry.payload.length == 0) {
        reply.nil();
      } else if (withPayloads) {
        reply.bulk(entry.payload);
      }
    }
  }

  private static Collection<Completion.Candidate> complete(
      ExecutionContext context, Args args, int limit, boolean fuzzy) {
    SuggestionValue value = read(context, args);
    Node root = value == null ? null : value.root();
    if (root == null || limit == 0) {
      return List.of();
    }
    Completion completion =
        new Completion(root, Suggestion.named(args.copy(2)), limit, context.memory()::reserve);
    if (fuzzy) {
      completion.includeOneEdit();
    }
    return completion.result();
  }
}
