package io.engramdb.node.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.NameAndTypeEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Who may import whom, read from the compiled classes. Before you change the table, change {@code
 * node/DESIGN.md}: an edge that is not wanted there is not wanted here.
 *
 * <p>Limit: constants that the compiler inlines leave no trace.
 */
class LayeringTest {

  private static final String ROOT = "io.engramdb.";

  /** What every package may use. */
  private static final List<String> EVERYBODY =
      List.of(
          "java.",
          "javax.",
          "com.sun.management.",
          "jdk.net.",
          "org.slf4j.",
          "org.jspecify.",
          ROOT + "node.base",
          ROOT + "snapshot.objects.sealed");

  private static final List<String> RATIS = List.of("org.apache.ratis.");
  private static final List<String> PROTOBUF = List.of("com.google.protobuf.");
  private static final List<String> BITMAPS = List.of("org.roaringbitmap.");
  private static final List<String> NETTY = List.of("io.netty.");

  /** Our packages that a package may import. A package that is missing here fails the test. */
  private static final Map<String, List<String>> OURS =
      Map.ofEntries(
          Map.entry("node.base", List.of()),
          Map.entry("node.engine.dict", List.of()),
          Map.entry("node.engine.value", List.of("node.engine.dict")),
          Map.entry("node.engine.records", List.of("node.engine.dict", "node.engine.value")),
          Map.entry(
              "node.engine",
              List.of("node.engine.dict", "node.engine.records", "node.engine.value")),
          Map.entry("node.tier", List.of("node.engine")),
          Map.entry(
              "node.encryption",
              List.of(
                  "node.command",
                  "node.config",
                  "node.durability",
                  "node.engine",
                  "node.metrics",
                  "node.peer",
                  "node.peer.v1",
                  "node.shard",
                  "txlog.api",
                  "txlog.ratis",
                  "txlog.voter",
                  "snapshot.objects",
                  "snapshot.store")),
          Map.entry("node.config", List.of("snapshot.objects")),
          Map.entry("node.command", engine()),
          Map.entry("node.bloom", with(engine(), "node.command", "node.feature")),
          Map.entry("node.feature", with(engine(), "node.command", "snapshot.rdb")),
          Map.entry(
              "node.extension",
              List.of(
                  "node.backup",
                  "node.checkpoint",
                  "node.cluster",
                  "node.command",
                  "node.config",
                  "node.durability",
                  "node.feature",
                  "node.metrics",
                  "node.peer",
                  "node.security",
                  "node.shard")),
          Map.entry("node.json", with(engine(), "node.command", "node.commands", "node.feature")),
          Map.entry("node.metrics", List.of("node.command")),
          Map.entry("node.rdb", with(engine(), "snapshot.rdb", "snapshot.tool")),
          Map.entry("node.security", List.of("node.command", "snapshot.objects")),
          Map.entry("node.cluster", List.of("node.command", "node.engine")),
          Map.entry(
              "node.membership",
              List.of("node.command", "node.config", "node.durability", "node.shard", "txlog.api")),
          Map.entry("node.script", with(engine(), "node.command", "node.cluster")),
          Map.entry("node.shard", with(engine(), "node.command", "node.metrics")),
          Map.entry("node.pubsub", with(engine(), "node.command", "node.metrics", "node.shard")),
          Map.entry("node.region", with(engine(), "node.command")),
          Map.entry(
              "node.region.operations",
              with(
                  engine(),
                  "node.command",
                  "node.commands",
                  "node.rdb",
                  "node.region",
                  "node.shard")),
          Map.entry("node.peer.v1", List.of()),
          Map.entry(
              "node.region.journal",
              with(
                  engine(),
                  "node.cluster",
                  "node.command",
                  "node.feature",
                  "node.rdb",
                  "node.region",
                  "node.region.operations",
                  "node.shard")),
          Map.entry(
              "node.peer",
              List.of(
                  "node.peer.v1",
                  "node.engine",
                  "node.command",
                  "node.cluster",
                  "node.pubsub",
                  "node.shard",
                  "txlog.api")),
          Map.entry(
              "node.commands",
              with(
                  engine(),
                  "node.feature",
                  "node.command",
                  "node.rdb",
                  "node.pubsub",
                  "node.config",
                  "node.metrics",
                  "node.security",
                  "node.script",
                  "node.cluster")),
          Map.entry(
              "node.session",
              List.of(
                  "node.command", "node.shard", "node.security", "node.cluster", "node.metrics")),
          Map.entry(
              "node.checkpoint",
              with(
                  engine(),
                  "node.feature",
                  "node.peer",
                  "node.peer.v1",
                  "node.command",
                  "node.shard",
                  "node.rdb",
                  "txlog.api",
                  "snapshot.rdb",
                  "snapshot.store")),
          Map.entry(
              "node.feed",
              with(
                  engine(),
                  "node.feature",
                  "node.checkpoint",
                  "node.cluster",
                  "node.command",
                  "node.commands",
                  "node.config",
                  "node.durability",
                  "node.rdb",
                  "node.session",
                  "node.shard",
                  "txlog.api",
                  "snapshot.rdb",
                  "snapshot.store")),
          Map.entry(
              "node.monitoring",
              List.of(
                  "node.admin",
                  "node.checkpoint",
                  "node.command",
                  "node.commands",
                  "node.config",
                  "node.durability",
                  "node.engine",
                  "node.metrics",
                  "node.net",
                  "node.peer",
                  "node.shard",
                  "txlog.api",
                  "txlog.ratis",
                  "txlog.voter")),
          Map.entry(
              "node.importer",
              List.of(
                  "node.command",
                  "node.feature",
                  "node.engine.value",
                  "node.commands",
                  "node.replication",
                  "snapshot.rdb")),
          Map.entry(
              "node.durability",
              with(
                  engine(),
                  "node.peer",
                  "node.peer.v1",
                  "node.checkpoint",
                  "node.command",
                  "node.shard",
                  "node.metrics",
                  "node.rdb",
                  "txlog.api",
                  "snapshot.rdb",
                  "snapshot.store")),
          Map.entry(
              "node.backup",
              List.of(
                  "node.checkpoint",
                  "node.command",
                  "node.config",
                  "node.durability",
                  "node.feed",
                  "node.shard",
                  "txlog.api",
                  "snapshot.archive",
                  "snapshot.objects",
                  "snapshot.rdb",
                  "snapshot.retention",
                  "snapshot.store")),
          Map.entry(
              "node.restore",
              with(
                  engine(),
                  "node.encryption",
                  "node.feature",
                  "node.checkpoint",
                  "node.cluster",
                  "node.command",
                  "node.commands",
                  "node.config",
                  "txlog.ratis",
                  "node.rdb",
                  "node.script",
                  "node.security",
                  "node.shard",
                  "node.tier",
                  "txlog.api",
                  "snapshot.archive",
                  "snapshot.objects",
                  "snapshot.rdb",
                  "snapshot.restore",
                  "snapshot.retention",
                  "snapshot.store")),
          Map.entry(
              "node.replication",
              List.of(
                  "node.commands",
                  "node.feature",
                  "node.engine.value",
                  "node.metrics",
                  "node.engine",
                  "node.command",
                  "node.shard",
                  "snapshot.rdb")),
          Map.entry(
              "node.resharding",
              List.of(
                  "node.engine",
                  "node.command",
                  "node.cluster",
                  "node.rdb",
                  "node.replication",
                  "node.shard",
                  "snapshot.rdb")),
          Map.entry(
              "node.catalog",
              List.of(
                  "node.peer",
                  "node.engine",
                  "node.command",
                  "node.cluster",
                  "node.config",
                  "node.security",
                  "node.shard",
                  "txlog.api")),
          Map.entry("node.spreading", List.of("node.cluster", "node.config", "node.shard")),
          Map.entry(
              "node.sentinel",
              List.of("node.cluster", "node.command", "node.commands", "node.peer", "node.pubsub")),
          Map.entry("node.resp", List.of("node.command")),
          Map.entry(
              "node.net",
              List.of("node.resp", "node.session", "node.command", "node.config", "node.metrics")),
          Map.entry(
              "node.proxy",
              List.of(
                  "node.cluster",
                  "node.command",
                  "node.commands",
                  "node.engine",
                  "node.metrics",
                  "node.net",
                  "node.pubsub",
                  "node.script",
                  "node.security",
                  "node.session",
                  "node.shard")),
          Map.entry("node.search.columns", List.of()),
          Map.entry("node.search.model", List.of("node.command", "node.json")),
          Map.entry(
              "node.search.expression",
              List.of("node.command", "node.engine.value", "node.search.model")),
          Map.entry("node.search.text", List.of("node.command", "node.search.model")),
          Map.entry(
              "node.search.vector",
              List.of("node.command", "node.search.columns", "node.search.model")),
          Map.entry(
              "node.search.schema",
              List.of("node.command", "node.json", "node.search.expression", "node.search.model")),
          Map.entry(
              "node.search.index",
              List.of(
                  "node.command",
                  "node.engine.value",
                  "node.json",
                  "node.search.columns",
                  "node.search.expression",
                  "node.search.model",
                  "node.search.text",
                  "node.search.vector")),
          Map.entry(
              "node.search.query",
              List.of("node.command", "node.search.model", "node.search.text")),
          Map.entry(
              "node.search.results",
              List.of(
                  "node.command",
                  "node.search.index",
                  "node.search.model",
                  "node.search.query",
                  "node.search.text")),
          Map.entry(
              "node.search.aggregate",
              List.of(
                  "node.command",
                  "node.search.expression",
                  "node.search.index",
                  "node.search.model",
                  "node.search.query",
                  "node.search.results",
                  "node.search.text")),
          Map.entry(
              "node.search.live",
              List.of(
                  "node.checkpoint",
                  "node.command",
                  "node.engine",
                  "node.engine.dict",
                  "node.engine.value",
                  "node.extension",
                  "node.json",
                  "node.search.index",
                  "node.search.model",
                  "node.search.text",
                  "node.shard")),
          Map.entry(
              "node.search.definitions",
              List.of(
                  "node.command",
                  "node.config",
                  "node.engine",
                  "node.feature",
                  "node.search.model",
                  "node.search.schema",
                  "node.security",
                  "snapshot.rdb")),
          Map.entry("node.search.fanout.v1", List.of()),
          Map.entry(
              "node.search.fanout",
              List.of(
                  "node.cluster",
                  "node.command",
                  "node.engine",
                  "node.extension",
                  "node.peer",
                  "node.peer.v1",
                  "node.search.fanout.v1",
                  "node.search.model",
                  "node.shard")),
          Map.entry(
              "node.search",
              List.of(
                  "node.command",
                  "node.config",
                  "node.engine",
                  "node.engine.value",
                  "node.extension",
                  "node.feature",
                  "node.metrics",
                  "node.peer",
                  "node.resp",
                  "node.search.aggregate",
                  "node.search.definitions",
                  "node.search.fanout",
                  "node.search.fanout.v1",
                  "node.search.index",
                  "node.search.live",
                  "node.search.model",
                  "node.search.query",
                  "node.search.results",
                  "node.security",
                  "node.shard")),
          Map.entry(
              "node.hotkeys",
              with(
                  engine(),
                  "node.cluster",
                  "node.command",
                  "node.commands",
                  "node.config",
                  "node.extension",
                  "node.metrics",
                  "node.shard")),
          Map.entry("node.changes.v1", List.of()),
          Map.entry(
              "node.changes",
              with(
                  engine(),
                  "node.backup",
                  "node.changes.v1",
                  "node.checkpoint",
                  "node.cluster",
                  "node.command",
                  "node.config",
                  "node.durability",
                  "node.extension",
                  "node.feed",
                  "node.metrics",
                  "node.peer",
                  "node.replication",
                  "node.resharding",
                  "node.security",
                  "node.shard",
                  "snapshot.archive",
                  "snapshot.objects",
                  "snapshot.rdb",
                  "snapshot.store",
                  "txlog.api")),
          Map.entry(
              "node.region.assembly",
              List.of(
                  "node.command",
                  "node.engine",
                  "node.extension",
                  "node.region.group",
                  "node.region.history",
                  "node.region.journal",
                  "node.region.link",
                  "node.region.membership",
                  "node.shard")),
          Map.entry("node.admin.v1", List.of()),
          Map.entry("node.region.group.v1", List.of()),
          Map.entry("node.region.group", List.of("node.engine", "node.region.group.v1")),
          Map.entry(
              "node.region.history",
              List.of(
                  "node.changes",
                  "node.checkpoint",
                  "node.command",
                  "node.extension",
                  "node.metrics",
                  "node.region",
                  "node.region.journal",
                  "node.region.link",
                  "node.resharding",
                  "node.shard")),
          Map.entry("node.region.link.v1", List.of()),
          Map.entry(
              "node.region.link",
              List.of(
                  "node.changes",
                  "node.changes.v1",
                  "node.checkpoint",
                  "node.cluster",
                  "node.command",
                  "node.config",
                  "node.durability",
                  "node.engine",
                  "node.extension",
                  "node.metrics",
                  "node.peer",
                  "node.region",
                  "node.region.group",
                  "node.region.journal",
                  "node.region.link.v1",
                  "node.replication",
                  "node.security",
                  "node.shard")),
          Map.entry("node.region.membership.v1", List.of()),
          Map.entry(
              "node.region.membership",
              List.of(
                  "node.changes",
                  "node.checkpoint",
                  "node.cluster",
                  "node.command",
                  "node.config",
                  "node.durability",
                  "node.engine",
                  "node.extension",
                  "node.peer",
                  "node.rdb",
                  "node.region",
                  "node.region.group",
                  "node.region.journal",
                  "node.region.link",
                  "node.region.membership.v1",
                  "node.replication",
                  "node.resharding",
                  "node.security",
                  "node.shard",
                  "snapshot.rdb")),
          Map.entry(
              "node.regions",
              List.of(
                  "node.region",
                  "node.region.group",
                  "node.region.link",
                  "node.region.membership.v1",
                  "node.replication",
                  "node.shard")),
          Map.entry(
              "node.admin",
              List.of(
                  "node.encryption",
                  "snapshot.objects",
                  "node.checkpoint",
                  "node.admin.v1",
                  "node.cluster",
                  "node.command",
                  "node.config",
                  "node.durability",
                  "node.engine",
                  "node.net",
                  "node.replication",
                  "node.resharding",
                  "node.security",
                  "node.shard",
                  "snapshot.store",
                  "txlog.api",
                  "txlog.ratis",
                  "txlog.voter")),
          Map.entry(
              "node.orchestration.setup",
              List.of("node.admin", "node.admin.v1", "node.config", "snapshot.objects")),
          Map.entry(
              "node.orchestration.hosts",
              List.of(
                  "node.encryption",
                  "node.admin",
                  "node.admin.v1",
                  "node.config",
                  "node.orchestration",
                  "node.orchestration.local",
                  "node.orchestration.setup",
                  "snapshot.objects")),
          Map.entry(
              "node.orchestration.local",
              List.of(
                  "node.encryption",
                  "node.admin",
                  "node.admin.v1",
                  "node.restore",
                  "node.config",
                  "node.orchestration",
                  "node.orchestration.setup",
                  "node.replication",
                  "node.spreading",
                  "snapshot.objects",
                  "snapshot.rdb",
                  "snapshot.store",
                  "txlog.api")),
          Map.entry(
              "node.orchestration",
              List.of(
                  "node.replication",
                  "node.admin",
                  "node.restore",
                  "node.admin.v1",
                  "node.config",
                  "snapshot.objects",
                  "snapshot.store")),
          Map.entry("node.doctor", List.of("node.admin", "node.admin.v1", "node.orchestration")),
          Map.entry(
              "node.history",
              with(
                  engine(),
                  "node.checkpoint",
                  "node.command",
                  "node.commands",
                  "node.feature",
                  "node.rdb",
                  "node.restore",
                  "node.shard",
                  "txlog.api",
                  "snapshot.archive",
                  "snapshot.rdb",
                  "snapshot.restore",
                  "snapshot.store")),
          Map.entry(
              "node.consumer",
              List.of(
                  "node.changes",
                  "node.command",
                  "node.commands",
                  "node.orchestration",
                  "node.replication")),
          Map.entry("node.server", everything()),
          Map.entry(
              "node.cli",
              List.of(
                  "node.regions",
                  "node.consumer",
                  "node.history",
                  "node.rdb",
                  "node.feature",
                  "node.engine.value",
                  "node.config",
                  "node.replication",
                  "node.importer",
                  "node.restore",
                  "node.server",
                  "node.doctor",
                  "node.admin",
                  "node.admin.v1",
                  "node.orchestration",
                  "node.orchestration.hosts",
                  "node.orchestration.local",
                  "txlog.api",
                  "txlog.voter",
                  "snapshot.archive",
                  "snapshot.objects",
                  "snapshot.rdb",
                  "snapshot.restore",
                  "snapshot.store",
                  "snapshot.tool")),
          Map.entry("txlog", List.of()),
          Map.entry("txlog.api", List.of("txlog")),
          Map.entry("txlog.wire", List.of("txlog", "txlog.api")),
          Map.entry("txlog.patch", List.of("txlog", "txlog.wire")),
          Map.entry("txlog.ratis", List.of("txlog", "txlog.api", "txlog.patch", "txlog.wire")),
          Map.entry("txlog.voter", List.of("txlog", "txlog.api", "txlog.ratis")),
          Map.entry("snapshot", List.of()),
          Map.entry("snapshot.rdb.encoding", List.of("snapshot")),
          Map.entry("snapshot.rdb", List.of("snapshot", "snapshot.rdb.encoding")),
          Map.entry("snapshot.objects", List.of("snapshot")),
          Map.entry("snapshot.objects.sealed", List.of("snapshot", "snapshot.objects")),
          Map.entry("snapshot.objects.s3", List.of("snapshot", "snapshot.objects")),
          Map.entry(
              "snapshot.store",
              List.of("snapshot", "snapshot.archive", "snapshot.rdb", "snapshot.objects")),
          Map.entry("snapshot.archive", List.of("snapshot", "snapshot.objects")),
          Map.entry(
              "snapshot.restore",
              List.of("snapshot", "snapshot.archive", "snapshot.objects", "snapshot.store")),
          Map.entry(
              "snapshot.retention",
              List.of("snapshot", "snapshot.archive", "snapshot.objects", "snapshot.store")),
          Map.entry("snapshot.tool", List.of("snapshot.objects", "snapshot", "snapshot.rdb")));

  /** Libraries that a package may import. */
  private static final Map<String, List<String>> THIRD_PARTY =
      Map.ofEntries(
          Map.entry("node.net", with(NETTY, "com.sun.net.httpserver.")),
          Map.entry("node.server", with(NETTY, "ch.qos.logback.")),
          Map.entry("node.monitoring", List.of("io.prometheus.")),
          Map.entry("node.cli", List.of("picocli.", "com.fasterxml.jackson.", "ch.qos.logback.")),
          Map.entry("node.tier", List.of("org.rocksdb.")),
          Map.entry("node.commands", List.of("com.fasterxml.jackson.")),
          Map.entry("snapshot.objects.s3", List.of("software.amazon.awssdk.")),
          Map.entry(
              "node.admin.v1", List.of("io.grpc.", "com.google.protobuf.", "com.google.common.")),
          Map.entry("node.search", PROTOBUF),
          Map.entry("node.search.definitions", PROTOBUF),
          Map.entry("node.search.fanout", PROTOBUF),
          Map.entry("node.search.fanout.v1", PROTOBUF),
          Map.entry("node.search.index", BITMAPS),
          Map.entry("node.search.model", BITMAPS),
          Map.entry("node.search.text", with(BITMAPS, "org.tartarus.snowball.")),
          Map.entry("node.search.vector", with(BITMAPS, "jdk.incubator.vector.")),
          Map.entry("node.changes", PROTOBUF),
          Map.entry("node.changes.v1", PROTOBUF),
          Map.entry("node.encryption", PROTOBUF),
          Map.entry("node.peer", PROTOBUF),
          Map.entry("node.region.group", PROTOBUF),
          Map.entry("node.region.group.v1", PROTOBUF),
          Map.entry("node.region.membership", PROTOBUF),
          Map.entry("node.region.membership.v1", PROTOBUF),
          Map.entry("node.regions", PROTOBUF),
          Map.entry("node.region.link", with(PROTOBUF, "io.netty.handler.ssl.")),
          Map.entry("node.region.link.v1", PROTOBUF),
          Map.entry("node.peer.v1", PROTOBUF),
          Map.entry("node.checkpoint", PROTOBUF),
          Map.entry("node.durability", PROTOBUF),
          Map.entry("node.admin", with(NETTY, "io.grpc.", "com.google.protobuf.")),
          Map.entry(
              "node.orchestration",
              List.of("com.google.protobuf.", "com.fasterxml.jackson.annotation.")),
          Map.entry("node.doctor", with(PROTOBUF, "com.fasterxml.jackson.annotation.")),
          Map.entry("node.orchestration.local", List.of("com.fasterxml.jackson.")),
          Map.entry("node.orchestration.hosts", List.of("com.fasterxml.jackson.")),
          Map.entry("node.orchestration.setup", List.of("org.bouncycastle.")),
          Map.entry("txlog.wire", NETTY),
          Map.entry("txlog.patch", RATIS),
          Map.entry("txlog.ratis", RATIS),
          Map.entry("txlog.voter", RATIS));

  private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([^;<]+);");

  private static List<String> engine() {
    return List.of("node.engine", "node.engine.dict", "node.engine.value");
  }

  private static List<String> everything() {
    return with(
        engine(),
        "node.command",
        "node.backup",
        "node.bloom",
        "node.catalog",
        "node.checkpoint",
        "node.extension",
        "node.feature",
        "node.feed",
        "node.monitoring",
        "node.commands",
        "node.membership",
        "node.config",
        "node.metrics",
        "node.security",
        "node.script",
        "node.cluster",
        "node.shard",
        "node.pubsub",
        "node.peer",
        "node.sentinel",
        "node.session",
        "node.spreading",
        "node.tier",
        "node.durability",
        "node.encryption",
        "node.replication",
        "node.resharding",
        "node.resp",
        "node.net",
        "node.proxy",
        "node.admin",
        "snapshot.archive",
        "snapshot.objects",
        "snapshot.rdb",
        "snapshot.restore",
        "snapshot.retention",
        "snapshot.store",
        "txlog.api",
        "txlog.ratis",
        "txlog.voter",
        "txlog.wire");
  }

  private static List<String> with(List<String> some, String... more) {
    List<String> all = new ArrayList<>(some);
    all.addAll(List.of(more));
    return List.copyOf(all);
  }

  @Test
  void packagesImportOnlyWhatTheTableAllows() throws IOException {
    Set<String> violations = new TreeSet<>();
    int classes = 0;
    for (String module : List.of("node/core", "node/server", "node/tools", "txlog", "snapshot")) {
      Path compiled = SourceTree.root().resolve(module).resolve("target/classes");
      try (Stream<Path> files = Files.walk(compiled)) {
        for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
          classes++;
          check(file, violations);
        }
      }
    }
    assertTrue(classes > 50, "only " + classes + " classes were found");
    assertEquals(Set.of(), violations);
  }

  /** Keeps the construction of a node free of cycles. */
  @Test
  void assembliesUseOnlyEarlierOnesAndComponentsUseNone() throws IOException {
    List<String> order =
        List.of(
            "ShardContext",
            "StorageAssembly",
            "PeerAssembly",
            "AccessAssembly",
            "ClientAssembly",
            "BackupAssembly",
            "EncryptionAssembly",
            "ReplicationAssembly",
            "SlotAssembly",
            "CatalogAssembly",
            "FeatureAssembly",
            "CommandAssembly",
            "AdminAssembly",
            "EndpointAssembly",
            "SpreadingAssembly",
            "MonitoringAssembly",
            "ConfigBindings",
            "ShardRuntime",
            "NodeRuntime",
            "MemberShutdown",
            "DataMember",
            "VoterMember",
            "HostedMember",
            "MemberHost",
            "NodeMain",
            "HostMain");
    String server = "io/engramdb/node/server/";
    Path compiled = SourceTree.root().resolve("node/server/target/classes").resolve(server);
    order.forEach(name -> assertTrue(Files.exists(compiled.resolve(name + ".class")), name));
    Set<String> violations = new TreeSet<>();
    try (Stream<Path> files = Files.list(compiled)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        String self = file.getFileName().toString().replaceFirst("[$.].*", "");
        Set<String> used = referencedTypes(ClassFile.of().parse(file));
        for (String later : order.subList(order.indexOf(self) + 1, order.size())) {
          if (used.contains(server + later)) {
            violations.add(self + " must not use " + later);
          }
        }
      }
    }
    assertEquals(Set.of(), violations);
  }

  private static void check(Path file, Set<String> violations) throws IOException {
    ClassModel model = ClassFile.of().parse(file);
    String self = packageOf(model.thisClass().asInternalName());
    if (model.thisClass().asInternalName().endsWith("package-info")) {
      return;
    }
    String ownName = self.substring(ROOT.length());
    if (!OURS.containsKey(ownName)) {
      violations.add(ownName + " is not in the table");
      return;
    }
    for (String type : referencedTypes(model)) {
      String used = packageOf(type);
      if (!used.isEmpty() && !used.equals(self) && !isAllowed(ownName, used)) {
        violations.add(ownName + " must not use " + used + " (" + file.getFileName() + ")");
      }
    }
  }

  private static Set<String> referencedTypes(ClassModel model) {
    Set<String> types = new HashSet<>();
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof ClassEntry used) {
        collect(used.asInternalName(), types);
      } else if (entry instanceof NameAndTypeEntry member) {
        collect(member.type().stringValue(), types);
      }
    }
    model.fields().forEach(field -> collect(field.fieldType().stringValue(), types));
    model.methods().forEach(method -> collect(method.methodType().stringValue(), types));
    return types;
  }

  private static void collect(String nameOrDescriptor, Set<String> types) {
    if (nameOrDescriptor.contains(";")) {
      Matcher matcher = TYPE_IN_DESCRIPTOR.matcher(nameOrDescriptor);
      while (matcher.find()) {
        types.add(matcher.group(1));
      }
    } else if (!nameOrDescriptor.startsWith("[") && !nameOrDescriptor.startsWith("(")) {
      types.add(nameOrDescriptor);
    }
  }

  private static boolean isAllowed(String own, String used) {
    for (String prefix : EVERYBODY) {
      if (used.startsWith(prefix) || (used + '.').startsWith(prefix)) {
        return true;
      }
    }
    for (String prefix : THIRD_PARTY.getOrDefault(own, List.of())) {
      if ((used + '.').startsWith(prefix)) {
        return true;
      }
    }
    return used.startsWith(ROOT)
        && OURS.getOrDefault(own, List.of()).contains(used.substring(ROOT.length()));
  }

  private static String packageOf(String internalName) {
    int end = internalName.lastIndexOf('/');
    return end < 0 ? "" : internalName.substring(0, end).replace('/', '.');
  }
}
