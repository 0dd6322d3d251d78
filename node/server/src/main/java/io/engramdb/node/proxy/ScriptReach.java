package io.engramdb.node.proxy;

import io.engramdb.node.base.Bytes;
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
 * Tells which scripts may use keys that their request does not declare. Those keep their place in a
 * pipeline, and the others run concurrently on their shards.
 */
@NullMarked
final class ScriptReach {
  private static final int MAX_CACHED_BYTES = 1 << 20;
  private static final int ENTRY_BYTES = 128;

  /** A request's first argument: a script's hash or its source. */
  private record Name(boolean isHash, Bytes word) {}

  private final EndpointService endpoint;
  private final StoredScripts stored;
  private final Map<Name, Boolean> proven = new HashMap<>();
  private final Set<String> provenFunctions = new HashSet<>();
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
            && functionsOf(args.bytes(args.count() - 1)).isEmpty())) {
      outdatedUntilMs = endpoint.nowMs() + endpoint.timeoutMs();
    }
  }

  boolean mayUseAnyKey(CommandSpec spec, Args args) {
    if (args.length(1) > DeclaredKeysProof.MAX_SOURCE_BYTES) {
      return true;
    }
    return spec.name().startsWith("fcall")
        ? !isProvenFunction(args.text(1))
        : !isProvenScript(new Name(spec.name().startsWith("evalsha"), args.bytes(1)));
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
    boolean holds = DeclaredKeysProof.holdsForScript(source, endpoint::resolve);
    proven.put(name, holds);
    return holds;
  }

  private @Nullable Bytes sourceOf(Bytes hash) {
    Bytes source = endpoint.scripts.find(hash.toString());
    return source != null ? source : stored.all().get(hash);
  }

  private boolean isProvenFunction(String name) {
    if (libraryVersion != stored.libraryVersion()) {
      libraryVersion = stored.libraryVersion();
      provenFunctions.clear();
      stored.libraries().values().forEach(source -> provenFunctions.addAll(functionsOf(source)));
    }
    return endpoint.nowMs() >= outdatedUntilMs
        && provenFunctions.contains(name.toLowerCase(Locale.ROOT));
  }

  private List<String> functionsOf(Bytes library) {
    return DeclaredKeysProof.provenFunctions(library, endpoint::resolve);
  }
}
