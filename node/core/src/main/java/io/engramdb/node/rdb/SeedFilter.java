package io.engramdb.node.rdb;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.LogText;
import io.engramdb.node.engine.LibraryHead;
import io.engramdb.node.engine.LinkedValue;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleFeed;
import io.engramdb.snapshot.rdb.ModuleItems;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamProducers;
import io.engramdb.snapshot.rdb.StreamState;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Passes on the functions and keys of foreign files to the shards that begin with them: leaves out
 * keys that have expired, as servers do when they load, and refuses what the engine has not. Fields
 * that have expired go as soon as a primary meets them. A library that several files hold is passed
 * on once: each shard of a cluster has all of them. One thread.
 */
public final class SeedFilter implements RdbVisitor {

  /** Precedes the number of databases that a file needs. */
  public static final String DATABASES_ADVICE = "; make it with --cluster-enabled no --databases ";

  private final List<RdbVisitor> shards;
  private final int databases;
  private final long nowMs;
  private final Map<Bytes, byte[]> libraries = new HashMap<>();
  private final Map<String, Long> moduleKeys = new TreeMap<>();
  private Counter counter = keys -> {};
  private ToIntFunction<RdbKey> shardOf = key -> 0;
  private AuxHandler auxHandler = (name, value) -> {};
  private ModuleAuxHandler moduleAuxHandler = (module, version, items) -> {};
  private @Nullable ModuleDecoder decoder;
  private RdbVisitor to;
  private long neededDatabases;
  private Predicate<RdbKey> isNew = key -> true;
  private long keys;
  private boolean skips;
  private long expiredKeys;
  private long droppedKeys;
  private @Nullable String cutLink;

  /**
   * A filter.
   *
   * @param databases how many the shard has
   * @param nowMs keys that expired before are left out
   */
  public SeedFilter(List<RdbVisitor> shards, int databases, long nowMs) {
    this.shards = shards;
    this.to = shards.getFirst();
    this.databases = databases;
    this.nowMs = nowMs;
  }

  /** Hears of each key, and may end it all. */
  public interface Counter {
    void key(long keys) throws IOException;
  }

  /** From now on somebody counts the keys of the file, those left out included. */
  public void listen(Counter newCounter) {
    counter = newCounter;
  }

  /** Receives AUX fields. */
  public interface AuxHandler {
    void accept(byte[] name, byte[] value) throws IOException;
  }

  /** Sets the receiver of the file's AUX fields, which the shards do not get. */
  public void onAux(AuxHandler handler) {
    auxHandler = handler;
  }

  @Override
  public void aux(byte[] name, byte[] value) throws IOException {
    auxHandler.accept(name, value);
  }

  /** Receives what modules store outside of keys. */
  public interface ModuleAuxHandler {
    void accept(String module, int encodingVersion, ModuleItems items) throws IOException;
  }

  public void onModuleAux(ModuleAuxHandler handler) {
    moduleAuxHandler = handler;
  }

  @Override
  public void moduleAux(String module, int encodingVersion, ModuleItems items) throws IOException {
    moduleAuxHandler.accept(module, encodingVersion, items);
  }

  /** Sets the index of the shard that receives a key; a negative one drops the key. */
  public void route(ToIntFunction<RdbKey> router) {
    shardOf = router;
  }

  /** From now on somebody says of a key whether it was there before. */
  public void compare(Predicate<RdbKey> test) {
    isNew = test;
  }

  /** Validates module values from now on, and passes them on in their type's current encoding. */
  public void convertModules(ModuleTypes types) {
    convertModules(new ModuleDecoder(types));
  }

  void convertModules(ModuleDecoder newDecoder) {
    decoder = newDecoder;
  }

  /** Keys that were left out because only a module understands them, by its name. */
  public Map<String, Long> moduleKeys() {
    return moduleKeys;
  }

  /** Keys that were left out because their time has passed. */
  public long expiredKeys() {
    return expiredKeys;
  }

  /** Keys that were routed to no shard. */
  public long droppedKeys() {
    return droppedKeys;
  }

  /** Function libraries. */
  public long functions() {
    return libraries.size();
  }

  @Override
  public void function(byte[] source) throws IOException {
    Bytes name;
    try {
      name = LibraryHead.of(source).name();
    } catch (IllegalArgumentException e) {
      throw new RdbRefusal("a function library: " + e.getMessage());
    }
    byte[] before = libraries.putIfAbsent(name, source);
    if (before == null) {
      for (RdbVisitor shard : shards) {
        shard.function(source);
      }
    } else if (!Arrays.equals(before, source)) {
      throw new RdbRefusal(
          RdbFault.DUPLICATE, "function library " + name + " is there twice, with different code");
    }
  }

  @Override
  public void skippedModuleKey(RdbKey key, String module, long sizeBytes) {
    moduleKeys.merge(module, 1L, Long::sum);
  }

  /** Whether the key is passed on. */
  private boolean begins(RdbKey key) throws IOException {
    neededDatabases = Math.max(neededDatabases, key.database() + 1);
    int shard = shardOf.applyAsInt(key);
    if (shard < 0 || neededDatabases > databases) {
      skips = true;
      droppedKeys++;
      return false;
    }
    to = shards.get(shard);
    skips = key.expireAtMs() != RdbKey.NO_EXPIRY && key.expireAtMs() <= nowMs;
    expiredKeys += skips ? 1 : 0;
    if (!skips && !isNew.test(key)) {
      throw new RdbRefusal(
          RdbFault.DUPLICATE, "this key was there before, in this file or another one");
    }
    return !skips;
  }

  @Override
  public void string(RdbKey key, byte[] value) throws IOException {
    if (begins(key)) {
      to.string(key, value);
    }
    ends();
  }

  @Override
  public void module(RdbKey key, ModuleData data) throws IOException {
    if (begins(key)) {
      if (decoder == null) {
        to.module(key, data);
      } else if (decoder.convert(key, data, to) instanceof LinkedValue linked) {
        linked.linkedKeys().forEach(other -> checkLink(key, other));
      }
    }
    ends();
  }

  private void checkLink(RdbKey key, byte[] other) {
    RdbKey otherKey = new RdbKey(key.database(), other, RdbKey.NO_EXPIRY);
    if (cutLink == null && shardOf.applyAsInt(key) != shardOf.applyAsInt(otherKey)) {
      cutLink = LogText.word(key.name()) + " and " + LogText.word(other);
    }
  }

  /** Says what has been lost although all keys were passed on. */
  public List<String> warnings() {
    return cutLink == null
        ? List.of()
        : List.of(
            "compaction rules have ended where their keys are on different shards, such as "
                + cutLink
                + "; give both keys of a rule one hash tag, or use one shard");
  }

  @Override
  public long wholeModuleBytes(String module) {
    return decoder != null
        ? decoder.wholeValueBytes(module)
        : shards.getFirst().wholeModuleBytes(module);
  }

  /** A value that is too large to be converted is validated, and keeps its encoding. */
  @Override
  public void largeModule(RdbKey key, String module, int encodingVersion, ModuleItems items)
      throws IOException {
    if (begins(key)) {
      ModuleDecoder validator = decoder;
      if (validator == null) {
        to.largeModule(key, module, encodingVersion, items);
      } else {
        items.drainTo(
            new ModuleFeed(to, key, module, encodingVersion),
            passed -> validator.checkLarge(module, encodingVersion, passed));
      }
    }
    ends();
  }

  private void ends() throws IOException {
    skips = false;
    counter.key(++keys);
  }

  @Override
  public void beginList(RdbKey key, long count) throws IOException {
    if (begins(key)) {
      to.beginList(key, count);
    }
  }

  @Override
  public void element(byte[] element) throws IOException {
    if (!skips) {
      to.element(element);
    }
  }

  @Override
  public void beginSet(RdbKey key, long count) throws IOException {
    if (begins(key)) {
      to.beginSet(key, count);
    }
  }

  @Override
  public void member(byte[] member) throws IOException {
    if (!skips) {
      to.member(member);
    }
  }

  @Override
  public void beginSortedSet(RdbKey key, long count) throws IOException {
    if (begins(key)) {
      to.beginSortedSet(key, count);
    }
  }

  @Override
  public void scoredMember(byte[] member, double score) throws IOException {
    if (!skips) {
      to.scoredMember(member, score);
    }
  }

  @Override
  public void beginHash(RdbKey key, long count, boolean mayExpire) throws IOException {
    if (begins(key)) {
      to.beginHash(key, count, mayExpire);
    }
  }

  @Override
  public void field(byte[] field, byte[] value, long expireAtMs) throws IOException {
    if (!skips) {
      to.field(field, value, expireAtMs);
    }
  }

  @Override
  public void beginStream(RdbKey key, long count) throws IOException {
    if (begins(key)) {
      to.beginStream(key, count);
    }
  }

  @Override
  public void streamEntry(long ms, long sequence, byte[][] words) throws IOException {
    if (!skips) {
      to.streamEntry(ms, sequence, words);
    }
  }

  @Override
  public void streamState(StreamState state) throws IOException {
    if (!skips) {
      to.streamState(state);
    }
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) throws IOException {
    if (!skips) {
      to.group(name, lastDelivered, entriesRead);
    }
  }

  @Override
  public void consumer(byte[] name, long seenMs, long activeMs) throws IOException {
    if (!skips) {
      to.consumer(name, seenMs, activeMs);
    }
  }

  @Override
  public void released() throws IOException {
    if (!skips) {
      to.released();
    }
  }

  @Override
  public void producers(StreamProducers producers) throws IOException {
    if (!skips) {
      to.producers(producers);
    }
  }

  @Override
  public void pending(long ms, long sequence, long deliveryMs, long deliveries) throws IOException {
    if (!skips) {
      to.pending(ms, sequence, deliveryMs, deliveries);
    }
  }

  @Override
  public void endKey() throws IOException {
    if (!skips) {
      to.endKey();
    }
    ends();
  }

  /** Refuses missing databases only now, when the message can say how many are needed. */
  @Override
  public void end() throws IOException {
    if (neededDatabases > databases) {
      throw new RdbRefusal(
          ("there are keys in database %d, the cluster would have %s" + DATABASES_ADVICE + "%d")
              .formatted(
                  neededDatabases - 1,
                  databases == 1 ? "only database 0" : databases,
                  neededDatabases));
    }
  }
}
