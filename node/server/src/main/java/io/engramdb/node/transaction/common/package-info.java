/**
 * What the parts of a transaction share: their node, messages, log records and scratch databases.
 */
@NullMarked
package io.engramdb.node.transaction.common;

import org.jspecify.annotations.NullMarked;
