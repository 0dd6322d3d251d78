package io.engramdb.node.transaction.commands;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;

/** Makes empty values that represent those on other shards in the scratch databases. */
final class Placeholders {
  private Placeholders() {}

  /** {@code type} is a reply of TYPE. */
  static Value of(String type, ModuleTypes modules) {
    return switch (type) {
      case "string" -> StringValue.owning(new byte[0]);
      case "list" -> new ListValue();
      case "set" -> new SetValue();
      case "zset" -> new SortedSetValue();
      case "hash" -> new HashValue();
      case "stream" -> new StreamValue();
      default -> new OfModule(requireNonNull(modules.find(type)));
    };
  }

  private static final class OfModule extends ModuleValue {
    private final ModuleType type;

    OfModule(ModuleType type) {
      this.type = type;
    }

    @Override
    public ModuleType moduleType() {
      return type;
    }

    @Override
    public long sizeBytes() {
      return 0;
    }

    @Override
    public Value copy() {
      return new OfModule(type);
    }

    @Override
    public void save(ModuleOutput out) {
      throw new IllegalStateException("a placeholder must not be stored");
    }
  }
}
