package io.engramdb.snapshot.rdb;

import static io.engramdb.snapshot.rdb.RdbBytes.listpack;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Version 15. No installed server writes it, so the files are built here. */
@NullMarked
class HashTemplatesTest {
  private static RdbBytes withTemplate() {
    return RdbBytes.file(15).raw(242).length(700).length(2).string("age").string("name");
  }

  /** The same hash in each of the four forms. */
  private static List<RdbBytes> forms() {
    return List.of(
        withTemplate().key(29).length(0).string(listpack("age", "name")).string(values(3)),
        withTemplate().key(30).string(values(700)),
        withTemplate()
            .key(31)
            .length(1)
            .length(2)
            .string("age")
            .string("name")
            .raw(0xc0, 42)
            .string("Ada"),
        withTemplate().key(32).length(700).raw(0xc0, 42).string("Ada"));
  }

  private static byte[] values(long id) {
    return listpack(id, 42L, "Ada");
  }

  private static String read(byte[] file, RdbLimits limits) throws IOException {
    EventLog log = new EventLog();
    RdbReader.of(file, limits, ModulePolicy.FAIL).read(log);
    return log.toString();
  }

  private static RdbException assertRefused(String reason, RdbBytes file) {
    RdbException e = assertThrows(RdbException.class, () -> read(file.end(), RdbLimits.DEFAULT));
    assertTrue(e.reason().contains(reason), e::getMessage);
    return e;
  }

  @Test
  void everyFormIsAnOrdinaryHash() throws IOException {
    RdbBytes plain = RdbBytes.file(14).key(16).string(listpack("age", 42L, "name", "Ada"));
    String expected = read(plain.end(), RdbLimits.DEFAULT);
    for (RdbBytes form : forms()) {
      byte[] file = form.end();
      assertEquals(expected, read(file, RdbLimits.DEFAULT));
      assertEquals(expected, read(file, RdbLimits.TRUSTED));
    }
  }

  @Test
  void valuesMustMatchADefinedTemplate() {
    assertRefused("template 5 is not defined", withTemplate().key(30).string(values(5)));
    assertRefused("template 5 is not defined", withTemplate().key(32).length(5));
    assertRefused("fewer values", withTemplate().key(30).string(listpack(700L, 1L)));
    assertRefused("more values", withTemplate().key(30).string(listpack(700L, 1L, 2L, 3L)));
    assertRefused("lack the id", withTemplate().key(30).string(listpack("x", 1L, 2L)));
    assertRefused("lack the id", withTemplate().key(30).string(listpack()));
    assertRefused("format 2", withTemplate().key(31).length(2));
    assertRefused("no fields", withTemplate().raw(242).length(1).length(0));
    assertRefused("700 is there twice", withTemplate().raw(242).length(700).length(1).string("a"));
    assertRefused(
        "field \"a\" is there twice",
        withTemplate().key(29).length(0).string(listpack("a", "a")).string(values(0)));
  }

  @Test
  void templatesShareTheLimitOfOneString() {
    byte[] file = withTemplate().raw(242).length(1).length(1).string("third").end();
    RdbLimits limits = RdbLimits.DEFAULT.withStringSizeBytes(100);
    assertEquals(
        RdbFault.LIMIT, assertThrows(RdbException.class, () -> read(file, limits)).fault());
  }

  @Test
  void whatIsNewerIsUnsupportedAndNotDamaged() {
    assertEquals("unsupported", assertRefused("Redis 16", RdbBytes.file(16)).verdict());
    assertEquals("unsupported", assertRefused("GCRA", RdbBytes.file(15).key(33)).verdict());
    assertEquals("damaged", assertRefused("type 242", RdbBytes.file(14).raw(242)).verdict());
    assertEquals("damaged", assertRefused("type 30", RdbBytes.file(14).key(30)).verdict());
  }

  @Test
  void changedBytesGiveAFaultOrAHash() throws IOException {
    Random random = new Random(Seeds.or(1));
    int refused = 0;
    for (int round = 0; round < 4000; round++) {
      byte[] file = forms().get(round % 4).endUnsummed();
      file[random.nextInt(9, file.length - 9)] = (byte) random.nextInt(256);
      try {
        read(file, RdbLimits.DEFAULT);
      } catch (RdbException expected) {
        refused++;
      }
    }
    assertTrue(refused > 1000 && refused < 4000, refused + " were refused");
  }
}
