/**
 * All reflection into Ratis. {@link io.engramdb.txlog.patch.RatisVersion} checks the version at
 * start, {@link io.engramdb.txlog.patch.SpeedPatches} installs the optional patches, and {@link
 * io.engramdb.txlog.patch.SegmentMemory} is required because it bounds the log's heap use.
 */
@NullMarked
package io.engramdb.txlog.patch;

import org.jspecify.annotations.NullMarked;
