package io.engramdb.node.changes;

import io.engramdb.node.shard.Workers;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The commands that create the keys of an export, numbered from 1. The RDB reader cannot be
 * suspended, so it runs on a thread of its own, one piece ahead. The commands of the last read are
 * kept for its repetition; an earlier offset parses the file again.
 */
final class ExportReader implements AutoCloseable {
  /** Bounds the commands that one read passes and keeps. */
  static final int WINDOW_BYTES = 1 << 20;

  private static final int PIECE_BYTES = 128 << 10;
  private static final int WORD_BYTES = 32;
  private static final long POLL_MS = 100;

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Command(int database, byte[][] words, long sizeBytes) {}

  /** Receives a command and its number; false if it wants no more. */
  @FunctionalInterface
  interface Consumer {
    boolean accept(long offset, int database, byte[][] words);
  }

  private final SeekableByteChannel file;
  private final Path spoolDirectory;
  private final ArrayDeque<Command> window = new ArrayDeque<>();
  private long windowOffset;
  private volatile @Nullable Parser parser;
  private volatile boolean closed;

  ExportReader(SeekableByteChannel file, Path spoolDirectory) {
    this.file = file;
    this.spoolDirectory = spoolDirectory;
  }

  /** Passes on commands from an offset, and returns whether the last one was among them. */
  synchronized boolean read(long offset, Consumer consumer) throws IOException {
    Parser running = parser;
    if (running == null || offset < windowOffset) {
      running = restart();
    }
    long startNs = System.nanoTime();
    while (windowOffset < offset) {
      if (window.isEmpty() && !running.fill(window)) {
        return true;
      }
      window.removeFirst();
      windowOffset++;
      if (window.isEmpty() && System.nanoTime() - startNs > BatchWalk.SLICE_NS) {
        return false;
      }
    }
    long next = offset;
    long passedBytes = 0;
    List<Command> unread = new ArrayList<>(window);
    do {
      for (Command command : unread) {
        if (passedBytes >= WINDOW_BYTES
            || !consumer.accept(next++, command.database(), command.words())) {
          return false;
        }
        passedBytes += command.sizeBytes();
      }
      unread.clear();
    } while (running.fill(unread) && window.addAll(unread));
    return true;
  }

  boolean hasFailed() {
    Parser running = parser;
    return running != null && running.failure != null;
  }

  private Parser restart() {
    stopParser();
    window.clear();
    windowOffset = 1;
    Parser started = new Parser();
    parser = started;
    Workers.SYSTEM.start("changes-export", started::run);
    return started;
  }

  private void stopParser() {
    Parser running = parser;
    if (running != null) {
      running.stopped.set(true);
    }
  }

  @Override
  public void close() {
    closed = true;
    stopParser();
  }

  /** Reads at a position of its own, because a stopped parser may still be reading too. */
  private final class FileInput extends InputStream {
    private long position;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      synchronized (file) {
        int count = file.position(position).read(ByteBuffer.wrap(bytes, offset, length));
        position += Math.max(0, count);
        return count;
      }
    }
  }

  /** One pass over the file. It is never interrupted, which would close the file. */
  private final class Parser {
    private final AtomicBoolean stopped = new AtomicBoolean();

    /** An empty piece is the last. */
    private final SynchronousQueue<List<Command>> pieces = new SynchronousQueue<>();

    private volatile @Nullable String failure;
    private List<Command> piece = new ArrayList<>();
    private long pieceBytes;
    private boolean ended;

    void run() {
      try (InputStream in = new FileInput()) {
        SnapshotCommands.read(in, spoolDirectory, stopped, this::add);
        if (!piece.isEmpty()) {
          endPiece();
        }
        endPiece();
      } catch (IOException | RuntimeException e) {
        failure = e.toString();
      }
    }

    private void add(int database, byte[][] words) throws IOException {
      long bytes = Arrays.stream(words).mapToLong(word -> WORD_BYTES + word.length).sum();
      piece.add(new Command(database, words, bytes));
      pieceBytes += bytes;
      if (pieceBytes >= PIECE_BYTES) {
        endPiece();
      }
    }

    private void endPiece() throws IOException {
      try {
        while (!pieces.offer(piece, POLL_MS, TimeUnit.MILLISECONDS)) {
          checkRunning();
        }
      } catch (InterruptedException e) {
        throw new InterruptedIOException();
      }
      piece = new ArrayList<>();
      pieceBytes = 0;
    }

    /** Adds the next piece; false at the end. For the reading thread. */
    boolean fill(Collection<Command> into) throws IOException {
      try {
        while (!ended) {
          List<Command> next = pieces.poll(POLL_MS, TimeUnit.MILLISECONDS);
          if (next != null) {
            ended = next.isEmpty();
            return into.addAll(next);
          }
          checkRunning();
        }
        return false;
      } catch (InterruptedException e) {
        throw new InterruptedIOException();
      }
    }

    private void checkRunning() throws IOException {
      if (failure != null || stopped.get() || closed) {
        throw new IOException(
            "the export cannot be read: " + (failure == null ? "closed" : failure));
      }
    }
  }
}
