package io.engramdb.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.commands.MemorySample.Scale;
import io.engramdb.node.commands.MeteredShard.Measurement;
import io.engramdb.node.script.ScriptHost;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Every command requests about as much memory as it allocates, and a refusal changes nothing. Each
 * {@link MemorySample} runs with many elements, with large elements, and with a large value in
 * place of each argument.
 */
@NullMarked
final class CommandMemoryCheck implements AutoCloseable {
  private static final long HEAP_BYTES = 1 << 30;

  /** How far the allocated and the requested bytes may differ. */
  private static final int FACTOR = 2;

  /** The budget is asked once per 256 KB, and each command needs a few small objects. */
  private static final long SLACK_BYTES = 512 << 10;

  /** What is available in a sample's first run. */
  private static final long SCARCE_BYTES = 512 << 10;

  private static final String FIXTURE_DATABASE = "15";

  private final ScriptHost scripts = new ScriptHost();

  /** For commands on keys, whose traces are easy to remove. Others get a new shard. */
  private final MeteredShard shared = new MeteredShard(HEAP_BYTES, false, scripts);

  private final Map<String, Long> checksumByPreparation = new HashMap<>();
  private final List<String> faults = new ArrayList<>();

  @Override
  public void close() {
    scripts.close();
  }

  void everyCommandHasASample() {
    Set<CommandSpec> sampled =
        MemorySample.all().stream().map(this::commandOf).collect(Collectors.toSet());
    List<CommandSpec> missing =
        shared.table.all().stream()
            .filter(spec -> !spec.isContainer() && !sampled.contains(spec))
            .toList();
    assertEquals(List.of(), missing, "commands without a line in memory/samples.txt");
  }

  void commandsRequestWhatTheyAllocate() {
    Set<String> enlarged = new HashSet<>();
    for (MemorySample sample : MemorySample.ofThisModule()) {
      // The first run loads classes, which allocates.
      Run first = new Run(sample, Scale.SMALL);
      first.checkReply(first.shard.call(first.request));
      new Run(sample, Scale.MANY_ELEMENTS).checkBothDirections();
      if (sample.scales()) {
        new Run(sample, Scale.LARGE_ELEMENTS).checkBothDirections();
      }
      int firstArgument = first.command.container() == null ? 1 : 2;
      for (int word = firstArgument; word < first.request.size(); word++) {
        if (enlarged.add(first.command + " " + word + " " + first.request.get(word))) {
          new Run(sample, Scale.SMALL).checkLargeArgument(word);
        }
      }
    }
    assertEquals("", String.join("\n", faults));
  }

  private CommandSpec commandOf(MemorySample sample) {
    List<String> request = Scale.SMALL.requests(sample.template()).getLast();
    return Objects.requireNonNull(
        shared.table.resolve(MeteredShard.args(request)), sample.template());
  }

  /** A sample at one scale, prepared up to its last request. */
  private final class Run {
    private final MemorySample sample;
    private final Scale scale;
    private final CommandSpec command;
    private final MeteredShard shard;
    private final Set<String> fixtures = new TreeSet<>();
    private List<String> request = List.of();

    Run(MemorySample sample, Scale scale) {
      this.sample = sample;
      this.scale = scale;
      command = commandOf(sample);
      shard = emptyShard();
      prepare();
    }

    private MeteredShard emptyShard() {
      boolean onKeys =
          command.usesData()
              && command.group() != CommandGroup.CLUSTER
              && command.group() != CommandGroup.SCRIPTING
              && command.group() != CommandGroup.SERVER;
      if (!onKeys) {
        return new MeteredShard(HEAP_BYTES, command.group() == CommandGroup.CLUSTER, scripts);
      }
      shared.reconnect();
      for (String request : List.of("SELECT 1", "FLUSHDB", "SELECT 0", "FLUSHDB")) {
        shared.call(request.split(" ", -1));
      }
      return shared;
    }

    private void prepare() {
      List<List<String>> requests = scale.requests(sample.template());
      requests.forEach(
          words -> words.replaceAll(word -> word.startsWith("@") ? load(word.substring(1)) : word));
      String reply = "";
      request = List.of();
      for (List<String> words : requests) {
        if (!request.isEmpty()) {
          reply = send(request);
        }
        if (words.contains("$r")) {
          words.set(words.indexOf("$r"), MeteredShard.bulk(reply));
        }
        request = words;
      }
    }

    private String send(List<String> words) {
      if (words.getFirst().equals("CONNECT")) {
        shard.connect();
        return "";
      }
      String reply = shard.call(words);
      assertFalse(reply.startsWith("-"), () -> sample.template() + ": " + reply);
      return reply;
    }

    /** Fixtures with many elements are slow to build, so they are kept and copied. */
    private String load(String fixture) {
      if (scale.equals(Scale.MANY_ELEMENTS)) {
        shard.call("SELECT", FIXTURE_DATABASE);
        if (shard.call("EXISTS", fixture).startsWith(":0")) {
          build(fixture);
        }
        send(List.of("COPY", fixture, fixture, "DB", "0"));
        shard.call("SELECT", "0");
      } else {
        build(fixture);
      }
      fixtures.add(fixture);
      return fixture;
    }

    private void build(String fixture) {
      String template = Objects.requireNonNull(MemorySample.FIXTURES.get(fixture), fixture);
      scale.requests(template.replace("key", fixture)).forEach(this::send);
    }

    void checkBothDirections() {
      Measurement measured = measureAfterRefusal();
      checkReply(measured.reply());
      checkEnoughRequested(measured, scale.name());
      // One copy of the arguments is requested in any case: client tracking or an effect needs it.
      long argumentBytes = request.stream().mapToLong(word -> word.length() + 64).sum();
      // A copy shares elements with its original, but the ledger counts both in full.
      long needed = Math.max(measured.allocated(), measured.grown());
      if (measured.requested() > FACTOR * needed + argumentBytes + SLACK_BYTES) {
        fault(scale.name(), "requests too much", measured);
      }
    }

    /** An argument that is rejected or has no effect is not copied, so only one direction holds. */
    void checkLargeArgument(int word) {
      request.set(word, Scale.LARGE_ELEMENTS.elements().getFirst());
      checkEnoughRequested(shard.measure(request, HEAP_BYTES), "large argument " + word);
    }

    private Measurement measureAfterRefusal() {
      String template = sample.template();
      String preparation =
          scale.name() + fixtures + template.substring(0, template.lastIndexOf(';') + 1);
      long checksum = checksumByPreparation.computeIfAbsent(preparation, _ -> checksum());
      Measurement scarce = shard.measure(request, SCARCE_BYTES);
      if (!scarce.reply().startsWith(command.isExec() ? "-EXECABORT" : "-OOM")) {
        if (scarce.requested() > SCARCE_BYTES && !command.runsScript()) {
          fault(scale.name(), "requests memory after its first change", scarce);
        }
        return scarce;
      }
      if (scarce.records() > 0
          || checksum != checksum()
          || shard.budget.usedBytes(Use.TEMPORARY) != 0) {
        fault(scale.name(), "leaves traces after a refusal", scarce);
      }
      if (command.isExec()) {
        // The refusal has discarded the transaction.
        prepare();
      } else if (command.name().equals("watch")) {
        // The refusal has broken the next transaction, which then needs no watches.
        send(List.of("UNWATCH"));
      }
      return shard.measure(request, HEAP_BYTES);
    }

    private long checksum() {
      return ContentChecksum.of(shard.keyspaces.database(0));
    }

    private void checkEnoughRequested(Measurement measured, String variant) {
      boolean many = scale.equals(Scale.MANY_ELEMENTS);
      long garbageBytes = many ? sample.garbageBytes() : 0;
      // A single uncounted copy of the largest value is more than the heap's reserve.
      int factor = many || sample.dropsCopies() ? FACTOR : 1;
      if (measured.allocated() > factor * measured.requested() + garbageBytes + SLACK_BYTES) {
        fault(variant, "requests too little", measured);
      }
    }

    void checkReply(String reply) {
      if (sample.error().isEmpty()
          ? reply.startsWith("-")
          : !reply.startsWith("-" + sample.error())) {
        faults.add(
            "%s (%s) answers %.80s".formatted(sample.template(), scale.name(), reply.strip()));
      }
    }

    private void fault(String variant, String what, Measurement measured) {
      faults.add(
          String.format(
              Locale.ROOT,
              "%s (%s) %s: allocated %d KB, requested %d KB",
              sample.template(),
              variant,
              what,
              measured.allocated() >> 10,
              measured.requested() >> 10));
    }
  }
}
