package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.session.Connection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends one client's requests in order, and again where that is safe.
 *
 * <p>Requests for one key cannot overtake each other: the routing table changes only while nothing
 * is in flight, a primary refuses everything after the first request that it refuses, and sending
 * stops at the first request that has to wait.
 */
final class Dispatcher {
  /** How long an optional part waits for a connection. */
  private static final long OPTIONAL_WAIT_MS = 1500;

  /** Refused requests are repeated no faster than this. */
  private static final long RETRY_BYTES_PER_MS = 100_000;

  final EndpointService endpoint;
  final EndpointClient client;
  final ReplyOrder order;
  final Backends backends;
  final LocalReads localReads = new LocalReads();

  /** The backend of the {@link #localReads}. */
  @Nullable Backend localBackend;

  private final Planner planner;
  private final ClientMirror mirror;

  /** Shards for which a request has timed out. The rest of its pipeline does not wait again. */
  private final Set<String> timedOut = new HashSet<>(0);

  /** The lost links whose receipts are awaited. The client sends no request meanwhile. */
  private final List<LinkRecovery> recoveries = new ArrayList<>(0);

  private Routes routes;
  private int inFlight;
  private int orderedInFlight;
  private boolean hasUnsent;

  /** The last command that was found to be a plain read. */
  private @Nullable CommandSpec plainRead;

  Dispatcher(
      EndpointService endpoint,
      EndpointClient client,
      Connection connection,
      ClientMirror mirror,
      Planner planner,
      ReplyOrder order) {
    this.endpoint = endpoint;
    this.client = client;
    this.mirror = mirror;
    this.planner = planner;
    this.order = order;
    routes = endpoint.routes();
    backends = new Backends(this, endpoint, mirror, connection);
  }

  boolean hasCrossedShards() {
    return mirror.crossedShards && endpoint.spans.isAvailable();
  }

  boolean isRecovering() {
    return !recoveries.isEmpty();
  }

  long heapBytes() {
    long bytes = localReads.heapBytes();
    for (int i = 0; i < recoveries.size(); i++) {
      bytes += recoveries.get(i).heapBytes();
    }
    return bytes;
  }

  boolean hasUnsent() {
    return hasUnsent;
  }

  /**
   * Runs a plain read on the endpoint's own shard without an operation, if no operation is
   * outstanding. Returns false if the request needs one.
   */
  boolean readLocally(CommandSpec spec, Args args) {
    if (order.head() != null || !timedOut.isEmpty()) {
      return false;
    }
    if (!Objects.equals(spec, plainRead)) {
      if (!LocalReads.isPlainRead(spec, args)) {
        return false;
      }
      plainRead = spec;
    }
    Backend backend = findLocalBackend();
    if (backend == null
        || !backend.takesLocalReads()
        || !(routes.unsharded || owns(backend, Request.slotOf(spec, args, mirror.state.database)))
        || !localReads.add(args)) {
      return false;
    }
    if (!backend.link.trySubmit(args)) {
      backend.link.send(args.detached());
    }
    return true;
  }

  private @Nullable Backend findLocalBackend() {
    if (!routes.equals(endpoint.routes())) {
      return null;
    }
    if (localReads.isEmpty() && (localBackend == null || localBackend.end != null)) {
      localBackend = backends.local();
    }
    return localBackend;
  }

  private boolean owns(Backend backend, int slot) {
    Route owner = slot < 0 ? null : routes.ofSlot(slot);
    return owner != null && owner.shard().equals(backend.route.shard());
  }

  /** Turns the unanswered local reads into operations in flight, before anything else happens. */
  void trackLocalReads() {
    if (localReads.isEmpty()) {
      return;
    }
    Backend backend = requireNonNull(localBackend);
    for (Args args : localReads.drain()) {
      Operation operation = new Operation(endpoint.resolve(args), Policy.KEYED, args);
      operation.costBytes += Operation.bytesOf(args);
      operation.database = mirror.state.database;
      operation.repeatable = true;
      operation.sendTo(Request.BY_KEYS);
      order.add(operation);
      Request request = operation.parts.getFirst();
      request.backend = backend;
      backend.pending.add(request);
      inFlight++;
    }
  }

  /** Takes the newest operation. Only while nothing is unsent. */
  void start(Operation operation) {
    Invariant.check(!hasUnsent, "a request overtakes one that waits");
    if (!send(operation)) {
      hasUnsent = true;
    }
    operation.retain();
  }

  /** Takes requests back from links that have refused them or ended, and sends what waits. */
  void advance() {
    if (localBackend != null && !localBackend.takesLocalReads()) {
      trackLocalReads();
    }
    for (int i = backends.all.size() - 1; i >= 0 && !client.isClosed(); i--) {
      Backend backend = backends.all.get(i);
      backend.confirmIfLeaving();
      backend.acknowledgePromiseEnd();
      if (backend.end == null && backend.isRetired()) {
        backend.end(Backend.End.NOT_PRIMARY);
      }
      if (backend.end != null) {
        recover(backend);
      } else if (backend.refused) {
        takeBack(backend);
        backend.resume(1 + order.requestBytes() / RETRY_BYTES_PER_MS);
      }
    }
    advanceRecoveries();
    if (!hasUnsent) {
      return;
    }
    hasUnsent = false;
    for (Operation next = order.head();
        next != null && !client.isClosed();
        next = next.isDelivered() ? order.head() : next.next) {
      if (!send(next)) {
        hasUnsent = true;
        return;
      }
    }
  }

  /** The client has no request waiting. */
  void drained() {
    timedOut.clear();
  }

  private boolean send(Operation operation) {
    if (operation.isComplete()) {
      return true;
    }
    if (isRecovering()) {
      return false;
    }
    if (!routes.equals(endpoint.routes())) {
      if (inFlight > 0) {
        return false;
      }
      routes = endpoint.routes();
    }
    if (operation.plan != null && !routes.equals(operation.plannedFor)) {
      if (operation.barrier && inFlight > 0) {
        return false;
      }
      operation.retain();
      operation.plannedFor = routes;
      operation.replaceParts(operation.plan.split(operation, routes));
      finishIfAnswered(operation);
    }
    for (int i = 0; i < operation.parts.size() && !client.isClosed(); i++) {
      Request part = operation.parts.get(i);
      if (part.isUnsent() && !send(part)) {
        return false;
      }
    }
    return true;
  }

  private boolean send(Request request) {
    if (endpoint.nowMs() < request.notBeforeMs) {
      return false;
    }
    Route route = request.route(routes);
    Backend backend = route == null ? null : backends.to(route);
    if (backend == null || !backend.isReadyFor(request.operation)) {
      if (backend != null && backend.awaitsItsTurn()) {
        request.operation.waitingSinceMs = 0;
      }
      return giveUpIfOverdue(request, route);
    }
    Operation operation = request.operation;
    boolean alone = operation.plan != null && operation.barrier;
    if (!alone && (operation.ordered || orderedInFlight > 0) && usesOthersThan(backend)) {
      return false;
    }
    if (operation.spans) {
      mirror.crossedShards = true;
      if (!operation.blocking) {
        // An invalidation from another shard must not overtake the value that it invalidates.
        backends.all.forEach(each -> each.follow(operation));
      }
    }
    inFlight++;
    orderedInFlight += operation.ordered ? 1 : 0;
    backend.send(request);
    return true;
  }

  private boolean usesOthersThan(Backend backend) {
    for (Backend other : backends.all) {
      if (!other.equals(backend) && !other.pending.isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private boolean giveUpIfOverdue(Request request, @Nullable Route route) {
    Operation operation = request.operation;
    if (operation.waitingSinceMs == 0) {
      operation.waitingSinceMs = endpoint.nowMs();
    }
    long waitedMs = endpoint.nowMs() - operation.waitingSinceMs;
    if (request.optional) {
      if (route != null && route.isLive() && waitedMs < OPTIONAL_WAIT_MS && client.mayWait()) {
        return false;
      }
    } else {
      String shard = route == null ? "" : route.shard();
      if (waitedMs < endpoint.timeoutMs() && !timedOut.contains(shard) && client.mayWait()) {
        return false;
      }
      timedOut.add(shard);
      endpoint.timedOutRequests++;
    }
    fail(request, endpoint.primaries.unavailable(route));
    return true;
  }

  private void recover(Backend backend) {
    Operation partial = backend.receiving;
    // A shard without slots may not know the cluster's users yet.
    boolean killed = backend.end == Backend.End.KILLED && !backend.route.slots().isEmpty();
    boolean unknownOutcome = backend.end == Backend.End.LOST && backend.holdsUnrepeatable();
    boolean abandoned = backend.halfClosed && !backend.pending.isEmpty();
    if (killed
        || (unknownOutcome && !LinkRecovery.isPossible(backend))
        || backend.repliedEarly
        || abandoned
        || mirror.replicates
        || (partial != null && partial.isPartlyDelivered())) {
      client.abort();
      return;
    }
    if (partial != null && !partial.isComplete()) {
      order.discard(partial);
      if (partial.parts.isEmpty()) {
        order.complete(partial);
      }
    }
    if (unknownOutcome) {
      recoveries.add(new LinkRecovery(backend, endpoint.nowMs() + endpoint.timeoutMs()));
    }
    List<Request> requests = takeBack(backend);
    backends.remove(backend);
    if (backend.end == Backend.End.OUT_OF_MEMORY && !requests.isEmpty()) {
      fail(requests.getFirst(), CommandError.OOM);
    }
  }

  private void advanceRecoveries() {
    for (int i = recoveries.size() - 1; i >= 0 && !client.isClosed(); i--) {
      switch (recoveries.get(i).advance(this)) {
        case ASKING -> {}
        case ANSWERED -> {
          if (!LostMessages.mustWait(recoveries.get(i), endpoint.nowMs())) {
            settle(recoveries.remove(i));
          }
        }
        case UNKNOWN -> client.abort();
      }
    }
  }

  /** Answers the requests of a lost link that have run, and takes the others back. */
  private void settle(LinkRecovery recovery) {
    RecoveredReplies replies = new RecoveredReplies(recovery.requests, recovery.receipts);
    if (!replies.areKnown()) {
      client.abort();
      return;
    }
    endpoint.recoveredLinks++;
    for (Receipt receipt : recovery.receipts.values()) {
      // At most one has settings, because such a request is a barrier.
      if (receipt.settings().length > 0) {
        backends.share(receipt.settings());
      }
    }
    LostMessages.publish(recovery);
    for (Request request : recovery.requests) {
      byte[] reply = replies.of(request);
      if (reply != null) {
        recovery.asked().follow(request.operation);
        receive(request, reply, recovery.route());
      } else if (request.operation.blocking && recovery.lost.halfClosed) {
        // The client has closed meanwhile, and must not be handed a job.
        client.abort();
        return;
      } else if (!request.operation.isComplete()) {
        landed(request);
        request.operation.waitingSinceMs = 0;
        hasUnsent = true;
      }
    }
    if (!recovery.receipts.isEmpty()) {
      backends.recovered(recovery.asked());
    }
  }

  private void receive(Request request, byte[] reply, Route route) {
    Operation operation = request.operation;
    request.failed = EncodedReply.isError(reply);
    request.reply = null;
    if (!operation.merges()) {
      order.write(operation, reply);
    } else if (!operation.isOverflowed()) {
      request.reply = CollectedReply.of(reply);
      order.collected(operation, reply.length);
    }
    replied(request, route);
  }

  private List<Request> takeBack(Backend backend) {
    List<Request> requests =
        backend.pending.stream().filter(request -> !request.operation.isComplete()).toList();
    backend.pending.clear();
    for (Request request : requests) {
      Invariant.check(
          backend.end != Backend.End.LOST || request.isRepeatable(),
          "a write that may have run is repeated");
      landed(request);
    }
    hasUnsent |= !requests.isEmpty();
    return requests;
  }

  private void landed(Request request) {
    Invariant.check(request.backend != null && inFlight > 0, "a request was not in flight");
    request.backend = null;
    inFlight--;
    orderedInFlight -= request.operation.ordered ? 1 : 0;
  }

  /** A primary has answered. */
  void replied(Request request, Route route) {
    Operation operation = request.operation;
    if (operation.isComplete()) {
      return;
    }
    landed(request);
    if (!timedOut.isEmpty()) {
      timedOut.remove(route.shard());
    }
    if (ScriptTexts.concerns(operation.spec) && !request.failed) {
      endpoint.scripts.accepted(
          requireNonNull(operation.spec), request.args(), route, operation.journaled);
    }
    if (!operation.merges() || request.reply != null) {
      answered(request);
    } else {
      fail(request, CommandError.DOES_NOT_FIT);
    }
  }

  /** Frees the replies that a read has collected. It fails once its other parts are answered. */
  void overflow(Operation operation) {
    CollectedReply error = CollectedReply.of(EncodedReply.error(CommandError.DOES_NOT_FIT));
    operation.enter(OperationState.OVERFLOWED);
    for (Request part : operation.parts) {
      part.reply = part.answered ? error : null;
      part.failed = part.answered;
    }
    order.collected(operation, -operation.collectedBytes);
  }

  private void fail(Request request, CommandError error) {
    Operation operation = request.operation;
    request.failed = true;
    request.generation = null;
    request.reply = CollectedReply.of(EncodedReply.error(error));
    if (!operation.merges()) {
      order.write(operation, EncodedReply.error(error));
    }
    if ((operation.policy.changesConnection() || operation.policy == Policy.MULTI)
        && !request.optional) {
      // Later requests must not run as the wrong user, in the wrong database or without MULTI.
      client.closeAfterReplies();
    }
    answered(request);
  }

  private void answered(Request request) {
    Invariant.check(!request.answered, "a request is answered twice");
    request.answered = true;
    request.operation.unanswered--;
    planner.answered(request);
    finishIfAnswered(request.operation);
  }

  private void finishIfAnswered(Operation operation) {
    if (operation.unanswered > 0) {
      return;
    }
    if (operation.merges()) {
      Plan plan = requireNonNull(operation.plan);
      List<Request> more = plan.followUp(operation, routes);
      if (!more.isEmpty()) {
        operation.replaceParts(Stream.concat(operation.parts.stream(), more.stream()).toList());
        operation.waitingSinceMs = 0;
        hasUnsent = true;
        return;
      }
      if (plan.endsConnection()) {
        client.closeAfterReplies();
      }
      operation.merged = operation.silent ? null : plan.merge(operation.parts).iterator();
    }
    order.complete(operation);
  }
}
