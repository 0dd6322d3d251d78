package io.engramdb.node.sim;

import io.engramdb.node.sim.History.Outcome;
import io.engramdb.node.sim.SimRequest.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Checks lists whose elements are pushed, moved among them and popped. Each transaction that reads
 * all these lists must find every element once, unless a pop may have taken it.
 */
@NullMarked
final class ListCheck {
  private final Map<String, SimRequest> pushes = new HashMap<>();
  private final Map<String, SimRequest> pops = new HashMap<>();
  private final List<String> found = new ArrayList<>();
  private int unansweredPops;

  private ListCheck() {}

  static List<String> violations(List<SimRequest> all, List<String> lists) {
    List<SimRequest> requests =
        all.stream()
            .filter(each -> each.commands.stream().anyMatch(c -> !Collections.disjoint(c, lists)))
            .toList();
    ListCheck check = new ListCheck();
    for (SimRequest request : requests) {
      if (!request.keysWrittenBy("RPUSH").isEmpty() && request.outcome != Outcome.REFUSED) {
        check.pushes.put(request.token, request);
      }
    }
    requests.forEach(check::addPop);
    for (SimRequest request : requests) {
      if (request.resultsOf("LRANGE").count() == lists.size()) {
        check.checkRead(request);
      }
    }
    return check.found;
  }

  private void addPop(SimRequest request) {
    if (request.outcome == Outcome.UNKNOWN
        && request.commands.stream().anyMatch(words -> words.getFirst().endsWith("POP"))) {
      unansweredPops++;
    }
    for (Result pop : request.resultsOf("BLPOP", "LMPOP").toList()) {
      if (pop.reply() instanceof List<?> reply) {
        Object last = reply.getLast();
        String element = (last instanceof List<?> several ? several.getFirst() : last).toString();
        if (pops.put(element, request) != null || !pushes.containsKey(element)) {
          found.add("popped twice, or never pushed: " + request);
        }
      }
    }
  }

  private void checkRead(SimRequest read) {
    Set<String> present = new HashSet<>();
    for (Result range : read.resultsOf("LRANGE").toList()) {
      for (Object each : (List<?>) range.reply()) {
        String element = each.toString();
        SimRequest pop = pops.get(element);
        if (!present.add(element)
            || !pushes.containsKey(element)
            || (pop != null && pop.endNs < read.startNs)) {
          found.add("the element " + element + " is one too many: " + read);
        }
      }
    }
    Set<String> missing = new TreeSet<>();
    pushes.forEach(
        (element, push) -> {
          if (push.endNs < read.startNs
              && !present.contains(element)
              && !pops.containsKey(element)) {
            missing.add(element);
          }
        });
    if (missing.size() > unansweredPops) {
      found.add("the elements " + missing + " are lost: " + read);
    }
  }
}
