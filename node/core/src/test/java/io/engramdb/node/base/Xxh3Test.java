package io.engramdb.node.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Xxh3Test {

  /** What DIGEST of Redis 8.8 says, at both ends of each length class. */
  @ParameterizedTest
  @CsvSource({
    "0, 2d06800538d394c2",
    "1, 929e358d27ae3ee2",
    "2, 5f54949a22a6fa65",
    "3, 3d1d5d94bc951786",
    "4, c719637fcebcdf87",
    "7, 90e85b20536da902",
    "8, d2977d16538cc7fd",
    "9, e5211b0f7b0a0d74",
    "16, ed2cc23b0d97a865",
    "17, 402333614ac7c0bd",
    "32, 3a7525e8975e193a",
    "33, 156c2efd77b5ff7b",
    "64, bded77ce5da23ac8",
    "65, f6f3b09b1ed2c499",
    "96, 09ba7c37c80f8454",
    "97, 71fa4b4f046a9d01",
    "128, 0effe4ba0abc978f",
    "129, 1aecb84e33d808e0",
    "143, f9340c136142937b",
    "144, 18298656699f19e2",
    "240, 418411c0ff0b5a0d",
    "241, ed047bdb320c73df",
    "1024, e431059c70cd0cf2",
    "1025, 843e4a213996146e",
    "1088, b046135aee258a12",
    "1089, ef3c558729118907",
    "2048, 482c2fe2b3255669",
    "2049, c60520123ec4d749",
    "10000, a330402b5d27d046",
  })
  void hashesOfEveryLengthClassAreThoseOfRedis(int length, String digest) {
    // What lies behind the string means nothing.
    byte[] bytes = new byte[length + 3];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (i * i * 7 + i * 31 + 5);
    }
    assertEquals(digest, HexFormat.of().toHexDigits(Xxh3.hash64(bytes, length)));
  }

  /** What xxHash 0.8.3 says; each length is the first or last of its way to hash, or between. */
  @ParameterizedTest
  @CsvSource({
    "0, 99aa06d3014798d86001c324468d497f",
    "1, 51025a4491835505e12ef9d2eb86ceeb",
    "3, ce31763cbf8245a5a9088dda485b481c",
    "4, dd40da4fb215e2141c39dbb553a705e0",
    "8, f69a63d1bfe6b421ed2e15d607e65102",
    "9, e6437f593809a3c57d29026a8dab645b",
    "16, e8920f24c46d190e93e2125b8d5e83bd",
    "17, 87a3d4506bedd5649f166f98e8c7d6d8",
    "32, 948b89cc364a6c14a9e5525d1313ef69",
    "33, 52690df719c32c554b450d35e4e4ce40",
    "96, c975a517453689134b4d2855354723da",
    "128, 6366d7603fd45b4ae5ba6e4129933089",
    "129, 29ff8922f1223360efe75d0059e9e2d3",
    "160, f981459584c2e4459a5e902dbab22008",
    "192, 7fb20657f5770583d7e1ebc701b6879f",
    "240, 162f94b689da4e16fd17fecfdb5c1b45",
    "241, 83e91254d35bcf72bd7d29b6ba966d6a",
    "1024, 8bbb9f7af37f2f52dc5acf0b043c445b",
    "1025, f66a602aa3eda73bc856c953bbdbc807",
    "2048, c476f3dcec088ea1848d24cc268f7498",
    "5000, cad9d92cd2479a93308f149a673a1625"
  })
  void hashesOf128BitsAreThoseOfXxHash(int length, String expected) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) (i * 7 + length);
    }
    Xxh3.Hash128 hash = Xxh3.hash128(bytes, length);
    assertEquals(expected, String.format("%016x%016x", hash.high(), hash.low()));
  }
}
