package io.engramdb.node.timeseries;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.EventClass.GENERIC;
import static io.engramdb.node.command.EventClass.MODULE;
import static io.engramdb.node.command.KeyEvents.announced;
import static io.engramdb.node.command.KeyEvents.events;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.DELETE;
import static io.engramdb.node.command.KeyFlag.INSERT;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.RegionRule.reported;
import static io.engramdb.node.command.RegionRule.sent;
import static io.engramdb.node.command.Replication.EFFECTS;
import static io.engramdb.node.command.Replication.VERBATIM;
import static io.engramdb.node.command.Traits.CHANGES;
import static io.engramdb.node.command.Traits.READS;
import static io.engramdb.node.command.Traits.STORES;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.CreatedKeys;
import io.engramdb.node.command.Crossing;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.command.ReplyMerge;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import java.util.List;

/**
 * The {@code TS.*} commands that name keys; the others are {@link LabelCommands}. Upstream
 * behaviour: RedisTimeSeries 8.10.
 */
record SeriesCommands(SeriesParameters limits) implements CommandFamily {

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.TIMESERIES, TimeSeriesFeature.REQUIRED_VERSION);
    registerWrites(table);
    registerRules(table);
    List<KeySpec> read = List.of(KeySpec.key(1).with(RO, ACCESS));
    table.read("ts.get", "1.0.0", -2, read, SeriesReads::get).flags(FAST).add(READS);
    table.read("ts.range", "1.0.0", -4, read, SeriesReads::range).add(READS);
    table.read("ts.revrange", "1.4.0", -4, read, SeriesReads::reverseRange).add(READS);
    table.read("ts.info", "1.0.0", -2, read, SeriesReads::info).flags(FAST).add(READS);
    // Every node knows the topology at all times.
    table
        .other("timeseries.refreshcluster", "1.6.0", 1, (_, _, reply) -> reply.ok())
        .add(Traits.KEYLESS, Routing.ANY_NODE);
  }

  private void registerWrites(CommandTable.Builder table) {
    List<KeySpec> added = List.of(KeySpec.key(1).with(RW, INSERT));
    List<KeySpec> updated = List.of(KeySpec.key(1).with(RW, UPDATE));
    List<KeySpec> several = List.of(KeySpec.keys(1, -1, 3).with(RW, UPDATE));
    List<KeySpec> deleted = List.of(KeySpec.key(1).with(RW, DELETE));
    Additions additions = new Additions(limits);
    Traits adds = Traits.of(STORES, announced(MODULE), reported(Update.ADDS_SAMPLE));
    CreatedKeys destinations = new CreatedKeys(args -> Creation.destinations(args, limits));
    table
        .write("ts.create", "1.0.0", -2, added, EFFECTS, this::create)
        .flags(DENYOOM, FAST)
        .add(STORES, events(MODULE, "ts.create"), reported(Update.CREATES_FILTER));
    table
        .write("ts.alter", "1.0.0", -2, updated, EFFECTS, SeriesCommands::alter)
        .flags(DENYOOM)
        .add(STORES, events(MODULE, "ts.alter"), reported(Update.SETS_SERIES_OPTIONS));
    table
        .write("ts.add", "1.0.0", -4, updated, EFFECTS, additions::add)
        .flags(DENYOOM)
        .add(adds, destinations);
    table
        .write("ts.madd", "1.0.0", -4, several, EFFECTS, Additions::addMany)
        .flags(DENYOOM)
        .add(adds, Routing.bySlot(ReplyMerge.KEY_ORDER));
    table
        .write("ts.incrby", "1.0.0", -3, updated, EFFECTS, additions::incrementBy)
        .flags(DENYOOM)
        .add(adds, destinations, announced(GENERIC));
    table
        .write("ts.decrby", "1.0.0", -3, updated, EFFECTS, additions::decrementBy)
        .flags(DENYOOM)
        .add(adds, destinations, announced(GENERIC));
    table
        .write("ts.del", "1.6.0", 4, deleted, EFFECTS, SeriesCommands::delete)
        .add(CHANGES, announced(MODULE), sent(Update.REMOVES_SAMPLES));
    table
        .write("ts._load", "8.8.0", -3, updated, VERBATIM, SeriesParts::load)
        .flags(DENYOOM)
        .add(STORES, KeyEvents.NONE, sent(Update.ADJUSTS));
  }

  private static void registerRules(CommandTable.Builder table) {
    // The destination shows the source's data, so a rule needs permission to read those.
    List<KeySpec> linked =
        List.of(KeySpec.key(1).with(RW, ACCESS, UPDATE), KeySpec.key(2).with(RW, UPDATE));
    List<KeySpec> unlinked = List.of(KeySpec.keys(1, 2, 1).with(RW, UPDATE));
    table
        .write("ts.createrule", "1.0.0", -6, linked, VERBATIM, SeriesCommands::createRule)
        .flags(DENYOOM, FAST)
        .add(STORES, announced(MODULE), Crossing.NONE);
    table
        .write("ts.deleterule", "1.0.0", 3, unlinked, VERBATIM, SeriesCommands::deleteRule)
        .flags(FAST)
        .add(CHANGES, announced(MODULE), Crossing.NONE);
  }

  /** The entry of a key that must hold a series. */
  static Entry existing(ExecutionContext context, Args args, int word) {
    Entry entry = context.db().find(args.array(), args.offset(word), args.length(word));
    if (entry == null) {
      throw SeriesErrors.NO_KEY;
    }
    Series.of(entry.value());
    return entry;
  }

  /** {@code TS.CREATE key [option ...]}. */
  private void create(ExecutionContext context, Args args, ReplyWriter reply) {
    Options options = Options.parse(context, args, 2, Options.Form.CREATE).requireValid();
    byte[] key = args.copy(1);
    if (context.db().find(key) != null) {
      throw SeriesErrors.of("key already exists");
    }
    Creation creation = Creation.of(context, args, options, limits);
    OperationRecorder operations = context.operations();
    if (operations != null) {
      operations.report(Args.of(Words.command("ts.create", key, creation.words())));
    }
    creation.run(context, key);
    reply.ok();
  }

  /** {@code TS.ALTER key [option ...]}. */
  private static void alter(ExecutionContext context, Args args, ReplyWriter reply) {
    Options options = Options.parse(context, args, 2, Options.Form.ALTER).requireValid();
    Entry entry = existing(context, args, 1);
    Series series = Series.of(entry.value());
    Labels labels = options.hasLabels() ? options.labels(args) : series.labels;
    // The labels are also copied out of the request, and into the log.
    context.memory().reserve(2 * HeapCost.ofArray(args.sizeBytes()));
    context.memory().grow(Creation.bytesOf(labels));
    Args logged = options.withLabelsLast(args);
    OperationRecorder operations = context.operations();
    if (operations != null) {
      operations.report(logged);
    }
    context.effects().request(context.db().index(), logged);
    context.db().edit(entry);
    series.trimExactly();
    series.settings = options.over(series.settings);
    series.labels = labels;
    series.trim();
    // This updates the index.
    context.db().replace(entry, series);
    reply.ok();
  }

  /** {@code TS.DEL key from to}. */
  private static void delete(ExecutionContext context, Args args, ReplyWriter reply) {
    long from = RangeQuery.parseFrom(args, 2);
    long to = RangeQuery.parseTo(args, 3);
    Entry entry = existing(context, args, 1);
    Series series = Series.of(entry.value());
    Compaction.refuseInRegion(context, series);
    if (!context.isReplicated() && series.limit() > 0) {
      for (Rule rule : Links.rules(context.db(), series)) {
        if (rule.buckets.startOf(from) < series.limit()) {
          throw SeriesErrors.of(
              "Can't delete from a bucket that is older than retention, because a rule uses it");
        }
      }
    }
    long first = series.firstToDelete(from);
    long count = 0;
    if (first != Samples.NONE && first <= to) {
      Compaction compaction = new Compaction(context);
      context.db().edit(entry);
      context.effects().request(context.db().index(), args);
      count = compaction.delete(series, from, to);
      compaction.finish();
    }
    Additions.announce(context, args, 1, "ts.del");
    reply.integer(count);
  }

  /** {@code TS.CREATERULE source destination AGGREGATION aggregator duration [alignment]}. */
  private static void createRule(ExecutionContext context, Args args, ReplyWriter reply) {
    if (context.operations() != null) {
      throw SeriesErrors.inRegion("'ts.createrule'");
    }
    Rule rule = parseRule(args);
    Keyspace database = context.db();
    Entry source = existing(context, args, 1);
    Entry destination = existing(context, args, 2);
    if (source.isSame(destination)) {
      throw SeriesErrors.of("the source key and destination key should be different");
    } else if (Links.source(database, Series.of(source.value())) != null) {
      throw SeriesErrors.of("the source key already has a source rule");
    } else if (Links.source(database, Series.of(destination.value())) != null) {
      throw SeriesErrors.of("the destination key already has a src rule");
    } else if (!Links.rules(database, Series.of(destination.value())).isEmpty()) {
      throw SeriesErrors.of("the destination key already has a dst rule");
    } else if (Links.rules(database, Series.of(source.value())).size() >= Rule.MAX_RULES) {
      throw SeriesErrors.of("a series has at most " + Rule.MAX_RULES + " rules");
    }
    context.memory().grow(rule.sizeBytes());
    Links.add(database, source, destination, rule);
    Additions.announce(context, args, 1, "ts.createrule:src");
    Additions.announce(context, args, 2, "ts.createrule:dest");
    reply.ok();
  }

  private static Rule parseRule(Args args) {
    if (args.count() > 7 || !args.is(3, "AGGREGATION")) {
      throw CommandError.arity("ts.createrule");
    }
    List<Aggregator> aggregators = RangeQuery.parseAggregators(args, 4);
    if (aggregators.size() > 1) {
      throw SeriesErrors.of("CREATERULE requires exactly one aggregation type");
    }
    long duration = RangeQuery.parseDuration(args, 5);
    long alignment = args.count() == 7 ? Words.unsigned(args, 6, "alignTimestamp") : 0;
    return new Rule(args.copy(2), aggregators.getFirst(), new Buckets(duration, alignment));
  }

  /** {@code TS.DELETERULE source destination}. */
  private static void deleteRule(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry source = existing(context, args, 1);
    Entry destination = existing(context, args, 2);
    List<Rule> rules = Links.rules(context.db(), Series.of(source.value()));
    if (!rules.removeIf(rule -> args.equals(2, rule.destination))) {
      throw SeriesErrors.of("compaction rule does not exist");
    }
    Links.set(context.db(), source, null, rules);
    Links.set(context.db(), destination, null, List.of());
    Additions.announce(context, args, 1, "ts.deleterule:src");
    Additions.announce(context, args, 2, "ts.deleterule:dest");
    reply.ok();
  }
}
