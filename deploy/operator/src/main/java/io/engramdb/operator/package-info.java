/** The entry point of the Kubernetes operator. See {@code docs/internals/operator.md}. */
@NullMarked
package io.engramdb.operator;

import org.jspecify.annotations.NullMarked;
