package io.engramdb.node.sim;

import io.engramdb.node.sim.History.Outcome;
import io.engramdb.node.sim.SimRequest.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks that requests on strings are atomic and strictly serializable. A value ends with the token
 * of its writer, so the versions of each key tell who must precede whom. Together with real time,
 * these dependencies must have no cycle.
 */
@NullMarked
final class SerializabilityCheck {
  /** The writer of a version in which the key is absent. */
  private record Removal(String key, int version) {}

  private final List<SimRequest> requests;
  private final KeyVersions versions;
  private final Map<String, SimRequest> byToken = new HashMap<>();

  /** For each key and token, the version that was written with it. */
  private final Map<List<String>, Integer> written = new HashMap<>();

  /** The nodes are requests, removals and the times at which requests have ended. */
  private final Map<Object, Set<Object>> predecessors = new LinkedHashMap<>();

  private final List<String> found = new ArrayList<>();

  private SerializabilityCheck(List<SimRequest> requests, KeyVersions versions) {
    this.requests = requests;
    this.versions = versions;
    requests.forEach(request -> byToken.put(request.token, request));
  }

  static List<String> violations(List<SimRequest> requests, KeyVersions versions) {
    SerializabilityCheck check = new SerializabilityCheck(requests, versions);
    TransactionLoad.STRINGS.forEach(check::addVersions);
    requests.forEach(check::checkWrites);
    requests.forEach(each -> each.reads().forEach(read -> check.addRead(each, read)));
    check.addRealTime();
    check.findCycle();
    return check.found;
  }

  private Object writerOf(String key, int version) {
    SimRequest writer = byToken.get(KeyVersions.tokenOf(versions.of(key).get(version)));
    return writer == null ? new Removal(key, version) : writer;
  }

  private void precedes(Object first, Object second) {
    predecessors.computeIfAbsent(first, _ -> new LinkedHashSet<>());
    if (!first.equals(second)) {
      predecessors.computeIfAbsent(second, _ -> new LinkedHashSet<>()).add(first);
    }
  }

  private void addVersions(String key) {
    List<String> values = versions.of(key);
    for (int i = 1; i < values.size(); i++) {
      Object writer = writerOf(key, i);
      precedes(writerOf(key, i - 1), writer);
      if (!(writer instanceof SimRequest request)) {
        if (!TransactionLoad.VOLATILE.contains(key)) {
          found.add(key + " has lost its value " + values.get(i - 1));
        }
      } else if (request.outcome == Outcome.REFUSED) {
        found.add("a refused request has written " + key + ": " + request);
      } else if (written.put(List.of(key, request.token), i) != null) {
        found.add("applied twice to " + key + ": " + request);
      }
    }
  }

  private void checkWrites(SimRequest request) {
    List<String> keys = request.keysWrittenBy("APPEND", "MSET", "MSETNX");
    List<String> missing =
        keys.stream().filter(key -> !written.containsKey(List.of(key, request.token))).toList();
    if (!missing.isEmpty() && missing.size() < keys.size()) {
      found.add("half a transaction, without " + missing + ": " + request);
    } else if (!missing.isEmpty() && request.outcome == Outcome.DONE) {
      found.add("an acknowledged write is lost: " + request);
    }
    for (Result append : request.resultsOf("APPEND").toList()) {
      String key = append.words().get(1);
      Integer version = written.get(List.of(key, request.token));
      String value = version == null ? null : versions.of(key).get(version);
      if (value != null && !append.reply().equals(String.valueOf(value.length()))) {
        found.add("a write saw another value of " + key + " than " + value + ": " + request);
      }
    }
  }

  private void addRead(SimRequest request, SimRequest.Read read) {
    String key = read.key();
    List<String> values = versions.of(key);
    int first = values.indexOf(read.value());
    if (first < 0) {
      found.add("read a value of " + key + " that never committed: " + request);
      return;
    }
    // A key may be absent several times, and the read may have seen any of them.
    int last = values.lastIndexOf(read.value());
    precedes(writerOf(key, first), request);
    if (last + 1 < values.size()) {
      precedes(request, writerOf(key, last + 1));
    }
  }

  private void addRealTime() {
    TreeMap<Long, List<SimRequest>> ends = new TreeMap<>();
    for (SimRequest request : requests) {
      if (request.outcome == Outcome.DONE) {
        ends.computeIfAbsent(request.endNs, _ -> new ArrayList<>()).add(request);
      }
    }
    ends.forEach(
        (time, ended) -> {
          ended.forEach(request -> precedes(request, time));
          followsEnds(time, ends.lowerKey(time));
        });
    requests.forEach(request -> followsEnds(request, ends.lowerKey(request.startNs)));
  }

  private void followsEnds(Object node, @Nullable Long time) {
    if (time != null) {
      precedes(time, node);
    }
  }

  /** Removes the nodes that can be ordered. Each remaining one has a remaining predecessor. */
  private void findCycle() {
    Map<Object, List<Object>> successors = new HashMap<>();
    ArrayDeque<Object> free = new ArrayDeque<>();
    predecessors.forEach(
        (node, before) -> {
          before.forEach(
              each -> successors.computeIfAbsent(each, _ -> new ArrayList<>()).add(node));
          if (before.isEmpty()) {
            free.add(node);
          }
        });
    for (Object node = free.poll(); node != null; node = free.poll()) {
      predecessors.remove(node);
      for (Object later : successors.getOrDefault(node, List.of())) {
        Set<Object> before = predecessorsOf(later);
        if (before.remove(node) && before.isEmpty()) {
          free.add(later);
        }
      }
    }
    if (!predecessors.isEmpty()) {
      found.add("not strictly serializable: " + anyCycle());
    }
  }

  private Set<Object> predecessorsOf(Object node) {
    return predecessors.getOrDefault(node, Set.of());
  }

  private List<Object> anyCycle() {
    List<Object> path = new ArrayList<>();
    Object node = predecessors.keySet().iterator().next();
    while (!path.contains(node)) {
      path.add(node);
      node = predecessorsOf(node).iterator().next();
    }
    return path.subList(path.indexOf(node), path.size()).reversed().stream()
        .filter(each -> !(each instanceof Long))
        .toList();
  }
}
