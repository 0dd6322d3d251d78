package io.engramdb.node.region;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.RegionRule;
import io.engramdb.node.commands.AllCommands;
import io.engramdb.node.commands.SortedSetSweep;
import io.engramdb.node.engine.value.ValueLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A command that an operation other than a PUT may contain: one whose row has a {@link RegionRule}.
 * A region accepts no other command from a peer.
 */
public final class OperationCommand {
  private static final List<String> OPTIONS = List.of("NX", "XX", "GT", "LT", "CH", "INCR");
  private static final int MAX_NAME_BYTES = 32;

  /** The commands on data, for tools and snapshot loads, which have no shard. */
  public static final CommandTable TABLE = dataTable();

  private static final Map<Bytes, OperationCommand> BY_NAME = fromTable();

  public static final OperationCommand PEXPIREAT = named("pexpireat");
  public static final OperationCommand LREM = named("lrem");

  /** As {@code TOUCH key frequency}; see {@link Operation#isAccessHint}. */
  public static final OperationCommand TOUCH = named("touch");

  /** See {@link Operation#isGroupUpdate}. */
  public static final OperationCommand XGROUP = named("xgroup");

  private final CommandSpec spec;
  private final RegionRule rule;

  private OperationCommand(CommandSpec spec, RegionRule rule) {
    this.spec = spec;
    this.rule = rule;
  }

  private static CommandTable dataTable() {
    CommandTable.Builder table = new CommandTable.Builder();
    AllCommands.dataFamilies(new ValueLimits()).forEach(table::include);
    return table.build();
  }

  private static Map<Bytes, OperationCommand> fromTable() {
    Map<Bytes, OperationCommand> commands = new HashMap<>();
    for (CommandSpec spec : TABLE.all()) {
      RegionRule rule = spec.regionRule();
      if (rule != null) {
        commands.put(Bytes.wrap(spec.nameBytes()), new OperationCommand(spec, rule));
      }
    }
    return commands;
  }

  private static OperationCommand named(String name) {
    return require(name.getBytes(US_ASCII), 0, name.length());
  }

  public static List<OperationCommand> all() {
    return List.copyOf(BY_NAME.values());
  }

  /** The command with this name, in any case, or null. */
  public static @Nullable OperationCommand find(byte[] array, int offset, int length) {
    byte[] name = Arrays.copyOfRange(array, offset, offset + Math.min(length, MAX_NAME_BYTES));
    for (int i = 0; i < name.length; i++) {
      name[i] = (byte) (name[i] >= 'A' && name[i] <= 'Z' ? name[i] + ('a' - 'A') : name[i]);
    }
    return BY_NAME.get(Bytes.wrap(name));
  }

  static OperationCommand require(byte[] array, int offset, int length) {
    OperationCommand command = find(array, offset, length);
    if (command == null) {
      String name = new String(array, offset, Math.min(length, MAX_NAME_BYTES), US_ASCII);
      throw new IllegalArgumentException(
          "'" + name.replaceAll("[^!-~]", "?") + "' is not accepted from a region");
    }
    return command;
  }

  /** The name in lower case. Must not be changed. */
  public byte[] nameBytes() {
    return spec.nameBytes();
  }

  public RegionRule rule() {
    return rule;
  }

  /** The type of value whose members it names. */
  public CommandGroup group() {
    return spec.group() == CommandGroup.GEO ? CommandGroup.SORTED_SET : spec.group();
  }

  /** Whether the request gives its key a deadline that has passed, which removes all members. */
  public boolean hasPastDeadline(Args request, long nowMs) {
    return switch (rule.update()) {
      case EXPIRES_IN_SECONDS, EXPIRES_IN_MS -> request.longOr(2, 0) <= 0;
      case EXPIRES_AT_SECONDS -> request.longOr(2, 0) <= nowMs / 1000;
      case EXPIRES_AT_MS -> request.longOr(2, 0) <= nowMs;
      default -> false;
    };
  }

  /** Whether it changes a part of a JSON document. */
  public boolean editsPath() {
    return switch (rule.update()) {
      case SETS_PATH, MERGES_PATH, DELETES_PATH, CLEARS_PATH, ADJUSTS_PATH -> true;
      default -> false;
    };
  }

  /** See {@link Operation#isSweep}. */
  public boolean isSweep() {
    return switch (rule.members()) {
      case RANK_RANGE, SCORE_RANGE, LEX_RANGE -> true;
      default -> false;
    };
  }

  /** The range of a sweep. Null for a malformed request, and for other commands. */
  public @Nullable SortedSetSweep sweep(Args request) {
    return switch (rule.members()) {
      case RANK_RANGE -> SortedSetSweep.ofRanks(request);
      case SCORE_RANGE -> SortedSetSweep.ofScores(request);
      case LEX_RANGE -> SortedSetSweep.ofBytes(request);
      default -> null;
    };
  }

  /** The index of the key in a request. */
  public int keyWord() {
    return spec.isContainer() ? 2 : spec.keys().getFirst().begin();
  }

  /** As {@link Operation#members}, for a request that may be malformed. */
  public @Nullable List<byte[]> members(Args request, long nowMs) {
    return switch (rule.members()) {
      case WHOLE_VALUE -> null;
      case NONE -> hasPastDeadline(request, nowMs) ? null : List.of();
      case RANK_RANGE, SCORE_RANGE, LEX_RANGE -> List.of();
      case ALL -> words(request, 2, 1);
      case PAIRS -> words(request, 2, 2);
      case COUNTED -> words(request, 4, 1);
      case SCORED -> words(request, afterOptions(request) + 1, 2);
      case LOCATED -> words(request, afterOptions(request) + 2, 3);
    };
  }

  private static int afterOptions(Args request) {
    int word = 2;
    while (word < request.count() && isOption(request, word)) {
      word++;
    }
    return word;
  }

  private static boolean isOption(Args request, int word) {
    for (String option : OPTIONS) {
      if (request.is(word, option)) {
        return true;
      }
    }
    return false;
  }

  private static List<byte[]> words(Args request, int first, int step) {
    List<byte[]> words = new ArrayList<>(Math.max(0, request.count() - first) / step + 1);
    for (int word = first; word < request.count(); word += step) {
      words.add(request.copy(word));
    }
    return words;
  }
}
