/**
 * Finds the keys and slots that take the most CPU time, network traffic or memory: {@code HOTKEYS},
 * {@code KEYSTATS} and {@code CLUSTER SLOT-STATS}. Traffic is metered only while somebody wants it
 * ({@link io.engramdb.node.hotkeys.TrafficMeter}), and sizes are measured on request ({@link
 * io.engramdb.node.hotkeys.SizeScanner}). Nothing is logged or stored. Shard thread only.
 */
@NullMarked
package io.engramdb.node.hotkeys;

import org.jspecify.annotations.NullMarked;
