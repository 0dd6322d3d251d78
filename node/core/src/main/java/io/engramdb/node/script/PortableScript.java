package io.engramdb.node.script;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ServerIdentity;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A request for a script or function, with all that a {@link WorkerInterpreter} needs for it. */
public final class PortableScript {
  sealed interface Code {}

  record Text(Bytes sha, Bytes text, int keyCount) implements Code {}

  /** The texts of all libraries, by name. */
  record Libraries(Map<Bytes, Bytes> texts) implements Code {}

  final Args request;
  final boolean calledReadOnly;
  final Code code;
  final ServerIdentity identity;

  private final Set<ScriptFlag> flags;

  PortableScript(
      Args request,
      boolean calledReadOnly,
      Code code,
      @Nullable Set<ScriptFlag> flags,
      ServerIdentity identity) {
    this.request = request;
    this.calledReadOnly = calledReadOnly;
    this.code = code;
    this.flags = flags == null ? Set.of() : flags;
    this.identity = identity;
  }

  public boolean isFunction() {
    return code instanceof Libraries;
  }

  public boolean mayWrite() {
    return !calledReadOnly && !flags.contains(ScriptFlag.NO_WRITES);
  }

  public boolean allowsOom() {
    return flags.contains(ScriptFlag.ALLOW_OOM);
  }
}
