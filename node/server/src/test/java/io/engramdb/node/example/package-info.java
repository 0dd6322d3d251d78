/**
 * A small feature that uses every extension point; {@code docs/internals/architecture.md} follows
 * it. Start with {@link io.engramdb.node.example.TallyFeature}. {@link
 * io.engramdb.node.example.ScrollFeature} adds a type whose values may be huge.
 *
 * <p>Only tests that ask for it have it. To install it, add these classes and the contents of the
 * test resource folder {@code example} to the class path.
 */
@NullMarked
package io.engramdb.node.example;

import org.jspecify.annotations.NullMarked;
