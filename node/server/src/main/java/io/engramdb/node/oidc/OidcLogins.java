package io.engramdb.node.oidc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.security.JwtRefusal;
import io.engramdb.node.security.JwtVerifier;
import io.engramdb.node.security.PasswordHash;
import io.engramdb.node.shard.ShardScheduler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The logins of one shard that wait for the verification of their tokens, at most one for each
 * connection. Only those in a slot have a copy of their token; the others leave it in their
 * connection's input, which the memory budget covers. Shard thread only.
 */
final class OidcLogins implements JwtVerifier {
  static final int SLOTS = 64;

  /** A request that is delayed for longer after its verification is verified again. */
  private static final Duration RESULT_LIFETIME = Duration.ofSeconds(5);

  /** One thread for the process, so that strangers can occupy one CPU at most. */
  private static final Executor WORKER =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("oidc-verify").daemon().factory());

  /** One configuration. A change of a directive makes a new one. */
  record Issuer(TokenRules rules, IssuerKeys keys) {}

  private enum State {
    /** Needs a slot. Followed by VERIFYING. */
    QUEUED,
    /** Has a slot. Followed by DONE or, once, by AWAITING_KEYS. */
    VERIFYING,
    /** Has no slot, so that a silent issuer delays no other login. Followed by QUEUED. */
    AWAITING_KEYS,
    DONE
  }

  private enum Refresh {
    NOT_ASKED,
    SUCCEEDED,
    FAILED
  }

  private static final class Attempt {
    final Issuer issuer;
    final PasswordHash token;
    Runnable resume;
    State state = State.QUEUED;
    Refresh refresh = Refresh.NOT_ASKED;
    Result result = Result.refused(JwtRefusal.NOT_VERIFIED);
    long doneNanos;

    Attempt(Issuer issuer, PasswordHash token, Runnable resume) {
      this.issuer = issuer;
      this.token = token;
      this.resume = resume;
    }

    void move(State from, State to) {
      Invariant.check(state == from, "a token login skips a state");
      state = to;
    }
  }

  long validTokens;
  long invalidTokens;

  private final Supplier<@Nullable Issuer> configured;
  private final ShardScheduler scheduler;
  private final InstantSource clock;
  private final Map<ClientState, Attempt> attempts = new HashMap<>();
  private final LinkedHashSet<Attempt> queue = new LinkedHashSet<>();
  private int usedSlots;

  OidcLogins(Supplier<@Nullable Issuer> configured, ShardScheduler scheduler, InstantSource clock) {
    this.configured = configured;
    this.scheduler = scheduler;
    this.clock = clock;
  }

  @Override
  public boolean isOn() {
    return configured.get() != null;
  }

  @Override
  public boolean postpones(ClientState client, Bytes token, Runnable resume) {
    Issuer issuer = configured.get();
    if (issuer == null) {
      return false;
    }
    Attempt attempt = current(client, token, RESULT_LIFETIME);
    if (attempt == null) {
      forget(client);
      attempt = new Attempt(issuer, hash(token), resume);
      attempts.put(client, attempt);
    }
    if (attempt.state == State.QUEUED && usedSlots < SLOTS) {
      queue.remove(attempt);
      verify(attempt, new String(token.array(), ISO_8859_1));
    } else if (attempt.state == State.QUEUED) {
      queue.add(attempt);
    }
    return attempt.state != State.DONE;
  }

  /** Returns the client's attempt, unless it is outdated or concerns another token. */
  private @Nullable Attempt current(ClientState client, Bytes token, Duration lifetime) {
    Attempt attempt = attempts.get(client);
    boolean holds =
        attempt != null
            && attempt.issuer.equals(configured.get())
            && attempt.token.equals(hash(token))
            && (attempt.state != State.DONE
                || scheduler.nanoTime() - attempt.doneNanos < lifetime.toNanos());
    return holds ? attempt : null;
  }

  private static PasswordHash hash(Bytes token) {
    return PasswordHash.of(token.array(), 0, token.length());
  }

  private void verify(Attempt attempt, String token) {
    attempt.move(State.QUEUED, State.VERIFYING);
    usedSlots++;
    Issuer issuer = attempt.issuer;
    WORKER.execute(
        () -> {
          Result result = Result.refused(JwtRefusal.MALFORMED_TOKEN);
          try {
            result = issuer.rules().judge(token, issuer.keys().snapshot(), clock.instant());
          } finally {
            Result judged = result;
            onShard(() -> verified(attempt, judged));
          }
        });
  }

  private void verified(Attempt attempt, Result result) {
    usedSlots--;
    JwtRefusal refusal = result.refusal();
    boolean lacksKey = refusal == JwtRefusal.UNKNOWN_KEY || refusal == JwtRefusal.WITHDRAWN_KEY;
    if (lacksKey && attempt.refresh == Refresh.NOT_ASKED) {
      awaitKeys(attempt);
    } else {
      finish(attempt, result);
    }
    // Before this client, whose next request may be another login.
    while (usedSlots < SLOTS && !queue.isEmpty()) {
      queue.removeFirst().resume.run();
    }
    if (attempt.state == State.DONE) {
      attempt.resume.run();
    }
  }

  private void awaitKeys(Attempt attempt) {
    attempt.move(State.VERIFYING, State.AWAITING_KEYS);
    var _ =
        attempt
            .issuer
            .keys()
            .refresh()
            .thenAccept(fetched -> onShard(() -> keysArrived(attempt, fetched)));
  }

  private void keysArrived(Attempt attempt, boolean fetched) {
    attempt.move(State.AWAITING_KEYS, State.QUEUED);
    attempt.refresh = fetched ? Refresh.SUCCEEDED : Refresh.FAILED;
    attempt.resume.run();
  }

  private void finish(Attempt attempt, Result result) {
    attempt.move(State.VERIFYING, State.DONE);
    attempt.doneNanos = scheduler.nanoTime();
    attempt.result =
        result.refusal() == JwtRefusal.UNKNOWN_KEY && attempt.refresh == Refresh.FAILED
            ? Result.refused(JwtRefusal.ISSUER_UNREACHABLE)
            : result;
    if (result.refusal() == null) {
      validTokens++;
    } else {
      invalidTokens++;
    }
    if (result.refusal() == JwtRefusal.WRONG_SIGNATURE) {
      // The issuer may have replaced a key and kept its id.
      var _ = attempt.issuer.keys().refresh();
    }
  }

  private void onShard(Runnable task) {
    try {
      scheduler.execute(task);
    } catch (RejectedExecutionException stopped) {
      // The shard has closed its connections.
    }
  }

  @Override
  public Result take(ClientState client, Bytes token) {
    // Longer, so that a result does not expire between the request's release and its execution.
    Attempt attempt = current(client, token, RESULT_LIFETIME.multipliedBy(2));
    forget(client);
    return attempt == null ? Result.refused(JwtRefusal.NOT_VERIFIED) : attempt.result;
  }

  @Override
  public void forget(ClientState client) {
    Attempt attempt = attempts.remove(client);
    if (attempt != null) {
      queue.remove(attempt);
      attempt.resume = () -> {};
    }
  }

  int waitingLogins() {
    return (int) attempts.values().stream().filter(attempt -> attempt.state != State.DONE).count();
  }
}
