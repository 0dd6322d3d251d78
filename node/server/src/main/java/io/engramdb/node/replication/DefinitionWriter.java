package io.engramdb.node.replication;

import io.engramdb.node.feature.AuxReader;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Sends what modules have defined in a source's snapshot as commands. One thread. */
@NullMarked
final class DefinitionWriter implements AuxReader.Sink {
  private final CommandTarget target;
  private final DatabaseMap databases;
  private final long offset;
  private final Consumer<String> warnings;
  private long count;

  DefinitionWriter(
      CommandTarget target, DatabaseMap databases, long offset, Consumer<String> warnings) {
    this.target = target;
    this.databases = databases;
    this.offset = offset;
    this.warnings = warnings;
  }

  @Override
  public void define(AuxReader.Definition definition) throws IOException {
    if (!databases.isWanted(definition.database())) {
      return;
    }
    if (definition.database() != 0 && !(databases.cluster() && databases.isSelective())) {
      warn(definition.wrongDatabase());
      return;
    }
    for (byte[][] command : definition.commands()) {
      target.send(0, offset, command);
    }
    count++;
  }

  @Override
  public void warn(String message) {
    warnings.accept(message);
  }

  long count() {
    return count;
  }
}
