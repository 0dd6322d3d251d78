/**
 * Bloom filters: the {@code BF.*} commands and the value types of RedisBloom and valkey-bloom. See
 * {@code docs/internals/bloom-filters.md}.
 */
@NullMarked
package io.engramdb.node.bloom;

import org.jspecify.annotations.NullMarked;
