package io.engramdb.node.region;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.RegionRule.Members;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.commands.SortedSetSweep;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.snapshot.rdb.DumpPayload;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic change of one key, which every region runs at the time of its stamp. Immutable.
 *
 * <p>The body omits the database and the key, because whoever stores it has them already:
 *
 * <pre>
 * body:     1 byte kind, 6 bytes time, varint counter, varint region, then by kind
 *           (after the first era: 0x40 is added to the kind, and the time has 8 bytes)
 * DELETE:   nothing, or the byte 1 for an eviction (feature version 3)
 * STRING:   varint deadline (0 for none), the string
 * VALUE:    varint deadline, a DUMP payload
 * COMMAND:  the command's name and its arguments without the key, each as varint length and bytes
 * EXPIRY:   varint time, up to which the key and its fields expire
 * </pre>
 *
 * <p>A new kind, or a new {@link OperationCommand}, needs a new feature version.
 */
public final class Operation {
  private static final byte DELETE = 1;
  private static final byte STRING = 2;
  private static final byte VALUE = 3;
  private static final byte COMMAND = 4;
  private static final byte EXPIRY = 5;

  private static final byte EVICTED = 1;

  private static final byte[] DEL = "del".getBytes(US_ASCII);
  private static final byte[] SET = "set".getBytes(US_ASCII);
  private static final byte[] PXAT = "PXAT".getBytes(US_ASCII);
  private static final byte[] LONG_AGO = "1".getBytes(US_ASCII);
  private static final byte[] IF_LATER = "GT".getBytes(US_ASCII);
  private static final byte[] RESTORE = "restore".getBytes(US_ASCII);
  private static final byte[] REPLACE = "REPLACE".getBytes(US_ASCII);
  private static final byte[] ABSTTL = "ABSTTL".getBytes(US_ASCII);

  /** A wildcard, filter, slice, union or descent in a JSON path. */
  private static final Pattern MANY_MATCHES = Pattern.compile("[*?:,]|\\.\\.");

  private final Stamp stamp;
  private final int database;
  private final byte[] key;
  private final byte[] body;

  /** Null for a PUT. */
  private final @Nullable OperationCommand command;

  private Operation(
      Stamp stamp, int database, byte[] key, byte[] body, @Nullable OperationCommand command) {
    this.stamp = stamp;
    this.database = database;
    this.key = key;
    this.body = body;
    this.command = command;
  }

  /** The PUT of an absent key. */
  public static Operation delete(Stamp stamp, int database, byte[] key) {
    return new Operation(stamp, database, key, new BodyWriter(DELETE, stamp, 0).body(), null);
  }

  /** As {@link #delete}, but no client has asked for it, so it is part of no conflict. */
  public static Operation eviction(Stamp stamp, int database, byte[] key) {
    BodyWriter out = new BodyWriter(DELETE, stamp, 1);
    out.varint(EVICTED);
    return new Operation(stamp, database, key, out.body(), null);
  }

  /** The PUT of a string, with a deadline in Unix milliseconds or {@link Entry#NO_EXPIRY}. */
  public static Operation putString(
      Stamp stamp, int database, byte[] key, ByteRange string, long expireAtMs) {
    return put(STRING, stamp, database, key, string, expireAtMs);
  }

  /** As {@link #putString(Stamp, int, byte[], ByteRange, long)}. */
  public static Operation putString(
      Stamp stamp, int database, byte[] key, StringValue string, long expireAtMs) {
    return put(
        STRING,
        stamp,
        database,
        key,
        string.length(),
        out -> string.forEach(out::bytes),
        expireAtMs);
  }

  /** As {@link #putString}, for the DUMP payload of any value. */
  public static Operation putValue(
      Stamp stamp, int database, byte[] key, byte[] payload, long expireAtMs) {
    return put(VALUE, stamp, database, key, ByteRange.of(payload), expireAtMs);
  }

  private static Operation put(
      byte kind, Stamp stamp, int database, byte[] key, ByteRange value, long expireAtMs) {
    Consumer<BodyWriter> content = out -> out.bytes(value.array(), value.offset(), value.length());
    return put(kind, stamp, database, key, value.length(), content, expireAtMs);
  }

  private static Operation put(
      byte kind,
      Stamp stamp,
      int database,
      byte[] key,
      int length,
      Consumer<BodyWriter> content,
      long expireAtMs) {
    boolean expires = expireAtMs != Entry.NO_EXPIRY;
    if (expires && expireAtMs <= stamp.ms()) {
      return delete(stamp, database, key);
    }
    long deadline = expires ? expireAtMs : 0;
    BodyWriter out = new BodyWriter(kind, stamp, BodyWriter.sizeOf(deadline) + length);
    out.varint(deadline);
    content.accept(out);
    return new Operation(stamp, database, key, out.body(), null);
  }

  /** Removes what has expired at a time that may precede the stamp, and changes nothing else. */
  public static Operation expiry(Stamp stamp, int database, byte[] key, long timeMs) {
    BodyWriter out = new BodyWriter(EXPIRY, stamp, BodyWriter.sizeOf(timeMs));
    out.varint(timeMs);
    return new Operation(stamp, database, key, out.body(), OperationCommand.PEXPIREAT);
  }

  /**
   * A request on a single key.
   *
   * @throws IllegalArgumentException if the command is no {@link OperationCommand}
   */
  public static Operation of(Stamp stamp, int database, Args request) {
    OperationCommand command =
        OperationCommand.require(request.array(), request.offset(0), request.length(0));
    return of(stamp, database, request.copy(command.keyWord()), command, request);
  }

  /** As {@link #of(Stamp, int, Args)}, for a caller that has the key and the command already. */
  public static Operation of(
      Stamp stamp, int database, byte[] key, OperationCommand command, Args request) {
    byte[] name = command.nameBytes();
    long size = 1L + name.length;
    for (int word = 1; word < request.count(); word++) {
      if (word != command.keyWord()) {
        size += BodyWriter.sizeOf(request.length(word)) + request.length(word);
      }
    }
    BodyWriter out = new BodyWriter(COMMAND, stamp, size);
    out.word(name, 0, name.length);
    for (int word = 1; word < request.count(); word++) {
      if (word != command.keyWord()) {
        out.varint(request.length(word));
        request.forEachPiece(word, out::bytes);
      }
    }
    return new Operation(stamp, database, key, out.body(), command);
  }

  /**
   * Reads what {@link #body} returned, and keeps both arrays.
   *
   * @throws IllegalArgumentException if the body is damaged, or has a kind or a command that this
   *     build does not accept from a region
   */
  public static Operation decode(int database, byte[] key, byte[] body) {
    BodyReader in = new BodyReader(body, 0, body.length);
    Stamp stamp = in.stamp();
    OperationCommand command = null;
    switch (kindOf(body)) {
      case DELETE -> {
        in.skip(in.remaining() == 1 && body[body.length - 1] == EVICTED ? 1 : 0);
        in.requireEnd();
      }
      case STRING, VALUE -> in.varint();
      case EXPIRY -> {
        in.varint();
        command = OperationCommand.PEXPIREAT;
      }
      case COMMAND -> {
        int length = in.length();
        command = OperationCommand.require(body, in.skip(length), length);
        while (in.remaining() > 0) {
          in.skip(in.length());
        }
      }
      default -> throw new IllegalArgumentException("unknown kind of operation " + body[0]);
    }
    return new Operation(stamp, database, key, body, command);
  }

  private static int kindOf(byte[] body) {
    return body[0] & ~BodyWriter.WITH_ERA;
  }

  /** Reads only the stamp of a body, and throws as {@link #decode} does. */
  public static Stamp stampOf(byte[] array, int offset, int length) {
    return new BodyReader(array, offset, length).stamp();
  }

  public Stamp stamp() {
    return stamp;
  }

  /** The Unix time at which {@link #command} runs. */
  public long timeMs() {
    if (kindOf(body) != EXPIRY) {
      return stamp.ms();
    }
    BodyReader in = new BodyReader(body, 0, body.length);
    in.stamp();
    return in.varint();
  }

  public int database() {
    return database;
  }

  /** Not a copy; must not be changed. */
  public byte[] key() {
    return key;
  }

  /** The stamp and the change, encoded. Not a copy; must not be changed. */
  public byte[] body() {
    return body;
  }

  /** Whether it replaces the key, so that no older operation matters. */
  public boolean isPut() {
    return command == null;
  }

  /** Whether it is the PUT of an absent key. */
  public boolean isDelete() {
    return kindOf(body) == DELETE;
  }

  /** Whether it is a PUT with a DUMP payload, as that of any type but a string is. */
  public boolean putsPayload() {
    return kindOf(body) == VALUE;
  }

  /** Whether it may give a field of a hash a deadline. */
  public boolean mayExpireFields() {
    return command == null
        ? putsPayload()
        : switch (command.rule().update()) {
          case EXPIRES_FIELDS, SETS_EXPIRING_FIELDS, RESTORES_VALUE -> true;
          default -> false;
        };
  }

  /** Whether it only says that its key was read. It has no journal and runs no command. */
  public boolean isAccessHint() {
    return is(OperationCommand.TOUCH);
  }

  /** Whether its result depends on its place among the key's other operations. */
  public boolean needsJournal() {
    return !isGroupUpdate() && !isAccessHint();
  }

  /** See {@link OperationCommand#sweep}. */
  public @Nullable SortedSetSweep sweep() {
    return command == null ? null : command.sweep(command());
  }

  public boolean is(OperationCommand other) {
    return other.equals(command);
  }

  public boolean does(Update update) {
    return command != null && command.rule().update() == update;
  }

  /** Whether it is a request that restores a stream with entries, which it does not name. */
  public boolean restoresEntries() {
    if (!does(Update.RESTORES_VALUE) || !restoresStream()) {
      return false;
    }
    // The number of the stream's nodes follows the payload's type.
    Args request = command();
    return request.length(3) > 1 && request.array()[request.offset(3) + 1] != 0;
  }

  /** Whether it holds the DUMP payload of a stream. */
  public boolean restoresStream() {
    if (does(Update.RESTORES_VALUE)) {
      Args request = command();
      return request.count() > 3
          && request.length(3) > 0
          && DumpPayload.beginsStream(request.array()[request.offset(3)]);
    } else if (!putsPayload()) {
      return false;
    }
    BodyReader in = new BodyReader(body, 0, body.length);
    in.stamp();
    in.varint();
    return in.remaining() > 0 && DumpPayload.beginsStream(body[body.length - in.remaining()]);
  }

  public boolean isEviction() {
    if (!isDelete()) {
      return false;
    }
    BodyReader in = new BodyReader(body, 0, body.length);
    in.stamp();
    return in.remaining() > 0;
  }

  /** Null for a PUT. */
  public @Nullable OperationCommand operationCommand() {
    return command;
  }

  /**
   * Whether it changes only a consumer group. Groups are regional, so such an operation needs no
   * journal: it runs on the live value when it arrives, whatever its stamp.
   */
  public boolean isGroupUpdate() {
    return is(OperationCommand.XGROUP);
  }

  /** Whether it may rewrite all of a large value, and yet leave its size about the same. */
  public boolean mayChangeAllBlocks() {
    if (command == null || !command.editsPath()) {
      return is(OperationCommand.LREM);
    }
    Args request = command();
    return request.count() > 2 && MANY_MATCHES.matcher(request.text(2)).find();
  }

  /** Whether it removes a range of a sorted set, whose members depend on the value. */
  public boolean isSweep() {
    return command != null && command.isSweep();
  }

  /**
   * The fields or members of a hash, set or sorted set that it reads or changes. Empty if it
   * concerns only the key's deadline or is a sweep, and null if it needs the whole value.
   */
  public @Nullable List<byte[]> members() {
    if (command == null || command.rule().members() == Members.WHOLE_VALUE) {
      return null;
    }
    return command.members(command(), stamp.ms());
  }

  /** The request that performs it, newly built. See {@code ExecutionContext.runsOperation}. */
  public Args command() {
    BodyReader in = new BodyReader(body, 0, body.length);
    in.stamp();
    if (kindOf(body) == EXPIRY) {
      return Args.of(OperationCommand.PEXPIREAT.nameBytes(), key, LONG_AGO, IF_LATER);
    } else if (command != null) {
      return request(in, command.keyWord());
    } else if (kindOf(body) == DELETE) {
      return Args.of(DEL, key);
    }
    long deadline = in.varint();
    if (putsPayload()) {
      return withValue(in, 3, RESTORE, key, Numbers.bytes(deadline), REPLACE, ABSTTL);
    }
    return deadline == 0
        ? withValue(in, 2, SET, key)
        : withValue(in, 2, SET, key, PXAT, Numbers.bytes(deadline));
  }

  /** The key follows the body in the request's array. */
  private Args request(BodyReader in, int keyWord) {
    byte[] array = Arrays.copyOf(body, body.length + key.length);
    System.arraycopy(key, 0, array, body.length, key.length);
    Args args = new Args();
    args.reset(array);
    while (in.remaining() > 0) {
      int length = in.length();
      args.add(in.skip(length), length);
      if (args.count() == keyWord) {
        args.add(body.length, key.length);
      }
    }
    return args;
  }

  /** These words, with the rest of the body inserted at an index. Copies the value only once. */
  private Args withValue(BodyReader in, int valueWord, byte[]... words) {
    int size = body.length;
    for (byte[] word : words) {
      size += word.length;
    }
    Args args = new Args();
    args.reset(Arrays.copyOf(body, size));
    int end = body.length;
    for (byte[] word : words) {
      System.arraycopy(word, 0, args.array(), end, word.length);
      args.add(end, word.length);
      end += word.length;
      if (args.count() == valueWord) {
        args.add(body.length - in.remaining(), in.remaining());
      }
    }
    return args;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Operation that
        && database == that.database
        && Arrays.equals(key, that.key)
        && Arrays.equals(body, that.body);
  }

  @Override
  public int hashCode() {
    return 31 * stamp.hashCode() + Arrays.hashCode(key);
  }

  @Override
  public String toString() {
    return stamp + " [" + database + "] " + command();
  }
}
