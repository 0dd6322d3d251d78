package io.engramdb.it.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What the clients of several regions have done to counters, a queue and short-lived keys, and the
 * check of the state to which the regions have converged. Thread-safe.
 *
 * <p>Refused operations are not recorded. An unanswered one may or may not have happened, but the
 * state shows which, so it excuses no other fault.
 */
@NullMarked
public final class RegionHistory {

  /**
   * The data of one region.
   *
   * @param counters each has received every increment
   * @param receipts how often each amount was added. An increment writes its receipt atomically
   * @param taken by region, the elements that its clients have moved out of the queue
   * @param keys the short-lived keys that exist
   */
  public record State(
      List<Long> counters,
      Map<String, Long> receipts,
      List<String> queue,
      List<List<String>> taken,
      Set<String> keys) {}

  /** The values of these maps tell whether the operation was acknowledged. */
  private final Map<String, Boolean> increments = new HashMap<>();

  private final Map<String, Boolean> pushes = new HashMap<>();
  private final Map<String, Boolean> creations = new HashMap<>();
  private final Map<String, Boolean> deletions = new HashMap<>();

  private final Map<Integer, List<String>> takes = new HashMap<>();
  private final Map<Integer, Integer> unknownTakes = new HashMap<>();

  /** Amounts must be unique, so that a lost increment and a doubled one cannot cancel out. */
  public synchronized void increment(long amount, boolean acknowledged) {
    increments.put(Long.toString(amount), acknowledged);
  }

  public synchronized void push(String element, boolean acknowledged) {
    pushes.put(element, acknowledged);
  }

  public synchronized void take(int region, String element) {
    takes.computeIfAbsent(region, _ -> new ArrayList<>()).add(element);
  }

  public synchronized void unknownTake(int region) {
    unknownTakes.merge(region, 1, Integer::sum);
  }

  public synchronized void create(String key, boolean acknowledged) {
    creations.put(key, acknowledged);
  }

  /** The deleting region must have seen the key's only write. */
  public synchronized void delete(String key, boolean acknowledged) {
    deletions.put(key, acknowledged);
  }

  /** Returns the number of acknowledged operations of each kind, and of unanswered ones. */
  public synchronized Map<String, Long> totals() {
    List<String> taken = takes.values().stream().flatMap(List::stream).toList();
    long unanswered = unknownTakes.values().stream().mapToLong(Integer::longValue).sum();
    for (Map<String, Boolean> attempts : List.of(increments, pushes, creations, deletions)) {
      unanswered += attempts.size() - acknowledged(attempts).size();
    }
    return Map.of(
        "increments", (long) acknowledged(increments).size(),
        "pushes", (long) acknowledged(pushes).size(),
        "pops", (long) taken.size(),
        "pops that another region made too", taken.size() - taken.stream().distinct().count(),
        "deletions", (long) acknowledged(deletions).size(),
        "unanswered writes", unanswered);
  }

  /** Fails unless every acknowledged operation has happened once, and no other more often. */
  public synchronized void check(State state) {
    checkCounters(state);
    checkQueue(state);
    checkKeys(state);
  }

  private void checkCounters(State state) {
    checkPresence("increments", increments, state.receipts().keySet());
    long sum = 0;
    for (Map.Entry<String, Long> receipt : state.receipts().entrySet()) {
      if (receipt.getValue() != 1) {
        throw new AssertionError(
            String.format(
                Locale.ROOT,
                "the increment by %s ran %d times",
                receipt.getKey(),
                receipt.getValue()));
      }
      sum += Long.parseLong(receipt.getKey());
    }
    for (long counter : state.counters()) {
      if (counter != sum) {
        throw new AssertionError(
            String.format(
                Locale.ROOT,
                "the counters are %s, but their increments add up to %d",
                state.counters(),
                sum));
      }
    }
  }

  /** Several regions may take the same element, but each only once. */
  private void checkQueue(State state) {
    Set<String> queued = distinct("the queue", state.queue());
    Set<String> found = new HashSet<>(queued);
    for (int region = 0; region < state.taken().size(); region++) {
      Set<String> taken = distinct("the pops of region " + region, state.taken().get(region));
      Set<String> answered =
          distinct("the replies in region " + region, takes.getOrDefault(region, List.of()));
      requireNone("acknowledged pops are lost", minus(answered, taken));
      if (taken.size() > answered.size() + unknownTakes.getOrDefault(region, 0)) {
        requireNone("elements were popped by no client", minus(taken, answered));
      }
      requireNone("popped elements are still in the queue", common(taken, queued));
      found.addAll(taken);
    }
    checkPresence("pushes", pushes, found);
  }

  private void checkKeys(State state) {
    requireNone("deleted keys have returned", common(acknowledged(deletions), state.keys()));
    Map<String, Boolean> kept = new HashMap<>(creations);
    deletions.keySet().forEach(key -> kept.put(key, false));
    checkPresence("keys", kept, state.keys());
  }

  private static void checkPresence(String what, Map<String, Boolean> attempts, Set<String> found) {
    requireNone("acknowledged " + what + " are lost", minus(acknowledged(attempts), found));
    requireNone(what + " came from no client", minus(found, attempts.keySet()));
  }

  private static Set<String> acknowledged(Map<String, Boolean> attempts) {
    Set<String> names = new HashSet<>(attempts.keySet());
    names.removeIf(name -> !attempts.getOrDefault(name, false));
    return names;
  }

  private static Set<String> distinct(String where, List<String> elements) {
    Set<String> seen = new HashSet<>();
    for (String element : elements) {
      if (!seen.add(element)) {
        throw new AssertionError(element + " is twice in " + where);
      }
    }
    return seen;
  }

  private static Set<String> minus(Set<String> all, Set<String> excluded) {
    Set<String> rest = new HashSet<>(all);
    rest.removeAll(excluded);
    return rest;
  }

  private static Set<String> common(Set<String> one, Set<String> other) {
    return minus(one, minus(one, other));
  }

  private static void requireNone(String fault, Set<String> examples) {
    if (!examples.isEmpty()) {
      throw new AssertionError(
          String.format(
              Locale.ROOT,
              "%d %s: %s",
              examples.size(),
              fault,
              examples.stream().sorted().limit(10).toList()));
    }
  }
}
