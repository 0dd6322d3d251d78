package io.engramdb.distribution;

import io.engramdb.node.base.Installation;
import java.io.IOException;
import java.nio.file.Path;

/** What is being packaged: a built checkout, its version, and the CPU of this machine. */
record Release(Path checkout, String version, Architecture architecture) {

  /** Describes the build that runs this process. */
  static Release current(Path checkout) throws IOException {
    String nodeJar = Installation.nodeJar().getFileName().toString();
    return new Release(
        checkout, nodeJar.replaceFirst("node-(.+)\\.jar", "$1"), Architecture.current());
  }

  String name() {
    return "engram-" + version;
  }

  /** The jar of a Maven module, given by its path in the checkout. */
  Path jar(String module) {
    return checkout.resolve(
        module, "target", Path.of(module).getFileName() + "-" + version + ".jar");
  }
}
