package io.engramdb.it.soak;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** A safeguard to remove from the nodes, to show that the soak test detects its absence. */
enum Mutation {
  /** The flush mark goes too: it would make the nodes detect the loss and stop voting. */
  NO_FSYNC(
      "io/engramdb/txlog/patch/SegmentChannel.force,io/engramdb/txlog/ratis/StorageGuard.written"),
  NO_LEASE_CHECK("io/engramdb/node/shard/Lease.isValid"),
  /** A region runs late operations in the order of their arrival. */
  NO_CONFLICT_CHECK("io/engramdb/node/region/journal/RemoteOperations.commutes");

  private final String methods;

  Mutation(String methods) {
    this.methods = methods;
  }

  /** Writes the agent's jar, and returns the JVM option for a node that runs in a subdirectory. */
  String install(Path directory) throws IOException {
    String agent = MutationAgent.class.getName();
    String entry = agent.replace('.', '/') + ".class";
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", agent);
    try (var jar =
            new JarOutputStream(Files.newOutputStream(directory.resolve("agent.jar")), manifest);
        InputStream code = MutationAgent.class.getResourceAsStream("/" + entry)) {
      jar.putNextEntry(new JarEntry(entry));
      code.transferTo(jar);
    }
    return "-javaagent:../agent.jar=" + methods;
  }
}
