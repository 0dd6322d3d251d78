/**
 * Bloom filters: the {@code BF.*} commands and the value types of RedisBloom and valkey-bloom. See
 * {@code node/BLOOM.md}.
 */
@NullMarked
package io.engramdb.node.bloom;

import org.jspecify.annotations.NullMarked;
