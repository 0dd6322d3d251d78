/**
 * Tells an operator what is wrong with a cluster: the verdict, which words the findings of {@code
 * engram doctor} for callers of the API, and the nodes' logs. It has no rules of its own.
 */
@NullMarked
package io.engramdb.control.diagnosis;

import org.jspecify.annotations.NullMarked;
