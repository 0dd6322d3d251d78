package io.engramdb.node.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.security.AclLog;
import io.engramdb.node.security.AuditEvent;
import io.engramdb.node.security.AuditTrail;
import io.engramdb.node.shard.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Adds administrative commands to the audit trail. Shard thread only. */
@NullMarked
final class CommandAudit {
  private static final int MAX_NAMES = 32;

  /** The commands of one request that await their replies, by the index of the reply. */
  private record Pending(long request, Map<Integer, AuditEvent> events) {}

  private final AuditTrail trail;
  private final Supplier<Outcome> outcome;
  private final BooleanSupplier inScript;

  /** Weak, because a client may leave before its reply. */
  private final Map<ClientState, Pending> pending = new WeakHashMap<>();

  CommandAudit(AuditTrail trail, Supplier<Outcome> outcome, BooleanSupplier inScript) {
    this.trail = trail;
    this.outcome = outcome;
    this.inScript = inScript;
  }

  void executed(CommandSpec spec, Args args, ClientState client, @Nullable CommandError error) {
    if (trail.isOn() && isAdministrative(spec)) {
      record(spec, args, client, error);
    }
  }

  private static boolean isAdministrative(CommandSpec spec) {
    return spec.has(CommandFlag.ADMIN)
        || spec.has(CommandFlag.CHANGES_ALL_KEYS)
        || spec.isLogged()
        || (spec.isWrite() && spec.group() == CommandGroup.SCRIPTING);
  }

  private void record(
      CommandSpec spec, Args args, ClientState client, @Nullable CommandError error) {
    String user = Objects.requireNonNullElse(client.user, "");
    AuditEvent event =
        new AuditEvent(
            AuditEvent.Kind.COMMAND,
            AuditEvent.Origin.of(user, client, context(client)),
            spec.fullName(),
            // In a malformed request, a password may stand in the place of a name.
            error == null ? subject(spec, args, client) : "",
            AuditEvent.Outcome.OK,
            "");
    if (error != null) {
      trail.record(event.withOutcome(AuditEvent.Outcome.FAILED, error.code()));
    } else if (awaitsReply(spec, client, event)) {
      trail.record(event.withOutcome(AuditEvent.Outcome.PENDING, ""));
    } else {
      trail.record(event);
    }
  }

  private AclLog.Context context(ClientState client) {
    if (inScript.getAsBoolean()) {
      return AclLog.Context.SCRIPT;
    }
    CommandSpec request = client.lastCommand;
    return request != null && request.isExec() ? AclLog.Context.MULTI : AclLog.Context.TOP_LEVEL;
  }

  private static String subject(CommandSpec spec, Args args, ClientState client) {
    if (spec.has(CommandFlag.WHOLE_DATABASE)) {
      return "db" + client.database;
    }
    int step = spec.has(CommandFlag.SETS_PARAMETERS) ? 2 : 1;
    int count = spec.has(CommandFlag.NAMES_SUBJECT) ? 1 : 0;
    if (spec.has(CommandFlag.NAMES_SUBJECTS) || spec.has(CommandFlag.SETS_PARAMETERS)) {
      count = MAX_NAMES;
    }
    int first = spec.container() == null ? 1 : 2;
    StringJoiner names = new StringJoiner(",");
    for (int at = first; at < Math.min(args.count(), first + count * step); at += step) {
      names.add(args.briefToZero(at));
    }
    return names.toString();
  }

  /** Keeps the event if the command has deferred its reply, or has left it to the catalog. */
  private boolean awaitsReply(CommandSpec spec, ClientState client, AuditEvent event) {
    Outcome request = outcome.get();
    int index;
    if (request.deferred != null) {
      index = 0;
    } else if (request.catalogCalls != null && spec.has(CommandFlag.CHANGES_CATALOG)) {
      index = request.catalogCalls.size() - 1;
    } else {
      return false;
    }
    Pending waiting = pending.get(client);
    if (waiting == null || waiting.request != client.commandCount) {
      waiting = new Pending(client.commandCount, new HashMap<>());
      pending.put(client, waiting);
    }
    // The last call may be that of an earlier command in the transaction.
    return waiting.events.putIfAbsent(index, event) == null;
  }

  void answeredLater(ClientState client, int index, Supplier<byte[]> replyStart) {
    Pending waiting = pending.get(client);
    AuditEvent event = waiting == null ? null : waiting.events.remove(index);
    if (waiting == null || event == null || waiting.request != client.commandCount) {
      return;
    }
    byte[] reply = replyStart.get();
    if (EncodedReply.isError(reply)) {
      String code = new String(reply, 1, reply.length - 1, ISO_8859_1).split("\\s", 2)[0];
      trail.record(event.withOutcome(AuditEvent.Outcome.FAILED, code));
    } else {
      trail.record(event);
    }
  }
}
