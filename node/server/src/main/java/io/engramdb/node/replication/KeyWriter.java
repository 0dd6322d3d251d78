package io.engramdb.node.replication;

import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.ModuleDivision;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleItems;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbReader;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamProducers;
import io.engramdb.snapshot.rdb.StreamState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the keys of a snapshot as a client would: strings by SET, small collections by RESTORE,
 * large values by commands of their type ({@link KeyCommands}, {@link ModuleDivision}). A value is
 * held until it is known to be small. One thread; its figures may be read by others.
 */
public final class KeyWriter implements RdbVisitor {
  /** Bytes of a value that is sent at once. */
  private static final int HELD_BYTES = 1 << 20;

  /** Elements of one; each takes some memory of its own. */
  private static final int HELD_EVENTS = 1 << 14;

  /** Divides both limits for a stream whose RESTORE must fit into a message of a megabyte. */
  private static final int SMALL_PAYLOAD_DIVISOR = 8;

  private final CommandTarget target;
  private final DatabaseMap databases;
  private final AtomicBoolean stop;
  private final long offset;
  private final KeyCommands pieces;
  private @Nullable DefinitionWriter definitions;
  private ModuleTypes moduleTypes = Features.installed().valueTypes();
  private ExpiryChoice expiry = (_, _, expireAtMs) -> expireAtMs;
  private RdbVisitor largeStreams;
  private int streamVersion = RdbVersion.REDIS_7_0;

  /** Receives the current value if it is large. */
  private RdbVisitor large;

  private RdbKey key = new RdbKey();
  private final List<Event> held = new ArrayList<>();
  private int heldBytes;
  private int database;
  private boolean skips;
  private boolean inPieces;
  private boolean avoidsPayloads;

  /** The oldest version that has everything of the key. */
  private int version;

  /** When the source began its snapshot, by its own clock; 0 if it does not say. */
  private long snapshotMs;

  private boolean omitsExpired;
  private long earliestExpiryMs = Long.MAX_VALUE;

  private long streamDatabase;

  private volatile long keys;
  private volatile long expired;
  private volatile long expectedKeys;
  private volatile long functions;
  private volatile long modules;

  /** Chooses the expiry time that a key of the target's database gets instead of its own. */
  @FunctionalInterface
  public interface ExpiryChoice {
    long choose(int database, byte[] name, long expireAtMs);
  }

  private final class Pieces implements KeyCommands.Output {
    @Override
    public void send(boolean mayLeaveOut, byte[]... words) throws IOException {
      target.sendOfKey(key.name(), mayLeaveOut, database, offset, words);
    }

    @Override
    public void sendPart(byte[]... words) throws IOException {
      checkStop();
      target.sendPart(key.name(), database, offset, words);
    }
  }

  /** What a snapshot's reader has said. */
  private interface Event {
    void say(RdbVisitor to) throws IOException;
  }

  /**
   * A writer.
   *
   * @param offset of the source at the snapshot
   * @param stop ends it before the next key, or the next part of a divided value
   */
  public KeyWriter(CommandTarget target, DatabaseMap databases, long offset, AtomicBoolean stop) {
    this.target = target;
    this.databases = databases;
    this.offset = offset;
    this.stop = stop;
    this.pieces = new KeyCommands(new Pieces());
    largeStreams = pieces;
    large = pieces;
  }

  /**
   * Keeps the stream metadata that Redis 7.0 payloads and {@link KeyCommands} omit.
   *
   * @param writer receives the streams that are too large for one RESTORE
   */
  public void copyStreamsExactly(RdbVisitor writer) {
    largeStreams = writer;
    streamVersion = RdbVersion.REDIS_7_2;
  }

  /** Sends lists, sets, sorted sets and hashes as their own commands, however small they are. */
  public void avoidPayloads() {
    avoidsPayloads = true;
  }

  /** Applies the choice to every further key that has an expiry time. */
  public void chooseExpiryWith(ExpiryChoice choice) {
    expiry = choice;
  }

  /**
   * Leaves out the keys that had expired when the snapshot was written. Not if commands follow: the
   * source may have extended a key's life between its fork and that moment, or may be a replica.
   */
  public void omitExpired() {
    omitsExpired = true;
  }

  /** Of the keys and hash fields that were sent; {@link Long#MAX_VALUE} if none expires. */
  public long earliestExpiryMs() {
    return earliestExpiryMs;
  }

  /** Uses the dividers of these types instead of the installed ones. */
  public void divideWith(ModuleTypes types) {
    moduleTypes = types;
  }

  /** The target's database for the current key. */
  public int database() {
    return database;
  }

  /** Also sends what the snapshot's modules have defined outside of keys, such as indexes. */
  public void importDefinitions(RdbReader reader, Consumer<String> warnings) {
    definitions = new DefinitionWriter(target, databases, offset, warnings);
    reader.acceptModuleAux(Features.installed().auxTypes()::contains);
  }

  @Override
  public void moduleAux(String module, int encodingVersion, ModuleItems items) throws IOException {
    if (definitions != null) {
      Features.installed().readAux(module, encodingVersion, items, definitions);
    }
  }

  /** Definitions that were sent. */
  public long definitions() {
    return definitions == null ? 0 : definitions.count();
  }

  /** Keys that were sent. */
  public long keys() {
    return keys;
  }

  /** Keys that were left out because their time has passed. */
  public long expired() {
    return expired;
  }

  /** Keys that the snapshot says it has, as far as it was read. */
  public long expectedKeys() {
    return expectedKeys;
  }

  /** Function libraries. */
  public long functions() {
    return functions;
  }

  /** Keys of modules that were left out. */
  public long modules() {
    return modules;
  }

  /** The database that the source's stream has selected at the snapshot. */
  public long streamDatabase() {
    return streamDatabase;
  }

  @Override
  public void aux(byte[] name, byte[] value) {
    String digits = new String(value, StandardCharsets.ISO_8859_1);
    if (!digits.matches("[0-9]{1,15}")) {
      return;
    }
    switch (new String(name, StandardCharsets.ISO_8859_1)) {
      case "ctime" -> snapshotMs = TimeUnit.SECONDS.toMillis(Long.parseLong(digits));
      case "repl-stream-db" -> streamDatabase = Long.parseLong(digits);
      default -> {}
    }
  }

  @Override
  public void databaseSize(long number, long keyCount, long expiring) {
    if (databases.isWanted(number)) {
      expectedKeys += keyCount;
    }
  }

  @Override
  public void skippedModuleKey(RdbKey moduleKey, String module, long sizeBytes) {
    if (databases.isWanted(moduleKey.database())) {
      modules++;
    }
  }

  @Override
  public void function(byte[] source) throws IOException {
    target.sendEverywhere(
        0,
        offset,
        SourceLink.ascii("FUNCTION"),
        SourceLink.ascii("LOAD"),
        SourceLink.ascii("REPLACE"),
        source);
    functions++;
  }

  private void checkStop() throws ImportException {
    if (stop.get()) {
      throw new ImportException("it was told to end");
    }
  }

  /** Whether the key is sent at all. */
  private boolean begin(RdbKey next) throws IOException {
    checkStop();
    held.clear();
    heldBytes = 0;
    inPieces = avoidsPayloads;
    large = pieces;
    version = RdbVersion.REDIS_7_0;
    skips = !databases.isWanted(next.database());
    if (skips) {
      return false;
    }
    database = databases.target(next.database());
    long expireAtMs = next.expireAtMs();
    if (expireAtMs != RdbKey.NO_EXPIRY) {
      if (expireAtMs <= (omitsExpired ? snapshotMs : 0)) {
        expired++;
        skips = true;
        return false;
      }
      expireAtMs = expiry.choose(database, next.name(), expireAtMs);
      earliestExpiryMs = Math.min(earliestExpiryMs, expireAtMs);
    }
    key =
        new RdbKey(next.database(), next.name(), expireAtMs)
            .withIdleSeconds(next.idleSeconds())
            .withFrequency(next.frequency());
    return true;
  }

  private int divisor() {
    return avoidsPayloads ? SMALL_PAYLOAD_DIVISOR : 1;
  }

  private void event(int bytes, Event event) throws IOException {
    if (skips) {
      return;
    }
    if (inPieces) {
      event.say(large);
      return;
    }
    held.add(event);
    heldBytes += bytes;
    if (heldBytes > HELD_BYTES / divisor() || held.size() > HELD_EVENTS / divisor()) {
      inPieces = true;
      for (Event each : held) {
        each.say(large);
      }
      held.clear();
    }
  }

  @Override
  public void string(RdbKey next, byte[] value) throws IOException {
    if (!begin(next)) {
      return;
    }
    RdbKey own = key;
    boolean plain = own.idleSeconds() == RdbKey.NO_IDLE && own.frequency() == RdbKey.NO_FREQUENCY;
    if (value.length > HELD_BYTES) {
      pieces.string(own, value);
    } else if (plain) {
      set(value);
    } else {
      restore(to -> to.string(own, value));
    }
    keys++;
  }

  /** A value of a type without a divider is one RESTORE whatever its size. */
  @Override
  public long wholeModuleBytes(String module) {
    return moduleTypes.isDivisible(module) ? HELD_BYTES / divisor() : Long.MAX_VALUE;
  }

  @Override
  public void module(RdbKey next, ModuleData data) throws IOException {
    if (begin(next)) {
      restore(to -> to.module(next, data));
      keys++;
    }
  }

  @Override
  public void largeModule(RdbKey next, String module, int encodingVersion, ModuleItems items)
      throws IOException {
    if (!begin(next)) {
      return;
    }
    pieces.begin(key);
    new ModuleDivision(moduleTypes, pieces::extend)
        .divide(key.name(), module, encodingVersion, items);
    pieces.endKey();
    keys++;
  }

  private void set(byte[] value) throws IOException {
    List<byte[]> words = new ArrayList<>(List.of(SourceLink.ascii("SET"), key.name(), value));
    if (key.expireAtMs() != RdbKey.NO_EXPIRY) {
      words.add(SourceLink.ascii("PXAT"));
      words.add(SourceLink.ascii("" + key.expireAtMs()));
    }
    target.sendOfKey(key.name(), false, database, offset, words.toArray(byte[][]::new));
  }

  private void restore(DumpPayload.Value value) throws IOException {
    byte[] payload = DumpPayload.encode(version, false, value);
    long expireAtMs = key.expireAtMs() == RdbKey.NO_EXPIRY ? 0 : key.expireAtMs();
    List<byte[]> words =
        new ArrayList<>(
            List.of(
                SourceLink.ascii("RESTORE"),
                key.name(),
                SourceLink.ascii("" + expireAtMs),
                payload,
                SourceLink.ascii("REPLACE"),
                SourceLink.ascii("ABSTTL")));
    if (key.idleSeconds() != RdbKey.NO_IDLE) {
      words.add(SourceLink.ascii("IDLETIME"));
      words.add(SourceLink.ascii("" + key.idleSeconds()));
    } else if (key.frequency() != RdbKey.NO_FREQUENCY) {
      words.add(SourceLink.ascii("FREQ"));
      words.add(SourceLink.ascii("" + key.frequency()));
    }
    target.sendOfKey(key.name(), false, database, offset, words.toArray(byte[][]::new));
  }

  @Override
  public void endKey() throws IOException {
    if (!skips) {
      if (inPieces) {
        large.endKey();
      } else {
        List<Event> events = List.copyOf(held);
        restore(
            to -> {
              for (Event each : events) {
                each.say(to);
              }
              to.endKey();
            });
      }
      keys++;
    }
    held.clear();
    skips = false;
  }

  @Override
  public void beginList(RdbKey next, long count) throws IOException {
    if (begin(next)) {
      RdbKey own = key;
      event(0, to -> to.beginList(own, UNKNOWN_COUNT));
    }
  }

  @Override
  public void element(byte[] element) throws IOException {
    event(element.length, to -> to.element(element));
  }

  @Override
  public void beginSet(RdbKey next, long count) throws IOException {
    if (begin(next)) {
      RdbKey own = key;
      event(0, to -> to.beginSet(own, UNKNOWN_COUNT));
    }
  }

  @Override
  public void member(byte[] member) throws IOException {
    event(member.length, to -> to.member(member));
  }

  @Override
  public void beginSortedSet(RdbKey next, long count) throws IOException {
    if (begin(next)) {
      RdbKey own = key;
      event(0, to -> to.beginSortedSet(own, UNKNOWN_COUNT));
    }
  }

  @Override
  public void scoredMember(byte[] member, double score) throws IOException {
    event(member.length, to -> to.scoredMember(member, score));
  }

  @Override
  public void beginHash(RdbKey next, long count, boolean mayExpire) throws IOException {
    if (begin(next)) {
      RdbKey own = key;
      event(0, to -> to.beginHash(own, UNKNOWN_COUNT, mayExpire));
    }
  }

  @Override
  public void field(byte[] field, byte[] value, long expireAtMs) throws IOException {
    if (expireAtMs != RdbKey.NO_EXPIRY) {
      version = RdbVersion.REDIS_7_4;
      earliestExpiryMs = skips ? earliestExpiryMs : Math.min(earliestExpiryMs, expireAtMs);
    }
    event(field.length + value.length, to -> to.field(field, value, expireAtMs));
  }

  @Override
  public void beginStream(RdbKey next, long count) throws IOException {
    if (begin(next)) {
      RdbKey own = key;
      inPieces = false;
      large = largeStreams;
      version = streamVersion;
      event(0, to -> to.beginStream(own, UNKNOWN_COUNT));
    }
  }

  @Override
  public void streamEntry(long ms, long sequence, byte[][] words) throws IOException {
    int bytes = 0;
    for (byte[] word : words) {
      bytes += word.length;
    }
    event(bytes, to -> to.streamEntry(ms, sequence, words));
  }

  @Override
  public void streamState(StreamState state) throws IOException {
    event(0, to -> to.streamState(state));
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) throws IOException {
    event(name.length, to -> to.group(name, lastDelivered, entriesRead));
  }

  @Override
  public void consumer(byte[] name, long seenMs, long activeMs) throws IOException {
    event(name.length, to -> to.consumer(name, seenMs, activeMs));
  }

  @Override
  public void released() throws IOException {
    version = RdbVersion.REDIS_8_8;
    event(0, RdbVisitor::released);
  }

  @Override
  public void producers(StreamProducers producers) throws IOException {
    version = RdbVersion.REDIS_8_8;
    event(0, to -> to.producers(producers));
  }

  @Override
  public void pending(long ms, long sequence, long deliveryMs, long deliveries) throws IOException {
    event(0, to -> to.pending(ms, sequence, deliveryMs, deliveries));
  }
}
