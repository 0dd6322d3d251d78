package io.engramdb.node.changes;

import io.engramdb.node.feed.CommittedLog;
import java.util.UUID;

/**
 * A shard's committed log for one request.
 *
 * @param endIndex no write that was acknowledged before the request lies after it
 */
record LogView(CommittedLog log, UUID incarnation, long endIndex) {}
