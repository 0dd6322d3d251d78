/**
 * Tells an operator what is wrong with a cluster: the verdict, which words the findings of {@code
 * engram doctor} for callers of the API, and the nodes' logs. It adds only what the control plane
 * remembers, such as restarts.
 */
@NullMarked
package io.engramdb.control.diagnosis;

import org.jspecify.annotations.NullMarked;
