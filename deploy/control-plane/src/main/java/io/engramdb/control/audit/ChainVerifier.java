package io.engramdb.control.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.api.Json;
import io.engramdb.control.audit.Verification.Kind;
import io.engramdb.control.audit.Verification.Problem;
import io.engramdb.control.store.HashChain;
import io.engramdb.control.store.HashChain.Head;
import io.engramdb.control.store.HashChain.Link;
import io.engramdb.control.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One pass over the audit log. Entries may be appended meanwhile, but not pruned. */
public final class ChainVerifier {
  /** The action of the entry that says where the chain starts. */
  static final String PRUNE_ACTION = "PruneAuditLog";

  private static final int MAX_PROBLEMS = 100;
  private static final Pattern SEQUENCE = Pattern.compile("\\{\"Sequence\":(\\d{1,18}),");

  /**
   * The request of a pruning entry.
   *
   * @param through the last removed entry
   * @param damage the first problem among the removed entries
   */
  record Pruning(String through, @Nullable String damage) {}

  private record End(Head head, long lastSequence) {}

  private final HashChain chain;
  private final End end;
  private final Head start;
  private final List<Problem> problems = new ArrayList<>();
  private long problemCount;
  private long entries;
  private Head previous;

  /** False after a problem, which also explains why the next entry does not link to it. */
  private boolean previousIsSound = true;

  /** How far the previous entry was from its place. A renumbered run is one problem. */
  private long shift;

  private ChainVerifier(Store store) {
    chain = new HashChain(store);
    end = store.transaction(() -> new End(chain.head(), chain.lastSequence()));
    start =
        chain
            .find(chain.prunedBy())
            .map(ChainVerifier::pruning)
            .flatMap(request -> Head.parse(request.path("Through").asText()))
            .orElse(HashChain.ORIGIN);
    previous = start;
  }

  /** Verifies all entries, and that a head of an earlier run is among them. */
  public static Verification verify(Store store, @Nullable Head expected) {
    ChainVerifier verifier = new ChainVerifier(store);
    verifier.walk(verifier.end.lastSequence(), true);
    verifier.checkEnd();
    if (expected != null) {
      verifier.checkExpected(expected);
    }
    return new Verification(
        verifier.problemCount == 0,
        verifier.entries,
        verifier.start.sequence(),
        verifier.previous.toString(),
        verifier.problemCount,
        List.copyOf(verifier.problems));
  }

  /** Describes the removal of the oldest entries, so that it hides no damage. */
  static Pruning planPruning(Store store, long through) {
    ChainVerifier verifier = new ChainVerifier(store);
    verifier.walk(through, false);
    return new Pruning(
        verifier.previous.toString(),
        verifier.problems.isEmpty() ? null : verifier.problems.getFirst().message());
  }

  private void walk(long through, boolean reportsPrunedDamage) {
    List<Link> batch = chain.oldest(Long.MIN_VALUE, through);
    while (!batch.isEmpty()) {
      for (Link link : batch) {
        check(link);
        JsonNode damage = pruning(link).path("Damage");
        if (reportsPrunedDamage && damage.isTextual()) {
          report(
              Kind.PRUNED_WHILE_DAMAGED,
              link.sequence(),
              String.format(
                  Locale.ROOT,
                  "entry %d pruned damaged entries: %s",
                  link.sequence(),
                  damage.asText()));
        }
      }
      long last = batch.getLast().sequence();
      batch = last == through ? List.of() : chain.oldest(last + 1, through);
    }
  }

  private void check(Link link) {
    entries++;
    long at = link.sequence();
    if (at <= start.sequence()) {
      report(
          Kind.INSERTED,
          at,
          String.format(Locale.ROOT, "entry %d was inserted before the start of the log", at));
      return;
    }
    if (at > previous.sequence() + 1) {
      reportRemoved(at - 1, "");
    }
    Matcher claim = SEQUENCE.matcher(link.json());
    long claimed = claim.lookingAt() ? Long.parseLong(claim.group(1)) : at;
    long problemsBefore = problemCount;
    if (claimed != at) {
      if (claimed - at != shift) {
        report(
            Kind.MOVED,
            at,
            String.format(
                Locale.ROOT,
                "entry %d stands in place %d: entries were reordered, inserted or removed",
                claimed,
                at));
      }
    } else if (at > end.head().sequence()) {
      report(
          Kind.INSERTED,
          at,
          String.format(Locale.ROOT, "entry %d was inserted after the recorded head", at));
    } else if (!link.matchesHash()) {
      report(Kind.CHANGED, at, String.format(Locale.ROOT, "entry %d was changed or inserted", at));
    } else if (previousIsSound && !link.previous().equals(previous.hash())) {
      report(
          Kind.UNLINKED,
          at - 1,
          String.format(
              Locale.ROOT,
              "entry %d is not the predecessor of entry %d: one of them was replaced or inserted",
              at - 1,
              at));
    }
    shift = claimed - at;
    previousIsSound = problemCount == problemsBefore && shift == 0;
    previous = new Head(at, link.hash());
  }

  private void checkEnd() {
    Head head = end.head();
    if (previous.sequence() < head.sequence()) {
      reportRemoved(head.sequence(), " from the end");
    } else if (previousIsSound && !previous.equals(head)) {
      report(
          Kind.CHANGED,
          previous.sequence(),
          String.format(
              Locale.ROOT,
              "entry %d was changed: it is not the recorded head",
              previous.sequence()));
    }
  }

  private void checkExpected(Head expected) {
    long at = expected.sequence();
    String hash = at == start.sequence() ? start.hash() : chain.find(at).map(Link::hash).orElse("");
    if (hash.equals(expected.hash())) {
      return;
    }
    String cause;
    if (at < start.sequence()) {
      cause = "was pruned and cannot be compared; give a newer head";
    } else if (hash.isEmpty()) {
      cause = "is missing; the log ends with entry " + previous.sequence();
    } else {
      cause = "has another hash: it or an earlier entry was rewritten, or this is another log";
    }
    report(
        Kind.UNEXPECTED_HEAD,
        at,
        String.format(Locale.ROOT, "the expected head, entry %d, %s", at, cause));
  }

  private void reportRemoved(long last, String where) {
    long first = previous.sequence() + 1;
    report(
        Kind.REMOVED,
        first,
        first == last
            ? String.format(Locale.ROOT, "entry %d was removed%s", first, where)
            : String.format(Locale.ROOT, "entries %d to %d were removed%s", first, last, where));
    previousIsSound = false;
  }

  private void report(Kind kind, long sequence, String message) {
    if (problemCount++ < MAX_PROBLEMS) {
      problems.add(new Problem(kind, sequence, message));
    }
  }

  /** Returns the request of a pruning entry, and a missing node for any other. */
  private static JsonNode pruning(Link link) {
    JsonNode entry = link.json().contains(PRUNE_ACTION) ? parse(link) : Json.MAPPER.missingNode();
    return entry.path("Action").asText().equals(PRUNE_ACTION)
        ? entry.path("Request")
        : Json.MAPPER.missingNode();
  }

  /** Returns a missing node if the entry is damaged. */
  static JsonNode parse(Link link) {
    try {
      return Json.MAPPER
          .reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .readTree(link.json());
    } catch (JsonProcessingException damaged) {
      return Json.MAPPER.missingNode();
    }
  }
}
