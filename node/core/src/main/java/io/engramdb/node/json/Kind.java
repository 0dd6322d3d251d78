package io.engramdb.node.json;

import io.engramdb.node.command.CommandError;
import java.util.Locale;

/** The values on which a command works. */
enum Kind {
  ANY,
  BOOLEAN,
  NUMBER,
  STRING,
  ARRAY,
  OBJECT;

  boolean includes(Json value) {
    return switch (this) {
      case ANY -> true;
      case BOOLEAN -> value.isBoolean();
      case NUMBER -> value.isNumber();
      case STRING -> value.isString();
      case ARRAY -> value.isArray();
      case OBJECT -> value.isObject();
    };
  }

  CommandError refuse(Json value) {
    return JsonErrors.wrongType(name().toLowerCase(Locale.ROOT), value);
  }
}
