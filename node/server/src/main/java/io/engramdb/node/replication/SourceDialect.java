package io.engramdb.node.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.feature.Features;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lets the features translate what a source's modules replicate. It asks the source for its modules
 * only when a translation depends on them. One thread.
 */
@NullMarked
public final class SourceDialect implements StreamPlayer.Translation, Feature.SourceModules {
  private static final int TIMEOUT_MS = 10_000;

  private final List<Feature> features = Features.installed().all();
  private final Supplier<ServerAddress> source;
  private final Consumer<String> warnings;
  private @Nullable Map<String, Object> modules;
  private int database;
  private String lastWarning = "";

  public SourceDialect(Supplier<ServerAddress> source, Consumer<String> warnings) {
    this.source = source;
    this.warnings = warnings;
  }

  @Override
  public List<byte[][]> apply(int targetDatabase, byte[][] words) throws IOException {
    database = targetDatabase;
    for (Feature feature : features) {
      List<byte[][]> translated = feature.translateReplicated(words, this);
      if (!translated.isEmpty()) {
        return translated;
      }
    }
    return List.of();
  }

  @Override
  public int database() {
    return database;
  }

  @Override
  public void warn(String message) {
    if (!message.equals(lastWarning)) {
      lastWarning = message;
      warnings.accept(message);
    }
  }

  @Override
  public boolean contains(String name) throws IOException {
    return modules().containsKey(name);
  }

  @Override
  public long version(String name) throws IOException {
    return field(modules().get(name), "ver") instanceof Long version ? version : 0;
  }

  /** Engram lists its features with an empty path, where a real module has that of its file. */
  @Override
  public boolean isEngram() throws IOException {
    for (Feature feature : features) {
      ModuleInfo own = feature.module();
      if (own != null
          && version(own.name()) == own.version()
          && text(field(modules().get(own.name()), "path")).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private Map<String, Object> modules() throws IOException {
    if (modules == null) {
      modules = askModules();
    }
    return modules;
  }

  /** Unlike MODULE LIST, HELLO needs no permission. */
  private Map<String, Object> askModules() throws IOException {
    Map<String, Object> byName = new HashMap<>();
    try (RespClient client = RespClient.connect(source.get(), TIMEOUT_MS)) {
      if (field(hello(client), "modules") instanceof List<?> list) {
        list.forEach(module -> byName.put(text(field(module, "name")), module));
      }
    }
    return byName;
  }

  private static @Nullable Object hello(RespClient client) throws IOException {
    try {
      return client.ask("HELLO", "2");
    } catch (RespClient.ErrorReply e) {
      // Redis 5 has no HELLO.
      if (String.valueOf(e.getMessage()).contains("unknown command")) {
        return null;
      }
      throw e;
    }
  }

  private static @Nullable Object field(@Nullable Object pairs, String name) {
    if (pairs instanceof List<?> list) {
      for (int i = 0; i + 1 < list.size(); i += 2) {
        if (text(list.get(i)).equals(name)) {
          return list.get(i + 1);
        }
      }
    }
    return null;
  }

  private static String text(@Nullable Object reply) {
    return reply instanceof byte[] bytes ? new String(bytes, ISO_8859_1) : String.valueOf(reply);
  }
}
