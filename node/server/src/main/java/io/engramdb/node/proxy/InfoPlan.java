package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.EncodedReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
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
          "(?m)^db(\\d+):keys=(\\d+),expires=(\\d+),avg_ttl=(\\d+)(?:,subexpiry=(\\d+))?\r\n");

  private static final Pattern BLOCKED = Pattern.compile("(?m)(?<=^blocked_clients:)\\d+");

  private boolean coversAllSlots;

  static boolean namesKeyspace(Args args) {
    return IntStream.range(1, args.count())
        .anyMatch(i -> args.is(i, "KEYSPACE") || args.is(i, "KEYSIZES"));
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
    if (replies.stream().anyMatch(EncodedReply::isError)) {
      return Replies.prefer(replies, EncodedReply::isError);
    }
    byte[] first = replies.getFirst();
    String body = Replies.text(first).substring(EncodedReply.lineEnd(first, 0));
    String withoutKeys = COUNTS.matcher(body).replaceAll("");
    String rest = BLOCKED.matcher(withoutKeys).replaceFirst(_ -> blockedClients(replies));
    String merged =
        coversAllSlots && replies.size() == parts.size()
            ? KeySizesTotal.replace(
                rest.replace(HEADING, HEADING + total(replies)),
                replies.stream().map(Replies::text).toList())
            : KeySizesTotal.remove(rest.replace("\r\n" + HEADING, ""));
    return List.of(EncodedReply.header((char) first[0], merged.length() - 2L), Words.of(merged));
  }

  /** A client of the endpoint blocks on whichever primary has its first key. */
  private static String blockedClients(List<byte[]> replies) {
    return Long.toString(
        replies.stream()
            .flatMap(reply -> BLOCKED.matcher(Replies.text(reply)).results())
            .mapToLong(found -> Long.parseLong(found.group()))
            .sum());
  }

  private static String total(List<byte[]> replies) {
    Map<Integer, Counts> databases = new TreeMap<>();
    for (byte[] reply : replies) {
      Matcher line = COUNTS.matcher(Replies.text(reply));
      while (line.find()) {
        databases.computeIfAbsent(Integer.parseInt(line.group(1)), _ -> new Counts()).add(line);
      }
    }
    StringBuilder lines = new StringBuilder();
    databases.forEach((database, counts) -> lines.append(counts.line(database)));
    return lines.toString();
  }

  /** The sum of the shards' lines about one database. */
  private static final class Counts {
    private long keys;
    private long expiring;
    private long hashes;
    private double ttlSum;

    void add(Matcher line) {
      keys += Long.parseLong(line.group(2));
      expiring += Long.parseLong(line.group(3));
      ttlSum += Double.parseDouble(line.group(3)) * Double.parseDouble(line.group(4));
      hashes += line.group(5) == null ? 0 : Long.parseLong(line.group(5));
    }

    String line(int database) {
      long averageTtl = (long) (ttlSum / (double) Math.max(1, expiring));
      return String.format(
          Locale.ROOT,
          "db%d:keys=%d,expires=%d,avg_ttl=%d%s\r\n",
          database,
          keys,
          expiring,
          averageTtl,
          hashes == 0 ? "" : ",subexpiry=" + hashes);
    }
  }
}
