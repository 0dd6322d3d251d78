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
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs KEYS, SCAN, DBSIZE or RANDOMKEY on the live keys, and adds what a draft has changed. */
final class DraftListing {
  private static final int RANDOM_TRIES = 100;

  private final DraftCall.Part part;
  private final Function<Args, byte[]> live;

  // The matching keys that the draft has removed and added, as bulk strings.
  private final Set<Bytes> removed = new HashSet<>();
  private final List<byte[]> added = new ArrayList<>();

  /** {@code live} runs a command on the live keys. */
  DraftListing(Shard shard, Draft draft, DraftCall.Part part, Function<Args, byte[]> live) {
    this.part = part;
    this.live = live;
    ListedKeys listed = ListedKeys.of(part.step().getListing());
    KeyInspector keys = new KeyInspector(shard.keyspaces().database(part.database()));
    draft.changed.forEach(
        (key, changed) -> {
          if (listed.contains(key)) {
            add(key, keys.find(key.name().array()), changed);
          }
        });
  }

  private void add(DatabaseKey key, @Nullable Entry entry, Draft.Changed changed) {
    byte[] name = Resp.bulkOf(key.name().array());
    Value own = changed.value();
    boolean was = entry != null && hasWantedType(entry.typeName());
    boolean is =
        own != null
            && hasWantedType(
                own instanceof ModuleValue module
                    ? module.moduleType().name()
                    : own.type().wireName());
    if (was && !is) {
      removed.add(Bytes.wrap(name));
    } else if (is && !was) {
      added.add(name);
    }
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
    if (EncodedReply.isError(reply) || (removed.isEmpty() && added.isEmpty())) {
      return reply;
    }
    return switch (Objects.requireNonNull(part.spec()).name()) {
      case "dbsize" -> EncodedReply.header(':', Resp.number(reply) - removed.size() + added.size());
      case "keys" -> Resp.container('*', corrected(reply, true));
      case "scan" -> page(EncodedReply.elements(reply));
      default -> randomKey(reply);
    };
  }

  private List<byte[]> corrected(byte[] array, boolean withAdded) {
    List<byte[]> names = new ArrayList<>(EncodedReply.elements(array));
    names.removeIf(name -> removed.contains(Bytes.wrap(name)));
    if (withAdded) {
      names.addAll(added);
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
      if (!removed.contains(Bytes.wrap(reply))) {
        return reply;
      }
      reply = live.apply(part.args());
    }
    List<byte[]> rest = corrected(live.apply(Args.of("keys", "*")), true);
    return rest.isEmpty() ? Resp.nil(part.step().getCaller().getProtocol()) : rest.getFirst();
  }
}
