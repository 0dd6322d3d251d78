/** Ports, tiers and fixtures for the tests of all modules, and the JVM side of their runner. */
@NullMarked
package io.engramdb.testing;

import org.jspecify.annotations.NullMarked;
