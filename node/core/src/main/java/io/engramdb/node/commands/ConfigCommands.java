package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.CHANGES_CATALOG;
import static io.engramdb.node.command.CommandFlag.LOADING;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.SETS_PARAMETERS;
import static io.engramdb.node.command.CommandFlag.STALE;
import static io.engramdb.node.command.ReplyMerge.FIRST;
import static io.engramdb.node.command.Traits.KEYLESS;
import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CatalogChange;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.GlobPattern;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.command.Secrets;
import io.engramdb.node.command.VersionRefusal;
import io.engramdb.node.config.ClusterParameters;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigFile;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.Configuration.Assignment;
import io.engramdb.node.config.Configuration.RefusedChange;
import io.engramdb.node.config.ManagerLocks;
import io.engramdb.node.config.Parameter;
import io.engramdb.node.security.UserRegistry;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * CONFIG. Upstream behaviour: Redis 7.2 {@code config.c}.
 *
 * <p>Differences: REWRITE stores only what CONFIG SET has changed, so that secrets from the
 * environment stay out of the file; directives that would promise what this server does not do are
 * refused with the reason, and those that ask for less durability than there is change nothing.
 */
public final class ConfigCommands implements CommandFamily {

  private static final List<String> HELP =
      List.of(
          "GET <pattern> [<pattern> ...]",
          "    The directives whose names match, with their values.",
          "SET <directive> <value> [<directive> <value> ...]",
          "    Changes directives, all of them or none.",
          "RESETSTAT",
          "    Sets the counters of INFO to zero.",
          "REWRITE",
          "    Writes changed directives into the configuration file.");

  /** Where files are written is not for everybody who may administer the server. */
  private static final Set<String> PROTECTED = Set.of("dir", "dbfilename");

  private static final Secrets PASSWORDS =
      Secrets.ofOptions(
          2,
          Stream.of(
                  "REQUIREPASS",
                  "MASTERAUTH",
                  "PRIMARYAUTH",
                  "IAM-ACCESS-KEYS",
                  "IAM-LOGIN-KEYS",
                  "TLS-KEY-FILE-PASS")
              .collect(Collectors.toMap(name -> name, _ -> 1)));

  private final ShardServices services;

  public ConfigCommands(ShardServices services) {
    this.services = services;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SERVER, FeatureVersion.INITIAL);
    table.within(table.container("config", "2.0.0", -2).add(ON_ANCHOR));
    table
        .other("get", "2.0.0", -3, this::get)
        .flags(ADMIN, NOSCRIPT, LOADING, STALE)
        .add(ON_ANCHOR, PASSWORDS, Restriction.NONE);
    table
        .other("set", "2.0.0", -4, this::set)
        .flags(ADMIN, NOSCRIPT, LOADING, STALE, CHANGES_CATALOG, SETS_PARAMETERS)
        .add(KEYLESS, Routing.of(Policy.CONFIGURE), PASSWORDS, Restriction.parameters(2));
    table
        .other("resetstat", "2.0.0", 2, this::resetStat)
        .flags(ADMIN, NOSCRIPT, LOADING, STALE)
        .add(KEYLESS, Routing.allShards(FIRST), Restriction.NONE);
    table
        .other("rewrite", "2.8.0", 2, this::rewrite)
        .flags(ADMIN, NOSCRIPT, LOADING, STALE)
        .add(KEYLESS, Routing.allShards(FIRST));
    table
        .other("help", "5.0.0", 2, (context, args, reply) -> HelpReply.write(reply, "CONFIG", HELP))
        .flags(LOADING, STALE)
        .add(ON_ANCHOR);
    table.topLevel();
  }

  /**
   * {@code CONFIG GET pattern …}
   *
   * <p>Reply: map of names and values. Cost: O(directives × patterns).
   */
  private void get(ExecutionContext context, Args args, ReplyWriter reply) {
    Configuration configuration = services.configuration();
    Set<String> names = new TreeSet<>();
    for (int i = 2; i < args.count(); i++) {
      GlobPattern pattern = new GlobPattern(args.copy(i), true);
      String asked = args.text(i).toLowerCase(Locale.ROOT);
      for (String name : configuration.table().names()) {
        Parameter parameter = configuration.table().find(name);
        boolean shown = parameter == null || !parameter.hidden() || name.equals(asked);
        if (shown && pattern.matches(name.getBytes(StandardCharsets.US_ASCII))) {
          names.add(name);
        }
      }
    }
    boolean restricted = context.client().isRestricted();
    reply.map(names.size());
    for (String name : names) {
      reply.bulk(name);
      Parameter parameter = Objects.requireNonNull(configuration.table().find(name));
      boolean hides = restricted && parameter.access() == Parameter.Access.SECRET;
      reply.bulk(hides ? "" : configuration.shown(name));
    }
  }

  /**
   * {@code CONFIG SET directive value …}
   *
   * <p>Reply: OK. Changes nothing if one of the values is refused. Cluster-wide parameters hold
   * here at once, so that the rest of a transaction sees them; the reply waits for the other nodes.
   */
  private void set(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() % 2 != 0) {
      throw CommandError.SYNTAX;
    }
    List<Assignment> assignments = new ArrayList<>();
    for (int i = 2; i < args.count(); i += 2) {
      Parameter parameter = services.configuration().table().find(args.text(i));
      if (parameter == null) {
        throw CommandError.err(
            "Unknown option or number of arguments for CONFIG SET - '" + args.textToZero(i) + "'");
      }
      if (PROTECTED.contains(parameter.name())
          && !permits(services.configuration().text("enable-protected-configs"), context)) {
        throw failed(args.textToZero(i), "can't set protected config");
      }
      if (parameter.type().isSecret()
          && args.length(i + 1) > 0
          && context.usesCatalog()
          && services.configuration().text("cluster-secret-file").isEmpty()) {
        throw failed(
            args.textToZero(i), "storing it needs a cluster-secret-file, as with engram up --tls");
      }
      if (ManagerLocks.DIRECTIVES.contains(parameter.name())) {
        requireOwnLogin(context, args, i);
      }
      VersionRefusal.require(
          "'" + parameter.name() + "'",
          parameter.requiredVersion(value(args, i)),
          context.keyspaces().features().current());
      assignments.add(new Assignment(parameter, value(args, i)));
    }
    try {
      services.configuration().set(assignments);
    } catch (RefusedChange refused) {
      throw failed(args.textToZero(2 + 2 * refused.index()), refused.getMessage());
    }
    Map<String, String> shared = ClusterParameters.valuesOf(assignments, services.configuration());
    if (!shared.isEmpty() && context.usesCatalog()) {
      context.changeCatalog(new CatalogChange.SetParameters("config|set", shared), reply);
    } else {
      reply.ok();
    }
  }

  /** Naming another manager would take away the permission to undo the change. */
  private static void requireOwnLogin(ExecutionContext context, Args args, int name) {
    ManagerLocks locks = ManagerLocks.parse(value(args, name));
    if (locks != null && !UserRegistry.bytesAsText(locks.login()).equals(context.client().user)) {
      throw failed(args.textToZero(name), "its first word must be the user of this connection");
    }
  }

  /** What a directive that is yes, no or local says about this client. */
  static boolean permits(String setting, ExecutionContext context) {
    ClientState client = context.client();
    String address = client.address;
    return switch (setting) {
      case "yes" -> true;
      case "local" ->
          client.overUnixSocket() || address.startsWith("127.") || address.contains("::1");
      default -> false;
    };
  }

  private static String value(Args args, int name) {
    ByteBuffer bytes = ByteBuffer.wrap(args.copy(name + 1));
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException wrong) {
      throw failed(args.textToZero(name), "argument must be UTF-8 text");
    }
  }

  private static CommandError failed(String name, String reason) {
    return CommandError.err(
        "CONFIG SET failed (possibly related to argument '" + name + "') - " + reason);
  }

  /** {@code CONFIG RESETSTAT}; reply: OK. */
  private void resetStat(ExecutionContext context, Args args, ReplyWriter reply) {
    services.metrics().reset();
    context.keyspaces().stats().reset();
    reply.ok();
  }

  /**
   * {@code CONFIG REWRITE}
   *
   * <p>Reply: OK, or the reason why the file could not be written. Blocks the shard for the write
   * of one small file, which is why it is an administrator's command.
   */
  private void rewrite(ExecutionContext context, Args args, ReplyWriter reply) {
    try {
      ConfigFile.rewrite(services.configuration());
    } catch (ConfigException failed) {
      throw CommandError.err(failed.getMessage());
    }
    reply.ok();
  }
}
