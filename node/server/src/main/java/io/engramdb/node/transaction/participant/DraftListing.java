package io.engramdb.node.transaction.participant;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.records.ListedKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs KEYS, SCAN, DBSIZE or RANDOMKEY on the live keys, and adds what a draft has changed. */
final class DraftListing {
  private static final int RANDOM_TRIES = 100;

  private final DraftCall.Part part;
  private final Function<Args, byte[]> live;

  private final Draft draft;
  private final KeyInspector liveKeys;

  /** {@code live} runs a command on the live keys. */
  DraftListing(Shard shard, Draft draft, DraftCall.Part part, Function<Args, byte[]> live) {
    this.draft = draft;
    this.part = part;
    this.live = live;
    liveKeys = new KeyInspector(shard.keyspaces().database(part.database()));
  }

  private boolean isLive(DatabaseKey key) {
    Entry entry = liveKeys.find(key.name().array());
    return entry != null && hasWantedType(entry.typeName());
  }

  /** Whether the draft has deleted the key, or given it a type that is not wanted. */
  private boolean isRemoved(DatabaseKey key) {
    Draft.Changed changed = draft.changed.get(key);
    if (changed == null) {
      return false;
    }
    Value value = changed.value();
    return value == null
        || !hasWantedType(
            value instanceof ModuleValue module
                ? module.moduleType().name()
                : value.type().wireName());
  }

  private boolean isRemoved(byte[] bulk) {
    return isRemoved(new DatabaseKey(part.database(), Bytes.wrap(Resp.bulk(bulk))));
  }

  private Stream<DatabaseKey> changed() {
    return draft.changed.keySet().stream()
        .filter(ListedKeys.of(part.step().getListing())::contains);
  }

  private Stream<DatabaseKey> added() {
    return changed().filter(key -> !isRemoved(key) && !isLive(key));
  }

  private boolean hasWantedType(String type) {
    boolean wanted = true;
    Args args = part.args();
    for (int word = 2; word + 1 < args.count(); word += 2) {
      wanted =
          args.is(word, "TYPE") ? args.bytes(word + 1).toString().equalsIgnoreCase(type) : wanted;
    }
    return wanted;
  }

  byte[] run() {
    byte[] reply = live.apply(part.args());
    if (EncodedReply.isError(reply) || draft.changed.isEmpty()) {
      return reply;
    }
    return switch (Objects.requireNonNull(part.spec()).name()) {
      case "dbsize" ->
          EncodedReply.header(
              ':',
              Resp.number(reply)
                  - changed().filter(key -> isRemoved(key) && isLive(key)).count()
                  + added().count());
      case "keys" -> Resp.container('*', corrected(reply, true));
      case "scan" -> page(EncodedReply.elements(reply));
      default -> randomKey(reply);
    };
  }

  private List<byte[]> corrected(byte[] array, boolean withAdded) {
    List<byte[]> names = new ArrayList<>(EncodedReply.elements(array));
    names.removeIf(this::isRemoved);
    if (withAdded) {
      added().forEach(key -> names.add(Resp.bulkOf(key.name().array())));
    }
    return names;
  }

  /** The added keys come with the last page. */
  private byte[] page(List<byte[]> reply) {
    boolean isLast = Arrays.equals(Resp.bulk(reply.getFirst()), Resp.ascii("0"));
    return Resp.container(
        '*', List.of(reply.getFirst(), Resp.container('*', corrected(reply.getLast(), isLast))));
  }

  private byte[] randomKey(byte[] first) {
    byte[] reply = first;
    for (int i = 0; i < RANDOM_TRIES && !Resp.isNil(reply); i++) {
      if (!isRemoved(reply)) {
        return reply;
      }
      reply = live.apply(part.args());
    }
    List<byte[]> rest = corrected(live.apply(Args.of("keys", "*")), true);
    return rest.isEmpty() ? Resp.nil(part.step().getCaller().getProtocol()) : rest.getFirst();
  }
}
