/**
 * The part of a feature that runs only on a server: peer messages, listeners and the commands that
 * use them. Start with {@link io.engramdb.node.extension.ServerFeature}.
 */
@NullMarked
package io.engramdb.node.extension;

import org.jspecify.annotations.NullMarked;
