/**
 * Samples the nodes of every running cluster and keeps seven days of metrics in {@code history.db}.
 * No other package depends on that file.
 */
@NullMarked
package io.engramdb.control.history;

import org.jspecify.annotations.NullMarked;
