package io.engramdb.node.search.model;

import java.util.List;
import java.util.Locale;

/** A score, one line that says how it follows from its parts, and those parts. */
public record Explanation(double score, String text, List<Explanation> parts) {

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is no dependency.
  public static Explanation of(
      double score, List<Explanation> parts, String format, Object... values) {
    return new Explanation(score, String.format(Locale.ROOT, format, values), parts);
  }

  /** Explains {@link Normalization#apply} of this score. */
  public Explanation normalized(Normalization how, double highest) {
    double result = how.apply(score, highest);
    return switch (how.kind()) {
      case NONE -> this;
      case BY_HIGHEST ->
          of(
              result,
              parts,
              "Final BM25STD.NORM: %.2f = Original Score: %.2f / Max Score: %.2f",
              result,
              score,
              highest);
      case TANH ->
          of(
              result,
              List.of(this),
              "Final Normalized BM25 : tanh(stretch factor 1/%d * Final BM25 %.2f)",
              how.tanhFactor(),
              score);
    };
  }
}
