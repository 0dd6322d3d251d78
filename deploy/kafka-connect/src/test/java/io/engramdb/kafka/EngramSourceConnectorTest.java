package io.engramdb.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.common.config.ConfigValue;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class EngramSourceConnectorTest {
  private static Map<String, String> settings(String name, String value) {
    Map<String, String> settings =
        new HashMap<>(Map.of("addresses", "127.0.0.1:1,[::1]:1", "topic", "t"));
    settings.put(name, value);
    return settings;
  }

  private static List<String> refused(Map<String, String> settings) {
    return new EngramSourceConnector()
        .validate(settings).configValues().stream()
            .filter(value -> !value.errorMessages().isEmpty())
            .map(ConfigValue::name)
            .sorted()
            .toList();
  }

  @Test
  void validationNamesTheWrongSetting() {
    for (String wrong :
        List.of(
            "addresses=",
            "addresses=127.0.0.1",
            "addresses=127.0.0.1:70000",
            "topic=a b",
            "start=yesterday",
            "start=2026-11-22T03:00:00",
            "slot.ranges=0",
            "values=maybe",
            "copy=maybe",
            "values.max.bytes=-1",
            "record.max.bytes=100",
            "tls.ca.file=ca.pem",
            "heartbeat.topic=t")) {
      String[] parts = wrong.split("=", -1);
      assertEquals(List.of(parts[0]), refused(settings(parts[0], parts[1])), wrong);
    }
    assertEquals(List.of("addresses", "topic"), refused(Map.of()));
    Map<String, String> missingFile = settings("tls.ca.file", "missing.pem");
    missingFile.put("tls", "true");
    assertEquals(List.of("tls.ca.file"), refused(missingFile));
  }

  @Test
  void aCaFileMayHaveAByteOrderMark(@TempDir Path directory) throws Exception {
    TrustManagerFactory jdk = TrustManagerFactory.getInstance("PKIX");
    jdk.init((KeyStore) null);
    byte[] any =
        ((X509TrustManager) jdk.getTrustManagers()[0]).getAcceptedIssuers()[0].getEncoded();
    String pem =
        "\uFEFF-----BEGIN CERTIFICATE-----\r\n%s\r\n-----END CERTIFICATE-----\r\n"
            .formatted(Base64.getMimeEncoder().encodeToString(any));
    Map<String, String> settings = settings("tls", "true");
    settings.put("tls.ca.file", Files.writeString(directory.resolve("ca.pem"), pem).toString());
    assertTrue(ClientSettings.of(new SourceConfig(settings)).isSsl());
  }

  @Test
  void validationRefusesToCreateTooFewPartitions() {
    Map<String, String> settings = settings("topic.partitions", "3");
    settings.put("topic.creation.default.partitions", "2");
    assertEquals(List.of("topic.partitions"), refused(settings));
    settings.put("topic.creation.groups", "changes");
    assertEquals(Map.of(), new SourceConfig(settings).creationConflicts());
  }

  @Test
  void theRecordLimitFollowsTheProducer() {
    assertEquals(1 << 20, new SourceConfig(settings("values", "true")).maxRecordBytes());
    Map<String, String> raised = settings("producer.override.max.request.size", "8000000");
    assertEquals(8_000_000, new SourceConfig(raised).maxRecordBytes());
    raised.put("record.max.bytes", "2000000");
    assertEquals(2_000_000, new SourceConfig(raised).maxRecordBytes());
  }

  @Test
  void anyNumberOfTasksSharesTheSameRanges() {
    EngramSourceConnector connector = new EngramSourceConnector();
    connector.start(settings("slot.ranges", "4"));
    for (int tasks = 1; tasks <= 6; tasks++) {
      List<String> slots =
          connector.taskConfigs(tasks).stream().map(task -> task.get("task.slots")).toList();
      assertEquals(Math.min(tasks, 4), slots.size());
      assertEquals("0-4095,4096-8191,8192-12287,12288-16383", String.join(",", slots));
    }
  }
}
