package io.engramdb.txlog.patch;

import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/**
 * Fields of Ratis' classes that are not meant for others. Each use says why there is no other way.
 * What is not there means another version of Ratis, see {@link SpeedPatches}.
 */
final class RatisFields {

  /** Where the classes of the log's files are; before a class's name. */
  static final String SEGMENTED = "org.apache.ratis.server.raftlog.segmented.";

  /** Where the classes of a member are; before a class's name. */
  static final String MEMBER = "org.apache.ratis.server.impl.";

  private RatisFields() {}

  static Class<?> type(String name) {
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("another version of Ratis?", e);
    }
  }

  static Field field(String type, String name) {
    try {
      Field field = type(type).getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException("another version of Ratis?", e);
    }
  }

  static @Nullable Object getOrNull(Field field, @Nullable Object of) {
    try {
      return field.get(of);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  static Object get(Field field, @Nullable Object of) {
    Object value = getOrNull(field, of);
    if (value == null) {
      throw new IllegalStateException(field + " is null");
    }
    return value;
  }

  static void set(Field field, Object of, Object value) {
    try {
      field.set(of, value);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
