package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Answers INFO with the text of one primary and the keyspace of all. Clients send INFO when they
 * connect, so an unavailable shard fails it only if the keyspace is requested by name. Otherwise
 * the reply lacks that section.
 */
final class InfoPlan implements Plan {
  private static final String HEADING = "# Keyspace\r\n";
  private static final Pattern COUNTS =
      Pattern.compile(
          "(?m)^db0:keys=(\\d+),expires=(\\d+),avg_ttl=(\\d+)(?:,subexpiry=(\\d+))?\r\n");

  private boolean coversAllSlots;

  static boolean namesKeyspace(Args args) {
    return IntStream.range(1, args.count()).anyMatch(i -> args.is(i, "KEYSPACE"));
  }

  @Override
  public List<Request> split(Operation operation, Routes routes) {
    boolean exact = namesKeyspace(operation.args);
    coversAllSlots = routes.complete;
    if (routes.nearest == null || (exact && !routes.complete)) {
      return List.of(new Request(operation, Request.NOWHERE));
    }
    List<Request> parts = new ArrayList<>();
    for (Route route : routes.serving) {
      Request part = Request.toShard(operation, route, exact);
      part.optional = !exact && !route.equals(routes.nearest);
      parts.add(part);
    }
    return parts;
  }

  @Override
  public List<byte[]> merge(List<Request> parts) {
    List<byte[]> replies =
        Replies.of(parts.stream().filter(part -> !(part.optional && part.failed)).toList());
    if (replies.stream().anyMatch(Replies::isError)) {
      return Replies.prefer(replies, Replies::isError);
    }
    byte[] first = replies.getFirst();
    String body = Replies.text(first).substring(Replies.lineEnd(first, 0));
    String rest = COUNTS.matcher(body).replaceFirst("");
    String merged =
        coversAllSlots && replies.size() == parts.size()
            ? rest.replace(HEADING, HEADING + total(replies))
            : rest.replace("\r\n" + HEADING, "");
    return List.of(Replies.header((char) first[0], merged.length() - 2L), Words.of(merged));
  }

  private static String total(List<byte[]> replies) {
    long keys = 0;
    long expiring = 0;
    long hashes = 0;
    double ttlSum = 0;
    for (byte[] reply : replies) {
      Matcher counts = COUNTS.matcher(Replies.text(reply));
      if (counts.find()) {
        keys += Long.parseLong(counts.group(1));
        expiring += Long.parseLong(counts.group(2));
        ttlSum += Double.parseDouble(counts.group(2)) * Double.parseDouble(counts.group(3));
        hashes += counts.group(4) == null ? 0 : Long.parseLong(counts.group(4));
      }
    }
    long averageTtl = (long) (ttlSum / (double) Math.max(1, expiring));
    return keys == 0
        ? ""
        : "db0:keys="
            + keys
            + ",expires="
            + expiring
            + ",avg_ttl="
            + averageTtl
            + (hashes == 0 ? "" : ",subexpiry=" + hashes)
            + "\r\n";
  }
}
