package io.engramdb.node.command;

import io.engramdb.node.base.FeatureVersion;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The columns of the command table that an endpoint needs. An endpoint outside the cluster gets
 * them from a node, so that it also routes the commands of later releases.
 *
 * @param fullName a subcommand's row follows that of its container
 * @param mayUseUnnamedKeys whether some requests depend on keys that they do not name
 */
@NullMarked
public record RoutingRow(
    String fullName,
    int arity,
    Set<CommandFlag> flags,
    List<KeySpec> keys,
    CommandGroup group,
    boolean logged,
    Routing routing,
    DatabaseUse databaseUse,
    boolean mayUseUnnamedKeys) {

  public static RoutingRow of(CommandSpec spec) {
    return new RoutingRow(
        spec.fullName(),
        spec.arity(),
        spec.flags(),
        spec.keys(),
        spec.group(),
        spec.isLogged(),
        spec.routing(),
        spec.databaseUse(),
        spec.crossing().unnamedKeys() != null);
  }

  /** Returns a table that resolves requests, but cannot run them. */
  public static CommandTable table(List<RoutingRow> rows) {
    Map<String, CommandSpec> specs = new LinkedHashMap<>();
    for (RoutingRow row : rows) {
      int bar = row.fullName.indexOf('|');
      CommandSpec container = bar < 0 ? null : specs.get(row.fullName.substring(0, bar));
      CommandSpec spec = row.toSpec(specs.size(), row.fullName.substring(bar + 1), container);
      if (container != null) {
        container.subcommands.add(spec);
      }
      specs.put(row.fullName, spec);
    }
    return new CommandTable(List.copyOf(specs.values()), Map.of());
  }

  private CommandSpec toSpec(int number, String name, @Nullable CommandSpec container) {
    Crossing crossing = mayUseUnnamedKeys ? Crossing.withUnnamedKeysIf(_ -> true) : Crossing.GATHER;
    Traits traits = Traits.of(Traits.KEYLESS, routing, databaseUse, crossing);
    return new CommandSpec(
        number,
        name,
        container,
        "",
        arity,
        flags,
        keys,
        group,
        /* groupCategory= */ false,
        Set.of(),
        Replication.NONE,
        logged,
        _ -> DeclaredEffect.UNKNOWN,
        RowTraits.of(name, FeatureVersion.INITIAL, traits),
        (_, _, _) -> {
          throw new IllegalStateException("an endpoint runs " + fullName);
        });
  }
}
