package io.engramdb.node.search.query;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Decimals;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.Selection;
import java.util.ArrayList;
import java.util.List;

/** Parses KNN and VECTOR_RANGE, and collects the names of their distances. */
final class VectorParser {
  static final String PROBLEM = "Error parsing vector similarity query: ";
  private static final double DEFAULT_EPSILON = 0.01;

  /** More than any shard holds, and small enough that a wider beam does not overflow. */
  private static final int MAX_NEIGHBORS = 1_000_000_000;

  /** Every hit carries each named distance. */
  private static final int MAX_DISTANCE_NAMES = 256;

  private final QueryContext context;
  private final QueryScanner scanner;
  private final List<String> distanceNames = new ArrayList<>();

  VectorParser(QueryContext context) {
    this.context = context;
    scanner = context.scanner;
  }

  List<String> distanceNames() {
    return distanceNames;
  }

  /** Reads what follows the arrow and the opening bracket, with the attributes. */
  Selection.Knn knn() {
    int start = scanner.afterSpaces(scanner.position());
    if (!scanner.acceptKeyword("KNN")) {
      throw scanner.syntaxError();
    }
    int k = new Attribute("k", context.value(), scanner, start).integer(0, MAX_NEIGHBORS);
    if (scanner.peek() != '@') {
      throw scanner.syntaxError();
    }
    int offset = scanner.position();
    Field field = context.field();
    FieldType.Vector type = context.require(field, FieldType.Vector.class, offset);
    Bytes vector = vector(type);
    int efRuntime = type.efRuntime();
    String name = null;
    for (Attribute option : knnOptions()) {
      switch (option.name()) {
        case "as", "yield_distance_as" -> name = distanceName(option, name != null);
        case "ef_runtime" -> efRuntime = option.integer(1, MAX_NEIGHBORS);
        default -> checkHint(option);
      }
    }
    if (name == null) {
      name = declare("__" + field.name() + "_score", offset);
    }
    return new Selection.Knn(field, vector, k, efRuntime, name);
  }

  private List<Attribute> knnOptions() {
    List<Attribute> options = new ArrayList<>();
    while (!scanner.accept(']')) {
      int offset = scanner.position();
      options.add(Attribute.read(context, scanner.word(), offset));
    }
    options.addAll(Attribute.readAll(context));
    return options;
  }

  /** Reads what follows the keyword VECTOR_RANGE. */
  Query range(Field field, int offset) {
    FieldType.Vector type = context.require(field, FieldType.Vector.class, offset);
    int radiusOffset = scanner.afterSpaces(scanner.position());
    double radius = Decimals.parse(context.value());
    if (!(radius >= 0)) {
      throw scanner.error(PROBLEM + "negative or invalid radius", radiusOffset);
    }
    Bytes vector = vector(type);
    scanner.expect(']');
    return new Query.VectorRange(field, vector, radius, DEFAULT_EPSILON, null);
  }

  Query.VectorRange withAttribute(Query.VectorRange range, Attribute attribute) {
    double epsilon = range.epsilon();
    String name = range.distanceName();
    switch (attribute.name()) {
      case "yield_distance_as" -> name = distanceName(attribute, name != null);
      case "epsilon" -> epsilon = attribute.number();
      default -> checkHint(attribute);
    }
    return new Query.VectorRange(range.field(), range.vector(), range.radius(), epsilon, name);
  }

  /** Accepts the options that tune RediSearch's algorithms and have no effect here. */
  private static void checkHint(Attribute hint) {
    switch (hint.name()) {
      case "batch_size", "ef_runtime", "epsilon", "shard_k_ratio", "weight" -> {
        if (hint.number() == 0 && !hint.name().equals("weight")) {
          throw hint.invalidValue();
        }
      }
      case "hybrid_policy" -> {
        if (!hint.keyword().equals("batches") && !hint.keyword().equals("adhoc_bf")) {
          throw hint.invalidValue();
        }
      }
      default -> throw hint.notApplicable();
    }
  }

  private Bytes vector(FieldType.Vector type) {
    Bytes vector = context.parameter();
    if (vector.length() != type.blobBytes()) {
      throw QueryErrors.vectorSize(vector, type);
    }
    return vector;
  }

  private String distanceName(Attribute attribute, boolean alreadyNamed) {
    if (alreadyNamed) {
      throw scanner.error("Distance field was specified twice", attribute.offset());
    }
    return declare(attribute.value().toString(), attribute.offset());
  }

  private String declare(String name, int offset) {
    boolean isField = context.definition.field(name) != null;
    if (isField || distanceNames.contains(name)) {
      String property = "Property `" + QueryErrors.excerpt(Bytes.utf8(name)) + "` ";
      throw scanner.error(
          property + (isField ? "already exists in schema" : "specified more than once"), offset);
    }
    if (distanceNames.size() == MAX_DISTANCE_NAMES) {
      throw scanner.error("Query names more than " + MAX_DISTANCE_NAMES + " distances", offset);
    }
    distanceNames.add(name);
    return name;
  }
}
