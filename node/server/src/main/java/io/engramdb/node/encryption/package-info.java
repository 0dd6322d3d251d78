/**
 * Encryption at rest: the log's records, the choice of the key, and its rotation. Start with {@link
 * io.engramdb.node.encryption.DataKeys}; the design is in {@code docs/internals/encryption.md}.
 */
@NullMarked
package io.engramdb.node.encryption;

import org.jspecify.annotations.NullMarked;
