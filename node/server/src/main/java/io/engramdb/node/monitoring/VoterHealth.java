package io.engramdb.node.monitoring;

import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.HttpEndpoint;
import io.engramdb.node.net.HttpEndpoint.Page;
import io.engramdb.txlog.voter.LogVoterServer;
import io.engramdb.txlog.voter.VoterState;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The health pages of a log voter, on {@code metrics-port}. */
@NullMarked
public final class VoterHealth implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(VoterHealth.class);

  private final Configuration configuration;
  private final LogVoterServer voter;
  private volatile @Nullable HttpEndpoint endpoint;

  public VoterHealth(Configuration configuration, LogVoterServer voter) {
    this.configuration = configuration;
    this.voter = voter;
  }

  public void start() {
    int port = (int) configuration.number("metrics-port");
    if (port == 0) {
      return;
    }
    try {
      endpoint =
          new HttpEndpoint(
              configuration.text("metrics-bind"),
              port,
              Map.of("/health/live", () -> Page.text(200, "alive"), "/health/ready", this::ready));
    } catch (IOException e) {
      // The voter may share its configuration file with a data node, and its vote matters more.
      LOG.warn("The health pages are unavailable: {}", e.getMessage());
    }
  }

  private Page ready() {
    VoterState state = voter.state();
    return Page.text(state.isReady() ? 200 : 503, state.label());
  }

  @Override
  public void close() {
    HttpEndpoint open = endpoint;
    if (open != null) {
      open.close();
    }
  }
}
