package io.engramdb.node.replication;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes the commands that a source replicates to the target, in their order, transactions as a
 * whole. What is about the connection (PING, REPLCONF, SELECT) is not passed on. One thread.
 */
public final class StreamPlayer {
  /** Bytes of the commands of one transaction: it is held until its end. */
  private static final long MAX_TRANSACTION_BYTES = 256L << 20;

  /** Commands that concern no database. */
  private static final Set<String> WITHOUT_DATABASE =
      Set.of("FUNCTION", "SCRIPT", "PUBLISH", "SPUBLISH");

  /** Place of the first option of COPY. */
  private static final int COPY_OPTIONS = 3;

  private final CommandTarget target;
  private final DatabaseMap databases;
  private Translation translation = (_, _) -> List.of();
  private Function<Command, List<Command>> lastStep = List::of;

  /** The source's database for what comes next. */
  private long selected;

  private boolean inTransaction;
  private final List<Command> transaction = new ArrayList<>();
  private long transactionBytes;

  /** Offset behind the last command, or the last whole transaction. */
  private long position;

  private long selectedAtPosition;
  private volatile long commands;

  /**
   * Gives the commands that replace one of the source, or none if it stays as it is. A command
   * without words is left out.
   */
  @FunctionalInterface
  public interface Translation {
    List<byte[][]> apply(int database, byte[][] words) throws IOException;
  }

  /** A command and its database in the target. */
  public record Command(int database, byte[][] words) {
    /** What a word, and a command, takes beside its bytes. */
    private static final int OBJECT_BYTES = 48;

    private static final int MAX_SHOWN_WORD_BYTES = 40;
    private static final int SHOWN_WORDS = 2;

    /** What a command takes in memory, about. */
    public static long sizeBytes(byte[][] words) {
      long size = OBJECT_BYTES;
      for (byte[] word : words) {
        size += OBJECT_BYTES + word.length;
      }
      return size;
    }

    /** Name and first argument of a command. */
    public static String show(byte[][] words) {
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < Math.min(SHOWN_WORDS, words.length); i++) {
        String word =
            new String(
                words[i],
                0,
                Math.min(words[i].length, MAX_SHOWN_WORD_BYTES),
                StandardCharsets.ISO_8859_1);
        text.append(i == 0 ? "" : " ").append(word.replaceAll("[^ -~]", "?"));
      }
      return text.append(words.length > SHOWN_WORDS ? " ..." : "").toString();
    }
  }

  /**
   * A player.
   *
   * @param position offset of the source at which it begins
   * @param selected its database there: a source that is a replica itself does not say it again
   */
  public StreamPlayer(CommandTarget target, DatabaseMap databases, long position, long selected)
      throws IOException {
    this.target = target;
    this.databases = databases;
    this.position = position;
    this.selected = selected;
    this.selectedAtPosition = selected;
    target.sent(position, selected);
  }

  /** Applies the translation to all further commands. */
  public StreamPlayer translating(Translation chosen) {
    translation = chosen;
    return this;
  }

  /**
   * Replaces each command just before it is sent. Unlike a translation, the step sees a command
   * only once, even if a lost connection makes the source repeat its transaction.
   */
  public StreamPlayer beforeSending(Function<Command, List<Command>> step) {
    lastStep = step;
    return this;
  }

  /** Where the source would have to go on, if its connection were lost now. */
  public long position() {
    return position;
  }

  /** Commands that were passed on. */
  public long commands() {
    return commands;
  }

  /** Forgets the transaction that was not complete when the connection was lost. */
  public void resume() {
    endTransaction();
    selected = selectedAtPosition;
  }

  /**
   * Plays a command.
   *
   * @param behind the source's offset behind it
   * @return true if the source wants to know how far we are
   */
  public boolean play(byte[][] words, long behind) throws IOException {
    boolean asks = false;
    switch (SourceLink.name(words)) {
      case "PING" -> {}
      case "REPLCONF" -> asks = SourceLink.logIndex(words) < 0;
      case "SELECT" -> selected = number(words, 1);
      case "MULTI" -> inTransaction = true;
      case "EXEC" -> {
        sendTransaction();
        endTransaction();
      }
      default -> take(words);
    }
    if (!inTransaction) {
      position = behind;
      selectedAtPosition = selected;
      target.sent(behind, selected);
    }
    return asks;
  }

  private static long number(byte[][] words, int at) throws ImportException {
    String text = words.length > at ? new String(words[at], StandardCharsets.ISO_8859_1) : "";
    if (!text.matches("[0-9]{1,9}")) {
      throw new ImportException(
          "the source sent a " + SourceLink.name(words) + " that can't be read");
    }
    return Long.parseLong(text);
  }

  private void endTransaction() {
    inTransaction = false;
    transaction.clear();
    transactionBytes = 0;
  }

  private void take(byte[][] words) throws IOException {
    Command command = mapped(words);
    if (command == null) {
      return;
    }
    List<byte[][]> translated = translation.apply(command.database, command.words);
    if (translated.isEmpty() && !inTransaction) {
      for (Command each : lastStep.apply(command)) {
        target.send(each.database, position, each.words);
      }
      commands++;
      return;
    }
    transactionBytes += inTransaction ? Command.sizeBytes(words) : 0;
    if (transactionBytes > MAX_TRANSACTION_BYTES) {
      throw new ImportException(
          "the source ran a transaction of more than " + MAX_TRANSACTION_BYTES + " bytes");
    }
    if (translated.isEmpty()) {
      transaction.add(command);
    }
    translated.stream()
        .filter(each -> each.length > 0)
        .forEach(each -> transaction.add(new Command(command.database, each)));
    if (!inTransaction) {
      sendTransaction();
      endTransaction();
    }
  }

  /** The command as the target is to run it; null if it concerns only what stays behind. */
  private @Nullable Command mapped(byte[][] words) throws IOException {
    String name = SourceLink.name(words);
    if (WITHOUT_DATABASE.contains(name)) {
      return new Command(0, words);
    }
    boolean flushesAll = name.equals("FLUSHALL");
    if (databases.isSelective()) {
      List<Long> others = databasesOf(name, words);
      if (others.stream().anyMatch(databases::isWanted)) {
        throw new ImportException(
            "the source ran " + Command.show(words) + ", but only one database is imported");
      }
      if (!others.isEmpty()) {
        return null;
      }
      if (flushesAll) {
        return new Command(
            databases.target(Objects.requireNonNull(databases.only())),
            new byte[][] {SourceLink.ascii("FLUSHDB")});
      }
    }
    if (flushesAll) {
      return new Command(0, words);
    }
    if (!databases.isWanted(selected)) {
      return null;
    }
    return new Command(databases.target(selected), words);
  }

  /** The databases that a command names, and its own if it names one; none if it does not. */
  private List<Long> databasesOf(String name, byte[][] words) throws ImportException {
    return switch (name) {
      case "SWAPDB" -> List.of(number(words, 1), number(words, 2));
      case "MOVE" -> List.of(selected, number(words, 2));
      case "COPY" -> {
        for (int i = COPY_OPTIONS; i < words.length; i++) {
          if (new String(words[i], StandardCharsets.ISO_8859_1).equalsIgnoreCase("DB")) {
            yield List.of(selected, number(words, i + 1));
          }
        }
        yield List.of();
      }
      default -> List.of();
    };
  }

  private void sendTransaction() throws IOException {
    if (!transaction.isEmpty()) {
      List<Command> sent = new ArrayList<>(transaction.size());
      transaction.forEach(each -> sent.addAll(lastStep.apply(each)));
      target.sendTransaction(sent, position);
      commands += transaction.size();
    }
  }
}
