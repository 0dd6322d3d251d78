package io.engramdb.node.transaction.commands;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ClusterDatabases;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.command.TransactionState.Queued;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.shard.CommandExecutor;
import io.engramdb.node.transaction.common.Host;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.coordinator.JobReceipt;
import io.engramdb.node.transaction.v1.Caller;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a client's transaction. Those that use data or publish run in the attempt. The
 * others run on the coordinator once that has committed.
 */
final class QueuedCommands {

  /** A command, and the refusal that replaces it if the client's permissions have changed. */
  private record Item(Invocation command, @Nullable CommandError refusal) {
    /** The reply of a command that runs after the commit, or null if only running it tells. */
    byte @Nullable [] fixedReply() {
      if (refusal != null) {
        return EncodedReply.error(refusal);
      }
      CommandSpec spec = command.spec();
      if (spec.routing().policy() == Routing.Policy.UNWATCH
          || ClusterDatabases.selectedAfter(spec, command.args(), -1) >= 0) {
        return "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
      }
      boolean pings = spec.fullName().equals("ping") && command.args().count() == 1;
      return pings ? "+PONG\r\n".getBytes(StandardCharsets.US_ASCII) : null;
    }

    boolean runsInAttempt() {
      return refusal == null
          && (command.spec().usesData() || command.spec().usesDatabase() || command.publishes());
    }
  }

  private final Host host;
  private final Crossings crossings;
  private final ClientState client;
  private final Caller caller;
  private final List<Item> items = new ArrayList<>();
  private final Set<DatabaseKey> watched = new LinkedHashSet<>();

  /** Takes the commands from the client, whose watches stay until {@link #write}. */
  QueuedCommands(Host host, Crossings crossings, ClientState client) {
    this.host = host;
    this.crossings = crossings;
    this.client = client;
    caller = Invocation.callerOf(client);
    TransactionState transaction = client.transaction;
    Stream.concat(transaction.watched().stream(), transaction.watchedElsewhere.stream())
        .forEach(key -> watched.add(new DatabaseKey(key.database(), key.key())));
    List<Queued> queue = transaction.queue();
    transaction.close();
    int selected = client.database;
    for (Queued queued : queue) {
      CommandSpec spec = queued.spec();
      CommandError refusal = host.shard().executor().refuseQueued(spec, queued.args(), client);
      items.add(
          new Item(
              new Invocation(spec, queued.args(), client.database, caller, client, false),
              refusal));
      if (refusal == null) {
        client.database = ClusterDatabases.selectedAfter(spec, queued.args(), client.database);
      }
    }
    client.database = selected;
  }

  /** Whether a command could not be atomic with the others, or would change how they reply. */
  boolean hasUnsupported() {
    for (Item item : items) {
      CommandSpec spec = item.command().spec();
      boolean changesConnection =
          spec.routing().policy().changesConnection()
              && !spec.isSelect()
              && !spec.has(CommandFlag.KEEPS_BEHAVIOR);
      boolean needsNoKey =
          item.command().publishes()
              || spec.runsScript()
              || (spec.listsDatabase() && host.isExtended());
      boolean usesData =
          item.runsInAttempt() || spec.crossing().usesUnnamedKeys(item.command().args());
      if (spec.isLogged()
          || changesConnection
          || (spec.keys().isEmpty() && usesData && !needsNoKey)) {
        return true;
      }
    }
    return false;
  }

  private Stream<Invocation> dataCommands() {
    return items.stream().filter(Item::runsInAttempt).map(Item::command);
  }

  boolean onlyReads() {
    return dataCommands().allMatch(Invocation::onlyReads);
  }

  boolean runsInSteps() {
    return !watched.isEmpty() || dataCommands().anyMatch(Crossings::runsInSteps);
  }

  int scriptCount() {
    return (int) dataCommands().filter(command -> command.spec().runsScript()).count();
  }

  Set<DatabaseKey> keys() {
    Set<DatabaseKey> keys = new LinkedHashSet<>(watched);
    dataCommands().forEach(command -> command.keys().forEach(use -> keys.add(use.key())));
    return keys;
  }

  long sizeBytes() {
    long commandBytes =
        items.stream().mapToLong(item -> TransactionState.heapBytesOf(item.command().args())).sum();
    return commandBytes
        + watched.stream().mapToLong(key -> SpanningPort.watchBytes(key.name().length())).sum();
  }

  /** Returns the replies of the commands that use data, or nothing if a watch is broken. */
  CompletableFuture<Optional<List<Answer>>> run(Attempt attempt) {
    CompletableFuture<Boolean> broken =
        attempt.inOrder(true, () -> attempt.checkWatches(watched, caller));
    List<CompletableFuture<Answer>> answers = new ArrayList<>();
    for (Invocation command : dataCommands().toList()) {
      answers.add(
          attempt.inOrder(
              Crossings.runsInSteps(command),
              () ->
                  broken.join()
                      ? CompletableFuture.completedFuture(Answer.of(new byte[0]))
                      : crossings.run(attempt, command)));
    }
    return Attempt.all(answers)
        .thenCombine(broken, (all, isBroken) -> isBroken ? Optional.empty() : Optional.of(all));
  }

  /** Null for a client without receipts. */
  @Nullable JobReceipt<Optional<List<Answer>>> receipt() {
    return JobReceipt.<Optional<List<Answer>>>of(client, this::forReceipt);
  }

  /** What {@link #outputOf} will write. */
  private JobReceipt.Reply forReceipt(Optional<List<Answer>> answers) {
    int database = client.database;
    if (answers.isEmpty()) {
      return new JobReceipt.Reply(List.of(Resp.nilArray(caller.getProtocol())), database);
    }
    Iterator<Answer> next = answers.get().iterator();
    List<byte[]> pieces = new ArrayList<>(List.of(EncodedReply.header('*', items.size())));
    for (Item item : items) {
      byte[] piece = item.runsInAttempt() ? next.next().reply() : item.fixedReply();
      if (piece == null) {
        return new JobReceipt.Reply(null, client.database);
      }
      pieces.add(piece);
      if (item.refusal() == null) {
        database =
            ClusterDatabases.selectedAfter(item.command().spec(), item.command().args(), database);
      }
    }
    return new JobReceipt.Reply(pieces, database);
  }

  /** The end of EXEC, for a result of {@link #run}. */
  ClientRequest.Output outputOf(Optional<List<Answer>> answers) {
    return reply -> {
      answers.ifPresentOrElse(all -> write(all, reply), reply::nilArray);
      return null;
    };
  }

  /** Writes the reply of EXEC, and runs the remaining commands in their places. */
  private void write(List<Answer> answers, ReplyWriter reply) {
    CommandExecutor executor = host.shard().executor();
    Iterator<Answer> next = answers.iterator();
    reply.array(items.size());
    for (Item item : items) {
      Invocation command = item.command();
      CommandError refusal = item.refusal();
      if (refusal != null) {
        reply.error(refusal);
      } else if (item.runsInAttempt()) {
        int mark = reply.mark();
        CommandError error = next.next().writeTo(reply);
        executor.repliedAcrossShards(command.spec(), command.args(), client, reply.mark() - mark);
        executor.ranAcrossShards(command.spec(), command.args(), client, 0, error);
      } else {
        executor.runWithoutData(command.spec(), command.args(), client, reply);
      }
    }
  }
}
