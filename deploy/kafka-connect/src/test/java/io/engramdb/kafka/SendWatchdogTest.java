package io.engramdb.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.testing.FreePorts;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A real producer without a broker waits in the same place as for a missing partition. */
@NullMarked
class SendWatchdogTest {
  @Test
  void aWaitIsEndedOnlyOnceTheBrokersAnswer() throws InterruptedException {
    int outageChecks = 3 * SendWatchdog.CHECKS;
    AtomicInteger checks = new AtomicInteger();
    AtomicInteger checksAtReport = new AtomicInteger();
    SendWatchdog watchdog =
        new SendWatchdog(
            Duration.ofMillis(1),
            () -> {
              if (checks.incrementAndGet() <= outageChecks) {
                throw new IllegalStateException("no broker");
              }
            },
            () -> checksAtReport.set(checks.get()));
    Map<String, Object> settings =
        Map.of("bootstrap.servers", "127.0.0.1:" + FreePorts.consecutive(1));
    Thread thread = Thread.ofPlatform().daemon().start(watchdog);
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      watchdog.polled();
      ProducerRecord<byte[], byte[]> record = new ProducerRecord<>("t", new byte[0]);
      assertThrows(InterruptException.class, () -> producer.send(record).get());
      watchdog.stop();
      assertFalse(Thread.interrupted());
    }
    thread.join();
    assertEquals(outageChecks + SendWatchdog.CHECKS, checksAtReport.get());
  }
}
