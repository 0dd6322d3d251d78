package io.engramdb.node.catalog;

import io.engramdb.node.catalog.CatalogMessage.Announcement;
import io.engramdb.node.catalog.CatalogMessage.Proposal;
import io.engramdb.node.catalog.CatalogMessage.ShardProgress;
import io.engramdb.node.command.CatalogChange;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.security.User;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.shard.ShardScheduler;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The pending changes of this node's clients. Proposes them one at a time, and answers each when
 * every shard has it or its time is up.
 */
final class CatalogRequests {
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
  private static final long RESEND_NS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final int MAX_PENDING = 4096;

  /**
   * A flush does not wait for replicas. So before a replica refuses an edit of entries, it proposes
   * an empty version, and evaluates the edit again once it has applied that.
   */
  private enum Barrier {
    NONE,
    PROPOSED,
    PASSED
  }

  private final class Request {
    long id = random.nextLong(1, Long.MAX_VALUE);
    Barrier barrier = Barrier.NONE;
    final long submittedNs = scheduler.nanoTime();
    final ClientState client;
    final List<CatalogChange> changes;
    final Consumer<List<CatalogPort.Reply>> done;
    List<CatalogEdit.Result> results = List.of();
    @Nullable Proposal proposal;
    long sentNs;

    /** The version that contains the request; 0 until this node has applied it. */
    long version;

    Request(
        ClientState client, List<CatalogChange> changes, Consumer<List<CatalogPort.Reply>> done) {
      this.client = client;
      this.changes = changes;
      this.done = done;
    }

    boolean isOverdue() {
      return scheduler.nanoTime() - submittedNs >= TIMEOUT_NS;
    }
  }

  private final SecureRandom random = new SecureRandom();
  private final CatalogStore store;
  private final UserRegistry users;
  private final ShardScheduler scheduler;
  private final Consumer<Proposal> home;
  private final ArrayDeque<Request> unapplied = new ArrayDeque<>();
  private final ArrayDeque<Request> unconfirmed = new ArrayDeque<>();

  CatalogRequests(
      CatalogStore store, UserRegistry users, ShardScheduler scheduler, Consumer<Proposal> home) {
    this.store = store;
    this.users = users;
    this.scheduler = scheduler;
    this.home = home;
  }

  void submit(
      ClientState client, List<CatalogChange> changes, Consumer<List<CatalogPort.Reply>> done) {
    Request request = new Request(client, changes, done);
    if (unapplied.size() + unconfirmed.size() >= MAX_PENDING) {
      fail(request, new CommandError("TRYAGAIN", "Too many catalog changes are pending"));
    } else {
      unapplied.add(request);
    }
  }

  /** Advances all requests. None is evaluated unless this node is {@code serving}. */
  void step(@Nullable Announcement announcement, boolean serving) {
    while (!unapplied.isEmpty() && propose(unapplied.getFirst(), announcement, serving)) {
      unapplied.removeFirst();
    }
    while (!unconfirmed.isEmpty() && confirm(unconfirmed.getFirst(), announcement)) {
      unconfirmed.removeFirst();
    }
  }

  /** Returns true once the request is applied or has failed. */
  private boolean propose(Request request, @Nullable Announcement announcement, boolean serving) {
    if (request.barrier == Barrier.PROPOSED && store.head().versionOf(request.id) > 0) {
      request.barrier = Barrier.PASSED;
      request.id = random.nextLong(1, Long.MAX_VALUE);
      request.proposal = null;
    }
    request.version = store.head().versionOf(request.id);
    if (request.version > 0) {
      unconfirmed.add(request);
      return true;
    }
    CommandError failure = failure(request, announcement);
    if (failure != null) {
      fail(request, failure);
      return true;
    }
    if (!serving || !store.isActive() || store.hasUncommittedEntries()) {
      return false;
    }
    Proposal proposal = request.proposal;
    if (proposal == null
        || (proposal.base() != store.version() && request.barrier != Barrier.PROPOSED)) {
      proposal = evaluate(request, announcement);
      if (request.results.stream().noneMatch(CatalogEdit.Result::valid)) {
        if (!needsBarrier(request)) {
          finish(request, request.results.stream().map(CatalogEdit.Result::reply).toList());
          return true;
        }
        request.barrier = Barrier.PROPOSED;
      }
    } else if (scheduler.nanoTime() - request.sentNs < RESEND_NS) {
      return false;
    }
    request.proposal = proposal;
    request.sentNs = scheduler.nanoTime();
    home.accept(proposal);
    return false;
  }

  private boolean needsBarrier(Request request) {
    return request.barrier == Barrier.NONE
        && store.isReplicaOfOnlyShard()
        && request.changes.stream().anyMatch(CatalogChange.EditEntries.class::isInstance);
  }

  private @Nullable CommandError failure(Request request, @Nullable Announcement announcement) {
    if (announcement != null && announcement.deniedRequest() == request.id) {
      return new CommandError(
          "NOPERM",
          "This user has other passwords or permissions on the home shard "
              + store.describe(store.head().home()));
    }
    Proposal sent = request.proposal;
    if (sent == null && !request.client.authenticated && !users.isOpen()) {
      return CommandError.NO_AUTH;
    }
    // Beyond the window this node cannot tell whether the request was applied.
    boolean untraceable = sent != null && store.version() - sent.base() > CatalogHead.WINDOW;
    return request.isOverdue() || untraceable ? unanswered() : null;
  }

  private Proposal evaluate(Request request, @Nullable Announcement announcement) {
    Set<String> conflicts = new TreeSet<>();
    if (announcement != null) {
      announcement.exceptions().forEach(shard -> conflicts.addAll(shard.conflicts()));
    }
    CatalogEdit edit = new CatalogEdit(store, users, conflicts);
    request.results = request.changes.stream().map(edit::apply).toList();
    String name = Objects.requireNonNullElse(request.client.user, User.DEFAULT_NAME);
    List<String> commands =
        request.changes.stream().map(CatalogChange::command).distinct().toList();
    Caller caller = new Caller(name, Caller.credentialsOf(users.find(name)), commands);
    return new Proposal(store.head().id(), request.id, store.version(), caller, edit.writes());
  }

  /** Returns true once the request is answered. */
  private boolean confirm(Request request, @Nullable Announcement announcement) {
    boolean everywhere = announcement != null && announcement.commonVersion() >= request.version;
    if (!everywhere && !request.isOverdue()) {
      return false;
    }
    if (announcement == null || announcement.version() < request.version) {
      fail(request, unanswered());
    } else {
      finish(
          request,
          request.results.stream()
              .map(result -> reply(result, request.version, announcement))
              .toList());
    }
    return true;
  }

  private CatalogPort.Reply reply(
      CatalogEdit.Result result, long version, Announcement announcement) {
    List<String> lacking = new ArrayList<>();
    for (ShardProgress shard : announcement.exceptions()) {
      if (shard.version() < version) {
        lacking.add(store.describe(shard.shard()) + " has not confirmed it");
      } else if (!Collections.disjoint(result.users(), shard.conflicts())) {
        lacking.add(
            store.describe(shard.shard())
                + " keeps different rules until the user is reset or deleted");
      }
    }
    if (!result.valid() || lacking.isEmpty()) {
      return result.reply();
    }
    CommandError error =
        CommandError.err("The change is stored, but shard " + String.join("; shard ", lacking));
    return reply -> reply.error(error);
  }

  private CommandError unanswered() {
    if (!store.isActive()) {
      return new CommandError(
          "TRYAGAIN", "This node has not loaded the catalog; no shard has the change");
    }
    return CommandError.err(
        "No confirmation from the home shard "
            + store.describe(store.head().home())
            + "; these shards may lack the change: "
            + String.join(", ", store.summary().shards()));
  }

  private void fail(Request request, CommandError error) {
    CatalogPort.Reply failed = reply -> reply.error(error);
    finish(request, Collections.nCopies(request.changes.size(), failed));
  }

  private void finish(Request request, List<CatalogPort.Reply> replies) {
    scheduler.execute(() -> request.done.accept(replies));
  }
}
