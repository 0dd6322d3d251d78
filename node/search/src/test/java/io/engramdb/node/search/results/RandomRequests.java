package io.engramdb.node.search.results;

import static io.engramdb.node.search.results.TestShards.vector;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.command.Args;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** Generates FT.SEARCH requests from the grammar, and damages some queries and argument lists. */
final class RandomRequests {
  /** Capital letters in braces stand for a word, a number, a field and a query. */
  private static final String[] LEAVES =
      split(
          """
          {W};{W};{W} {W};"{W} {W}";'{W}';{W}*;*{W};*{W}*;w'{W}?*';%{W}%;%%%{W}%%%;*;@u:"";\
          @g:{{W}};@g:{ {W} | {W}* |*{W}};@e:{""|w'*{W}'};@n:[{N} {N}];@n:[({N} ({N}];@n!={N};\
          @n<={N};@p:[{N} {N} {N} km];@p:[13 52 1e9 m];ismissing(@e);@x:{W};@{F}:{W};\
          @v:[VECTOR_RANGE {N} $q];@f:[VECTOR_RANGE 9 $q]=>{$yield_distance_as:r}\
          """);

  private static final String[] BRANCHES =
      split(
          """
          {Q} {Q};{Q} {Q};{Q}|{Q};({Q} | {Q} {Q});-{Q};~{Q};@t:({Q});@t|u:{Q};\
          ({Q})=>{$weight:{N}};({Q} {Q})=>{$slop:{N}};({Q} {Q} {Q})=>{$inorder:true}\
          """);

  private static final String[] QUERIES =
      split(
          """
          {Q};{Q};{Q};{Q};*=>[KNN {N} @v $q];({Q})=>[KNN 3 @v $q EF_RUNTIME {N} AS d];\
          {Q}=>[KNN $k @f $q]=>{$yield_distance_as:d}\
          """);

  private static final String[] OPTIONS =
      split(
          """
          NOCONTENT;WITHSCORES;WITHSCORES;WITHSORTKEYS;VERBATIM;NOSTOPWORDS;INORDER;COUNT;\
          SLOP {N};LIMIT 1 3;LIMIT {N} {N};SORTBY {F};SORTBY {F} DESC;RETURN 2 {F} {F};\
          RETURN 4 {F} AS {W} $..*;RETURN 1 $.g[?@>{N}];INFIELDS 1 t;INKEYS 2 k1 {W};\
          FILTER n {N} {N};GEOFILTER p {N} {N} {N} mi;SCORER TFIDF;SCORER TFIDF.DOCNORM;\
          SCORER BM25;SCORER DISMAX;SCORER DOCSCORE;LANGUAGE german;TIMEOUT {N};HIGHLIGHT;\
          RETURN 2 t u HIGHLIGHT FIELDS 1 {F} TAGS < >;RETURN 1 t SUMMARIZE FRAGS {N} LEN {N}\
          """);

  private static final String[] WORDS =
      split("dog;Dogs;running;war;the;of;cat;red;a\\-b;do;$w;$k;\u00c3\u00a9cole;\u00c3\u00ff");
  private static final String[] NUMBERS =
      split("0;1;1;2;2;3;5;13;52;-1;0.5;inf;-inf;1e308;1e-320;2147483647;9223372036854775807");
  private static final String[] FIELDS = split("t;u;g;e;n;p;x;v;d;r");
  private static final String[] DEBRIS =
      split("(;);{;};[;];|;-;~;*;%;\";';\\;@;$;:;=>;=>{;=>[KNN ;w'; ;\0;\n;.;,;e9;AS;$q");
  private static final String[] VECTORS = {
    vector(1, 2), vector(0.5f, -1), vector(0, 0), vector(Float.NaN, 1), vector(3e38f, -3e38f)
  };

  private final RandomGenerator random;

  RandomRequests(RandomGenerator random) {
    this.random = random;
  }

  /** The query is the first argument. */
  Args next() {
    StringBuilder query = new StringBuilder();
    expand(pick(QUERIES), random.nextInt(4), query);
    while (random.nextInt(4) == 0) {
      damage(query);
    }
    List<String> words = new ArrayList<>();
    words.add(query.toString());
    for (int left = random.nextInt(4); left > 0; left--) {
      StringBuilder option = new StringBuilder();
      expand(pick(OPTIONS), 0, option);
      Collections.addAll(words, option.toString().split(" ", -1));
    }
    String blob = VECTORS[random.nextInt(random.nextInt(4) == 0 ? VECTORS.length : 2)];
    Collections.addAll(words, "PARAMS", "6", "q", blob, "w", pick(WORDS), "k", pick(NUMBERS));
    Collections.addAll(words, "DIALECT", Integer.toString(1 + random.nextInt(3)));
    while (random.nextInt(8) == 0 && !words.isEmpty()) {
      damage(words);
    }
    byte[][] encoded = new byte[words.size()][];
    for (int i = 0; i < encoded.length; i++) {
      encoded[i] = words.get(i).getBytes(ISO_8859_1);
    }
    return Args.of(encoded);
  }

  private void expand(String template, int depth, StringBuilder text) {
    int at = 0;
    while (at < template.length()) {
      boolean isSlot = template.charAt(at) == '{' && template.startsWith("}", at + 2);
      switch (isSlot ? template.charAt(at + 1) : ' ') {
        case 'W' -> text.append(pick(WORDS));
        case 'N' -> text.append(pick(NUMBERS));
        case 'F' -> text.append(pick(FIELDS));
        case 'Q' ->
            expand(pick(depth > 0 ? BRANCHES : LEAVES), depth - 1 - random.nextInt(2), text);
        default -> text.append(template.charAt(at));
      }
      at += isSlot ? 3 : 1;
    }
  }

  private void damage(StringBuilder query) {
    int from = random.nextInt(query.length() + 1);
    int to = Math.min(query.length(), from + random.nextInt(6));
    switch (random.nextInt(6)) {
      case 0 -> query.delete(from, to);
      case 1 -> query.setLength(from);
      case 2 -> query.insert(from, (char) random.nextInt(256));
      case 3 -> query.insert(from, query.substring(from, to).repeat(1 << random.nextInt(9)));
      default -> query.insert(from, pick(DEBRIS));
    }
  }

  private void damage(List<String> words) {
    int at = random.nextInt(words.size());
    switch (random.nextInt(5)) {
      case 0 -> words.remove(at);
      case 1 -> words.subList(at, words.size()).clear();
      case 2 -> words.set(at, pick(random.nextBoolean() ? NUMBERS : DEBRIS));
      case 3 -> words.set(at, "");
      default -> Collections.swap(words, at, random.nextInt(words.size()));
    }
  }

  private String pick(String[] choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static String[] split(String choices) {
    return choices.split(";", -1);
  }
}
