/**
 * The expressions of APPLY and FILTER. Start with {@link
 * io.engramdb.node.search.expression.Expression}.
 */
@NullMarked
package io.engramdb.node.search.expression;

import org.jspecify.annotations.NullMarked;
