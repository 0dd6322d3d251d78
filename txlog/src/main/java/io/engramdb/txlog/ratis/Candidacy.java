package io.engramdb.txlog.ratis;

import io.engramdb.txlog.Invariant;
import io.engramdb.txlog.wire.WireLoop;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands for election before Ratis' timeout when the leader is dead or silent. This affects only
 * speed: elections are safe at any time, and Ratis' timeout remains for every case that fails.
 *
 * <p>Ratis starts an election on request only in the leader's own term, so a lost one cannot be
 * repeated early. A member therefore stands only after a pre-vote has shown that it would win, and
 * of two members that ask at once, the one of higher {@linkplain Succession#outranks rank} refuses
 * the other. The state belongs to the thread that serves vote requests.
 */
@NullMarked
final class Candidacy {
  private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);

  /** Lets the followers of a dead leader append what its connections still hold. */
  private static final long DEAD_LEADER_DELAY_MS = 25;

  /** As in earlier releases, whose members stand in their turn without a pre-vote. */
  private static final long DEAD_LEADER_TURN_MS = 100;

  private static final int MAX_PRE_VOTES = 3;

  /** IDLE → WAITING → ASKING → STANDING → IDLE. A failed or yielded pre-vote waits again. */
  private enum State {
    IDLE,
    WAITING,
    ASKING,
    STANDING
  }

  /** Why this member doubts the leader of a term; {@code holds} turns false if it is heard. */
  private record Suspicion(
      RaftServer.Division division, long term, boolean dead, BooleanSupplier holds) {

    /** Null once there is no reason or no way to stand. */
    @Nullable Succession succession() {
      return holds.getAsBoolean() ? Succession.of(division, term) : null;
    }
  }

  /** A leader that this member replaces in the given term. */
  private record Replaced(RaftPeerId leader, long term) {}

  private final WireLoop control;
  private final WireLoop appends;
  private final Executor requests;
  private final ElectionTimes times;
  private final Function<RequestVoteRequestProto, CompletableFuture<RequestVoteReplyProto>> voters;

  private State state = State.IDLE;
  private @Nullable Suspicion suspicion;
  private int preVotes;
  private int support;
  private int unanswered;

  /** Grows with each change of state, which voids the timers and replies of the previous one. */
  private long step;

  /** The newest term in which a member of lower rank has asked; its turn has then passed. */
  private long overtakenTerm = -1;

  private volatile @Nullable Replaced replaced;

  /** {@code requests} may drop a task, and {@code voters} sends a request without blocking. */
  Candidacy(
      WireLoop control,
      WireLoop appends,
      Executor requests,
      ElectionTimes times,
      Function<RequestVoteRequestProto, CompletableFuture<RequestVoteReplyProto>> voters) {
    this.control = control;
    this.appends = appends;
    this.requests = requests;
    this.times = times;
    this.voters = voters;
  }

  /** The leader's port refuses connections. Any thread. */
  void leaderIsDead(RaftServer.Division division, long term) {
    requests.execute(() -> suspect(new Suspicion(division, term, true, () -> true)));
  }

  /** Any thread. */
  void leaderIsSilent(RaftServer.Division division, long term, BooleanSupplier isStillSilent) {
    requests.execute(() -> suspect(new Suspicion(division, term, false, isStillSilent)));
  }

  private void suspect(Suspicion next) {
    Succession succession = next.succession();
    Suspicion earlier = suspicion;
    boolean known =
        earlier != null
            && earlier.succession() != null
            && (earlier.dead || !next.dead || state == State.STANDING);
    if (succession == null || known) {
      return;
    }
    suspicion = next;
    preVotes = 0;
    int turn = overtakenTerm == next.term ? 0 : succession.turn();
    waitFor((next.dead ? DEAD_LEADER_DELAY_MS : 0) + turn * turnMs(next));
  }

  private long turnMs(Suspicion reason) {
    return reason.dead ? DEAD_LEADER_TURN_MS : times.turnMs();
  }

  /** Returns whether Ratis may answer another member's pre-vote request. */
  boolean admitsPreVote(RaftServer.Division division, RequestVoteRequestProto request) {
    Succession succession = Succession.of(division, request.getCandidateTerm());
    if (succession == null) {
      return true;
    }
    boolean outranks = succession.outranks(request);
    if (outranks) {
      overtakenTerm = request.getCandidateTerm();
    }
    Suspicion reason = suspicion;
    if (reason == null || reason.succession() == null) {
      return true;
    }
    if (!outranks && state != State.STANDING) {
      waitFor(2 * turnMs(reason));
      return true;
    }
    if (state == State.WAITING) {
      ask();
    }
    return false;
  }

  /**
   * Whether a vote request is for the leader that this member replaces. Ratis would wait a whole
   * timeout for a silent one of higher priority. Any thread.
   */
  boolean isForReplacedLeader(RequestVoteRequestProto request) {
    RaftPeerId voter = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
    return !request.getPreVote()
        && new Replaced(voter, request.getCandidateTerm()).equals(replaced);
  }

  private void enter(State next) {
    Invariant.check(
        (next != State.ASKING || state == State.WAITING)
            && (next != State.STANDING || state == State.ASKING),
        "candidacy goes from %s to %s",
        state,
        next);
    state = next;
    step++;
    if (next == State.IDLE) {
      suspicion = null;
    }
  }

  /** Returns an executor on this class's thread that drops its tasks once the state has changed. */
  private Executor inThisStep() {
    long current = step;
    return task ->
        requests.execute(
            () -> {
              if (step == current) {
                task.run();
              }
            });
  }

  private void after(long delayMs, Runnable task) {
    Executor executor = inThisStep();
    control.execute(
        () -> {
          var _ = control.schedule(() -> executor.execute(task), delayMs, TimeUnit.MILLISECONDS);
        });
  }

  private void waitFor(long delayMs) {
    enter(State.WAITING);
    after(delayMs, this::ask);
  }

  private void ask() {
    Suspicion reason = suspicion;
    Succession succession = reason == null ? null : reason.succession();
    if (reason == null || succession == null || preVotes++ == MAX_PRE_VOTES) {
      enter(State.IDLE);
      return;
    }
    enter(State.ASKING);
    List<RaftPeer> others = succession.otherVoters();
    support = 1;
    unanswered = others.size();
    after(times.silenceMs(), () -> waitFor(0));
    Executor executor = inThisStep();
    for (RaftPeer voter : others) {
      var _ =
          voters
              .apply(succession.preVoteRequest(voter))
              .whenComplete(
                  (reply, _) -> executor.execute(() -> count(reason, succession, voter, reply)));
    }
  }

  private void count(
      Suspicion reason,
      Succession succession,
      RaftPeer voter,
      @Nullable RequestVoteReplyProto reply) {
    if (reply != null && reply.getTerm() > reason.term) {
      enter(State.IDLE);
      return;
    }
    // A voter refuses every pre-vote for the minimum timeout after a leader's last message.
    if (reply != null
        && (reply.getServerReply().getSuccess()
            || (reason.dead && succession.wouldGetVote(voter, reply)))) {
      support++;
    }
    if (succession.isMajority(support)) {
      stand(reason);
    } else if (--unanswered == 0) {
      waitFor(turnMs(reason) / 2);
    }
  }

  private void stand(Suspicion reason) {
    enter(State.STANDING);
    after(times.silenceMs(), () -> enter(State.IDLE));
    // Ratis does not check for an append in progress, which could truncate the new term's entry.
    appends.execute(() -> startElection(reason));
  }

  private void startElection(Suspicion reason) {
    Succession succession = reason.succession();
    if (succession == null) {
      return;
    }
    replaced = new Replaced(succession.leader(), reason.term + 1);
    try {
      LOG.info(
          "Leader {} is {}; {}",
          succession.leader(),
          reason.dead ? "dead" : "silent",
          succession.startElection() ? "standing for election" : "Ratis refuses an early election");
    } catch (IOException | RuntimeException e) {
      LOG.warn("Cannot start an early election: {}", e.toString());
    }
  }
}
