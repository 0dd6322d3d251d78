package io.engramdb.node.transaction.commands;

import com.google.protobuf.ByteString;
import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.v1.Caller;
import io.engramdb.node.transaction.v1.Command;
import io.engramdb.node.transaction.v1.Step;
import java.util.Arrays;
import java.util.List;

/** One command of a client, as the coordinator runs it. Its request must not change. */
public record Invocation(
    CommandSpec spec,
    Args args,
    int database,
    Caller caller,
    ClientState client,
    boolean mayBlock) {

  static Caller callerOf(ClientState client) {
    return Caller.newBuilder()
        .setClient(client.id)
        .setProtocol(client.protocol)
        .setLibrary(Protos.wrap(client.libraryName.array()))
        .setIdentity(client.identity.get().setting())
        .setTracks(client.tracking != null && client.tracking.remembers())
        .setNoTouch(client.noTouch)
        .build();
  }

  public List<Use> keys() {
    return RequestKeys.of(spec, args, database);
  }

  /** For a script, whether it is known to only read. */
  boolean onlyReads() {
    return spec.runsScript() ? !spec.mayReplicate(args) : (spec.onlyReads() && !publishes());
  }

  boolean publishes() {
    return spec.has(CommandFlag.PUBLISHES);
  }

  /** The same command with other words. */
  Invocation with(Args words, boolean blocks) {
    return new Invocation(spec, words, database, caller, client, blocks);
  }

  /** The command, or a part of it, as a step. */
  Step.Builder step(List<ByteString> words) {
    return Step.newBuilder()
        .setCaller(caller)
        .setMayBlock(mayBlock)
        .setCommand(Command.newBuilder().setDatabase(database).addAllWords(words));
  }

  /** A step of the coordinator's own on one key. Its reply is in RESP2. */
  Step.Builder step(String name, DatabaseKey key, byte[]... arguments) {
    Command.Builder command =
        Command.newBuilder()
            .setDatabase(key.database())
            .addWords(ByteString.copyFromUtf8(name))
            .addWords(Protos.wrap(key.name().array()));
    Arrays.stream(arguments).map(Protos::wrap).forEach(command::addWords);
    boolean tracks = caller.getTracks() && spec.has(CommandFlag.READONLY);
    Caller own = caller.toBuilder().setProtocol(2).setTracks(tracks).build();
    return Step.newBuilder().setCaller(own).setCommand(command).setInternal(true);
  }
}
