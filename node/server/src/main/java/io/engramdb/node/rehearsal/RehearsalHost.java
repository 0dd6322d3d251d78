package io.engramdb.node.rehearsal;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a rehearsal needs from its process. */
public interface RehearsalHost {
  /** A data node of a scratch shard. */
  interface Member {
    void start() throws ConfigException, IOException;

    /** Closes its ports; established connections stay. */
    void stopListening();

    void close();
  }

  /** Returns the configuration of the replica to rehearse for; null if none may rehearse now. */
  @Nullable Configuration replica();

  /** Creates a member that shares nothing with the real ones but their code. */
  Member newMember(List<String> flags, Consumer<Throwable> onFailure) throws ConfigException;
}
