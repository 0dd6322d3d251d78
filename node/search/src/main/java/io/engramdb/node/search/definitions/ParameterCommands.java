package io.engramdb.node.search.definitions;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.CHANGES_CATALOG;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.search.definitions.DefinitionCommands.ANYWHERE;
import static io.engramdb.node.search.definitions.DefinitionCommands.SINCE;
import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CatalogChange;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.GlobPattern;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.command.VersionRefusal;
import io.engramdb.node.config.ClusterParameters;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.search.model.SearchErrors;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** FT.CONFIG, which knows the {@link SearchParameters} and some limits by RediSearch's names. */
public final class ParameterCommands implements CommandFamily {
  private static final Map<String, String> DIRECTIVES =
      Map.of(
          "TIMEOUT", SearchParameters.TIMEOUT,
          "DEFAULT_DIALECT", SearchParameters.DEFAULT_DIALECT,
          "MINPREFIX", SearchParameters.MIN_PREFIX,
          "MAXEXPANSIONS", SearchParameters.MAX_EXPANSIONS,
          "MAXPREFIXEXPANSIONS", SearchParameters.MAX_EXPANSIONS,
          "MAXSEARCHRESULTS", SearchParameters.MAX_RESULTS,
          "BM25STD_TANH_FACTOR", SearchParameters.TANH_FACTOR);

  private static final Map<String, String> FIXED =
      Map.of(
          "DEFAULT_SCORER", "BM25STD",
          "MINSTEMLEN", "4",
          "ON_TIMEOUT", "fail");

  private static final Restriction AS_ITS_DIRECTIVE =
      (management, args) -> {
        String directive =
            args.count() < 4 ? null : DIRECTIVES.get(args.briefToZero(2).toUpperCase(Locale.ROOT));
        return directive == null
            ? null
            : management.refuseParameter(directive, args.briefToZero(3));
      };

  private final Configuration configuration;

  public ParameterCommands(Configuration configuration) {
    this.configuration = configuration;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SEARCH, FeatureVersion.EXTENSIONS);
    table.within(table.container("ft.config", SINCE, -2).add(ANYWHERE));
    table.other("get", SINCE, 3, this::get).add(ANYWHERE);
    table
        .other("set", SINCE, 4, this::set)
        .flags(ADMIN, NOSCRIPT, CHANGES_CATALOG)
        .add(ANYWHERE, AS_ITS_DIRECTIVE);
    table.topLevel();
  }

  private void get(ExecutionContext context, Args args, ReplyWriter reply) {
    Map<String, String> values = new TreeMap<>(FIXED);
    DIRECTIVES.forEach((name, directive) -> values.put(name, configuration.text(directive)));
    GlobPattern pattern = new GlobPattern(args.copy(2), true);
    values.keySet().removeIf(name -> !pattern.matches(Bytes.utf8(name).array()));
    boolean pairs = reply.protocol() == 2;
    if (pairs) {
      reply.array(values.size());
    } else {
      reply.map(values.size());
    }
    values.forEach(
        (name, value) -> {
          if (pairs) {
            reply.array(2);
          }
          reply.simple(name);
          reply.bulk(value);
        });
  }

  private void set(ExecutionContext context, Args args, ReplyWriter reply) {
    String name = args.briefToZero(2).toUpperCase(Locale.ROOT);
    String value = args.briefToZero(3);
    String directive = DIRECTIVES.get(name);
    if (directive == null) {
      if (!value.equalsIgnoreCase(FIXED.get(name))) {
        throw SearchErrors.of(
            FIXED.containsKey(name) ? "Not modifiable at runtime" : "Invalid option");
      }
      reply.ok();
      return;
    }
    VersionRefusal.require(
        name,
        requireNonNull(configuration.table().find(directive)).requiredVersion(value),
        context.keyspaces().features().current());
    try {
      ClusterParameters.apply(configuration, directive, value);
    } catch (ConfigException refused) {
      throw SearchErrors.of("Invalid value for " + name + ": " + refused.getMessage());
    }
    if (context.usesCatalog()) {
      Map<String, String> values = Map.of(directive, configuration.text(directive));
      context.changeCatalog(new CatalogChange.SetParameters("ft.config|set", values), reply);
    } else {
      reply.ok();
    }
  }
}
