/**
 * The registration of features, which add commands, value types and replicated state without the
 * core importing them. Start with {@link io.engramdb.node.feature.Feature}.
 */
@NullMarked
package io.engramdb.node.feature;

import org.jspecify.annotations.NullMarked;
