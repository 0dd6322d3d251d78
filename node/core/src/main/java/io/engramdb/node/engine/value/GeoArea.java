package io.engramdb.node.engine.value;

import org.jspecify.annotations.NullMarked;

/** An area on earth in which a geo command searches. */
@NullMarked
public interface GeoArea {

  /** Metres from the centre to a place; NaN if the place is outside. */
  double distanceM(double longitude, double latitude);

  /** Visits the ranges of scores that can hold places of this area. */
  void forEachRange(GeoShape.ScoreRanges ranges);
}
