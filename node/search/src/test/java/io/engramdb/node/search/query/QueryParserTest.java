package io.engramdb.node.search.query;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Decimals;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.schema.SchemaParser;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A row of a table is a query, two or more spaces, and the expected tree or error. */
class QueryParserTest {
  private static final IndexDefinition INDEX =
      SchemaParser.parse(
          "i SCHEMA t TEXT u TEXT INDEXEMPTY g TAG e TAG INDEXEMPTY INDEXMISSING n NUMERIC p GEO"
              + " meta.kind TAG x TEXT NOINDEX y NUMERIC NOINDEX"
              + " v VECTOR HNSW 8 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2 EF_RUNTIME 20");
  private static final String PARAMETERS =
      "PARAMS 14 q 12345678 k 3 open (2 word Hello mail a-b@c.org unit km wild a?c";

  @Test
  void operatorsOfDialect2() {
    check(
        "DIALECT 2",
        """
        a b | c d                       (or (and a b) (and c d))
        -a b                            (and (not a) b)
        ~a b                            (and (opt a) b)
        @t:a b                          (and t:a b)
        @t:a|b                          (or t:a b)
        @t|u|t : (a | -b)               (or t,u:a (not t,u:b))
        @t|u:(@u:a @x:b)                (and u:a none)
        @x:aa*                          none
        (*)                             all
        a *                             (and a all)
        (a b)=>{$slop:1; $INORDER:true;}  (and/1/ordered a b)
        a b => { $weight: $k }          (and a (3 b))
        ismissing(@e) ismissing         (and missing:e ismissing)
        """);
  }

  @Test
  void operatorsOfDialect1ReachFurther() {
    check(
        "",
        """
        a b | c d                       (or (and a b) (and c d))
        a|b @g:{c}                      (and (or a b) g{c})
        -a b                            (not (and a b))
        -a | b                          (not (or a b))
        -a -b                           (and (not a) (not b))
        ~a b                            (opt (and a b))
        @t:a b*x                        (and t:a none t:x)
        @t:a|b                          (or t:a t:b)
        @t:a @u:b                       (and t:a u:b)
        @t:a | @u:b                     (or t:a u:b)
        @t:a -b                         (and t:a (not b))
        (@t:'two words')                (and t:two t:words)
        ( (-@g:{a}) (@t:"b c") )        (and (not g{a}) t:"b c")
        $word @n:[$k +inf]              (and Hello n[3 inf])
        *=>[KNN 2 @v $q]                all knn 2 ef 20 __v_score
        """);
  }

  @Test
  void words() {
    check(
        "DIALECT 2",
        """
        a#b,c<d=e!f+g.h'i               (and a b c d e f g h i)
        a\\-b snake_case école          (and a-b snake_case école)
        a-b c~d                         (and a (not b) c (opt d))
        star*moon                       (and star* moon)
        *ab *cd* c* $word*              (and *ab *cd* none Hello*)
        "a, b\\"c" 'd e' "f" "g h"*     (and "a b"c" "d e" =f g h*)
        don't won't                     (and don t won t)
        w'a\\*?*' w'$wild'              (and w:a\\*?* w:a?c)
        %a% %%%$word%%%                 (and a~1 Hello~3)
        @u:""                           u:
        $ @ !                           none
        """);
    check(
        "VERBATIM SLOP 2 INORDER INFIELDS 1 t",
        "a b @u:c  (and/2/ordered (and/2/ordered t:=a t:=b) none)");
    check("NOSTOPWORDS INKEYS 2 k1 k2", "The cat  (and (and none cat) keys[k1, k2])");
  }

  @Test
  void tagsAreLiteral() {
    check(
        "DIALECT 2",
        """
        @g:{a-b | x.y@z.org|new york }  g{a-b|x.y@z.org|new york}
        @g : { a\\}b | a\\|b | a\\\\b }  g{a}b|a|b|a\\b}
        @g:{C:\\Users|a\\ }             g{C:\\Users|a }
        @g:{"a|b}" | 'c' | "d" e | it's}  g{a|b}|c|"d" e|it's}
        @g:{ab*|*cd|*ef*|"g h"*|i*|*}   g{ab<*>|<*>cd|<*>ef<*>|g h<*>|*}
        @g:{ab\\*|a*b|w'a?'}            g{ab*|a*b|w:a?}
        @g:{$mail | $word* | $5 off}    g{a-b@c.org|Hello<*>|$5 off}
        @g:{$word $mail | to $word*}    g{Hello a-b@c.org|to Hello<*>}
        @g:{id:$k/$k | a$b \\$word}     g{id:3/3|a$b $word}
        @e:{""}                         e{}
        @meta.kind:{a} @meta\\.kind:{b}  (and meta.kind{a} meta.kind{b})
        """);
  }

  @Test
  void numbersAndCircles() {
    check(
        "DIALECT 2",
        """
        @n:[-inf (1.5e2]                n[-inf 150)
        @n:[ (-1, +INF ]                n(-1 inf]
        @n:[1.5]                        n[1.5 1.5]
        @n:[-$k $open]                  n[-3 2)
        (-@n:[1 1])                     (not n[1 1])
        @n>1 @n <= $k                   (and n(1 inf] n[-inf 3])
        @n==-1 | @n!=2                  (or n[-1 -1] (not n[2 2]))
        @p:[-122.4 37.7 $k $unit]       p<-122.4 37.7 3000>
        """);
  }

  @Test
  void vectorQueriesOfClients() {
    check(
        "DIALECT 2",
        """
        (*)=>[ KNN 5 @v $q AS score ]                  all knn 5 ef 20 score
        * => [knn $k @v $q EF_RUNTIME $k AS d]         all knn 3 ef 3 d
        (~@t:(a | b))=>[KNN 1 @v $q]                   (opt (or t:a t:b)) knn 1 ef 20 __v_score
        @g:{a}=>[KNN 1 @v $q HYBRID_POLICY BATCHES BATCH_SIZE 9]  g{a} knn 1 ef 20 __v_score
        *=>[KNN 1 @v $q]=>{$ef_runtime:7; $YIELD_DISTANCE_AS:d}   all knn 1 ef 7 d
        @v:[VECTOR_RANGE $k $q]=>{$YIELD_DISTANCE_AS: d; $EPSILON: 0.5}  v<3 0.5 d>
        (@v:[VECTOR_RANGE 0.2 $q]=>{$yield_distance_as: d} *)     (and v<0.2 0.01 d> all)
        """);
  }

  @Test
  void errorsNameTheirPosition() {
    check(
        "DIALECT 2",
        """
        cat (                 Syntax error at offset 4 near cat
        a) b                  Syntax error at offset 1 near a
        a | | b               Syntax error at offset 4 near a
        a "b                  Syntax error at offset 2 near b
        ten%percent           Syntax error at offset 4 near percent
        @g:{}                 Syntax error at offset 4 near g
        @g:{a                 Syntax error at offset 4 near a
        @n:[1 x]              Syntax error at offset 6 near x
        @t:*                  Syntax error at offset 3 near t
        (*=>[KNN 1 @v $q])    Syntax error at offset 2 near\s
        a @zz:{b}             Unknown field at offset 2 near zz
        @n:{a}                Expected a TAG field at offset 0 near n
        @t|g:a                Expected a TEXT field at offset 3 near g
        *=>[KNN 1 @n $q]      Expected a VECTOR field at offset 10 near n
        @p:[1 91 1 m]         Invalid GeoFilter lat/lon at offset 0 near p
        @p:[WITHIN $q]        Expected a GEOSHAPE field at offset 0 near p
        @n:[$word 1]          Invalid numeric value (Hello) for parameter at offset 4 near word
        a=>{$foo:1}           Invalid attribute foo at offset 4 near foo
        a=>{$weight:-1}       Invalid value (-1) for `weight` at offset 4 near weight
        *=>[KNN -1 @v $q]     Invalid value (-1) for `k` at offset 4 near KNN
        *=>[KNN 1 @v $q AS n]  Property `n` already exists in schema at offset 16 near AS
        @g:{$x}               No such parameter `x`
        @g:{$word $x}         No such parameter `x`
        """);
    assertEquals(
        "Error parsing vector similarity query: query vector blob size (1) does not match index's"
            + " expected size (8).",
        outcome("*=>[KNN 1 @v $k]", ""));
    assertTrue(outcome("@g:{\"\"}", "").startsWith("Use `INDEXEMPTY` in field creation"));
    assertTrue(outcome("ismissing(@g)", "").contains("to be defined with 'INDEXMISSING'"));
  }

  @Test
  void longFiltersAreOrdinaryAndTheirMemoryIsRequested() {
    String ids =
        IntStream.range(0, 50_000).mapToObj(i -> new UUID(i, i).toString()).collect(joining("|"));
    AtomicLong requested = new AtomicLong();
    Query filter = parse("@g:{" + ids + "}", "", requested::addAndGet).filter();
    assertEquals(50_000, ((Query.Tags) filter).tags().size());
    assertTrue(requested.get() > ids.length() + 50_000 * 64, "requested " + requested);
    assertEquals("a", outcome("(".repeat(250) + "a" + ")".repeat(250), ""));
  }

  @Test
  void oversizedQueriesAreRefused() {
    for (String dialect : List.of("DIALECT 1", "DIALECT 2")) {
      for (String opening : List.of("(", "-", "~", "@t:")) {
        assertTrue(outcome(opening.repeat(100_000), dialect).startsWith("Query is nested more"));
      }
      String severalOperatorsPerLevel = "(a | b ".repeat(130) + ")=>{$weight:2}".repeat(130);
      assertTrue(outcome(severalOperatorsPerLevel, dialect).startsWith("Query is nested more"));
    }
    assertTrue(outcome("a ".repeat(300_000), "").startsWith("Query has more than 250000 terms"));
    assertTrue(outcome("a".repeat(17 << 20), "").startsWith("Query is longer"));
    String parameter = "PARAMS 2 big " + "x".repeat(1 << 20);
    CommandError error =
        assertThrows(CommandError.class, () -> parse("$big ".repeat(1000), parameter, _ -> {}));
    assertEquals(
        "is longer than 16777216 bytes with its parameters at offset 79 near big",
        error.getMessage());
  }

  private static void check(String options, String table) {
    for (String row : table.lines().toList()) {
      String[] columns = row.split(" {2,}", 2);
      assertEquals(columns[1], outcome(columns[0], options), columns[0]);
    }
  }

  private static String outcome(String query, String options) {
    try {
      ParsedQuery parsed = parse(query, options, _ -> {});
      Selection.Knn knn = parsed.knn();
      return show(parsed.filter())
          + (knn == null
              ? ""
              : " knn " + knn.k() + " ef " + knn.efRuntime() + " " + knn.distanceName());
    } catch (CommandError error) {
      return Bytes.wrap(error.line()).toString();
    }
  }

  private static ParsedQuery parse(String query, String options, LongConsumer reserve) {
    Args args = Args.of((PARAMETERS + " " + options).trim().split(" ", -1));
    ArgumentReader arguments = new ArgumentReader(args, 0, reserve);
    QueryOptions read = new QueryOptions(INDEX, QueryDefaults.STANDARD);
    while (arguments.hasNext()) {
      assertTrue(read.read(arguments));
    }
    return QueryParser.parse(Bytes.utf8(query), INDEX, read, reserve);
  }

  private static String show(Query query) {
    return switch (query) {
      case Query.All _ -> "all";
      case Query.None _ -> "none";
      case Query.And and ->
          list(
              "and" + (and.slop() < 0 ? "" : "/" + and.slop()) + (and.inOrder() ? "/ordered" : ""),
              and.children());
      case Query.Or or -> list("or", or.children());
      case Query.Not not -> list("not", List.of(not.child()));
      case Query.Optionally optional -> list("opt", List.of(optional.child()));
      case Query.Weighted weighted -> list(show(weighted.weight()), List.of(weighted.child()));
      case Query.Word word -> scope(word) + (word.verbatim() ? "=" : "") + word.word();
      case Query.Phrase phrase ->
          scope(phrase)
              + phrase.words().stream().map(Bytes::toString).collect(joining(" ", "\"", "\""));
      case Query.Words words -> scope(words) + show(words.pattern(), "*");
      case Query.Fuzzy fuzzy -> scope(fuzzy) + fuzzy.word() + "~" + fuzzy.distance();
      case Query.Tags tags ->
          tags.field().name()
              + tags.tags().stream().map(tag -> show(tag, "<*>")).collect(joining("|", "{", "}"));
      case Query.NumericRange(
              Field field,
              double min,
              boolean minOpen,
              double max,
              boolean maxOpen) ->
          field.name()
              + (minOpen ? "(" : "[")
              + show(min)
              + " "
              + show(max)
              + (maxOpen ? ")" : "]");
      case Query.GeoRadius(Field field, double longitude, double latitude, double meters) ->
          field.name() + "<" + show(longitude) + " " + show(latitude) + " " + show(meters) + ">";
      case Query.VectorRange range ->
          "v<" + show(range.radius()) + " " + range.epsilon() + " " + range.distanceName() + ">";
      case Query.ShapeRelation shape -> shape.field().name() + "<" + shape.relation() + ">";
      case Query.Missing missing -> "missing:" + missing.field().name();
      case Query.Keys keys -> "keys" + keys.keys();
    };
  }

  private static String show(Query.Pattern pattern, String star) {
    return switch (pattern.kind()) {
      case EXACT -> pattern.text().toString();
      case PREFIX -> pattern.text() + star;
      case SUFFIX -> star + pattern.text();
      case INFIX -> star + pattern.text() + star;
      case WILDCARD -> "w:" + pattern.text();
    };
  }

  private static String show(double number) {
    return Bytes.wrap(Decimals.format(number)).toString();
  }

  private static String list(String operator, List<Query> children) {
    return children.stream()
        .map(QueryParserTest::show)
        .collect(joining(" ", "(" + operator + " ", ")"));
  }

  private static String scope(Query.TextQuery query) {
    List<Field> fields = query.fields();
    return fields == null ? "" : fields.stream().map(Field::name).collect(joining(",", "", ":"));
  }
}
