/** RDB files that real Redis and Valkey servers write for a test, and their expected content. */
@NullMarked
package io.engramdb.testing.rdb;

import org.jspecify.annotations.NullMarked;
