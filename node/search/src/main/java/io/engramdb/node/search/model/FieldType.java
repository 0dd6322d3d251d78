package io.engramdb.node.search.model;

/** The type of a field, with its options. */
public sealed interface FieldType {

  /** All matchers of PHONETIC are Double Metaphone, whichever language they name. */
  record Text(double weight, boolean noStem, boolean phonetic) implements FieldType {
    public Text(double weight, boolean noStem) {
      this(weight, noStem, false);
    }
  }

  /** Values are split at an ASCII character, unless that is {@link #NO_SEPARATOR}. */
  record Tag(int separator, boolean caseSensitive) implements FieldType {
    public static final int NO_SEPARATOR = -1;
  }

  record Numeric() implements FieldType {}

  record Geo() implements FieldType {}

  /** Points and polygons, of longitudes and latitudes if they are spherical. */
  record GeoShape(boolean spherical) implements FieldType {
    public String coordinateSystem() {
      return spherical ? "SPHERICAL" : "FLAT";
    }
  }

  /** FLAT ignores the last three components. */
  record Vector(
      Algorithm algorithm,
      ElementType elementType,
      int dimensions,
      Metric metric,
      int m,
      int efConstruction,
      int efRuntime)
      implements FieldType {

    /** The length of a vector in a hash or a parameter. */
    public int blobBytes() {
      return dimensions * elementType.bytes();
    }
  }

  enum Algorithm {
    FLAT,
    HNSW
  }

  /** L2 is the squared distance, IP is 1 - a·b, and COSINE is 1 - cos. */
  enum Metric {
    L2,
    IP,
    COSINE
  }

  /** Elements are little-endian. */
  enum ElementType {
    FLOAT32(4),
    FLOAT64(8),
    FLOAT16(2),
    BFLOAT16(2),
    INT8(1),
    UINT8(1);

    private final int bytes;

    ElementType(int bytes) {
      this.bytes = bytes;
    }

    public int bytes() {
      return bytes;
    }
  }
}
