package io.engramdb.node.timeseries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Sends seeded random commands on time series to a server, and compares each reply with a model.
 * The keys of a rule share a slot, so the server may be a cluster. It must hold no other series.
 */
@NullMarked
public final class SeriesWorkload {

  /** Runs one request. */
  @FunctionalInterface
  public interface Server {
    /** Takes words that are separated by spaces, and returns RESP2 with | for each line end. */
    String ask(String request) throws IOException;
  }

  private static final int RULES_OF_SOURCE = 6;
  private static final String ERROR = "-ERR|";
  private static final List<String> POLICIES = words("block first last min max sum");
  private static final List<String> REDUCERS =
      words("avg sum min max range count std.p std.s var.p var.s");
  private static final List<String> OF_NUMBERS =
      words(String.join(" ", REDUCERS) + " first last twa");
  private static final List<String> OF_NAN = words("countnan countall");
  private static final List<String> ZONES = words("east north west");

  private final Random random;
  private final Server server;
  private final TreeMap<String, ModelSeries> series = new TreeMap<>();
  private final List<String> sources = new ArrayList<>();

  public SeriesWorkload(long seed, Server server) {
    random = new Random(seed);
    this.server = server;
  }

  private static List<String> words(String text) {
    return List.of(text.split(" ", -1));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private ModelSeries model(String key) {
    return Objects.requireNonNull(series.get(key));
  }

  /** Adds a series with up to two rules. Call it at least once before the first step. */
  public void createSeries() throws IOException {
    createSeries(random.nextInt(3) == 0 ? random.nextInt(50, 3000) : 0, random.nextInt(3));
  }

  /** Adds a series whose retention is shorter than many buckets of its rules. */
  public void createSourceWithRetention() throws IOException {
    createSeries(random.nextInt(20, 600), RULES_OF_SOURCE);
  }

  private void createSeries(long retention, int rules) throws IOException {
    String key = "{s" + sources.size() + "}";
    ModelSeries source = new ModelSeries(pick(ZONES), retention, pick(POLICIES));
    sources.add(key);
    create(key, source);
    for (int left = rules; left > 0; left--) {
      ModelQuery rule = new ModelQuery();
      rule.aggregators = List.of(aggregator());
      rule.duration = random.nextInt(5, random.nextBoolean() ? 400 : 6000);
      rule.alignment = random.nextBoolean() ? 0 : random.nextInt(500);
      create(key + left, new ModelSeries(pick(ZONES), source, rule));
      String aggregation = rule.aggregators.getFirst() + " " + rule.duration + " " + rule.alignment;
      check("TS.CREATERULE " + key + " " + key + left + " AGGREGATION " + aggregation, "+OK|");
    }
  }

  private void create(String key, ModelSeries created) throws IOException {
    series.put(key, created);
    String options = " RETENTION " + created.retention + " DUPLICATE_POLICY " + created.policy;
    options += random.nextInt(4) == 0 ? " UNCOMPRESSED" : "";
    check("TS.CREATE " + key + options + " LABELS all yes zone " + created.zone, "+OK|");
  }

  private String aggregator() {
    return random.nextInt(6) == 0 ? "twa" : pick(random.nextInt(8) == 0 ? OF_NAN : OF_NUMBERS);
  }

  /** Sends one write or query. */
  public void step() throws IOException {
    switch (random.nextInt(12)) {
      case 0 -> queryLabels();
      case 1, 2, 3, 4 -> range(pick(List.copyOf(series.keySet())));
      default -> write();
    }
  }

  /** Changes one source. */
  public void write() throws IOException {
    String key = pick(sources);
    switch (random.nextInt(15)) {
      case 0 -> addAndDeleteWrongSample(key);
      case 1, 2 -> increment(key);
      case 3, 4 -> delete(key);
      case 5, 6, 7, 8 -> addMany(key);
      default -> add(key);
    }
  }

  /** Compares all samples of all series. */
  public void checkAll() throws IOException {
    for (String key : series.keySet()) {
      for (boolean latest : List.of(false, true)) {
        String rows =
            text(new ModelQuery().rows(model(key).visible(latest)), false, Integer.MAX_VALUE);
        check("TS.RANGE " + key + " - +" + (latest ? " LATEST" : ""), rows);
      }
    }
  }

  /** Usually a little after the newest sample, but also late, or after a gap. */
  private long time(ModelSeries source) {
    return switch (random.nextInt(40)) {
      case 0, 1 -> random.nextLong(source.newest() + 1);
      case 2, 3, 4 -> Math.max(0, source.newest() - random.nextInt(60));
      case 6 -> Math.max(0, source.newest() - source.retention + random.nextInt(3));
      case 5 -> source.newest() + random.nextInt(300);
      default -> source.newest() + random.nextInt(1, 8);
    };
  }

  /** Blocks encode integers, decimals and other doubles differently, so keys differ in that. */
  private double value(String key) {
    int kind = random.nextInt(300) == 0 ? random.nextInt(4) : sources.indexOf(key) % 4;
    return switch (kind) {
      case 0 -> random.nextInt(-100, 100);
      case 1 -> random.nextInt(-1000, 1000) / 10.0;
      case 2 -> random.nextDouble(-100, 100);
      default -> random.nextInt(3) == 0 ? Double.NaN : random.nextInt(100) / 4.0;
    };
  }

  private static String timeOrError(boolean isAccepted, long time) {
    return isAccepted ? ":" + time + "|" : ERROR;
  }

  private void add(String key) throws IOException {
    ModelSeries source = model(key);
    long time = random.nextBoolean() ? time(source) : random.nextLong(source.newest() + 1);
    double value = value(key);
    String policy = pick(POLICIES);
    check(
        "TS.ADD " + key + " " + time + " " + value + " ON_DUPLICATE " + policy,
        timeOrError(source.add(time, value, policy), time));
  }

  private void addMany(String key) throws IOException {
    ModelSeries source = model(key);
    int count = random.nextInt(1, random.nextBoolean() ? 5 : 200);
    StringBuilder request = new StringBuilder("TS.MADD");
    StringBuilder reply = new StringBuilder("*" + count + "|");
    for (int i = 0; i < count; i++) {
      long time = time(source);
      double value = value(key);
      request.append(" " + key + " " + time + " " + value);
      reply.append(timeOrError(source.add(time, value, source.policy), time));
    }
    check(request.toString(), reply.toString());
  }

  private void increment(String key) throws IOException {
    long time = random.nextBoolean() ? time(model(key)) : model(key).newest();
    int amount = random.nextInt(-5, 6);
    check(
        "TS.INCRBY " + key + " " + amount + " TIMESTAMP " + time,
        timeOrError(model(key).increment(time, amount), time));
  }

  private void delete(String key) throws IOException {
    ModelSeries source = model(key);
    long newest = source.newest();
    long from = Math.max(0, newest - random.nextLong(random.nextBoolean() ? 300 : newest + 1));
    long to = from + random.nextInt(random.nextInt(8) == 0 ? 3000 : 200);
    String request = "TS.DEL " + key + " " + from + " " + to;
    if (source.refusesDeletion(from)) {
      check(request, ERROR);
    } else if (!source.uncoversRemoved(from, to)) {
      check(request, ":" + source.delete(from, to) + "|");
    }
  }

  /** A rule with long buckets allows the deletion only while the retention is lifted. */
  private void addAndDeleteWrongSample(String key) throws IOException {
    ModelSeries source = model(key);
    long time = source.newest() + random.nextLong(10_000, 1_000_000_000);
    check("TS.ADD " + key + " " + time + " 1", timeOrError(source.add(time, 1, "last"), time));
    boolean isRefused = source.refusesDeletion(time);
    if (isRefused) {
      check("TS.ALTER " + key + " RETENTION 0", "+OK|");
    }
    check("TS.DEL " + key + " " + time + " +", ":" + source.delete(time, time) + "|");
    if (isRefused) {
      check("TS.ALTER " + key + " RETENTION " + source.retention, "+OK|");
    }
  }

  /** A random query with the text of its range and options. */
  private final class Draw {
    final ModelQuery query = new ModelQuery();
    final boolean latest = random.nextBoolean();
    final boolean reverse = random.nextBoolean();
    final String name = reverse ? "REVRANGE" : "RANGE";
    final int count = random.nextInt(3) == 0 ? random.nextInt(1, 20) : Integer.MAX_VALUE;
    final StringBuilder text = new StringBuilder();

    Draw(long newest, boolean mayBeWide) {
      if (random.nextInt(4) > 0) {
        query.from = random.nextLong(newest + 50);
        query.to = query.from + random.nextInt(2000);
      }
      text.append(
          " " + query.from + " " + query.to + (latest ? " LATEST" : "") + " COUNT " + count);
      if (random.nextInt(4) == 0) {
        // No computed value is within a rounding error of these bounds.
        double min = random.nextInt(-100, 50) + 0.012345;
        double max = min + random.nextInt(100);
        query.filter = (_, value) -> min <= value && value <= max;
        text.append(" FILTER_BY_VALUE " + min + " " + max);
      }
      if (random.nextInt(8) == 0) {
        List<Long> times = random.longs(100, 0, newest + 1).boxed().toList();
        query.filter = query.filter.and((time, _) -> times.contains(time));
        text.append(" FILTER_BY_TS");
        times.forEach(time -> text.append(' ').append(time));
      }
      if (random.nextInt(4) > 0) {
        aggregate(mayBeWide && random.nextInt(4) == 0);
      }
    }

    private void aggregate(boolean isWide) {
      query.aggregators =
          isWide ? List.of(pick(OF_NUMBERS), pick(OF_NUMBERS)) : List.of(aggregator());
      query.duration = random.nextInt(3, random.nextBoolean() ? 40 : 3000);
      query.alignment = random.nextInt(3000);
      query.showsEmpty = random.nextBoolean();
      int halves = random.nextInt(3);
      query.reportedOffset = query.duration * halves / 2;
      text.append(" ALIGN " + query.alignment + " AGGREGATION ");
      text.append(String.join(",", query.aggregators) + " " + query.duration);
      text.append(" BUCKETTIMESTAMP " + "-~+".charAt(halves) + (query.showsEmpty ? " EMPTY" : ""));
    }

    NavigableMap<Long, List<Double>> rows(String key) {
      return query.rows(model(key).visible(latest));
    }
  }

  private void range(String key) throws IOException {
    Draw draw = new Draw(model(key).newest(), true);
    check(
        "TS." + draw.name + " " + key + draw.text, text(draw.rows(key), draw.reverse, draw.count));
  }

  private void queryLabels() throws IOException {
    String zone = pick(ZONES);
    boolean negated = random.nextBoolean();
    String filter = negated ? " all=yes zone!=" + zone : " zone=(" + zone + ",south) none=";
    List<String> keys =
        series.keySet().stream().filter(key -> model(key).zone.equals(zone) != negated).toList();
    Draw draw = new Draw(model(pick(sources)).newest(), false);
    String range = "TS.M" + draw.name + draw.text + " FILTER" + filter;
    switch (random.nextInt(4)) {
      case 0 -> check("TS.QUERYINDEX" + filter, array(keys, SeriesWorkload::bulk));
      case 1 ->
          check("TS.MGET LATEST FILTER" + filter, array(keys, key -> entry(key, newest(key))));
      case 2 ->
          check(
              range,
              array(keys, key -> entry(key, text(draw.rows(key), draw.reverse, draw.count))));
      default -> {
        String reducer = pick(REDUCERS);
        List<String> zones = keys.stream().map(key -> model(key).zone).distinct().sorted().toList();
        check(
            range + " GROUPBY zone REDUCE " + reducer,
            array(zones, each -> entry("zone=" + each, group(each, draw, reducer))));
      }
    }
  }

  private String newest(String key) {
    Map.Entry<Long, Double> sample = model(key).visible(true).lastEntry();
    return sample == null ? "*0|" : row(sample.getKey(), List.of(sample.getValue()));
  }

  private String group(String zone, Draw draw, String reducer) {
    NavigableMap<Long, List<Double>> rows = new TreeMap<>();
    for (String key : series.keySet()) {
      if (model(key).zone.equals(zone)) {
        draw.rows(key)
            .forEach(
                (time, values) ->
                    rows.computeIfAbsent(time, _ -> new ArrayList<>()).addAll(values));
      }
    }
    rows.replaceAll((_, values) -> List.of(ModelQuery.reduce(reducer, values)));
    return text(rows, draw.reverse, draw.count);
  }

  private static String entry(String name, String content) {
    return "*3|" + bulk(name) + "*0|" + content;
  }

  private static String text(NavigableMap<Long, List<Double>> rows, boolean reverse, int count) {
    return array(
        (reverse ? rows.descendingMap() : rows).entrySet().stream().limit(count).toList(),
        row -> row(row.getKey(), row.getValue()));
  }

  private static String row(long time, List<Double> values) {
    StringBuilder row = new StringBuilder("*" + (1 + values.size()) + "|:" + time + "|");
    values.forEach(value -> row.append('+').append(value).append('|'));
    return row.toString();
  }

  private static <T> String array(List<T> elements, Function<T, String> text) {
    return elements.stream()
        .map(text)
        .collect(Collectors.joining("", "*" + elements.size() + "|", ""));
  }

  private static String bulk(String text) {
    return "$" + text.length() + "|" + text + "|";
  }

  private void check(String request, String expected) throws IOException {
    List<String> wanted = List.of(expected.split("\\|", -1));
    List<String> actual = List.of(server.ask(request).split("\\|", -1));
    for (int at = 0; at < wanted.size(); at++) {
      if (at == actual.size() || !agree(wanted.get(at), actual.get(at))) {
        assertEquals(around(wanted, at), around(actual, at), request);
      }
    }
  }

  private static List<String> around(List<String> lines, int at) {
    return lines.subList(Math.max(0, at - 5), Math.min(lines.size(), at + 10));
  }

  private static boolean agree(String wanted, String actual) {
    if (wanted.equals(actual) || wanted.startsWith("-")) {
      return actual.startsWith(wanted) && !actual.contains("internal error");
    } else if (!wanted.startsWith("+") || !actual.startsWith("+")) {
      return false;
    }
    double value = Double.parseDouble(wanted.substring(1));
    return Math.abs(value - Double.parseDouble(actual.substring(1)))
        <= 1e-6 * Math.max(1, Math.abs(value));
  }
}
