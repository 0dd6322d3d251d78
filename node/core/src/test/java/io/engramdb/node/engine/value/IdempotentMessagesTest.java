package io.engramdb.node.engine.value;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class IdempotentMessagesTest {

  private final IdempotentMessages messages = new IdempotentMessages();

  private void remember(String producer, String id, long ms) {
    messages.remember(range(producer), range(id), new StreamId(ms, 0));
  }

  private static ByteRange range(String text) {
    return ByteRange.of(text.getBytes(StandardCharsets.US_ASCII));
  }

  private String producers() {
    StringBuilder names = new StringBuilder();
    messages.visit(
        new IdempotentMessages.Visitor() {
          @Override
          public void producer(byte[] name, int count) {
            names.append(new String(name, StandardCharsets.US_ASCII)).append(count);
          }

          @Override
          public void message(byte[] id, StreamId entry) {}
        });
    return names.toString();
  }

  @Test
  void aProducerWithoutMessagesIsForgotten() {
    messages.configure(1, 10);
    remember("a", "1", 5000);
    remember("b", "1", 1000);
    remember("b", "2", 2000);
    messages.forgetOver(5500);
    messages.validate();
    assertEquals("a1", producers());
    remember("c", "1", 6000);
    messages.forgetOver(6500);
    messages.validate();
    assertEquals("c1", producers());
  }
}
