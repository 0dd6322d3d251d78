package io.engramdb.node.proxy;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.script.DeclaredKeysProof;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells which scripts may leave the slots of their declared keys. Those keep their place in a
 * pipeline, and the others run concurrently on their shards.
 */
@NullMarked
final class ScriptReach {
  private static final int MAX_CACHED_BYTES = 1 << 20;
  private static final int ENTRY_BYTES = 128;
  private static final int FIRST_KEY = 3;

  /** A script's hash or source, and whether the request's keys have hash tags. */
  private record Name(boolean isHash, Bytes word, boolean hasTags) {}

  private final EndpointService endpoint;
  private final Map<Name, Boolean> proven = new HashMap<>();
  private long cachedBytes;

  ScriptReach(EndpointService endpoint) {
    this.endpoint = endpoint;
  }

  boolean mayUseAnyKey(CommandSpec spec, Args args) {
    // A function can be replaced under its name, and this member may not have the new source yet.
    return spec.name().startsWith("fcall")
        || args.length(1) > DeclaredKeysProof.MAX_SOURCE_BYTES
        || !isProvenScript(
            new Name(spec.name().startsWith("evalsha"), args.bytes(1), hasTags(args)));
  }

  private static boolean hasTags(Args args) {
    long keys = Math.min(args.longOr(2, 0), args.count() - FIRST_KEY);
    for (int i = 0; i < keys; i++) {
      if (!SlotHash.hasTag(args, FIRST_KEY + i)) {
        return false;
      }
    }
    return true;
  }

  private boolean isProvenScript(Name name) {
    Boolean known = proven.get(name);
    if (known != null) {
      return known;
    }
    Bytes source = name.isHash() ? sourceOf(name.word()) : name.word();
    if (source == null) {
      return false;
    }
    if (cachedBytes > MAX_CACHED_BYTES) {
      proven.clear();
      cachedBytes = 0;
    }
    cachedBytes += ENTRY_BYTES + name.word().length();
    boolean holds = DeclaredKeysProof.holdsForScript(source, name.hasTags(), endpoint::resolve);
    proven.put(name, holds);
    return holds;
  }

  private @Nullable Bytes sourceOf(Bytes hash) {
    Bytes source = endpoint.scripts.find(hash.toString());
    return source != null ? source : endpoint.host.storedScript(hash);
  }
}
