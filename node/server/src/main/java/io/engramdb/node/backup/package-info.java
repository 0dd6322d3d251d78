/**
 * Backups in a snapshot store: the daily snapshot and the log archive.
 *
 * <p>Builds on the local snapshots of {@code checkpoint}, which does not depend on this package.
 */
@NullMarked
package io.engramdb.node.backup;

import org.jspecify.annotations.NullMarked;
