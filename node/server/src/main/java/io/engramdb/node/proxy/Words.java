package io.engramdb.node.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.Numbers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Converts between values, lists of byte strings and frame payloads. */
final class Words {
  private Words() {}

  static byte[] of(String text) {
    return text.getBytes(ISO_8859_1);
  }

  static byte[] of(long number) {
    return Numbers.bytes(number);
  }

  static byte[] of(boolean flag) {
    return of(flag ? 1 : 0);
  }

  static boolean flag(Args words, int index) {
    return words.is(index, "1");
  }

  static List<byte[]> list(Args args, int from) {
    List<byte[]> words = new ArrayList<>();
    for (int i = from; i < args.count(); i++) {
      words.add(args.copy(i));
    }
    return words;
  }

  static Args args(List<byte[]> words) {
    return Args.of(words.toArray(byte[][]::new));
  }

  static byte[] pack(List<byte[]> words) {
    ByteBuffer out =
        ByteBuffer.allocate(words.stream().mapToInt(word -> Integer.BYTES + word.length).sum());
    words.forEach(word -> out.putInt(word.length).put(word));
    return out.array();
  }

  static byte[] packTexts(Stream<String> texts) {
    return pack(texts.map(Words::of).toList());
  }

  static List<String> unpackTexts(byte[] payload) {
    return list(unpack(payload), 0).stream().map(Replies::text).toList();
  }

  /** Unpacks a list whose words are packed lists. */
  static List<Args> unpackLists(byte[] payload) {
    return list(unpack(payload), 0).stream().map(Words::unpack).toList();
  }

  static Args unpack(byte[] payload) {
    Args words = new Args();
    words.reset(payload);
    for (ByteBuffer in = ByteBuffer.wrap(payload); in.hasRemaining(); ) {
      int length = in.getInt();
      Objects.checkFromIndexSize(in.position(), length, payload.length);
      words.add(in.position(), length);
      in.position(in.position() + length);
    }
    return words;
  }
}
