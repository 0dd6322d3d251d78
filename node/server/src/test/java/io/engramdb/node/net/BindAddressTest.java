package io.engramdb.node.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class BindAddressTest {
  @ParameterizedTest
  @CsvSource({
    "* -::*,               0.0.0.0 -::",
    "0.0.0.0 ::,           0.0.0.0 -::",
    "::1 0.0.0.0,          0.0.0.0 -::1",
    "127.0.0.1 ::1,        127.0.0.1 ::1",
    "-127.0.0.1 127.0.0.1, 127.0.0.1"
  })
  void aWildcardComesFirstAndCoversTheOtherFamily(String directive, String expected) {
    assertEquals(
        expected,
        BindAddress.of(List.of(directive.split(" ", -1))).stream()
            .map(each -> (each.optional() ? "-" : "") + each.host())
            .collect(Collectors.joining(" ")));
  }
}
