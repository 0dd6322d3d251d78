package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.LOADING;
import static io.engramdb.node.command.CommandFlag.NAMES_SUBJECT;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.NO_MULTI;
import static io.engramdb.node.command.CommandFlag.STALE;
import static io.engramdb.node.command.CommandFlag.WHILE_REPLAYING;
import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.AdminAddress;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.MembershipPort;
import io.engramdb.node.command.PeerPosition;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.command.ShardControl;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.ShardStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * ENGRAM: the members of the shard, changes of members and shards, and archiving on demand. Redis
 * has no such command; its own for this, CLUSTER MEET and FORGET, are about a cluster without a
 * common log.
 */
final class MemberCommands implements CommandFamily {

  private static final String SINCE = "7.2.0";
  private static final int COLUMNS = 5;

  private static final List<String> HELP =
      List.of(
          "ADD <name>",
          "    Adds a member that asks to join, once it has caught up. Only on the primary.",
          "ADMIN",
          "    Returns the address of the gRPC admin API, and opens its port if necessary.",
          "ARCHIVE",
          "    Archives every acknowledged write now, then answers. Only on the primary.",
          "CONFIG",
          "    Returns the configuration lines that identify the shard and its members.",
          "FORGET <shard-id>",
          "    Removes a shard without slots for good. Only on the primary of the home shard.",
          "MEMBERS",
          "    Who belongs to the shard, and who asks to join. The primary also tells who is"
              + " silent.",
          "REMOVE <name>",
          "    Removes a member and retires its name. Only on the primary.",
          "REPLACE <lost> <new>",
          "    Gives the place of a lost member to one that asks to join. Answers when that is"
              + " done;",
          "    to ask again does no harm. Only on the primary.",
          "STATUS",
          "    Returns the member's status for tools, as a MemberStatus in Protocol Buffers.");

  private final ShardStatus status;
  private final ShardControl control;

  MemberCommands(ShardServices services) {
    status = services.status();
    control = services.control();
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SERVER, FeatureVersion.INITIAL);
    table.within(table.container("engram", SINCE, -2).add(ON_ANCHOR));
    table
        .other("members", SINCE, 2, this::members)
        .flags(ADMIN, NOSCRIPT, LOADING, STALE, WHILE_REPLAYING)
        .add(ON_ANCHOR, Restriction.NONE);
    table
        .other("add", SINCE, 3, change(MembershipPort::add))
        .flags(ADMIN, NOSCRIPT, NO_MULTI, NAMES_SUBJECT)
        .add(ON_ANCHOR);
    table
        .other("remove", SINCE, 3, change(MembershipPort::remove))
        .flags(ADMIN, NOSCRIPT, NO_MULTI, NAMES_SUBJECT)
        .add(ON_ANCHOR);
    table
        .other("forget", SINCE, 3, change(MembershipPort::removeShard))
        .flags(ADMIN, NOSCRIPT, NO_MULTI, NAMES_SUBJECT)
        .add(ON_ANCHOR);
    table
        .other("config", SINCE, 2, this::config)
        .flags(ADMIN, NOSCRIPT, LOADING, STALE)
        .add(ON_ANCHOR, Restriction.NONE);
    table
        .other("replace", SINCE, 4, this::replace)
        .flags(ADMIN, NOSCRIPT, NO_MULTI, NAMES_SUBJECT)
        .add(ON_ANCHOR);
    table
        .other("archive", SINCE, 2, this::archive)
        .flags(ADMIN, NOSCRIPT, NO_MULTI)
        .add(ON_ANCHOR, Restriction.NONE);
    table
        .other("admin", SINCE, 2, this::admin)
        .flags(ADMIN, NOSCRIPT, NO_MULTI, LOADING, STALE, WHILE_REPLAYING)
        .add(ON_ANCHOR, Restriction.NONE);
    HelpReply.row(table, SINCE, "ENGRAM", HELP);
    table.topLevel();
  }

  /** {@code ENGRAM MEMBERS}; reply: array of maps; O(members). */
  private void members(ExecutionContext context, Args args, ReplyWriter reply) {
    List<ShardMember> members = status.members();
    List<ShardMember> newcomers = status.newcomers();
    reply.array(members.size() + newcomers.size());
    for (ShardMember member : members) {
      write(reply, member, state(member));
    }
    for (ShardMember newcomer : newcomers) {
      write(reply, newcomer, "joining");
    }
  }

  private String state(ShardMember member) {
    if (member.equals(status.primary())) {
      return "primary";
    }
    for (PeerPosition peer : status.peers()) {
      if (peer.member().equals(member) && !peer.online()) {
        return "silent";
      }
    }
    return "member";
  }

  private static void write(ReplyWriter reply, ShardMember member, String state) {
    reply.map(COLUMNS);
    reply.bulk("name");
    reply.bulk(member.name());
    reply.bulk("zone");
    reply.bulk(member.zone());
    reply.bulk("role");
    reply.bulk(member.role().word());
    reply.bulk("address");
    reply.bulk(member.host() + (member.port() == 0 ? "" : ":" + member.port()));
    reply.bulk("state");
    reply.bulk(state);
  }

  /** {@code ENGRAM CONFIG}; reply: array of configuration lines; O(members). */
  private void config(ExecutionContext context, Args args, ReplyWriter reply) {
    List<String> lines = control.membership().directives();
    reply.array(lines.size());
    lines.forEach(reply::bulk);
  }

  /** {@code ENGRAM ADD|REMOVE|FORGET name}; reply: OK once the change is committed. */
  private CommandHandler change(
      BiFunction<MembershipPort, String, CompletableFuture<Boolean>> operation) {
    return (context, args, reply) ->
        awaitOnPrimary(context, reply, () -> operation.apply(control.membership(), args.text(2)));
  }

  /** {@code ENGRAM REPLACE lost new}; reply: OK when the members are changed; O(log). */
  private void replace(ExecutionContext context, Args args, ReplyWriter reply) {
    awaitOnPrimary(context, reply, () -> control.membership().replace(args.text(2), args.text(3)));
  }

  /** {@code ENGRAM ARCHIVE}; reply: OK when the log is in the store; O(log not yet archived). */
  private void archive(ExecutionContext context, Args args, ReplyWriter reply) {
    awaitOnPrimary(context, reply, control::archiveLog);
  }

  /** {@code ENGRAM ADMIN}; reply: map of host, port and tls; O(1). */
  private void admin(ExecutionContext context, Args args, ReplyWriter reply) {
    FutureReply.await(context, reply, control::openAdminPort, MemberCommands::writeAddress);
  }

  private static void writeAddress(ReplyWriter reply, AdminAddress address) {
    reply.map(3);
    reply.bulk("host");
    reply.bulk(address.host());
    reply.bulk("port");
    reply.integer(address.port());
    reply.bulk("tls");
    reply.integer(address.tls() ? 1 : 0);
  }

  private <T> void awaitOnPrimary(
      ExecutionContext context, ReplyWriter reply, Supplier<CompletableFuture<T>> operation) {
    if (!status.isPrimary()) {
      ShardMember primary = status.primary();
      throw CommandError.err(
          "only the primary can do that"
              + (primary == null ? "" : ": " + primary.host() + ":" + primary.port()));
    }
    FutureReply.await(context, reply, operation, (writer, _) -> writer.ok());
  }
}
