package io.engramdb.control.audit;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.Caller;
import io.engramdb.control.api.Role;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Audits the requests of callers that have no access, such as those with a wrong secret. Anybody
 * can send them, so a period adds a bounded number of entries: one when an attempt first occurs,
 * and one with its repeats at the end.
 */
@NullMarked
public final class RefusedCallers {
  static final Duration PERIOD = Duration.ofHours(1);

  // Two limits, so that invented key ids cannot hide the attempts with real ones.
  static final int MAX_WITH_EXISTING_KEY = 15;
  static final int MAX_WITH_UNKNOWN_KEY = 5;

  // Single sign-on has these limits for each cause, so that no cause can hide another.
  static final int MAX_SSO_ADDRESSES = 2;
  static final int MAX_SSO_PERSONS = 50;

  /** Any other text may be a secret in the wrong field. */
  private static final Pattern KEY_ID = Pattern.compile("[A-Z0-9]{20}");

  private static final Attempt OTHERS = Attempt.merged("(other)", "TooManyRefusals");

  /** Attempts of one group share a limit. */
  private record Attempt(Caller caller, String group, String action, String errorType) {
    static Attempt merged(String action, String errorType) {
      return new Attempt(new Caller("", Role.LOGIN, "", "merged"), "", action, errorType);
    }
  }

  private final ActionDispatcher api;
  private final Predicate<String> keyExists;
  private final InstantSource clock;
  private final Map<Attempt, Long> repeats = new LinkedHashMap<>();
  private Instant periodStart = Instant.EPOCH;

  public RefusedCallers(ActionDispatcher api, Predicate<String> keyExists, InstantSource clock) {
    this.api = api;
    this.keyExists = keyExists;
    this.clock = clock;
  }

  /** Records a refusal. The key id is only what the caller claims. */
  public synchronized void record(
      String keyId, String address, String via, String action, String errorType) {
    boolean exists = keyExists.test(keyId);
    String shownId = exists || KEY_ID.matcher(keyId).matches() ? keyId : "(unknown)";
    Caller caller = new Caller(shownId, Role.LOGIN, address, via);
    add(
        new Attempt(caller, exists ? "existing key" : "unknown key", action, errorType),
        exists ? MAX_WITH_EXISTING_KEY : MAX_WITH_UNKNOWN_KEY,
        OTHERS);
  }

  /**
   * Records a refused single sign-on, and returns whether it got an entry of its own.
   *
   * @param person null unless the provider has identified the caller
   */
  public synchronized boolean recordSingleSignOn(
      @Nullable String person, String address, String cause) {
    Caller caller =
        new Caller(person == null ? "(unknown)" : person, Role.LOGIN, address, "console");
    return add(
        new Attempt(caller, cause, "SingleSignOn", cause),
        person == null ? MAX_SSO_ADDRESSES : MAX_SSO_PERSONS,
        Attempt.merged("SingleSignOn", cause));
  }

  private boolean add(Attempt attempt, int limit, Attempt overflow) {
    endPeriodIfDue();
    if (repeats.isEmpty()) {
      periodStart = clock.instant();
    }
    boolean known = repeats.containsKey(attempt);
    long listed =
        repeats.keySet().stream().filter(each -> each.group().equals(attempt.group())).count();
    if (known || listed >= limit) {
      repeats.merge(known ? attempt : overflow, 1L, Long::sum);
      return false;
    }
    api.audit(attempt.caller(), attempt.action(), "", attempt.errorType());
    repeats.put(attempt, 0L);
    return true;
  }

  public synchronized void endPeriodIfDue() {
    if (Duration.between(periodStart, clock.instant()).abs().compareTo(PERIOD) >= 0) {
      endPeriod();
    }
  }

  /** Writes the counts that are still only in memory. */
  public synchronized void endPeriod() {
    Map<Attempt, Long> ended = new LinkedHashMap<>(repeats);
    repeats.clear();
    ended.forEach(
        (attempt, count) -> {
          if (count > 0) {
            Map<String, Object> details = Map.of("Repeats", count, "Since", periodStart.toString());
            api.audit(attempt.caller(), attempt.action(), "", details, attempt.errorType());
          }
        });
  }
}
