package io.engramdb.node.search.query;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Decimals;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.SearchErrors;
import java.util.Locale;
import java.util.function.Function;

/** Numeric ranges and circles, from a query or from the arguments FILTER and GEOFILTER. */
public final class Ranges {
  private Ranges() {}

  /** One end of a range. Its value is NaN if the text was no number. */
  record Bound(double value, boolean open) {
    static Bound parse(Bytes text) {
      boolean open = text.length() > 0 && text.array()[0] == '(';
      return new Bound(Decimals.parse(text.array(), open ? 1 : 0, text.length()), open);
    }
  }

  /** Reads what follows FILTER: field, minimum and maximum. */
  public static Query readFilter(ArgumentReader arguments, IndexDefinition definition) {
    Field field = field(arguments, "FILTER", definition, FieldType.Numeric.class);
    Bound min = bound(arguments, "lower");
    return between(field, min, bound(arguments, "upper"));
  }

  /** Reads what follows GEOFILTER: field, longitude, latitude, radius and unit. */
  public static Query readGeoFilter(ArgumentReader arguments, IndexDefinition definition) {
    return circle(
        field(arguments, "GEOFILTER", definition, FieldType.Geo.class),
        arguments.number("GEOFILTER"),
        arguments.number("GEOFILTER"),
        arguments.number("GEOFILTER"),
        arguments.bytes("GEOFILTER"),
        SearchErrors::of);
  }

  static Query between(Field field, Bound min, Bound max) {
    return new Query.NumericRange(field, min.value(), min.open(), max.value(), max.open());
  }

  static Query circle(
      Field field,
      double longitude,
      double latitude,
      double radius,
      Bytes unit,
      Function<String, CommandError> error) {
    if (Math.abs(longitude) > 180 || Math.abs(latitude) > 90) {
      throw error.apply("Invalid GeoFilter lat/lon");
    }
    if (radius < 0) {
      throw error.apply("Invalid GeoFilter radius");
    }
    double metersPerUnit =
        switch (QueryErrors.excerpt(unit).toLowerCase(Locale.ROOT)) {
          case "m" -> 1;
          case "km" -> 1000;
          case "mi" -> 1609.34;
          case "ft" -> 0.3048;
          default -> throw error.apply("Invalid GeoFilter unit");
        };
    return new Query.GeoRadius(field, longitude, latitude, radius * metersPerUnit);
  }

  private static Bound bound(ArgumentReader arguments, String end) {
    Bytes text = arguments.bytes("FILTER");
    Bound bound = Bound.parse(text);
    if (Double.isNaN(bound.value())) {
      throw SearchErrors.of("Bad " + end + " range: " + QueryErrors.excerpt(text));
    }
    return bound;
  }

  private static Field field(
      ArgumentReader arguments,
      String option,
      IndexDefinition definition,
      Class<? extends FieldType> type) {
    Bytes name = arguments.bytes(option);
    Field field = definition.field(name.toString());
    if (field == null || !type.isInstance(field.type()) || field.has(Field.Flag.NOINDEX)) {
      String typeName = type.getSimpleName().toUpperCase(Locale.ROOT);
      throw ArgumentReader.badArguments(
          option, "`" + QueryErrors.excerpt(name) + "` is not an indexed " + typeName + " field");
    }
    return field;
  }
}
