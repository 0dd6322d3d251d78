package io.engramdb.node.importer;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.HoldOutcome;
import io.engramdb.node.command.ClientLibraries;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.replication.SourceLink;
import io.engramdb.node.replication.StreamPlayer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The connection to the primary of one shard that is filled: commands go ahead of their replies, up
 * to a bound, and the first one that is refused ends it. One thread sends; a thread of its own
 * takes the replies.
 */
final class TargetShard implements AutoCloseable {
  /** Commands whose replies have not come yet. */
  static final int MAX_PENDING_COMMANDS = 4096;

  /** Bytes of such commands; one command may exceed it. */
  static final int MAX_PENDING_BYTES = 16 << 20;

  /** How long the target may take for a reply. */
  static final int SILENCE_MS = 120_000;

  private static final Set<String> TIME_CHANGES =
      Set.of("EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT", "PERSIST", "HPEXPIREAT", "HPERSIST");

  private static final Long NO_SUCH_FIELD = -2L;

  private static final byte[][] MULTI = {SourceLink.ascii("MULTI")};
  private static final byte[][] EXEC = {SourceLink.ascii("EXEC")};
  private static final byte[][] END_HOLD = {
    SourceLink.ascii("CLIENT"), SourceLink.ascii("HOLD-EXPIRY"), SourceLink.ascii("OFF")
  };
  private static final int WAIT_MS = 100;

  private final ServerAddress address;
  private final RespClient client;
  private final ArrayBlockingQueue<Pending> pending =
      new ArrayBlockingQueue<>(MAX_PENDING_COMMANDS);
  private final Semaphore freeBytes = new Semaphore(MAX_PENDING_BYTES);
  private final AtomicLong leftOut = new AtomicLong();
  private final AtomicLong missedTimes = new AtomicLong();
  private volatile @Nullable ImportException failure;
  private final Set<String> ignoredErrors = ConcurrentHashMap.newKeySet();
  private volatile boolean lacksData;
  private volatile boolean closed;
  private volatile boolean interrupted;
  private boolean holdsExpiry;
  private volatile @Nullable HoldOutcome holdOutcome;
  private int database;

  /** Why a target in cluster mode has only database 0; null if it has the others too. */
  private @Nullable String selectRefusal;

  private int databases = Integer.MAX_VALUE;

  /**
   * A command that was sent.
   *
   * @param offset of the source, before the command
   * @param mayLeaveOut counts as left out if the reply is an empty array
   * @param timesAt where in the replies of a transaction those of changes of times to live are;
   *     null outside of one
   * @param partOf for the transaction of {@link #sendPart}, the key that must exist; otherwise null
   */
  private record Pending(
      byte[][] words,
      int bytes,
      long offset,
      boolean mayLeaveOut,
      @Nullable BitSet timesAt,
      byte @Nullable [] partOf) {
    Pending(byte[][] words, int bytes, long offset, boolean mayLeaveOut, @Nullable BitSet timesAt) {
      this(words, bytes, offset, mayLeaveOut, timesAt, null);
    }
  }

  TargetShard(ServerAddress address, String clientName) throws IOException {
    this.address = address;
    this.client = RespClient.connect(address, SILENCE_MS);
    try {
      offer("CLIENT", "SETNAME", clientName);
      // A cut-over relies on the replies, also if async-users lists the importing user.
      offer("CLIENT", "DURABILITY", "SYNC");
      // The errors that an import ignores are RediSearch's, whatever identity the target has.
      offer("CLIENT", "SETINFO", "LIB-NAME", ClientLibraries.TOOLS);
    } catch (IOException e) {
      client.close();
      throw e;
    }
  }

  /** Returns false if the target has no such setting, or does not let this user choose. */
  private boolean offer(String... setting) throws IOException {
    try {
      client.call(setting);
      return true;
    } catch (RespClient.ErrorReply refused) {
      return false;
    }
  }

  /** Asks the target to keep expired keys until the source deletes them; before {@link #begin}. */
  void holdExpiry() throws ImportException {
    try {
      holdsExpiry = offer("CLIENT", "HOLD-EXPIRY", "ON");
    } catch (IOException e) {
      throw lost(e);
    }
  }

  void endHold(long offset) throws IOException {
    if (holdsExpiry) {
      send(new Pending(END_HOLD, size(END_HOLD), offset, false, null));
    }
  }

  /** Null if the target has granted no hold, or has not answered its end. */
  @Nullable HoldOutcome holdOutcome() {
    return holdOutcome;
  }

  /**
   * Asks a shard in cluster mode for its further databases; before {@link #begin}. A SELECT that
   * failed later would send the commands behind it to the wrong database.
   */
  void enableDatabases() throws IOException {
    databases = DatabaseSlots.COUNT;
    try {
      client.call("CLIENT", "CAPA", "databases");
      client.call("SELECT", "1");
      client.call("SELECT", "0");
    } catch (RespClient.ErrorReply refused) {
      selectRefusal = refused.getMessage();
    }
  }

  /** From now on, this error does not end the import. */
  void ignore(CommandError error) {
    ignoredErrors.add(new String(error.line(), StandardCharsets.ISO_8859_1));
  }

  /** Begins to take replies. */
  void begin() {
    Thread.ofPlatform().daemon().name("replies-of-" + address).start(this::takeReplies);
  }

  /** Sends a command of a database, and that database's number before it, if it is another one. */
  void send(int ofDatabase, long offset, byte[]... words) throws IOException {
    select(ofDatabase, offset);
    send(new Pending(words, size(words), offset, false, null));
  }

  /** Sends commands of the source, each with its database, which are to hold as a whole. */
  void sendTransaction(List<StreamPlayer.Command> commands, long offset) throws IOException {
    select(commands.getFirst().database(), offset);
    send(new Pending(MULTI, size(MULTI), offset, false, null));
    BitSet timesAt = new BitSet();
    int replies = 0;
    for (StreamPlayer.Command each : commands) {
      replies += select(each.database(), offset) ? 1 : 0;
      timesAt.set(replies, changesTime(each.words()));
      replies++;
      send(new Pending(each.words(), size(each.words()), offset, false, null));
    }
    send(new Pending(EXEC, size(EXEC), offset, false, timesAt));
  }

  /** Sends a command that continues a key, and fails the import if the key was gone by then. */
  void sendPart(byte[] key, int ofDatabase, long offset, byte[]... words) throws IOException {
    send(ofDatabase, offset, MULTI);
    send(ofDatabase, offset, SourceLink.ascii("EXISTS"), key);
    send(ofDatabase, offset, words);
    send(new Pending(EXEC, size(EXEC), offset, false, null, key));
  }

  private static boolean changesTime(byte[][] words) {
    return TIME_CHANGES.contains(SourceLink.name(words));
  }

  /** Counts the keys or fields that a change of times to live did not find. */
  private void countMissed(@Nullable Object reply) {
    if (reply instanceof List<?> fields) {
      long missed = fields.stream().filter(NO_SUCH_FIELD::equals).count();
      missedTimes.addAndGet(missed);
      // A replicated command may also name fields that the source did not have.
      if (missed > 0 && missed == fields.size()) {
        lacksData = true;
      }
    } else if (Long.valueOf(0).equals(reply)) {
      missedTimes.incrementAndGet();
      lacksData = true;
    }
  }

  /** Sends a command that answers an empty array if it could not do it. */
  void sendOrLeaveOut(int ofDatabase, long offset, byte[]... words) throws IOException {
    select(ofDatabase, offset);
    send(new Pending(words, size(words), offset, true, null));
  }

  private boolean select(int ofDatabase, long offset) throws IOException {
    if (ofDatabase == database) {
      return false;
    }
    if (selectRefusal != null || ofDatabase >= databases) {
      throw new ImportException(
          String.format(
              Locale.ROOT,
              "the source uses database %d, which the target lacks (%s); import it as database 0"
                  + " with redis://HOST:PORT/%1$d",
              ofDatabase,
              selectRefusal != null ? selectRefusal : "cluster mode has " + databases));
    }
    database = ofDatabase;
    byte[][] words = {SourceLink.ascii("SELECT"), SourceLink.ascii("" + ofDatabase)};
    send(new Pending(words, size(words), offset, false, null));
    return true;
  }

  private static int size(byte[][] words) {
    return (int) Math.min(MAX_PENDING_BYTES, StreamPlayer.Command.sizeBytes(words));
  }

  private void send(Pending command) throws IOException {
    try {
      if (!freeBytes.tryAcquire(command.bytes)) {
        flush();
        while (!freeBytes.tryAcquire(command.bytes, WAIT_MS, TimeUnit.MILLISECONDS)) {
          checkFailure();
        }
      }
      if (!pending.offer(command)) {
        flush();
        while (!pending.offer(command, WAIT_MS, TimeUnit.MILLISECONDS)) {
          checkFailure();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
    checkFailure();
    try {
      client.send(command.words);
    } catch (IOException e) {
      checkFailure();
      throw lost(e);
    }
  }

  void flush() throws IOException {
    try {
      client.flush();
    } catch (IOException e) {
      checkFailure();
      throw lost(e);
    }
    checkFailure();
  }

  /** Waits until everything is answered. */
  void drain() throws IOException {
    flush();
    try {
      while (!pending.isEmpty()) {
        // Whoever takes replies gives bytes back; all of them are back when nothing is pending.
        if (freeBytes.tryAcquire(MAX_PENDING_BYTES, WAIT_MS, TimeUnit.MILLISECONDS)) {
          freeBytes.release(MAX_PENDING_BYTES);
        }
        checkFailure();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
    checkFailure();
  }

  /** Offset of the source before the oldest command that is not answered, or that one. */
  long answered(long otherwise) {
    Pending oldest = pending.peek();
    return oldest == null ? otherwise : Math.min(otherwise, oldest.offset);
  }

  /** Commands that had nothing to do. */
  long leftOut() {
    return leftOut.get();
  }

  /**
   * Changes of times to live that found no key or field: it had expired here, and lived on there.
   */
  long missedTimes() {
    return missedTimes.get();
  }

  /** Whether a change of times that succeeded in the source has found nothing at all. */
  boolean lacksData() {
    return lacksData;
  }

  private void checkFailure() throws ImportException {
    ImportException first = failure;
    if (first != null) {
      throw new ImportException(first.getMessage());
    }
  }

  /** Whether the failure is one that a failover or a slot move causes. */
  boolean wasInterrupted() {
    return interrupted;
  }

  private ImportException lost(Exception e) {
    interrupted = true;
    String reason =
        e instanceof SocketTimeoutException
            ? "no answer for " + TimeUnit.MILLISECONDS.toSeconds(SILENCE_MS) + " s"
            : String.valueOf(e.getMessage());
    return new ImportException("the connection to the target " + address + " was lost: " + reason);
  }

  private void takeReplies() {
    long heardNs = System.nanoTime();
    try {
      while (!closed) {
        if (!client.awaitInput(WAIT_MS)) {
          heardNs = pending.isEmpty() ? System.nanoTime() : heardNs;
          if (System.nanoTime() - heardNs > TimeUnit.MILLISECONDS.toNanos(SILENCE_MS)) {
            throw new SocketTimeoutException();
          }
          continue;
        }
        heardNs = System.nanoTime();
        Object reply = client.receive();
        Pending command = pending.peek();
        if (command == null) {
          throw new IOException("a reply to nothing");
        }
        check(command, reply);
        pending.poll();
        freeBytes.release(command.bytes);
      }
    } catch (ImportException e) {
      failure = e;
    } catch (IOException | RuntimeException e) {
      failure = lost(e);
    } catch (Throwable e) {
      // Without memory, say: whoever waits for replies must not wait for ever.
      failure = new ImportException("replies of " + address + " can't be taken: " + e);
    } finally {
      // Whoever is blocked in sending goes on, and finds the failure.
      client.close();
    }
  }

  private void check(Pending command, @Nullable Object reply) throws ImportException {
    if (reply instanceof RespClient.ErrorReply error && isFatal(error)) {
      throw refused(command, error);
    }
    if (Arrays.equals(command.words, END_HOLD)) {
      holdOutcome = HoldOutcome.ofWord(Connection.text(reply));
    }
    if ((reply instanceof List || Long.valueOf(0).equals(reply)) && changesTime(command.words)) {
      countMissed(reply);
    }
    if (reply instanceof List<?> list) {
      if (command.partOf != null && Long.valueOf(0).equals(list.getFirst())) {
        throw new ImportException(
            "the target "
                + address
                + " has evicted or deleted the key "
                + StreamPlayer.Command.show(new byte[][] {command.partOf})
                + " during its copy, and may now hold a part of it; it needs more memory");
      }
      BitSet timesAt = command.timesAt;
      for (int i = 0; i < list.size(); i++) {
        Object each = list.get(i);
        if (each instanceof RespClient.ErrorReply error && isFatal(error)) {
          throw refused(command, error);
        }
        if (timesAt != null && timesAt.get(i)) {
          countMissed(each);
        }
      }
      if (list.isEmpty() && command.mayLeaveOut) {
        leftOut.incrementAndGet();
      }
    }
  }

  private boolean isFatal(RespClient.ErrorReply error) {
    return !ignoredErrors.contains(String.valueOf(error.getMessage()));
  }

  private ImportException refused(Pending command, RespClient.ErrorReply error) {
    interrupted = Connection.isTemporary(error);
    return new ImportException(
        "the target "
            + address
            + " refuses "
            + StreamPlayer.Command.show(command.words)
            + ": "
            + error.getMessage()
            + (error.code().equals("OOM") ? " It needs more memory or shards" : ""));
  }

  @Override
  public void close() {
    closed = true;
    client.close();
  }
}
