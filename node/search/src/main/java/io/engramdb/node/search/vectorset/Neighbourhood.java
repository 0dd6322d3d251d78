package io.engramdb.node.search.vectorset;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** The neighbours that VLINKS shows. */
final class Neighbourhood {
  private Neighbourhood() {}

  /**
   * Returns them for each level, from level 0 up. A set that is too small for a graph shows the
   * nearest M, and an element that waits to be linked has none.
   */
  static List<List<Hit>> of(VectorSetValue set, Element element) {
    ElementGraph graph = set.indexed().graph();
    if (graph == null) {
      return List.of(set.needsUpkeep() ? List.of() : nearest(set, element));
    }
    List<List<Hit>> levels = new ArrayList<>();
    for (int[] nodes : graph.nodes.neighbours(graph.nodes.find(element.code))) {
      levels.add(
          Arrays.stream(nodes)
              .mapToObj(node -> set.root().find(graph.elementsOf(node).last().name))
              .filter(Objects::nonNull)
              .map(other -> hit(set, element, other))
              .toList());
    }
    return levels.isEmpty() ? List.of(List.of()) : levels;
  }

  private static List<Hit> nearest(VectorSetValue set, Element element) {
    return IntStream.range(0, set.size())
        .mapToObj(set.root()::get)
        .filter(other -> Element.compare(other, element) != 0)
        .map(other -> hit(set, element, other))
        .sorted()
        .limit(set.shape.m())
        .toList();
  }

  private static Hit hit(VectorSetValue set, Element from, Element to) {
    return new Hit(to, set.space.distance(from.code, to.code));
  }
}
