package io.engramdb.node.base;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class IpRangeTest {
  @ParameterizedTest
  @CsvSource({
    "10.0.0.0/8,10.255.255.255,11.0.0.0",
    "192.0.2.130/25,192.0.2.128,192.0.2.127",
    "192.0.2.6,::ffff:192.0.2.6,192.0.2.7",
    "0.0.0.0/0,255.0.0.1,::1",
    "::/0,ffff::1,10.0.0.1",
    "2001:DB8::/33,2001:db8:7fff::1,2001:db8:8000::",
    "::1,0:0:0:0:0:0:0:1,::",
    "::ffff:10.0.0.0/104,10.9.9.9,11.0.0.0"
  })
  void containsExactlyItsPrefix(String range, String inside, String outside) {
    assertTrue(IpRange.parse(range).contains(InetAddress.ofLiteral(inside)));
    assertFalse(IpRange.parse(range).contains(InetAddress.ofLiteral(outside)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "localhost",
        "10.1",
        "010.0.0.1",
        "256.0.0.1",
        "10.0.0.0/33",
        "10.0.0.0/",
        "10.0.0.0/-1",
        "::/129",
        "::ffff:10.0.0.0/8",
        "fe80::1%lo",
        "1:2",
        "10.0.0.1:6379"
      })
  void rejectsEverythingElse(String text) {
    assertThrows(IllegalArgumentException.class, () -> IpRange.parse(text));
  }
}
