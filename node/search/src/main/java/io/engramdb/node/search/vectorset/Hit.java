package io.engramdb.node.search.vectorset;

import io.engramdb.node.command.ReplyWriter;
import java.util.Collection;

/** An element with its distance from a query. The nearest comes first, then the least name. */
record Hit(Element element, float distance) implements Comparable<Hit> {

  /** From 1 for the same direction to 0 for the opposite one. */
  double score() {
    return 1 - distance / 2.0;
  }

  @Override
  public int compareTo(Hit other) {
    int order = Float.compare(distance, other.distance);
    return order != 0 ? order : Element.compare(element, other.element);
  }

  static void write(
      Collection<Hit> hits, boolean withScores, boolean withAttributes, ReplyWriter reply) {
    boolean withBoth = withScores && withAttributes;
    if (withBoth && reply.protocol() == 2) {
      reply.array(3 * hits.size());
    } else if (withScores || withAttributes) {
      reply.map(hits.size());
    } else {
      reply.array(hits.size());
    }
    for (Hit hit : hits) {
      reply.bulk(hit.element.name);
      if (withBoth && reply.protocol() == 3) {
        reply.array(2);
      }
      if (withScores) {
        reply.real(hit.score());
      }
      if (withAttributes) {
        ReadCommands.writeAttributes(hit.element, reply);
      }
    }
  }
}
