/**
 * Works on stored data without a running server: finds backups, replays the log archive to a point
 * in time, prepares seeds, and repairs a log. Start with {@link io.engramdb.node.restore.Restore}.
 */
@NullMarked
package io.engramdb.node.restore;

import org.jspecify.annotations.NullMarked;
