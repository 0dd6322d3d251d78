package io.engramdb.node.server;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Secrets;
import io.engramdb.node.metrics.LatencyEvents;
import io.engramdb.node.metrics.ShardMetrics;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.shard.ExecutionListener;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Counts every command of a shard. Shard thread only. */
final class MeasuredExecution implements ExecutionListener {
  private final ShardMetrics metrics;
  private final LongSupplier nowMs;
  private final MessageHub hub;
  private final ScriptHost scripts;
  private final CommandAudit audit;

  /**
   * @param nowMs shard time, Unix milliseconds
   * @param scripts tells whether a script runs, and of each one that begins
   */
  MeasuredExecution(
      ShardMetrics metrics,
      LongSupplier nowMs,
      MessageHub hub,
      ScriptHost scripts,
      CommandAudit audit) {
    this.audit = audit;
    this.scripts = scripts;
    scripts.announce(this::scriptBegins);
    this.metrics = metrics;
    this.nowMs = nowMs;
    this.hub = hub;
  }

  @Override
  public void executed(
      CommandSpec spec,
      Args args,
      ClientState client,
      long elapsedNanos,
      @Nullable CommandError error) {
    metrics.commands().executed(spec, elapsedNanos, error == null);
    metrics.node().events.offer(kind(spec), elapsedNanos, nowMs.getAsLong());
    metrics.slowLog().offer(spec, args, client, elapsedNanos, nowMs.getAsLong());
    if (error != null && !error.isCounted()) {
      metrics.errors().count(error.code());
    }
    audit.executed(spec, args, client, error);
  }

  @Override
  public void answeredLater(ClientState client, int index, Supplier<byte[]> replyStart) {
    audit.answeredLater(client, index, replyStart);
  }

  @Override
  public void replied(CommandSpec spec, Args args, ClientState client, int replyBytes) {
    long requestBytes = args.encodedBytes();
    if (metrics.largeRequests().keeps(requestBytes)) {
      metrics.largeRequests().add(spec, args, client, requestBytes, nowMs.getAsLong());
    }
    if (metrics.largeReplies().keeps(replyBytes)) {
      metrics.largeReplies().add(spec, args, client, replyBytes, nowMs.getAsLong());
    }
  }

  @Override
  public void awaitedTransaction(CommandSpec spec, Args args, ClientState client, long nanos) {
    metrics.slowLog().offerWait(spec, args, client, nanos, nowMs.getAsLong());
  }

  @Override
  public void timedOut(CommandSpec spec) {
    metrics.commands().executed(spec, 0, true);
  }

  @Override
  public void dispatched(CommandSpec spec, Args args, ClientState client) {
    if (hub.isMonitored() && !isHidden(spec)) {
      hub.ran(args, spec.secrets(), client, scripts.isRunning());
    }
  }

  @Override
  public void calledByScript(CommandSpec spec, Args args, ClientState client) {
    if (hub.isMonitored() && !isHidden(spec)) {
      hub.ran(args, spec.secrets(), client, true);
    }
  }

  @Override
  public void waitFailed(CommandSpec spec, CommandError error) {
    metrics.commands().executed(spec, 0, false);
    metrics.errors().count(error.code());
  }

  /** Those who look on see a script before the commands that it calls. */
  private void scriptBegins(Args args, ClientState client) {
    if (hub.isMonitored()) {
      hub.ran(args, Secrets.NONE, client, false);
    }
  }

  private static boolean isHidden(CommandSpec spec) {
    return spec.has(CommandFlag.SKIP_MONITOR) || spec.has(CommandFlag.ADMIN);
  }

  private static LatencyEvents.Kind kind(CommandSpec spec) {
    return spec.isFast() ? LatencyEvents.Kind.FAST_COMMAND : LatencyEvents.Kind.COMMAND;
  }

  @Override
  public void rejected(@Nullable CommandSpec spec, CommandError error) {
    metrics.errors().count(error.code());
    if (spec != null) {
      metrics.commands().rejected(spec);
    }
  }
}
