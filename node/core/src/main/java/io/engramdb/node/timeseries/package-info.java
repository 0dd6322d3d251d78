/**
 * Time series: the {@code TS.*} commands and the value type of RedisTimeSeries. Start with {@link
 * io.engramdb.node.timeseries.Series}, and see {@code docs/internals/time-series.md}.
 */
@NullMarked
package io.engramdb.node.timeseries;

import org.jspecify.annotations.NullMarked;
