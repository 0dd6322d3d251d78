package io.engramdb.snapshot.rdb;

/** First byte of a key's record: its type and how the value is stored. */
final class RdbValueType {
  static final int STRING = 0;
  static final int LIST = 1;
  static final int SET = 2;
  static final int ZSET_TEXT = 3;
  static final int HASH = 4;
  static final int ZSET = 5;
  static final int MODULE_PRE_RELEASE = 6;
  static final int MODULE = 7;
  static final int HASH_ZIPMAP = 9;
  static final int LIST_ZIPLIST = 10;
  static final int SET_INTSET = 11;
  static final int ZSET_ZIPLIST = 12;
  static final int HASH_ZIPLIST = 13;
  static final int LIST_QUICKLIST = 14;
  static final int STREAM_1 = 15;
  static final int HASH_LISTPACK = 16;
  static final int ZSET_LISTPACK = 17;
  static final int LIST_QUICKLIST_2 = 18;
  static final int STREAM_2 = 19;
  static final int SET_LISTPACK = 20;
  static final int STREAM_3 = 21;

  /** Redis: hash with field expiry of release candidates; Valkey: HASH_2, laid out otherwise. */
  static final int HASH_EXPIRY_PRE_RELEASE_OR_VALKEY = 22;

  static final int HASH_LISTPACK_EXPIRY_PRE_RELEASE = 23;
  static final int HASH_EXPIRY = 24;
  static final int HASH_LISTPACK_EXPIRY = 25;

  /** As {@link #STREAM_3}, with what producers have sent lately. */
  static final int STREAM_4 = 26;

  /** As {@link #STREAM_4}, with pending entries that no consumer has. */
  static final int STREAM_5 = 27;

  static final int ARRAY = 28;

  static final int HASH_TEMPLATE_LISTPACK = 29;
  static final int HASH_TEMPLATE_LISTPACK_REFERENCE = 30;
  static final int HASH_TEMPLATE_ARRAY = 31;
  static final int HASH_TEMPLATE_ARRAY_REFERENCE = 32;

  /** Only special builds of Redis write it. */
  private static final int GCRA = 33;

  private RdbValueType() {}

  /** Refuses what is no value, or a newer one. */
  static void requireKnown(int type, RdbVersion version, long offset) throws RdbException {
    if (type == GCRA && version.hasHashTemplates()) {
      throw new RdbException(
          RdbFault.UNSUPPORTED_VALUE, offset, "a GCRA rate limiter (type 33) can't be read");
    }
    if (type > (version.hasHashTemplates() ? HASH_TEMPLATE_ARRAY_REFERENCE : ARRAY)) {
      throw new RdbException(RdbFault.UNKNOWN_TYPE, offset, unknown(type));
    }
  }

  static boolean hasTemplate(int type) {
    return type >= HASH_TEMPLATE_LISTPACK && type <= HASH_TEMPLATE_ARRAY_REFERENCE;
  }

  static boolean isStream(int type) {
    return switch (type) {
      case STREAM_1, STREAM_2, STREAM_3, STREAM_4, STREAM_5 -> true;
      default -> false;
    };
  }

  /** Why a type is not read. */
  static String unknown(int type) {
    return "value type " + type + " is unknown";
  }
}
