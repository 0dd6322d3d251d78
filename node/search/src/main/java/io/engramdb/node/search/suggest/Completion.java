package io.engramdb.node.search.suggest;

import java.util.Arrays;
import java.util.Collection;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/** One lookup. It opens nodes in the order of their best possible rank, until none can matter. */
final class Completion {
  /** A candidate with its place in the queue or the result. */
  private static final int CANDIDATE_BYTES = 72;

  private static final int CANDIDATES_PER_REQUEST = 256;

  /** An entry with its rank, or a node with its bound. The best is the least. */
  record Candidate(Subtree subtree, float rank) implements Comparable<Candidate> {
    @Override
    public int compareTo(Candidate other) {
      int order = Float.compare(other.rank, rank);
      return order != 0 ? order : Suggestion.compare(subtree.first(), other.subtree.first());
    }
  }

  private final Node root;
  private final Suggestion prefix;
  private final int limit;
  private final LongConsumer reserve;
  private final TreeSet<Candidate> best = new TreeSet<>();
  private final PriorityQueue<Candidate> unopened = new PriorityQueue<>();
  private Ranking ranking;
  private boolean edited;
  private int reservedCandidates;
  private long ranked;

  /** Finds the best entries that start with a prefix. The limit is at least 1. */
  Completion(Node root, Suggestion prefix, int limit, LongConsumer reserve) {
    this.root = root;
    this.prefix = prefix;
    this.limit = limit;
    this.reserve = reserve;
    ranking = new Ranking(prefix, false);
    search(prefix.key);
  }

  /** The entries, best first. */
  Collection<Candidate> result() {
    return best;
  }

  /** How many entries and nodes were ranked. */
  long ranked() {
    return ranked;
  }

  /** Adds the entries that start with the prefix after one edit of it. */
  void includeOneEdit() {
    ranking = new Ranking(prefix, true);
    edited = true;
    byte[] key = prefix.key;
    for (int at = 0; at < key.length; at = Suggestion.characterEnd(key, at)) {
      int end = Suggestion.characterEnd(key, at);
      byte[] head = Arrays.copyOf(key, at);
      search(join(head, end));
      // The deletion of the last character covers its other edits.
      if (end < key.length) {
        searchOtherCharacters(head, end);
      }
    }
  }

  /** Substitutes and inserts each character that follows the head in some entry. */
  private void searchOtherCharacters(byte[] head, int end) {
    Suggestion next = root.firstThat(each -> Arrays.compareUnsigned(each.key, head) > 0);
    while (next != null && next.compareToPrefix(head) == 0) {
      byte[] branch = Arrays.copyOf(next.key, Suggestion.characterEnd(next.key, head.length));
      search(join(branch, end));
      search(join(branch, head.length));
      next = root.firstThat(each -> each.compareToPrefix(branch) > 0);
    }
  }

  private byte[] join(byte[] head, int tailStart) {
    int tailLength = prefix.key.length - tailStart;
    byte[] joined = Arrays.copyOf(head, head.length + tailLength);
    System.arraycopy(prefix.key, tailStart, joined, head.length, tailLength);
    return joined;
  }

  /** Ranges may overlap, because the result is a set. */
  private void search(byte[] start) {
    Suggestion first = root.firstThat(each -> each.compareToPrefix(start) >= 0);
    if (first == null || first.compareToPrefix(start) != 0) {
      return;
    }
    offer(root, start);
    while (!unopened.isEmpty() && mayEnter(unopened.element())) {
      for (Subtree child : ((Node) unopened.remove().subtree()).children) {
        offer(child, start);
      }
    }
    unopened.clear();
  }

  private void offer(Subtree subtree, byte[] start) {
    if (subtree.last().compareToPrefix(start) < 0
        || subtree.first().compareToPrefix(start) > 0
        || (edited && startsWithPrefix(subtree))) {
      return;
    }
    ranked++;
    float rank = subtree instanceof Node node ? ranking.bound(node) : ranking.of(subtree.first());
    Candidate candidate = new Candidate(subtree, rank);
    if (!mayEnter(candidate)) {
      return;
    }
    if (best.size() + unopened.size() >= reservedCandidates) {
      reserve.accept((long) CANDIDATES_PER_REQUEST * CANDIDATE_BYTES);
      reservedCandidates += CANDIDATES_PER_REQUEST;
    }
    if (subtree instanceof Node) {
      unopened.add(candidate);
    } else if (best.add(candidate) && best.size() > limit) {
      best.removeLast();
    }
  }

  private boolean startsWithPrefix(Subtree subtree) {
    return subtree.first().compareToPrefix(prefix.key) == 0
        && subtree.last().compareToPrefix(prefix.key) == 0;
  }

  private boolean mayEnter(Candidate candidate) {
    return best.size() < limit || candidate.compareTo(best.last()) < 0;
  }
}
