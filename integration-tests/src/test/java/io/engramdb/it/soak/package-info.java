/** The soak test: real nodes under checked load, with faults of network, clock, disk and power. */
@NullMarked
package io.engramdb.it.soak;

import org.jspecify.annotations.NullMarked;
