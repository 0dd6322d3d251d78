package io.engramdb.node.server;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.rehearsal.RehearsalHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Creates real scratch members for a replica that exists only as a configuration. */
@NullMarked
public final class ScratchHost implements RehearsalHost {
  private final NodeRehearsal members = new NodeRehearsal(new NodeRuntime(1));
  private final Configuration replica;
  private final List<Integer> ports = new ArrayList<>();
  private boolean leads;

  public ScratchHost(String... flags) throws ConfigException {
    replica = ServerArguments.load(List.of(flags), Map.of());
  }

  public void lead() {
    leads = true;
  }

  /** The client and log ports of all members so far. */
  public List<Integer> ports() {
    return ports;
  }

  @Override
  public @Nullable Configuration replica() {
    return leads ? null : replica;
  }

  @Override
  public Member newMember(List<String> flags, Consumer<Throwable> onFailure)
      throws ConfigException {
    Configuration configuration = ServerArguments.load(flags, Map.of());
    ports.add((int) configuration.number("port"));
    configuration.members().stream()
        .filter(member -> member.name().equals(configuration.text("node-name")))
        .forEach(self -> ports.add(self.log().port()));
    return members.newMember(flags, onFailure);
  }
}
