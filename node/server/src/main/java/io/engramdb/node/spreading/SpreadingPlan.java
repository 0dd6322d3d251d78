package io.engramdb.node.spreading;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Chooses the primaries to move. Each step lowers the sum of the squared primary counts of the
 * processes, or keeps it and lowers that of the zones, so no sequence of steps can cycle.
 */
public final class SpreadingPlan {

  private final List<Placement> placements;
  private final Map<String, Integer> perProcess = new HashMap<>();
  private final Map<String, Integer> perZone = new HashMap<>();
  private final Map<String, Site> targets = new HashMap<>();

  private SpreadingPlan(List<Placement> placements) {
    this.placements = placements.stream().sorted(Comparator.comparing(Placement::shard)).toList();
    placements.forEach(each -> count(each.primary(), 1));
  }

  /** Returns the new primary of each shard that should move, whatever the order of the list. */
  public static Map<String, Site> moves(List<Placement> placements) {
    SpreadingPlan plan = new SpreadingPlan(placements);
    boolean improving = placements.stream().noneMatch(Placement::paused);
    while (improving) {
      improving = plan.takeBestStep();
    }
    return new TreeMap<>(plan.targets);
  }

  private boolean takeBestStep() {
    long bestGain = 0;
    Map.Entry<Placement, Site> best = null;
    for (Placement placement : placements) {
      Site primary = planned(placement);
      for (Site candidate : placement.candidates()) {
        long gain = gain(primary, candidate);
        if (gain > bestGain) {
          bestGain = gain;
          best = Map.entry(placement, candidate);
        }
      }
    }
    if (best != null) {
      count(planned(best.getKey()), -1);
      count(best.getValue(), 1);
      targets.put(best.getKey().shard(), best.getValue());
    }
    return best != null;
  }

  private Site planned(Placement placement) {
    return targets.getOrDefault(placement.shard(), placement.primary());
  }

  private long gain(Site from, Site to) {
    return gain(perProcess, from.process(), to.process()) * Integer.MAX_VALUE
        + gain(perZone, from.zone(), to.zone());
  }

  private static long gain(Map<String, Integer> counts, String from, String to) {
    return from.equals(to) ? 0 : counts.getOrDefault(from, 0) - 1L - counts.getOrDefault(to, 0);
  }

  private void count(Site site, int change) {
    perProcess.merge(site.process(), change, Integer::sum);
    perZone.merge(site.zone(), change, Integer::sum);
  }
}
