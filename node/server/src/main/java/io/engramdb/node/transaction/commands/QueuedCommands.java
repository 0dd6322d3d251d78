package io.engramdb.node.transaction.commands;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ClusterDatabases;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.EndpointScope;
import io.engramdb.node.command.OnceRequest;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.command.TransactionState.Queued;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.shard.CommandExecutor;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.coordinator.JobReceipt;
import io.engramdb.node.transaction.v1.Caller;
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
 * others run on the coordinator once that has committed, or before it in a {@link ReplyPreview}.
 */
final class QueuedCommands {

  /** What an attempt has made of the transaction. */
  sealed interface Result {
    @Nullable ReplyPreview preview();
  }

  /** Its commands have run. Those that use data have these answers. */
  private record Ran(List<CommandResult> answers, @Nullable ReplyPreview preview)
      implements Result {}

  /** None has run. Only a duplicate has a preview. */
  private record Skipped(CommandResult reply, @Nullable ReplyPreview preview) implements Result {}

  /** A command, and the refusal that replaces it if the client's permissions have changed. */
  private record Item(Invocation command, @Nullable CommandError refusal) {
    boolean isWithoutData() {
      return refusal == null && !runsInAttempt();
    }

    boolean runsInAttempt() {
      return refusal == null
          && (command.spec().usesData() || command.spec().usesDatabase() || command.publishes());
    }
  }

  private final TransactionHost host;
  private final CrossShardCommands crossings;
  private final ClientState client;
  private final Caller caller;
  private final List<Item> items = new ArrayList<>();
  private final Set<DatabaseKey> watched = new LinkedHashSet<>();
  private final boolean wasBroken;
  private final @Nullable OnceSteps once;

  /** Takes the commands from the client, whose watches stay until {@link #write}. */
  QueuedCommands(TransactionHost host, CrossShardCommands crossings, ClientState client) {
    this.host = host;
    this.crossings = crossings;
    this.client = client;
    caller = Invocation.callerOf(client);
    TransactionState transaction = client.transaction;
    Stream.concat(transaction.watched().stream(), transaction.watchedElsewhere.stream())
        .forEach(key -> watched.add(new DatabaseKey(key.database(), key.key())));
    List<Queued> queue = transaction.queue();
    OnceRequest request = OnceRequest.of(client);
    wasBroken = transaction.broken;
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
    once = request == null ? null : new OnceSteps(host, request, items.getFirst().command());
  }

  /** Why none of the commands may run, or null. */
  @Nullable CommandError refusal() {
    if (hasUnsupported()) {
      return EndpointScope.SPANS_SHARDS;
    }
    return once == null ? null : items.getFirst().refusal();
  }

  /** Whether a command could not be atomic with the others, or would change how they reply. */
  private boolean hasUnsupported() {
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
    return once != null
        || !watched.isEmpty()
        || dataCommands().anyMatch(CrossShardCommands::runsInSteps);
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

  CompletableFuture<Result> run(Attempt attempt) {
    CompletableFuture<Optional<Result>> skipped = attempt.inOrder(true, () -> checkGuards(attempt));
    List<CompletableFuture<CommandResult>> answers = new ArrayList<>();
    for (Invocation command : dataCommands().toList()) {
      answers.add(
          attempt.inOrder(
              CrossShardCommands.runsInSteps(command),
              () ->
                  skipped.join().isPresent()
                      ? CompletableFuture.completedFuture(CommandResult.of(new byte[0]))
                      : crossings.run(attempt, command)));
    }
    CompletableFuture<Result> result =
        Attempt.all(answers)
            .thenCombine(
                skipped, (all, early) -> early.orElseGet(() -> new Ran(all, preview(attempt))));
    // The next transaction of a group may be a duplicate, so it must wait for the marker.
    return once == null
        ? result
        : attempt.inOrder(true, () -> result.thenCompose(each -> mark(attempt, once, each)));
  }

  /** Returns the result if a marker or a broken watch keeps the commands from running. */
  private CompletableFuture<Optional<Result>> checkGuards(Attempt attempt) {
    Result nil = new Skipped(CommandResult.of(Resp.nilArray(caller.getProtocol())), null);
    CompletableFuture<Optional<Result>> byWatches =
        attempt
            .checkWatches(watched, caller)
            .thenApply(broken -> broken || wasBroken ? Optional.of(nil) : Optional.empty());
    if (once == null) {
      return byWatches;
    }
    return once.lookUp(attempt)
        .thenCombine(
            byWatches, (found, other) -> found.map(each -> skip(attempt, each)).or(() -> other));
  }

  private Result skip(Attempt attempt, OnceSteps.Found found) {
    return new Skipped(found.reply(), found.isDuplicate() ? preview(attempt) : null);
  }

  private CompletableFuture<Result> mark(Attempt attempt, OnceSteps steps, Result result) {
    return result instanceof Ran ran
        ? steps.store(attempt, requireNonNull(piecesOf(ran))).thenApply(_ -> result)
        : CompletableFuture.completedFuture(result);
  }

  /** Null if nobody needs the reply before the decision, or if a command may only run after it. */
  private @Nullable ReplyPreview preview(Attempt attempt) {
    if (once == null && client.receipts == null) {
      return null;
    }
    List<Invocation> commands =
        items.stream().filter(Item::isWithoutData).map(Item::command).toList();
    if (!commands.stream().map(Invocation::spec).allMatch(ReplyPreview::isPossible)) {
      return null;
    }
    ReplyPreview preview = ReplyPreview.of(commands, client, crossings);
    preview.replies().forEach(each -> attempt.hold(each.reply().length));
    return preview;
  }

  /** Null for a client without receipts. */
  @Nullable JobReceipt<Result> receipt() {
    return JobReceipt.<Result>of(client, this::forReceipt);
  }

  private JobReceipt.Reply forReceipt(Result result) {
    ReplyPreview preview = result.preview();
    return new JobReceipt.Reply(piecesOf(result), preview == null ? null : preview.settings());
  }

  /** What {@link #outputOf} will write. Null if only the commit will tell. */
  private @Nullable List<byte[]> piecesOf(Result result) {
    return switch (result) {
      case Skipped skipped -> List.of(skipped.reply().reply());
      case Ran(List<CommandResult> answers, ReplyPreview preview) ->
          preview == null ? null : piecesOf(answers.iterator(), preview.replies().iterator());
    };
  }

  private List<byte[]> piecesOf(
      Iterator<CommandResult> withData, Iterator<CommandResult> withoutData) {
    List<byte[]> pieces = new ArrayList<>(List.of(EncodedReply.header('*', items.size())));
    for (Item item : items) {
      CommandError refusal = item.refusal();
      pieces.add(
          refusal != null
              ? EncodedReply.error(refusal)
              : (item.runsInAttempt() ? withData : withoutData).next().reply());
    }
    return pieces;
  }

  /** The end of EXEC, for a result of {@link #run}. */
  ClientRequest.Output outputOf(Result result) {
    return reply -> {
      if (result instanceof Skipped skipped) {
        ReplyPreview preview = skipped.preview();
        if (preview != null) {
          // The reply tells the client that its SELECTs have run on this connection.
          preview.settings().applyTo(client);
        }
        return skipped.reply().writeTo(reply);
      }
      write((Ran) result, reply);
      return null;
    };
  }

  /** Writes the reply of EXEC, and runs the remaining commands in their places. */
  private void write(Ran ran, ReplyWriter reply) {
    ReplyPreview preview = ran.preview();
    Iterator<CommandResult> withData = ran.answers().iterator();
    Iterator<CommandResult> previewed =
        (preview == null ? List.<CommandResult>of() : preview.replies()).iterator();
    reply.array(items.size());
    for (Item item : items) {
      Invocation command = item.command();
      CommandResult early = item.isWithoutData() && previewed.hasNext() ? previewed.next() : null;
      CommandError refusal = item.refusal();
      if (refusal != null) {
        reply.error(refusal);
      } else if (item.runsInAttempt()) {
        write(command, withData.next(), reply);
      } else if (early != null && command.spec().has(CommandFlag.INFORMS)) {
        // A second run of TIME would differ from the marker.
        write(command, early, reply);
      } else {
        host.shard().executor().runWithoutData(command.spec(), command.args(), client, reply);
      }
    }
  }

  private void write(Invocation command, CommandResult answer, ReplyWriter reply) {
    CommandExecutor executor = host.shard().executor();
    int mark = reply.mark();
    CommandError error = answer.writeTo(reply);
    executor.repliedAcrossShards(command.spec(), command.args(), client, reply.mark() - mark);
    executor.ranAcrossShards(command.spec(), command.args(), client, 0, error);
  }
}
