package io.engramdb.node.search.schema;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.FieldType.Algorithm;
import io.engramdb.node.search.model.FieldType.ElementType;
import io.engramdb.node.search.model.FieldType.Metric;
import io.engramdb.node.search.model.SearchErrors;
import org.jspecify.annotations.Nullable;

/** Parses what follows the type VECTOR: the algorithm, a count and that many arguments. */
final class VectorParser {
  private static final int MAX_DIMENSIONS = 32_768;
  private static final int MAX_M = 512;
  private static final int MAX_EF_CONSTRUCTION = 65_536;
  private static final int MAX_EF_RUNTIME = 1_000_000;

  private final SchemaArguments in;
  private final Algorithm algorithm;
  private @Nullable ElementType elementType;
  private @Nullable Metric metric;
  private int dimensions;
  private int m = 16;
  private int efConstruction = 200;

  /** RediSearch's default of 10 misses about one neighbor in eight. */
  private int efRuntime = 48;

  private VectorParser(SchemaArguments in, Algorithm algorithm) {
    this.in = in;
    this.algorithm = algorithm;
  }

  static FieldType.Vector parse(SchemaArguments in) {
    in.refuse("SVS-VAMANA");
    Algorithm algorithm = in.constant("vector similarity algorithm", Algorithm.values());
    long count = in.integer("vector similarity number of parameters", 0, Integer.MAX_VALUE);
    if (count % 2 != 0) {
      throw SearchErrors.of(
          "Bad number of arguments for vector similarity index: got "
              + count
              + " but expected even number (as algorithm parameters should be submitted as named"
              + " arguments)");
    }
    VectorParser parser = new VectorParser(in, algorithm);
    for (int read = 0; read < count; read += 2) {
      if (in.remaining() == 0) {
        throw SearchErrors.of("Expected " + count + " parameters but got " + read);
      }
      parser.readParameter();
    }
    return parser.build();
  }

  private void readParameter() {
    boolean graph = algorithm == Algorithm.HNSW;
    if (in.accept("TYPE")) {
      elementType = in.constant(subject("type"), ElementType.values());
    } else if (in.accept("DIM")) {
      dimensions = (int) in.integer(subject("dim"), 1, MAX_DIMENSIONS);
    } else if (in.accept("DISTANCE_METRIC")) {
      metric = in.constant(subject("metric"), Metric.values());
    } else if (in.accept("INITIAL_CAP")) {
      in.integer(subject("initial cap"), 0, Long.MAX_VALUE);
    } else if (in.accept("BLOCK_SIZE")) {
      in.integer(subject("blocksize"), 0, Long.MAX_VALUE);
    } else if (graph && in.accept("M")) {
      m = (int) in.integer(subject("m"), 2, MAX_M);
    } else if (graph && in.accept("EF_CONSTRUCTION")) {
      efConstruction = (int) in.integer(subject("efConstruction"), 1, MAX_EF_CONSTRUCTION);
    } else if (graph && in.accept("EF_RUNTIME")) {
      efRuntime = (int) in.integer(subject("efRuntime"), 1, MAX_EF_RUNTIME);
    } else if (graph && in.accept("EPSILON")) {
      in.number(subject("epsilon"));
    } else if (graph && in.accept("RERANK")) {
      // Candidates are always ranked by their exact distances.
      if (!in.accept("TRUE") && !in.accept("FALSE")) {
        throw SearchErrors.of("Bad arguments for RERANK: Expected TRUE or FALSE");
      }
    } else {
      throw SearchErrors.of("Bad arguments for algorithm " + algorithm + ": " + in.quote());
    }
  }

  private String subject(String parameter) {
    return "vector similarity " + algorithm + " index " + parameter;
  }

  private FieldType.Vector build() {
    if (elementType == null) {
      throw missing("TYPE");
    }
    if (dimensions == 0) {
      throw missing("DIM");
    }
    if (metric == null) {
      throw missing("DISTANCE_METRIC");
    }
    return new FieldType.Vector(
        algorithm, elementType, dimensions, metric, m, efConstruction, efRuntime);
  }

  private CommandError missing(String parameter) {
    return SearchErrors.of(
        "Missing mandatory parameter: cannot create "
            + algorithm
            + " index without specifying "
            + parameter
            + " argument");
  }
}
