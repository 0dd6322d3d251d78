/** The hash table under large collections. Knows bytes, nothing else. */
@NullMarked
package io.engramdb.node.engine.dict;

import org.jspecify.annotations.NullMarked;
