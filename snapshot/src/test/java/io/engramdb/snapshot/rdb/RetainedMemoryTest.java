package io.engramdb.snapshot.rdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes reserve memory for one large element at a time, so none may outlive its key. */
class RetainedMemoryTest {
  private static final int LARGE_BYTES = 5 << 20;
  private static final byte[] SMALL = {'x'};

  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final List<String> retained = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"string", "list", "packed list", "set", "sorted set", "hash", "stream"})
  void noLargeArrayOutlivesItsKey(String type) throws Exception {
    for (boolean compresses : new boolean[] {false, true}) {
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      RdbWriter writer = new RdbWriter(file, RdbVersion.REDIS_8_8, compresses);
      writer.header(writer.version());
      write(type, new byte[LARGE_BYTES], writer);
      writer.end();
      search("writer", writer);

      RdbDigest digest = new RdbDigest();
      RdbReader reader =
          RdbReader.of(
              new ByteArrayInputStream(file.toByteArray()), RdbLimits.DEFAULT, ModulePolicy.FAIL);
      reader.read(digest);
      search("reader", reader);
      search("digest", digest);
    }
    assertEquals(List.of(), retained);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nodeCheckReleasesAcceptedAndRejectedNodes(boolean asList) throws Exception {
    // A listpack of the single number 7 is a valid node of a list, but not of a stream.
    byte[] listpack = {9, 0, 0, 0, 1, 0, 7, 1, (byte) 0xff};
    byte[] buffer = Arrays.copyOf(listpack, LARGE_BYTES);
    NodeCheck check = new NodeCheck();

    boolean accepted =
        asList
            ? check.acceptsListNode(buffer, listpack.length)
            : check.acceptsStreamNode(StreamId.ZERO, buffer, listpack.length);

    assertEquals(asList, accepted);
    search("check", check);
    assertEquals(List.of(), retained);
  }

  private static void write(String type, byte[] large, RdbVisitor to) throws IOException {
    RdbKey key = new RdbKey(0, SMALL, RdbKey.NO_EXPIRY);
    switch (type) {
      case "string" -> {
        to.string(key, large);
        return;
      }
      case "list", "packed list" -> {
        to.beginList(key, type.equals("list") ? 1 : RdbVisitor.UNKNOWN_COUNT);
        to.element(large);
      }
      case "set" -> {
        to.beginSet(key, 1);
        to.member(large);
      }
      case "sorted set" -> {
        to.beginSortedSet(key, 1);
        to.scoredMember(large, 1);
      }
      case "hash" -> {
        to.beginHash(key, 1, false);
        to.field(large, large, RdbKey.NO_EXPIRY);
      }
      case "stream" -> {
        StreamId id = new StreamId(1, 1);
        to.beginStream(key, 1);
        to.streamEntry(1, 1, new byte[][] {large, large});
        to.streamState(new StreamState(1, id, id, StreamId.ZERO, 1));
        to.group(large, id, 1);
        to.consumer(large, 1, 1);
        var producer =
            new StreamProducers.Producer(large, List.of(new StreamProducers.Message(SMALL, id)));
        to.producers(new StreamProducers(1, 1, List.of(producer), 1, 0));
      }
      default -> throw new IllegalArgumentException(type);
    }
    to.endKey();
  }

  /** Notes the paths to large arrays, through collections and the fields of Engram's classes. */
  private void search(String path, Object object) throws IllegalAccessException {
    if (object == null || !seen.add(object)) {
      return;
    }
    switch (object) {
      case byte[] bytes when bytes.length >= LARGE_BYTES -> retained.add(path);
      case Object[] array -> search(path, Arrays.asList(array));
      case Iterable<?> items -> {
        for (Object item : items) {
          search(path + "[]", item);
        }
      }
      default -> searchFields(path, object, object.getClass());
    }
  }

  private void searchFields(String path, Object object, Class<?> type)
      throws IllegalAccessException {
    if (!type.getName().startsWith("io.engramdb.")) {
      return;
    }
    for (Field field : type.getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())) {
        field.setAccessible(true);
        search(path + "." + field.getName(), field.get(object));
      }
    }
    searchFields(path, object, type.getSuperclass());
  }
}
