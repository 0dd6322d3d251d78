package io.engramdb.node.sim;

import io.engramdb.node.sim.History.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A command or transaction that a client has sent through the endpoint, and how it has ended. */
@NullMarked
final class SimRequest {
  /** A command with its reply. */
  record Result(List<String> words, Object reply) {
    String name() {
      return words.getFirst();
    }
  }

  /** The value in which it has seen a string. */
  record Read(String key, String value) {}

  /** What it writes: a unique number and a comma. */
  final String token;

  /** The client watches and reads these keys first. */
  final List<String> watched = new ArrayList<>();

  final List<List<String>> commands = new ArrayList<>();
  final long startNs;

  /** Empty unless it is done. The reads of the watched keys count as its own. */
  final List<Result> results = new ArrayList<>();

  Outcome outcome = Outcome.OPEN;

  /** When it was done. */
  long endNs = Long.MAX_VALUE;

  /** The error that it got, if any. */
  String error = "";

  /** Parses commands such as {@code WATCH a; APPEND b #}, in which # stands for the token. */
  SimRequest(int number, String text, long startNs) {
    this.startNs = startNs;
    token = number + ",";
    for (String command : text.replace("#", token).split("; ", -1)) {
      List<String> words = List.of(command.split(" ", -1));
      if (words.getFirst().equals("WATCH")) {
        watched.addAll(words.subList(1, words.size()));
      } else {
        commands.add(words);
      }
    }
  }

  boolean isTransaction() {
    return commands.size() > 1 || !watched.isEmpty();
  }

  /** The key by which the endpoint routes it. */
  String firstKey() {
    List<String> first = commands.getFirst();
    int place =
        switch (first.getFirst()) {
          case "EVAL" -> 3;
          case "LMPOP" -> 2;
          default -> 1;
        };
    return watched.isEmpty() ? first.get(place) : watched.getFirst();
  }

  /** The keys to which it writes its token with one of these commands. */
  List<String> keysWrittenBy(String... names) {
    List<String> keys = new ArrayList<>();
    for (List<String> words : commands) {
      for (int i = 2; i < words.size() && List.of(names).contains(words.getFirst()); i += 2) {
        keys.add(words.get(i - 1));
      }
    }
    return keys;
  }

  List<Read> reads() {
    List<Read> reads = new ArrayList<>();
    for (Result read : resultsOf("GET", "MGET").toList()) {
      List<?> values = read.reply() instanceof List<?> all ? all : List.of(read.reply());
      for (int i = 0; i < values.size(); i++) {
        String value = values.get(i).toString().replace(SimReply.NIL, KeyVersions.ABSENT);
        reads.add(new Read(read.words().get(i + 1), value));
      }
    }
    for (Result listing :
        resultsOf("KEYS")
            .filter(each -> each.words().contains(TransactionLoad.ALL_DURABLE))
            .toList()) {
      TransactionLoad.DURABLE.stream()
          .filter(key -> !((List<?>) listing.reply()).contains(key))
          .forEach(key -> reads.add(new Read(key, KeyVersions.ABSENT)));
    }
    return reads;
  }

  Stream<Result> resultsOf(String... names) {
    return results.stream().filter(result -> List.of(names).contains(result.name()));
  }

  @Override
  public String toString() {
    Object what = results.isEmpty() ? commands : results;
    return "request " + token + " " + outcome + error + " " + startNs + ".." + endNs + " " + what;
  }
}
