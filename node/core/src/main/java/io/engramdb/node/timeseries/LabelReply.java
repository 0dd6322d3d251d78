package io.engramdb.node.timeseries;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.GlobPattern;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.security.ReadableKeys;
import io.engramdb.node.timeseries.Matches.Match;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The merged result of a label query. Any thread may build it. */
public final class LabelReply {
  // In the protocol: a row without its values, one value, and a series without its texts and rows.
  private static final int ROW_BYTES = 28;
  private static final int VALUE_BYTES = 28;
  private static final int SERIES_BYTES = 128;

  private final LabelQuery query;
  private final List<Match> matches = new ArrayList<>();
  private final List<Group> groups;

  /** The parts must cover every slot once. */
  public LabelReply(LabelQuery query, List<Matches> parts, Effort effort) {
    this.query = query;
    parts.forEach(part -> matches.addAll(part.all));
    matches.sort((a, b) -> Arrays.compareUnsigned(a.key(), b.key()));
    groups =
        query.groupLabel == null || query.reducer == null || query.range == null
            ? List.of()
            : Group.of(matches, query.groupLabel, query.reducer, query.range, effort);
  }

  /** An estimate of the written reply, which errs on the high side. */
  public long maxBytes() {
    long bytes = 0;
    long selected = query.selectedLabels.isEmpty() ? 0 : 2 * query.args().encodedBytes();
    for (Match match : matches) {
      bytes += SERIES_BYTES + match.key().length + 3L * match.labels().packed.length + selected;
      bytes += query.groupLabel == null ? maxBytes(match.rows()) : 0;
    }
    for (Group group : groups) {
      bytes += maxBytes(group.rows());
    }
    return bytes;
  }

  private static long maxBytes(Rows rows) {
    return rows.size * (ROW_BYTES + (long) VALUE_BYTES * rows.width);
  }

  /** Checks the client's permissions as they are now, and writes the reply. Shard thread only. */
  public void write(ClientState client, ReplyWriter reply) {
    List<Match> readable = readable(client);
    if (query.kind() == LabelQuery.Kind.KEYS) {
      reply.set(readable.size());
      readable.forEach(match -> reply.bulk(match.key()));
    } else if (query.groupLabel != null && query.reducer != null) {
      Labels.beginPairs(groups.size(), reply);
      for (Group group : groups) {
        write(group, query.groupLabel, query.reducer, reply);
      }
    } else {
      Labels.beginPairs(readable.size(), reply);
      readable.forEach(match -> write(match, reply));
    }
  }

  /** A list of keys omits the others. Samples without them would be a wrong result. */
  private List<Match> readable(ClientState client) {
    List<GlobPattern> patterns =
        ReadableKeys.patterns(client, query.args()).stream().map(GlobPattern::of).toList();
    if (patterns.stream().anyMatch(GlobPattern::matchesAll)) {
      return matches;
    }
    List<Match> readable = new ArrayList<>();
    for (Match match : matches) {
      if (patterns.stream().anyMatch(pattern -> pattern.matches(match.key()))) {
        readable.add(match);
      } else if (query.kind() != LabelQuery.Kind.KEYS) {
        throw ReadableKeys.refuse(client, match.key());
      }
    }
    return readable;
  }

  private void write(Match match, ReplyWriter reply) {
    RangeQuery range = query.range;
    boolean namesAggregators = range != null && reply.protocol() > 2;
    Labels.beginEntry(match.key(), namesAggregators ? 3 : 2, reply);
    write(match.labels(), reply);
    if (range == null) {
      match.rows().writeSample(reply);
      return;
    }
    if (namesAggregators) {
      beginList("aggregators", range.aggregators.size(), reply);
      range.aggregators.forEach(aggregator -> reply.bulk(aggregator.lowerCase));
    }
    match.rows().write(reply);
  }

  private void write(Group group, byte[] label, Aggregator reducer, ReplyWriter reply) {
    List<byte[]> keys = group.sources().stream().map(Match::key).toList();
    List<byte[]> labels = new ArrayList<>(List.of(label, group.value()));
    Labels.beginEntry(join(labels, '='), reply.protocol() == 2 ? 2 : 4, reply);
    if (reply.protocol() == 2) {
      labels.addAll(List.of(Words.ascii("__reducer__"), Words.ascii(reducer.lowerCase)));
      labels.addAll(List.of(Words.ascii("__source__"), join(keys, ',')));
    }
    write(Labels.of(labels), reply);
    if (reply.protocol() > 2) {
      beginList("reducers", 1, reply);
      reply.bulk(reducer.lowerCase);
      beginList("sources", keys.size(), reply);
      keys.forEach(reply::bulk);
    }
    group.rows().write(reply);
  }

  private void write(Labels labels, ReplyWriter reply) {
    if (query.withLabels) {
      labels.write(reply);
    } else {
      labels.writeSelected(query.selectedLabels, reply);
    }
  }

  private static void beginList(String name, int size, ReplyWriter reply) {
    reply.map(1);
    reply.bulk(name);
    reply.array(size);
  }

  private static byte[] join(List<byte[]> words, char separator) {
    ByteBuffer joined =
        ByteBuffer.allocate(words.stream().mapToInt(word -> word.length + 1).sum() - 1);
    for (byte[] word : words) {
      joined.put(word);
      if (joined.hasRemaining()) {
        joined.put((byte) separator);
      }
    }
    return joined.array();
  }
}
