/** The Kafka Connect source. Start with {@link io.engramdb.kafka.EngramSourceConnector}. */
@NullMarked
package io.engramdb.kafka;

import org.jspecify.annotations.NullMarked;
