package io.engramdb.node.script;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.ScriptContext;
import io.engramdb.node.command.ScriptPort;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.StoredScripts;
import java.util.function.LongSupplier;

/**
 * Runs scripts on a thread other than the shard's, as a standalone server would. It shares no state
 * with the shard, so for the objects of this package that thread takes the shard thread's place.
 */
public final class WorkerInterpreter implements AutoCloseable {
  /** The heap for temporaries, in sizes of the largest string. */
  private static final int TEMPORARY_COPIES = 4;

  private record Context(
      Keyspaces keyspaces, ClientState client, CommandMemory memory, ScriptPort scripts)
      implements ScriptContext {}

  private final ScriptHost host;
  private final CommandMemory memory;

  /** Holds only the libraries. */
  private final Keyspaces keyspaces = new Keyspaces(1, null);

  private final ClientState client = new ClientState(0, "", "", 0);
  private long roomBytes;

  /**
   * An interpreter whose Lua state is made for the first script.
   *
   * @param maxBytes the limit of a string, of a call's arguments and of a reply
   */
  public WorkerInterpreter(LongSupplier nanoTime, long maxBytes, long luaLimitBytes) {
    host = new ScriptHost(nanoTime, maxBytes);
    host.limitTo(luaLimitBytes, () -> roomBytes);
    memory = new CommandMemory(new MemoryBudget(TEMPORARY_COPIES * maxBytes));
    client.viaEndpoint = true;
  }

  /** Takes over the shard's {@link MemoryBudget#isPoolTight}. Call it before the first script. */
  public void poolIsTight(boolean tight) {
    host.poolIsTight = tight;
  }

  /**
   * Writes the script's reply or error.
   *
   * @param luaRoomBytes what the shard's other interpreters leave to this one
   */
  public void run(PortableScript script, ScriptPort port, long luaRoomBytes, ReplyWriter reply) {
    roomBytes = luaRoomBytes;
    host.identifyAs(script.identity);
    memory.begin(() -> true, false);
    try {
      call(script, new Context(keyspaces, client, memory, port), reply);
    } catch (CommandError | MemoryBudget.Exceeded thrown) {
      CommandError error = thrown instanceof CommandError own ? own : CommandError.DOES_NOT_FIT;
      port.failed(error);
      reply.error(error);
    } finally {
      memory.end();
    }
  }

  private void call(PortableScript script, Context context, ReplyWriter reply) {
    switch (script.code) {
      case PortableScript.Text text ->
          host.scripts().run(context, text, script.request, script.calledReadOnly, reply);
      case PortableScript.Libraries libraries -> {
        StoredScripts stored = keyspaces.scripts();
        if (!stored.libraries().equals(libraries.texts())) {
          stored.flushLibraries();
          libraries.texts().forEach(stored::putLibrary);
        }
        host.functions().call(context, script.request, script.calledReadOnly, reply);
      }
    }
  }

  /** A recent size of the Lua state. Any thread. */
  public long luaBytes() {
    return host.interpreterBytes();
  }

  /** A recent size of the running script's temporaries on the heap. Any thread. */
  public long temporaryBytes() {
    return memory.reservedBytes();
  }

  @Override
  public void close() {
    host.close();
  }
}
