package io.engramdb.node.cli;

import io.engramdb.node.history.ClusterArchive;
import io.engramdb.node.history.PastValue;
import io.engramdb.snapshot.rdb.RdbKey;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code engram get}. */
@Command(
    name = "get",
    description = "Print the value that a key had at a time, from the log archive.",
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:the key existed",
      "1:the archive is off, damaged, or does not cover the time",
      "2:the key did not exist then"
    })
@NullMarked
final class GetCommand implements Callable<Integer> {
  @Mixin PastKeyOptions options = new PastKeyOptions();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      required = true,
      description =
          "2026-11-22T03:00:00Z, with an offset instead of Z, seconds or milliseconds since 1970,"
              + " or newest")
  String at = "";

  @Option(
      names = "--restore",
      description = "print the commands that replace the key; pipe them to redis-cli -c")
  boolean restore;

  @Override
  public Integer call() throws CliException {
    byte[] key = options.key();
    Long atMs = options.time("--at", at);
    options.require(!(restore && options.json()), "--restore conflicts with JSON output");
    return options.run(atMs, (archive, out) -> print(archive, archive.moment(atMs), key, out));
  }

  private int print(
      ClusterArchive archive, ClusterArchive.Period moment, byte[] key, LineOutput out)
      throws IOException {
    PastValue value = PastValue.read(archive, moment, options.database, key);
    Instant time = Instant.ofEpochMilli(moment.toMs());
    if (value != null && restore) {
      printRestore(key, value, out);
      return ExitCode.OK;
    }
    ValueDocument document = new ValueDocument();
    long expireAtMs = value == null ? RdbKey.NO_EXPIRY : value.expireAtMs();
    if (value != null) {
      value.visit(document);
    }
    if (options.json()) {
      Map<String, @Nullable Object> fields = document.json(key, expireAtMs);
      fields.put("time", moment.toMs());
      out.json(fields);
    } else if (value == null) {
      options.note(BinaryText.quoted(key) + " did not exist at " + time);
    } else {
      String expiry = expireAtMs < 0 ? "" : ", expires " + Instant.ofEpochMilli(expireAtMs);
      options.note(document.type() + " at " + time + expiry);
      document.print(out);
    }
    return value == null ? ExitCode.NO_KEY : ExitCode.OK;
  }

  /** An expiry time that has passed is dropped, or the server would discard the value at once. */
  private void printRestore(byte[] key, PastValue value, LineOutput out) throws IOException {
    long nowMs = System.currentTimeMillis();
    if (value.hasExpiredSince(nowMs)) {
      options.note("warning: what has expired since then is restored without an expiry time");
    }
    if (options.database != 0) {
      out.text("SELECT " + options.database);
    }
    boolean expires = value.expireAtMs() >= nowMs;
    if (value.needsDividing()) {
      out.text("DEL " + BinaryText.quoted(key));
      value.divide(key, words -> out.text(quoted(words)));
      if (expires) {
        out.text("PEXPIREAT " + BinaryText.quoted(key) + " " + value.expireAtMs());
      }
      return;
    }
    out.text(
        "RESTORE %s %s %s REPLACE%s"
            .formatted(
                BinaryText.quoted(key),
                expires ? value.expireAtMs() : 0,
                BinaryText.quoted(value.dump(nowMs)),
                expires ? " ABSTTL" : ""));
  }

  private static String quoted(byte[][] words) {
    return Arrays.stream(words).map(BinaryText::quoted).collect(Collectors.joining(" "));
  }
}
