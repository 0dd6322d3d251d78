package io.engramdb.node.config;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Configuration listeners that are removed together. A component that ends before its process
 * subscribes here; otherwise the configuration would keep calling it and keep it in memory.
 */
public final class ConfigScope implements AutoCloseable {
  private final Configuration configuration;
  private final List<ConfigListener> listeners = new CopyOnWriteArrayList<>();

  public ConfigScope(Configuration configuration) {
    this.configuration = configuration;
  }

  public Configuration configuration() {
    return configuration;
  }

  /** Calls the listener whenever one of the parameters changes, until the scope is closed. */
  public void listen(ConfigListener listener, String... names) {
    listeners.add(listener);
    configuration.listen(listener, names);
  }

  /** Runs the action now and whenever one of the parameters changes. */
  public void follow(Runnable action, String... names) {
    listen(_ -> action.run(), names);
    action.run();
  }

  public void followNumber(String name, LongConsumer consumer) {
    follow(() -> consumer.accept(configuration.number(name)), name);
  }

  public void followFlag(String name, Consumer<Boolean> consumer) {
    follow(() -> consumer.accept(configuration.flag(name)), name);
  }

  public void followText(String name, Consumer<String> consumer) {
    follow(() -> consumer.accept(configuration.text(name)), name);
  }

  @Override
  public void close() {
    configuration.removeListeners(listeners);
    listeners.clear();
  }
}
