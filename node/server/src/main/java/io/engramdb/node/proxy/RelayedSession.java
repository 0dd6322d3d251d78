package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ClientState.ReplyMode;
import io.engramdb.node.command.ClusterDatabases;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.session.Connection;
import io.engramdb.node.session.Relay;
import io.engramdb.node.session.Session;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The primary's end of a link. It frames the output of a session, and fences the session at the
 * first request that belongs elsewhere, so that no later request overtakes that one.
 */
final class RelayedSession implements Relay {
  private static final Logger LOG = LoggerFactory.getLogger(RelayedSession.class);
  private static final long ANSWER_POLL_MS = 5;
  private static final Set<String> REDIRECTS = Set.of("MOVED", "CLUSTERDOWN");

  final Session session;
  private final RelayHost host;
  private final Shard shard;
  private final Connection connection;
  private final ClientState client;
  private final SessionRestorer restorer;
  private final LinkReceipts receipts;

  /** Null for the link of a node, which may act for any user. */
  private final @Nullable LinkGuard guard;

  private final byte[] header = new byte[Frame.HEADER_BYTES];

  /** Frames that report what the running command has changed. */
  private @Nullable ByteArrayOutputStream changes;

  private byte[] settings;
  private boolean fenced;
  private boolean ended;
  private boolean demoted;
  private boolean announcedEarly;

  /** The node stops, and the endpoint may repeat every request that gets no reply. */
  private boolean drained;

  // These describe the current request.
  private Policy policy = Policy.KEYED;
  private long expectedFingerprint;
  private long deadlineMs;

  RelayedSession(
      RelayHost host, Session session, Connection connection, @Nullable LinkGuard guard) {
    this.guard = guard;
    this.host = host;
    this.session = session;
    this.connection = connection;
    shard = host.parts.shard();
    client = session.state();
    restorer = new SessionRestorer(host.parts, session);
    settings = ClientSettings.encode(client);
    receipts = new LinkReceipts(host.receiptLog, shard, session, () -> settings);
    client.viaEndpoint = true;
    // The local address is that of the endpoint, whose port means nothing on this node.
    client.onSentinelPort = false;
    client.ignoresPublished = true;
    client.subscriptions.observe(
        (kind, name, added) ->
            report(Frame.SUBSCRIPTION.encode(new SubscriptionChange(kind, name, added).encode())));
    session.relayThrough(this);
  }

  /** Writes the promise ahead of {@link Frame#ATTACHED}, so that it covers the first request. */
  void promiseAtOnce() {
    byte[] frame = receipts.review();
    if (frame != null) {
      connection.write(frame, 0, frame.length);
    }
    byte[] login = reviewLogin();
    if (login != null) {
      connection.write(login, 0, login.length);
    }
  }

  private byte @Nullable [] reviewLogin() {
    return guard == null ? null : guard.review();
  }

  /** Sends a new ticket if one is due. Otherwise the next heartbeat tries again. */
  void reportLogin() {
    byte[] frame = guard != null && takesFrames() ? guard.review() : null;
    if (frame != null) {
      session.signal(frame);
    }
  }

  private void reviewPromise() {
    byte[] frame = receipts.review();
    if (frame != null) {
      session.signal(frame);
    }
  }

  /** Whether the last request was neither refused nor left waiting. */
  boolean hasExecuted() {
    return !fenced && !ended && !session.hasPendingCommand();
  }

  @Override
  public boolean intercepts(@Nullable CommandSpec spec, Args args) {
    if (demoted || !shard.state().elected() || receipts.isOutdated()) {
      end(Frame.NOT_PRIMARY);
    }
    if (ended) {
      return true;
    }
    if (spec == null && Control.matches(args)) {
      if (guard == null) {
        apply(args);
      } else {
        applyIfAllowed(guard, args);
      }
      changes = null;
      return true;
    }
    if (!fenced && (shard.state() != ShardState.LEADING || !meetsExpectation())) {
      fenced = true;
      session.signal(Frame.REFUSED.encode());
    }
    policy = spec != null && spec.usesData() ? Policy.KEYED : Policies.of(spec, args);
    if (policy == Policy.EXEC && !fenced) {
      failPartialTransaction();
    }
    reviewPromise();
    receipts.begin(spec, args);
    return fenced;
  }

  /** Slots may have left the shard since the endpoint accepted the commands of a transaction. */
  private void failPartialTransaction() {
    int database = client.database;
    for (TransactionState.Queued queued : client.transaction.queue()) {
      database = ClusterDatabases.selectedAfter(queued.spec(), queued.args(), database);
      client.transaction.failed |=
          host.scope.isPartial(queued.spec(), queued.args(), database)
              && !(client.transaction.spansSlots && queued.spec().listsDatabase());
    }
  }

  private boolean meetsExpectation() {
    if (expectedFingerprint == 0) {
      return true;
    }
    ClusterView view = host.parts.view().get();
    return expectedFingerprint == Route.fingerprint(view, view.ownShard());
  }

  private void applyIfAllowed(LinkGuard linkGuard, Args args) {
    try {
      switch (linkGuard.judge(Control.valueOf(args.text(1)), args)) {
        case APPLY -> apply(args);
        case SKIP -> {}
        case END_LINK -> end(Frame.NOT_PRIMARY);
        case KILL -> session.kill();
      }
    } catch (RuntimeException malformed) {
      LOG.debug("Closing a link after a malformed control: {}", malformed.getClass().getName());
      session.kill();
    }
    // Subscriptions, prefixes and watches count against the client's memory.
    session.inputGrew();
  }

  private void install(byte[] wanted) {
    byte[] allowed = guard == null ? wanted : permissions().restrict(wanted);
    if (allowed == null) {
      session.kill();
    } else {
      settings = allowed;
      restorer.install(allowed);
    }
  }

  private LinkPermissions permissions() {
    return new LinkPermissions(host.parts, client);
  }

  private void answerPermits(Args control) {
    if (!fenced) {
      Args request = Words.args(Words.list(control, Control.FIRST));
      boolean allowed = request.count() > 0 && permissions().allow(request, client.database);
      receipts.replied(Frame.HEADER_BYTES, 0);
      session.signal(Frame.REPLY.encode(EncodedReply.header(':', allowed ? 1 : 0)));
    }
  }

  private void apply(Args args) {
    switch (Control.valueOf(args.text(1))) {
      case ATTACH, OPEN, WATCH ->
          throw new IllegalStateException("the session is attached already");
      case SETTINGS -> install(args.copy(Control.FIRST));
      case PERMITS -> answerPermits(args);
      case SUBSCRIPTION -> restorer.apply(SubscriptionChange.decode(args.copy(Control.FIRST)));
      case DELIVER_PUBLISHED -> client.ignoresPublished = !Words.flag(args, Control.FIRST);
      case INVALIDATE -> restorer.invalidateCache();
      case SCRIPT -> host.parts.cacheScript().accept(args.bytes(Control.FIRST));
      case SYNC -> {
        if (!fenced) {
          confirmEarlyReplies();
          receipts.replied(Frame.HEADER_BYTES, 0);
          session.signal(Frame.REPLY.encode());
        }
      }
      case RESUME -> {
        fenced = false;
        shard.executor().end(client);
        endRequest();
      }
      case END_TRANSACTION -> shard.executor().end(client);
      case FAIL_TRANSACTION -> client.transaction.failed = true;
      case BREAK_WATCH -> client.transaction.broken = true;
      case CACHING -> setCaching(true);
      case EXPECT -> expectedFingerprint = args.longAt(Control.FIRST);
      case DEADLINE -> deadlineMs = args.longAt(Control.FIRST);
      case SPANS -> WatchList.apply(args, client.transaction, shard.memory().budget());
      case RECEIPTS -> host.lookup.ask(session, ReceiptPromise.decode(args.copy(Control.FIRST)));
      case PROMISE_ENDED -> receipts.endAcknowledged();
      case WRITTEN -> {
        client.lastWriteSequence = shard.position().sequence();
        client.lastWriteEpoch = shard.epoch();
      }
    }
  }

  private void setCaching(boolean given) {
    if (client.tracking != null) {
      client.tracking.cachingGiven = given;
    }
  }

  /** The endpoint owns the reply mode and CLIENT CACHING: the next request may go elsewhere. */
  private void endRequest() {
    expectedFingerprint = 0;
    deadlineMs = 0;
    client.replyMode = ReplyMode.ON;
    setCaching(false);
  }

  @Override
  public byte[] replyHeader(int replyBytes, @Nullable CommandError rejection) {
    endRequest();
    if (rejection != null
        && (REDIRECTS.contains(rejection.code()) || shard.state() != ShardState.LEADING)) {
      fenced = true;
      return Frame.REFUSED.header(header, replyBytes);
    }
    if (policy == Policy.MULTI && !client.transaction.open) {
      // The endpoint may repeat the commands that it has pipelined behind MULTI: none may run.
      client.transaction.open = true;
      client.transaction.failed = true;
    } else if (policy.changesConnection() || policy == Policy.EXEC) {
      reportSettings();
    }
    Frame.REPLY.header(header, replyBytes);
    receipts.replied(header.length + (changes == null ? 0 : changes.size()), replyBytes);
    if (changes == null) {
      return header;
    }
    changes.writeBytes(header);
    byte[] frames = changes.toByteArray();
    changes = null;
    return frames;
  }

  @Override
  public boolean announceEarlyReply() {
    if (!announcedEarly
        && shard.keyspaces().features().current().supportsEarlyRepliesToEndpoints()) {
      announcedEarly = true;
      report(Frame.EARLY.encode());
    }
    return announcedEarly;
  }

  private void confirmEarlyReplies() {
    if (announcedEarly) {
      announcedEarly = false;
      session.awaitEarlyReplies();
      session.signal(Frame.COMMITTED.encode());
    }
  }

  private void reportSettings() {
    byte[] login = reviewLogin();
    if (login != null) {
      report(login);
    }
    byte[] current = ClientSettings.encode(client);
    if (!Arrays.equals(current, settings)) {
      settings = current;
      report(Frame.SETTINGS.encode(current));
    }
  }

  private void report(byte[] frame) {
    if (changes == null) {
      changes = new ByteArrayOutputStream();
    }
    changes.writeBytes(frame);
  }

  @Override
  public byte[] pushHeader(int pushBytes) {
    return Frame.PUSH.header(header, pushBytes);
  }

  @Override
  public KeyWait blocking(KeyWait wait) {
    if (deadlineMs != 0) {
      session.signal(Frame.BLOCKED.encode(Words.pack(List.of(Words.of(deadlineMs)))));
      return wait.until(deadlineMs);
    }
    // XREAD has replaced "$" by an id. A repetition must not skip what arrives in between.
    List<byte[]> words =
        requireNonNull(client.lastCommand).onlyReads()
            ? Words.list(wait.request(), 1)
            : new ArrayList<>();
    words.addFirst(Words.of(wait.deadlineMs()));
    session.signal(Frame.BLOCKED.encode(Words.pack(words)));
    return wait;
  }

  @Override
  public boolean repeatsWait() {
    return demoted && waitsForEvent();
  }

  private boolean waitsForEvent() {
    return policy == Policy.WAIT || requireNonNull(client.lastCommand).has(CommandFlag.BLOCKING);
  }

  @Override
  public void skipped() {
    // The link must end in any case: the request may have been a control.
    end(fenced ? Frame.NOT_PRIMARY : Frame.OUT_OF_MEMORY);
  }

  @Override
  public void leadershipLost() {
    demoted = true;
    // Afterwards, because the demotion still answers deferred commands.
    host.parts.scheduler().execute(this::endWhenAnswered);
  }

  /** A transaction across shards may commit after the demotion, and must then not be repeated. */
  private void endWhenAnswered() {
    if (session.awaitsOtherShards()) {
      host.parts.scheduler().schedule(this::endWhenAnswered, ANSWER_POLL_MS);
    } else {
      end(Frame.NOT_PRIMARY);
    }
  }

  @Override
  public void draining() {
    drained = !session.blocked() || waitsForEvent() || Policies.isRepeatable(client.lastCommand);
  }

  @Override
  public boolean addsLastFrame() {
    if (!drained || ended) {
      return false;
    }
    end(Frame.NOT_PRIMARY);
    return true;
  }

  private void end(Frame reason) {
    if (!ended) {
      ended = true;
      host.lookup.forget(session);
      confirmEarlyReplies();
      session.signal(reason.encode());
    }
  }

  void sendHeartbeat() {
    boolean awaited =
        session.exemptFromTimeout() || client.tracking != null || session.inputBytes() > 0;
    if (awaited && !connection.isBacklogged()) {
      Frame.HEARTBEAT.sendTo(connection);
    }
    if (takesFrames()) {
      reviewPromise();
      receipts.heartbeat();
      reportLogin();
    }
  }

  private boolean takesFrames() {
    return !ended
        && !demoted
        && !client.closeAfterReply
        && !connection.isBacklogged()
        && shard.state() == ShardState.LEADING
        && !shard.executor().isExecuting();
  }

  void disconnect() {
    connection.close();
    session.closed();
  }

  @Override
  public void closed(boolean byServer) {
    receipts.close();
    host.lookup.forget(session);
    boolean killed = byServer && !demoted && policy != Policy.QUIT;
    host.detached(client.id, killed);
    if (guard != null) {
      guard.closed(killed);
    }
  }
}
