package io.engramdb.node.rdb;

import io.engramdb.snapshot.rdb.KeyBatch;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleItems;
import io.engramdb.snapshot.rdb.ModuleSink;
import io.engramdb.snapshot.rdb.NodeLoader;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamProducers;
import io.engramdb.snapshot.rdb.StreamState;
import io.engramdb.snapshot.rdb.StringSink;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Tells two visitors the same keys and functions, and a third the remarks of the file. */
public final class RdbTee implements RdbVisitor {

  private final RdbVisitor first;
  private final RdbVisitor second;
  private final SeedFilter.AuxHandler remarks;
  private boolean passesSizeHints;
  private @Nullable NodeLoader nodeLoader;

  public RdbTee(RdbVisitor first, RdbVisitor second, SeedFilter.AuxHandler remarks) {
    this.first = first;
    this.second = second;
    this.remarks = remarks;
  }

  /** Also passes the sizes of databases to the visitors, which must receive all their keys. */
  public RdbTee withSizeHints() {
    passesSizeHints = true;
    return this;
  }

  /** Offers whole nodes to this loader, in place of both visitors. */
  RdbTee withNodeLoader(NodeLoader loader) {
    nodeLoader = loader;
    return this;
  }

  @Override
  public @Nullable NodeLoader nodeLoader() {
    return nodeLoader;
  }

  @Override
  public void databaseSize(long database, long keys, long expiring) throws IOException {
    if (passesSizeHints) {
      first.databaseSize(database, keys, expiring);
      second.databaseSize(database, keys, expiring);
    }
  }

  @Override
  public void aux(byte[] name, byte[] value) throws IOException {
    remarks.accept(name, value);
  }

  @Override
  public void function(byte[] source) throws IOException {
    first.function(source);
    second.function(source);
  }

  @Override
  public boolean prefersBatches() {
    return first.prefersBatches() && second.prefersBatches();
  }

  @Override
  public void batch(KeyBatch batch) throws IOException {
    first.batch(batch);
    second.batch(batch);
  }

  @Override
  public void string(RdbKey key, byte[] value) throws IOException {
    first.string(key, value);
    second.string(key, value);
  }

  @Override
  public boolean prefersChunks() {
    return first.prefersChunks() && second.prefersChunks();
  }

  @Override
  public StringSink beginString(RdbKey key, int length) throws IOException {
    StringSink one = first.beginString(key, length);
    StringSink other = second.beginString(key, length);
    return new StringSink() {
      @Override
      public void add(byte[] chunk) throws IOException {
        one.add(chunk);
        other.add(chunk);
      }

      @Override
      public void end() throws IOException {
        one.end();
        other.end();
      }
    };
  }

  @Override
  public void module(RdbKey key, ModuleData data) throws IOException {
    first.module(key, data);
    second.module(key, data);
  }

  @Override
  public long wholeModuleBytes(String module) {
    return Math.max(first.wholeModuleBytes(module), second.wholeModuleBytes(module));
  }

  /** Only one visitor can read the items, so a loader must be the second. */
  @Override
  public void largeModule(RdbKey key, String module, int encodingVersion, ModuleItems items)
      throws IOException {
    items.drainTo(
        first.beginLargeModule(key, module, encodingVersion),
        passed -> second.largeModule(key, module, encodingVersion, passed));
  }

  @Override
  public ModuleSink beginLargeModule(RdbKey key, String module, int encodingVersion)
      throws IOException {
    ModuleSink one = first.beginLargeModule(key, module, encodingVersion);
    ModuleSink other = second.beginLargeModule(key, module, encodingVersion);
    return new ModuleSink() {
      @Override
      public void add(ModuleData.Item item) throws IOException {
        one.add(item);
        other.add(item);
      }

      @Override
      public void end() throws IOException {
        one.end();
        other.end();
      }
    };
  }

  @Override
  public void beginList(RdbKey key, long count) throws IOException {
    first.beginList(key, count);
    second.beginList(key, count);
  }

  @Override
  public void element(byte[] element) throws IOException {
    first.element(element);
    second.element(element);
  }

  @Override
  public void beginSet(RdbKey key, long count) throws IOException {
    first.beginSet(key, count);
    second.beginSet(key, count);
  }

  @Override
  public void member(byte[] member) throws IOException {
    first.member(member);
    second.member(member);
  }

  @Override
  public void beginSortedSet(RdbKey key, long count) throws IOException {
    first.beginSortedSet(key, count);
    second.beginSortedSet(key, count);
  }

  @Override
  public void scoredMember(byte[] member, double score) throws IOException {
    first.scoredMember(member, score);
    second.scoredMember(member, score);
  }

  @Override
  public void beginHash(RdbKey key, long count, boolean mayExpire) throws IOException {
    first.beginHash(key, count, mayExpire);
    second.beginHash(key, count, mayExpire);
  }

  @Override
  public void field(byte[] field, byte[] value, long expireAtMs) throws IOException {
    first.field(field, value, expireAtMs);
    second.field(field, value, expireAtMs);
  }

  @Override
  public void beginStream(RdbKey key, long count) throws IOException {
    first.beginStream(key, count);
    second.beginStream(key, count);
  }

  @Override
  public void streamEntry(long ms, long sequence, byte[][] words) throws IOException {
    first.streamEntry(ms, sequence, words);
    second.streamEntry(ms, sequence, words);
  }

  @Override
  public void streamState(StreamState state) throws IOException {
    first.streamState(state);
    second.streamState(state);
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) throws IOException {
    first.group(name, lastDelivered, entriesRead);
    second.group(name, lastDelivered, entriesRead);
  }

  @Override
  public void consumer(byte[] name, long seenMs, long activeMs) throws IOException {
    first.consumer(name, seenMs, activeMs);
    second.consumer(name, seenMs, activeMs);
  }

  @Override
  public void released() throws IOException {
    first.released();
    second.released();
  }

  @Override
  public void producers(StreamProducers producers) throws IOException {
    first.producers(producers);
    second.producers(producers);
  }

  @Override
  public void pending(long ms, long sequence, long deliveryMs, long deliveries) throws IOException {
    first.pending(ms, sequence, deliveryMs, deliveries);
    second.pending(ms, sequence, deliveryMs, deliveries);
  }

  @Override
  public void endKey() throws IOException {
    first.endKey();
    second.endKey();
  }
}
