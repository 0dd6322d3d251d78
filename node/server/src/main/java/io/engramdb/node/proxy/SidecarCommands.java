package io.engramdb.node.proxy;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.DatabaseUse;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.ReplyMerge;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.RoutingRow;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A node's commands and parameter names, as far as an endpoint routes by them. */
@NullMarked
final class SidecarCommands {
  /** Before the first node has answered. */
  static final SidecarCommands NONE =
      new SidecarCommands(encode(RoutingRow.table(List.of()), Map.of()));

  /** The size of the encoding, which grows from release to release. */
  final int sizeBytes;

  private final CommandTable table;

  /** The commands' own names, by the digests of the names that {@code rename-command} gave them. */
  private final Map<String, String> renamed = new HashMap<>();

  /** Whether a parameter must be set on each primary. Those that identify a node are missing. */
  private final Map<String, Boolean> parameters = new HashMap<>();

  SidecarCommands(byte[] payload) {
    sizeBytes = payload.length;
    Args parts = Words.unpack(payload);
    List<RoutingRow> rows = new ArrayList<>();
    for (Args words : Words.unpackLists(parts.copy(0))) {
      rows.add(decodeRow(words));
    }
    table = RoutingRow.table(rows);
    Words.unpackLists(parts.copy(1)).forEach(pair -> renamed.put(pair.text(0), pair.text(1)));
    Words.unpackLists(parts.copy(2))
        .forEach(pair -> parameters.put(pair.text(0), Words.flag(pair, 1)));
  }

  @Nullable CommandSpec resolve(Args args) {
    return renamed.isEmpty() ? table.resolve(args) : resolveRenamed(args);
  }

  private @Nullable CommandSpec resolveRenamed(Args args) {
    CommandSpec byOwnName = table.find(args.array(), args.offset(0), args.length(0));
    if (byOwnName != null && !renamed.containsValue(byOwnName.name())) {
      return table.resolve(args);
    }
    String name = renamed.get(Sha256.hex(args.text(0).toLowerCase(Locale.ROOT)));
    if (name == null) {
      return null;
    }
    return table.resolve(args.count() == 1 ? Args.of(name) : Args.of(name, args.briefToZero(1)));
  }

  /** Whether a CONFIG SET must run on every primary. */
  boolean configuresAllShards(Args request) {
    boolean neededEverywhere = false;
    for (int i = 2; i < request.count(); i += 2) {
      Boolean perNode = parameters.get(request.briefToZero(i).toLowerCase(Locale.ROOT));
      if (perNode == null) {
        return false;
      }
      neededEverywhere |= perNode;
    }
    return neededEverywhere;
  }

  /** A new name may be a secret, so only its digest is sent. */
  static byte[] encode(CommandTable table, Map<String, Boolean> parameters) {
    List<byte[]> newNames = new ArrayList<>();
    for (CommandSpec spec : table.topLevel()) {
      String called = table.calledName(spec);
      if (!called.equals(spec.name())) {
        newNames.add(Words.packTexts(Stream.of(Sha256.hex(called), spec.name())));
      }
    }
    List<byte[]> names = new ArrayList<>();
    parameters.forEach(
        (name, perNode) -> names.add(Words.pack(List.of(Words.of(name), Words.of(perNode)))));
    List<byte[]> rows = table.all().stream().map(spec -> encodeRow(RoutingRow.of(spec))).toList();
    return Words.pack(List.of(Words.pack(rows), Words.pack(newNames), Words.pack(names)));
  }

  private static byte[] encodeRow(RoutingRow row) {
    return Words.pack(
        List.of(
            Words.of(row.fullName()),
            Words.of(row.arity()),
            Words.packTexts(row.flags().stream().map(Enum::name)),
            Words.pack(row.keys().stream().map(SidecarCommands::encodeKeys).toList()),
            Words.of(row.group().name()),
            Words.of(row.logged()),
            Words.of(row.routing().policy().name()),
            Words.of(row.routing().merge().name()),
            Words.of(row.routing().clusterWide()),
            Words.of(row.databaseUse().name()),
            Words.of(row.mayUseUnnamedKeys())));
  }

  /** A command whose routing this release does not know is hidden, and never sent. */
  private static RoutingRow decodeRow(Args words) {
    Optional<Routing.Policy> policy = constant(Routing.Policy.class, words.text(6));
    Optional<ReplyMerge> merge = constant(ReplyMerge.class, words.text(7));
    Optional<DatabaseUse> databaseUse = constant(DatabaseUse.class, words.text(9));
    Routing routing =
        policy.isPresent() && merge.isPresent() && databaseUse.isPresent()
            ? new Routing(
                policy.get(), merge.get(), Words.flag(words, 8), _ -> 0, /* showsKey= */ false)
            : Routing.of(Routing.Policy.HIDDEN);
    return new RoutingRow(
        words.text(0),
        (int) words.longAt(1),
        constants(CommandFlag.class, words.copy(2)),
        Words.unpackLists(words.copy(3)).stream().map(SidecarCommands::decodeKeys).toList(),
        constant(CommandGroup.class, words.text(4)).orElse(CommandGroup.GENERIC),
        Words.flag(words, 5),
        routing,
        databaseUse.orElse(DatabaseUse.SELECTED),
        Words.flag(words, 10));
  }

  private static byte[] encodeKeys(KeySpec keys) {
    KeySpec.Choice choice = keys.choice();
    return Words.pack(
        List.of(
            Words.of(Objects.requireNonNullElse(keys.keyword(), "")),
            Words.of(keys.begin()),
            Words.of(keys.last()),
            Words.of(keys.step()),
            Words.of(keys.limit()),
            Words.of(keys.keyCountPlace()),
            Words.of(keys.firstKeyPlace()),
            Words.packTexts(keys.flags().stream().map(Enum::name)),
            encodeOptions(keys.optionArguments()),
            choice == null
                ? new byte[0]
                : Words.pack(
                    List.of(
                        Words.of(choice.singlePlace()),
                        Words.of(choice.keyword()),
                        Words.of(choice.optionsFrom()),
                        encodeOptions(choice.optionArguments())))));
  }

  private static KeySpec decodeKeys(Args words) {
    Args choice = Words.unpack(words.copy(9));
    return new KeySpec(
        words.length(0) == 0 ? null : words.text(0),
        (int) words.longAt(1),
        (int) words.longAt(2),
        (int) words.longAt(3),
        (int) words.longAt(4),
        (int) words.longAt(5),
        (int) words.longAt(6),
        constants(KeyFlag.class, words.copy(7)),
        decodeOptions(words.copy(8)),
        choice.count() == 0
            ? null
            : new KeySpec.Choice(
                (int) choice.longAt(0),
                choice.text(1),
                (int) choice.longAt(2),
                decodeOptions(choice.copy(3))));
  }

  private static byte[] encodeOptions(Map<String, Integer> options) {
    return Words.packTexts(
        options.entrySet().stream()
            .flatMap(option -> Stream.of(option.getKey(), option.getValue().toString())));
  }

  private static Map<String, Integer> decodeOptions(byte[] payload) {
    Args words = Words.unpack(payload);
    Map<String, Integer> options = new HashMap<>();
    for (int i = 0; i < words.count(); i += 2) {
      options.put(words.text(i), (int) words.longAt(i + 1));
    }
    return Map.copyOf(options);
  }

  private static <E extends Enum<E>> Optional<E> constant(Class<E> type, String name) {
    return EnumSet.allOf(type).stream().filter(each -> each.name().equals(name)).findAny();
  }

  /** Skips the constants of later releases. */
  private static <E extends Enum<E>> Set<E> constants(Class<E> type, byte[] payload) {
    List<String> names = Words.unpackTexts(payload);
    Set<E> found = EnumSet.allOf(type);
    found.removeIf(each -> !names.contains(each.name()));
    return found;
  }
}
