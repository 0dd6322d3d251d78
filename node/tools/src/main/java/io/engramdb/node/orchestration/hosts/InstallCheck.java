package io.engramdb.node.orchestration.hosts;

import static io.engramdb.node.orchestration.setup.SettingRules.require;

import io.engramdb.node.base.TextLines;
import io.engramdb.node.config.BundleFiles;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.encryption.KeyCheck;
import io.engramdb.node.orchestration.local.HeapSize;
import io.engramdb.node.orchestration.setup.CertificateAuthority;
import io.engramdb.node.orchestration.setup.DataKeyRules;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Refuses a bundle that does not suit this machine, before the installer changes anything. */
final class InstallCheck {
  private InstallCheck() {}

  static void run(BundleFiles bundle, BundleFiles installed, Path data)
      throws ConfigException, IOException {
    List<Configuration> members = bundle.load(data);
    for (Path file : List.of(bundle.certificate(), bundle.authority())) {
      require(
          CertificateAuthority.expiry(Files.readString(file)).isAfter(Instant.now()),
          file + " has expired; run engram bundle again");
    }
    require(Files.size(bundle.key()) > 0, bundle.key() + " is empty; copy the bundle again");
    for (String address : members.getFirst().words("bind")) {
      require(
          isLocal(address),
          "this bundle is for " + address + ", which is not an address of this machine");
    }
    long heap = HeapSize.bytes(heap(bundle));
    long memory = HeapSize.machineBytes();
    require(
        memory == 0 || heap < memory,
        String.format(
            Locale.ROOT,
            "the bundle needs a heap of %d MB, but this machine has %d MB; lower engram bundle"
                + " --heap",
            heap >> 20,
            memory >> 20));
    require(Files.notExists(data.resolve("log")), data + " holds a member that was set up by hand");
    for (Configuration member : members) {
      String key = member.text(DataKeyRules.DIRECTIVE);
      KeyCheck.require(
          Path.of(member.text("dir")),
          key.isEmpty() ? KeyRing.EMPTY : DataKeyRules.read(Path.of(key)));
    }
    if (Files.exists(installed.hostFile())) {
      for (Configuration old : installed.load(data)) {
        require(
            Files.notExists(Path.of(old.text("dir"), "log"))
                || members.stream().anyMatch(member -> isSameSeat(old, member)),
            "%s holds %s of cluster %s, which is not in this bundle"
                .formatted(old.text("dir"), old.text("node-name"), old.text("cluster-id")));
      }
    }
  }

  /** Returns the heap of the bundle's process. */
  static String heap(BundleFiles bundle) throws IOException {
    String text = String.join("", TextLines.read(bundle.environment())).strip();
    require(
        text.matches(BundleConfig.HEAP_VARIABLE + "[1-9][0-9]{0,8}[mg]"),
        bundle.environment() + " must be one line such as ENGRAM_HEAP=1024m");
    return text.substring(BundleConfig.HEAP_VARIABLE.length());
  }

  private static boolean isSameSeat(Configuration one, Configuration other) {
    return Stream.of("shard-id", "node-name")
        .allMatch(name -> one.text(name).equals(other.text(name)));
  }

  private static boolean isLocal(String bind) throws IOException {
    try {
      InetAddress address = InetAddress.ofLiteral(bind);
      return address.isAnyLocalAddress()
          || address.isLoopbackAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (IllegalArgumentException nameOrWildcard) {
      return true;
    }
  }
}
