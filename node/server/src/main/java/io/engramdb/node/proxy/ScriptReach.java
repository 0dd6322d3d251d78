package io.engramdb.node.proxy;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.engine.StoredScripts;
import io.engramdb.node.script.DeclaredKeysProof;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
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
  private final StoredScripts stored;
  private final Map<Name, Boolean> proven = new HashMap<>();
  private final Set<String> provenFunctions = new HashSet<>();
  private final Set<String> provenWithTags = new HashSet<>();
  private long cachedBytes;
  private long libraryVersion = -1;

  /** Until then, the libraries of the endpoint's own member may lack a client's change. */
  private long outdatedUntilMs;

  ScriptReach(EndpointService endpoint, StoredScripts stored) {
    this.endpoint = endpoint;
    this.stored = stored;
  }

  /** Sees each well-formed request that goes to all shards. */
  void broadcasting(CommandSpec spec, Args args) {
    if (spec.fullName().equals("function|restore")
        || (spec.fullName().equals("function|load")
            && functionsOf(args.bytes(args.count() - 1), false).isEmpty())) {
      outdatedUntilMs = endpoint.nowMs() + endpoint.timeoutMs();
    }
  }

  boolean mayUseAnyKey(CommandSpec spec, Args args) {
    if (args.length(1) > DeclaredKeysProof.MAX_SOURCE_BYTES) {
      return true;
    }
    return spec.name().startsWith("fcall")
        ? !isProvenFunction(args.text(1), hasTags(args))
        : !isProvenScript(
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
    return source != null ? source : stored.all().get(hash);
  }

  private boolean isProvenFunction(String name, boolean hasTags) {
    if (libraryVersion != stored.libraryVersion()) {
      libraryVersion = stored.libraryVersion();
      provenFunctions.clear();
      provenWithTags.clear();
      for (Bytes source : stored.libraries().values()) {
        provenFunctions.addAll(functionsOf(source, false));
        provenWithTags.addAll(functionsOf(source, true));
      }
    }
    return endpoint.nowMs() >= outdatedUntilMs
        && (hasTags ? provenWithTags : provenFunctions).contains(name.toLowerCase(Locale.ROOT));
  }

  private List<String> functionsOf(Bytes library, boolean hasTags) {
    return DeclaredKeysProof.provenFunctions(library, hasTags, endpoint::resolve);
  }
}
