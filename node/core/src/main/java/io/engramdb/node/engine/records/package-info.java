/**
 * Where the keys of a database lie in memory, and how they are found. Knows bytes, and that there
 * are values that are objects, nothing else.
 */
@NullMarked
package io.engramdb.node.engine.records;

import org.jspecify.annotations.NullMarked;
