package io.engramdb.node.search.text;

import io.engramdb.node.search.model.Explanation;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.Scorer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The lines of EXPLAINSCORE in RediSearch's wording, which clients' tests compare. */
public final class ScoreLines {
  private static final int LINE_BYTES = 400;
  private static final int MAX_SHOWN_BYTES = 64;

  private final TextIndex index;
  private final Scoring scoring;
  private final LeafResolver resolver;
  private final Proximity proximity;
  private final Meter meter;

  ScoreLines(
      TextIndex index, Scoring scoring, LeafResolver resolver, Proximity proximity, Meter meter) {
    this.index = index;
    this.scoring = scoring;
    this.resolver = resolver;
    this.proximity = proximity;
    this.meter = meter;
  }

  /** Explains a text query for a document that it matches. */
  public @Nullable Explanation text(Query.TextQuery query, int document, double weight) {
    Leaf leaf = resolver.resolve(query);
    double[] idfs = scoring.idfs(leaf);
    List<Integer> counted = new ArrayList<>();
    double best = -1;
    for (int i = 0; i < idfs.length; i++) {
      meter.step(16);
      PostingCursor cursor = leaf.terms().get(i).cursor();
      if (cursor.advance(document) != document) {
        continue;
      }
      double share = scoring.share(cursor, idfs[i]);
      if (!scoring.takesBest(leaf)) {
        counted.add(i);
      } else if (share > best) {
        best = share;
        counted = List.of(i);
      }
    }
    List<Explanation> terms = new ArrayList<>();
    for (int i : counted) {
      terms.add(term(leaf.terms().get(i), idfs[i], document, counted.size() == 1 ? weight : 1));
    }
    return terms.size() == 1 ? terms.getFirst() : group(terms, false, weight);
  }

  private Explanation term(Leaf.ScopedTerm scoped, double idf, int document, double weight) {
    PostingCursor cursor = scoped.cursor();
    cursor.advance(document);
    double frequency = cursor.frequency(index.fields);
    String count = count(frequency);
    double score = weight * scoring.share(cursor, idf);
    return switch (scoring.scorer) {
      case BM25STD ->
          line(
              score,
              List.of(),
              "%s: (%.2f = Weight %.2f * IDF %.2f * (F %.2f * (k1 1.2 + 1)) / (F %.2f + k1 1.2 *"
                  + " (1 - b 0.75 + b 0.75 * Doc Len %s / Average Doc Len %.2f)))",
              name(scoped.term()),
              score,
              weight,
              idf,
              frequency,
              frequency,
              count(index.documents.length(document)),
              scoring.meanLength);
      case BM25 ->
          line(
              score,
              List.of(),
              "(%.2f = Weight %.2f * IDF %.2f * F %s / (F %s + k1 1.2 *"
                  + " (1 - b 0.5 + b 0.5 * Average Len %.2f)))",
              score,
              weight,
              idf,
              count,
              count,
              scoring.meanLength);
      case TFIDF, TFIDF_DOCNORM ->
          line(
              score,
              List.of(),
              "(TFIDF %.2f = Weight %.2f * TF %s * IDF %.2f)",
              score,
              weight,
              count,
              idf);
      case DISMAX, DOCSCORE ->
          line(
              score,
              List.of(),
              "DISMAX %.2f = Weight %.2f * Frequency %s",
              score,
              weight * idf,
              count);
    };
  }

  /** Explains a part without text that scores 1. */
  public Explanation constant(double weight) {
    return switch (scoring.scorer) {
      case BM25STD, BM25 ->
          line(weight, List.of(), "(%.2f = Weight %.2f * Frequency 1)", weight, weight);
      case TFIDF, TFIDF_DOCNORM ->
          line(weight, List.of(), "(TFIDF %.2f = Weight %.2f * Frequency 1)", weight, weight);
      case DISMAX, DOCSCORE ->
          line(weight, List.of(), "DISMAX %.2f = Weight %.2f * Frequency 1", weight, weight);
    };
  }

  /** Explains an intersection or a union. Returns null if no part scores. */
  public @Nullable Explanation group(List<Explanation> parts, boolean union, double weight) {
    if (parts.isEmpty()) {
      return null;
    }
    double total = 0;
    for (Explanation part : parts) {
      total =
          union && scoring.scorer == Scorer.DISMAX
              ? Math.max(total, part.score())
              : total + part.score();
    }
    double score = weight * total;
    return switch (scoring.scorer) {
      case BM25STD, BM25 -> line(score, parts, "(Weight %.2f * children BM25 %.2f)", weight, total);
      case TFIDF, TFIDF_DOCNORM ->
          line(score, parts, "(Weight %.2f * total children TFIDF %.2f)", weight, total);
      case DISMAX, DOCSCORE ->
          line(score, parts, "%.2f = Weight %.2f * children DISMAX %.2f", score, weight, total);
    };
  }

  /**
   * Explains the last step of scoring.
   *
   * @param root null if no part of the query scores
   */
  public Explanation finish(
      @Nullable Explanation root, FinalScore last, int document, double documentScore) {
    Explanation words = root == null ? constant(0) : root;
    List<Explanation> parts = List.of(words);
    double score = last.of(document, words.score(), documentScore);
    return switch (scoring.scorer) {
      case BM25STD ->
          line(
              score,
              parts,
              "Final BM25 : words BM25 %.2f * document score %.2f",
              words.score(),
              documentScore);
      case BM25 ->
          line(
              score,
              parts,
              "Final BM25 : words BM25 %.2f * document score %.2f / slop %d",
              words.score(),
              documentScore,
              slop(document));
      case TFIDF, TFIDF_DOCNORM ->
          line(
              score,
              parts,
              "Final TFIDF : words TFIDF %.2f * document score %.2f / norm %s / slop %d",
              words.score(),
              documentScore,
              count(norm(document)),
              slop(document));
      case DISMAX -> words;
      case DOCSCORE -> line(score, List.of(), "Document's score is %.2f", documentScore);
    };
  }

  private double norm(int document) {
    double norm =
        scoring.scorer == Scorer.TFIDF
            ? index.documents.maxFrequency(document)
            : index.documents.length(document);
    return norm > 0 ? norm : 1;
  }

  private int slop(int document) {
    IntPages tokens = index.documents.tokens(document);
    return tokens == null ? 1 : proximity.penalty(tokens);
  }

  /** A stem starts with a plus, and a phonetic code with an angle bracket. */
  private static String name(Term term) {
    int length = Math.min(term.text.length, MAX_SHOWN_BYTES);
    boolean stem = Tokens.isStem(term.token);
    int from = stem && Phonetics.MARK == term.text[0] ? 1 : 0;
    String text = new String(term.text, from, length - from, StandardCharsets.UTF_8);
    return (stem ? from == 0 ? "+" : "<" : "") + text.replace('\r', ' ').replace('\n', ' ');
  }

  /** A count is whole unless a field's weight is not. */
  private static String count(double value) {
    return value == (long) value
        ? Long.toString((long) value)
        : String.format(Locale.ROOT, "%.2f", value);
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is no dependency.
  private Explanation line(double score, List<Explanation> parts, String format, Object... values) {
    meter.step(LINE_BYTES);
    meter.reserve(LINE_BYTES);
    return Explanation.of(score, parts, format, values);
  }
}
