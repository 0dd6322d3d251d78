package io.engramdb.control.console;

import static io.engramdb.control.console.SeriesPlot.MAX_SAMPLES;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class SeriesPlotTest {
  @Test
  void limitsTheRangeOnlyOfALargeSeries() {
    assertEquals(0, SeriesPlot.longestRange(0, 0));
    assertEquals(Long.MAX_VALUE, SeriesPlot.longestRange(Long.MAX_VALUE, MAX_SAMPLES));
    assertEquals(1000 * MAX_SAMPLES, SeriesPlot.longestRange(5000 * MAX_SAMPLES, 5 * MAX_SAMPLES));
    assertEquals(MAX_SAMPLES, SeriesPlot.longestRange(5 * MAX_SAMPLES - 1, 5 * MAX_SAMPLES));
  }
}
