/** Stores a policy for each cluster, and runs the shared autoscaler with it. */
@NullMarked
package io.engramdb.control.autoscaling;

import org.jspecify.annotations.NullMarked;
