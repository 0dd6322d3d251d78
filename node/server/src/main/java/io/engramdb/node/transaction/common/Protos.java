package io.engramdb.node.transaction.common;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ChunkedWord;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.pubsub.KeyEvent;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.node.transaction.v1.Age;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Command;
import io.engramdb.node.transaction.v1.Event;
import io.engramdb.node.transaction.v1.Key;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Reply.Status;
import io.engramdb.node.transaction.v1.Request;
import io.engramdb.node.transaction.v1.Request.Kind;
import io.engramdb.node.transaction.v1.Wait;
import java.util.ArrayList;
import java.util.List;

/** Converts between the engine's types and the protocol's messages. */
public final class Protos {
  private Protos() {}

  /** The array must not change afterwards. */
  public static ByteString wrap(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  public static Key of(DatabaseKey key) {
    return Key.newBuilder().setDatabase(key.database()).setName(wrap(key.name().array())).build();
  }

  public static DatabaseKey keyOf(Key key) {
    return new DatabaseKey(key.getDatabase(), Bytes.wrap(key.getName().toByteArray()));
  }

  /** The words share the request's array, which must not change afterwards. */
  public static List<ByteString> wordsOf(Args args) {
    List<ByteString> words = new ArrayList<>(args.count());
    for (int i = 0; i < args.count(); i++) {
      ChunkedWord word = args.chunks(i);
      words.add(
          word != null
              ? wordOf(word.pin())
              : UnsafeByteOperations.unsafeWrap(args.array(), args.offset(i), args.length(i)));
    }
    return words;
  }

  /** Shares the chunks, and pins them for good. */
  static ByteString wordOf(ChunkedBytes.Pin pin) {
    ChunkedBytes string = pin.retain().bytes();
    List<ByteString> pieces = new ArrayList<>();
    string.forEach(
        (array, offset, length) ->
            pieces.add(UnsafeByteOperations.unsafeWrap(array, offset, length)));
    return ByteString.copyFrom(pieces);
  }

  public static Args argsOf(List<ByteString> words) {
    byte[] array = new byte[words.stream().mapToInt(ByteString::size).sum()];
    Args args = new Args();
    args.reset(array);
    int at = 0;
    for (ByteString word : words) {
      word.copyTo(array, at);
      args.add(at, word.size());
      at += word.size();
    }
    return args;
  }

  public static EffectReader.Effect effectOf(Command command) {
    return new EffectReader.Effect(
        command.getDatabase(),
        command.getWordsList().stream().map(ByteString::toByteArray).toArray(byte[][]::new));
  }

  public static Event of(KeyEvent event) {
    return Event.newBuilder()
        .setChannel(wrap(event.channel().array()))
        .setPayload(wrap(event.payload().array()))
        .build();
  }

  /** The id as operators and change events see it. */
  public static String nameOf(AttemptId id) {
    return id.getShard() + "-" + id.getEpoch() + "-" + id.getNumber();
  }

  public static Request.Builder request(Kind kind, AttemptId id) {
    return Request.newBuilder().setKind(kind).setId(id);
  }

  public static Reply reply(Status status) {
    return Reply.newBuilder().setStatus(status).build();
  }

  /** OK with a log index, or UNKNOWN if the index is negative. */
  public static Reply confirmation(long index) {
    return index < 0
        ? reply(Status.UNKNOWN)
        : Reply.newBuilder().setStatus(Status.OK).setIndex(index).build();
  }

  public static Reply refusal(CommandError error) {
    return Reply.newBuilder()
        .setStatus(Status.REFUSED)
        .setErrorCode(error.code())
        .setErrorMessage(String.valueOf(error.getMessage()))
        .build();
  }

  /** The error of a {@link #refusal}. */
  public static CommandError errorOf(Reply reply) {
    return new CommandError(reply.getErrorCode(), reply.getErrorMessage());
  }

  public static int compare(Age first, Age second) {
    int byTime = Long.compare(first.getTimeMs(), second.getTimeMs());
    return byTime != 0 ? byTime : Long.compare(first.getTieBreak(), second.getTieBreak());
  }

  public static Wait waitOf(KeyWait wait, long nowMs) {
    return Wait.newBuilder()
        .addAllWords(Protos.wordsOf(wait.request()))
        .setTimeoutMs(wait.deadlineMs() == Long.MAX_VALUE ? -1 : wait.deadlineMs() - nowMs)
        .setAlsoWhenGone(wait.alsoWhenGone())
        .setAgainInMs(wait.againMs() == Long.MAX_VALUE ? -1 : Math.max(1, wait.againMs() - nowMs))
        .build();
  }
}
