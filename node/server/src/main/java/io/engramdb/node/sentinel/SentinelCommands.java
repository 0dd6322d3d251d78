package io.engramdb.node.sentinel;

import static io.engramdb.node.command.Traits.KEYLESS;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.AclCategory;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.command.Traits;
import io.engramdb.node.commands.HelpReply;
import io.engramdb.node.sentinel.SentinelView.Instance;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** The queries of SENTINEL. They have no effects and cost O(nodes). */
public final class SentinelCommands implements CommandFamily {
  private static final Traits HIDDEN = Traits.of(KEYLESS, Routing.of(Policy.HIDDEN));

  private static final List<String> HELP =
      List.of(
          "CKQUORUM <master-name>", "    Check that the shard has a primary, and thus a quorum.",
          "GET-MASTER-ADDR-BY-NAME <master-name>", "    The host and port of the primary.",
          "MASTER <master-name>", "    The state of the primary.",
          "MASTERS", "    The same, as a list.",
          "MYID", "    The id of this node.",
          "REPLICAS <master-name>", "    The replicas and their state.",
          "SENTINELS <master-name>", "    The other nodes that answer these queries.");

  private final Supplier<SentinelView> views;

  public SentinelCommands(Supplier<SentinelView> views) {
    this.views = views;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SENTINEL, FeatureVersion.INITIAL);
    table.within(table.container("sentinel", "2.8.4", -2).add(HIDDEN));
    query(table, "ckquorum", "2.8.4", 3, this::checkQuorum);
    query(table, "get-master-addr-by-name", "2.8.4", 3, this::masterAddress);
    query(table, "master", "2.8.4", 3, this::master);
    query(table, "masters", "2.8.4", 2, this::masters);
    query(
        table, "myid", "6.2.0", 2, (_, _, reply) -> reply.bulk(views.get().cluster().self().id()));
    query(table, "replicas", "5.0.0", 3, this::replicas);
    query(table, "sentinels", "2.8.4", 3, this::sentinels);
    query(table, "slaves", "2.8.0", 3, this::replicas);
    table
        .other("help", "6.2.0", 2, (_, _, reply) -> HelpReply.write(reply, "SENTINEL", HELP))
        .flags(CommandFlag.LOADING, CommandFlag.STALE)
        .add(HIDDEN);
    table.topLevel();
  }

  private static void query(
      CommandTable.Builder table, String name, String since, int arity, CommandHandler handler) {
    table
        .other(name, since, arity, handler)
        .flags(CommandFlag.NOSCRIPT, CommandFlag.LOADING, CommandFlag.STALE, CommandFlag.ALLOW_BUSY)
        .categories(AclCategory.CONNECTION)
        .add(HIDDEN);
  }

  /** Answers nil without a primary, which makes clients ask the next node. */
  private void masterAddress(ExecutionContext context, Args args, ReplyWriter reply) {
    SentinelView view = view();
    Endpoint address = view.masterAddress();
    if (address == null || !view.name().equals(args.text(2))) {
      reply.nilArray();
    } else {
      reply.array(2);
      reply.bulk(address.host());
      reply.bulk(address.port());
    }
  }

  private void master(ExecutionContext context, Args args, ReplyWriter reply) {
    SentinelView view = namedView(args);
    Instance master = view.master();
    if (master == null) {
      throw noQuorum();
    }
    InstanceFields.ofMaster(view, master, context.client().onSentinelPort).write(reply);
  }

  private void masters(ExecutionContext context, Args args, ReplyWriter reply) {
    SentinelView view = view();
    Instance master = view.master();
    list(
        reply,
        master == null ? List.of() : List.of(master),
        each -> InstanceFields.ofMaster(view, each, context.client().onSentinelPort));
  }

  private void replicas(ExecutionContext context, Args args, ReplyWriter reply) {
    SentinelView view = namedView(args);
    list(reply, view.replicas(), each -> InstanceFields.ofReplica(view, each));
  }

  private void sentinels(ExecutionContext context, Args args, ReplyWriter reply) {
    SentinelView view = namedView(args);
    list(
        reply,
        view.sentinels(context.client().onSentinelPort),
        each -> InstanceFields.ofSentinel(view, each));
  }

  private void checkQuorum(ExecutionContext context, Args args, ReplyWriter reply) {
    SentinelView view = namedView(args);
    if (view.masterAddress() == null) {
      throw noQuorum();
    }
    long others =
        view.sentinels(context.client().onSentinelPort).stream().filter(Instance::up).count();
    reply.simple(
        "OK "
            + (others + 1)
            + " usable Sentinels. Quorum and failover authorization can be reached");
  }

  private static CommandError noQuorum() {
    return new CommandError("NOQUORUM", "This node knows no primary of its shard");
  }

  private static void list(
      ReplyWriter reply, List<Instance> instances, Function<Instance, InstanceFields> fields) {
    reply.array(instances.size());
    instances.forEach(each -> fields.apply(each).write(reply));
  }

  private SentinelView namedView(Args args) {
    SentinelView view = view();
    if (!view.name().equals(args.text(2))) {
      throw CommandError.err("No such master with that name");
    }
    return view;
  }

  private SentinelView view() {
    SentinelView view = views.get();
    if (view.lacksEndpoint()) {
      throw CommandError.err(
          "This cluster has several shards: set endpoint-port for Sentinel clients, or use a"
              + " cluster client");
    }
    return view;
  }
}
