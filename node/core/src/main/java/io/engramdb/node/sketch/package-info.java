/**
 * What the types of RedisBloom share. Bloom filters are in {@code bloom}, and the others in the
 * subpackages. See {@code docs/internals/sketches.md}.
 */
@NullMarked
package io.engramdb.node.sketch;

import org.jspecify.annotations.NullMarked;
