package io.engramdb.operator.inventory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.operator.SampleClusters;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeSizeTest {
  @ParameterizedTest
  @ValueSource(ints = {1024, 2048, 4096, 65_536})
  void operatorAndLauncherChooseTheSameHeap(int limitMb) throws IOException {
    String call = ". ../launcher/heap.sh; heap_for_limit_mb " + limitMb + " node";
    byte[] printed = new ProcessBuilder("bash", "-c", call).start().getInputStream().readAllBytes();

    NodeSize size =
        NodeSize.of(
            SampleClusters.desired("size: {memory: " + limitMb + "Mi}").spec(),
            new Defaults("", true, true, true, false, false, true, 0, false));

    assertEquals(new String(printed, StandardCharsets.US_ASCII), (size.heapBytes() >> 20) + "\n");
  }
}
