/** Hashing, and a hash table of objects. Knows bytes, nothing else. */
@NullMarked
package io.engramdb.node.engine.dict;

import org.jspecify.annotations.NullMarked;
