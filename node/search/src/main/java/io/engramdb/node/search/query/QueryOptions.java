package io.engramdb.node.search.query;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Normalization;
import io.engramdb.node.search.model.QueryLimits;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.model.SearchErrors;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The arguments that FT.SEARCH and FT.AGGREGATE share. Only {@link #read} changes them. */
public final class QueryOptions {
  public static final int MAX_DIALECT = 4;
  public static final String TANH_FACTOR = "BM25STD_TANH_FACTOR";
  private static final List<String> UNSUPPORTED =
      List.of("PAYLOAD", "WITHPAYLOADS", "EXPLAINSCORE");

  /** They ask for what every search does, or permit shortcuts that no search takes. */
  private static final List<String> IGNORED =
      List.of("ALLSHARDS", "SOMESHARDS", "CONSISTENT", "INCONSISTENT", "WITHCOUNT", "WITHOUTCOUNT");

  private final Map<Bytes, Bytes> parameters = new HashMap<>();
  private final QueryDefaults defaults;
  private int dialect;
  private Scorer scorer;
  private Normalization.Kind normalization = Normalization.Kind.NONE;
  private int tanhFactor;
  private Language language;
  private long timeoutMs = -1;
  private boolean verbatim;
  private boolean expandsText = true;
  private Expander expander = Expander.DEFAULT;
  private boolean keepsStopWords;
  private int slop = -1;
  private boolean inOrder;
  private List<Bytes> inFields = List.of();
  private @Nullable List<Bytes> inKeys;

  public QueryOptions(IndexDefinition definition, QueryDefaults defaults) {
    this.defaults = defaults;
    dialect = defaults.dialect();
    scorer = defaults.scorer();
    tanhFactor = defaults.limits().tanhFactor();
    language = definition.language();
  }

  /** Consumes the next option if it is one of this class, and returns whether it was. */
  public boolean read(ArgumentReader arguments) {
    if (arguments.accept("PARAMS")) {
      readParameters(arguments);
    } else if (arguments.accept("DIALECT")) {
      dialect = readDialect(arguments);
    } else if (arguments.accept("TIMEOUT")) {
      timeoutMs = arguments.integer("TIMEOUT", 0, Long.MAX_VALUE);
    } else if (arguments.accept("VERBATIM")) {
      verbatim = true;
    } else if (arguments.accept("EXPANDER")) {
      defaults.requireExtended("EXPANDER");
      expander = Expander.named(QueryErrors.excerpt(arguments.bytes("EXPANDER")));
    } else if (arguments.accept("NOSTOPWORDS")) {
      keepsStopWords = true;
    } else if (arguments.accept("SCORER")) {
      readScorer(QueryErrors.excerpt(arguments.bytes("SCORER")));
    } else if (arguments.accept(TANH_FACTOR)) {
      defaults.requireRedis8Forms(TANH_FACTOR);
      tanhFactor = (int) arguments.integer(TANH_FACTOR, 1, QueryLimits.MAX_TANH_FACTOR);
    } else if (arguments.accept("LANGUAGE")) {
      language = languageNamed(QueryErrors.excerpt(arguments.bytes("LANGUAGE")));
    } else if (arguments.accept("SLOP")) {
      slop = (int) arguments.integer("SLOP", -1, Integer.MAX_VALUE);
    } else if (arguments.accept("INORDER")) {
      inOrder = true;
    } else if (arguments.accept("INFIELDS")) {
      inFields = arguments.list("INFIELDS");
    } else if (arguments.accept("INKEYS")) {
      inKeys = arguments.list("INKEYS");
    } else {
      return readWithoutEffect(arguments);
    }
    return true;
  }

  private static boolean readWithoutEffect(ArgumentReader arguments) {
    for (String option : UNSUPPORTED) {
      if (arguments.nextIs(option)) {
        throw SearchErrors.unsupported(option);
      }
    }
    for (String option : IGNORED) {
      if (arguments.accept(option)) {
        return true;
      }
    }
    return false;
  }

  private void readParameters(ArgumentReader arguments) {
    int count = arguments.count("PARAMS");
    if (count % 2 != 0) {
      throw SearchErrors.of("Parameters must be specified in PARAM VALUE pairs");
    }
    for (int i = 0; i < count; i += 2) {
      Bytes name = arguments.bytes("PARAMS");
      if (parameters.put(name, arguments.bytes("PARAMS")) != null) {
        throw SearchErrors.of("Duplicate parameter `" + QueryErrors.excerpt(name) + "`");
      }
    }
  }

  private static int readDialect(ArgumentReader arguments) {
    long dialect = arguments.integer("DIALECT", Long.MIN_VALUE, Long.MAX_VALUE);
    if (dialect < 1 || dialect > MAX_DIALECT) {
      throw SearchErrors.of("DIALECT requires a non negative integer >=1 and <= " + MAX_DIALECT);
    }
    return (int) dialect;
  }

  private void readScorer(String name) {
    normalization =
        switch (name.toUpperCase(Locale.ROOT)) {
          case "BM25STD.NORM" -> Normalization.Kind.BY_HIGHEST;
          case "BM25STD.TANH" -> Normalization.Kind.TANH;
          default -> Normalization.Kind.NONE;
        };
    if (normalization != Normalization.Kind.NONE) {
      defaults.requireExtended("SCORER " + name);
    }
    scorer = normalization == Normalization.Kind.NONE ? scorerNamed(name) : Scorer.BM25STD;
  }

  private static Scorer scorerNamed(String name) {
    String upperCase = name.toUpperCase(Locale.ROOT);
    return switch (upperCase) {
      case "BM25STD" -> Scorer.BM25STD;
      case "BM25" -> Scorer.BM25;
      case "TFIDF" -> Scorer.TFIDF;
      case "TFIDF.DOCNORM" -> Scorer.TFIDF_DOCNORM;
      case "DISMAX" -> Scorer.DISMAX;
      case "DOCSCORE" -> Scorer.DOCSCORE;
      case "HAMMING" -> throw SearchErrors.unsupported("SCORER " + upperCase);
      default -> throw SearchErrors.of("No such scorer " + name);
    };
  }

  /** Makes the parsed query keep the client's words, without synonyms or division. */
  public void keepWordsAsWritten() {
    expandsText = false;
  }

  boolean expandsText() {
    return expandsText;
  }

  Expander expander() {
    return expander;
  }

  private Language languageNamed(String name) {
    Language language = Language.named(name);
    if (language == null) {
      throw SearchErrors.of("No such language " + name);
    }
    if (language == Language.CHINESE) {
      defaults.requireExtended("LANGUAGE chinese");
    }
    return language;
  }

  /** Returns a value of PARAMS by its name without {@code $}. */
  public @Nullable Bytes parameter(Bytes name) {
    return parameters.get(name);
  }

  boolean hasParameters() {
    return !parameters.isEmpty();
  }

  public QueryDefaults defaults() {
    return defaults;
  }

  public int dialect() {
    return dialect;
  }

  /** Whether a JSON path yields an array of all its matches instead of the first one. */
  public boolean returnsAllMatches() {
    return dialect >= 3;
  }

  public Scorer scorer() {
    return scorer;
  }

  public Normalization normalization() {
    return new Normalization(normalization, tanhFactor);
  }

  public Language language() {
    return language;
  }

  /** 0 means no limit, and -1 that the request has no TIMEOUT. */
  public long timeoutMs() {
    return timeoutMs;
  }

  boolean verbatim() {
    return verbatim;
  }

  boolean keepsStopWords() {
    return keepsStopWords;
  }

  int slop() {
    return slop;
  }

  boolean inOrder() {
    return inOrder;
  }

  List<Bytes> inFields() {
    return inFields;
  }

  /** Null allows all keys. Release 0.4 does so for an empty list too. */
  @Nullable List<Bytes> inKeys() {
    boolean ignored =
        inKeys != null && inKeys.isEmpty() && !defaults.version().supportsRedis8Forms();
    return ignored ? null : inKeys;
  }
}
