package io.engramdb.node.tidy;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.NameAndTypeEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Who may import whom, read from the compiled classes. Before you change {@code layers.txt}, change
 * {@code docs/internals/node.md}: an edge that is not wanted there is not wanted here.
 *
 * <p>Limit: constants that the compiler inlines leave no trace.
 */
class LayeringTest {

  private static final String ROOT = "io.engramdb.";

  /** What every package may use. */
  private static final List<String> EVERYBODY =
      List.of(
          "java.",
          "javax.",
          "com.sun.management.",
          "jdk.net.",
          "org.slf4j.",
          "org.jspecify.",
          ROOT + "node.base",
          ROOT + "snapshot.time",
          ROOT + "snapshot.objects.sealed");

  private static final List<String> FEATURE_MODULES =
      List.of("node/search", "node/changes", "node/regions");

  private final Map<String, List<String>> allowed = readTable();

  private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([^;<]+);");

  private static Map<String, List<String>> readTable() {
    Path file = SourceTree.root().resolve("node/tools/src/test/resources/layers.txt");
    return assertDoesNotThrow(() -> Files.readString(file))
        .replace("\n  ", " ")
        .lines()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .map(line -> List.of(line.split(":? +|:$")))
        .collect(Collectors.toMap(List::getFirst, row -> row.subList(1, row.size())));
  }

  @Test
  void packagesImportOnlyWhatTheTableAllows() throws IOException {
    Set<String> violations = new TreeSet<>();
    int classes = 0;
    for (String module : SourceTree.NODE_MODULES) {
      Path compiled = SourceTree.root().resolve(module).resolve("target/classes");
      try (Stream<Path> files = Files.walk(compiled)) {
        for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
          classes++;
          check(module, file, violations);
        }
      }
    }
    assertTrue(classes > 50, "only " + classes + " classes were found");
    assertEquals(Set.of(), violations);
  }

  /** Keeps the construction of a node free of cycles. */
  @Test
  void assembliesUseOnlyEarlierOnesAndComponentsUseNone() throws IOException {
    List<String> order =
        List.of(
            "ShardContext",
            "StorageAssembly",
            "PeerAssembly",
            "OidcAssembly",
            "AccessAssembly",
            "ClientAssembly",
            "BackupAssembly",
            "EncryptionAssembly",
            "ReplicationAssembly",
            "SlotAssembly",
            "CatalogAssembly",
            "FeatureAssembly",
            "TransactionAssembly",
            "CommandAssembly",
            "AdminAssembly",
            "EndpointAssembly",
            "SpreadingAssembly",
            "MonitoringAssembly",
            "ConfigBindings",
            "ShardRuntime",
            "NodeRuntime",
            "MemberShutdown",
            "DataMember",
            "NodeRehearsal",
            "VoterMember",
            "HostedMember",
            "MemberHost",
            "ConfigurationCheck",
            "NodeMain",
            "HostMain");
    String server = "io/engramdb/node/server/";
    Path compiled = SourceTree.root().resolve("node/server/target/classes").resolve(server);
    order.forEach(name -> assertTrue(Files.exists(compiled.resolve(name + ".class")), name));
    Set<String> violations = new TreeSet<>();
    try (Stream<Path> files = Files.list(compiled)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        String self = file.getFileName().toString().replaceFirst("[$.].*", "");
        Set<String> used = referencedTypes(ClassFile.of().parse(file));
        for (String later : order.subList(order.indexOf(self) + 1, order.size())) {
          if (used.contains(server + later)) {
            violations.add(self + " must not use " + later);
          }
        }
      }
    }
    assertEquals(Set.of(), violations);
  }

  private void check(String module, Path file, Set<String> violations) throws IOException {
    ClassModel model = ClassFile.of().parse(file);
    String self = packageOf(model.thisClass().asInternalName());
    if (model.thisClass().asInternalName().endsWith("package-info")) {
      return;
    }
    String ownName = self.substring(ROOT.length());
    if (!allowed.containsKey(ownName)) {
      violations.add(ownName + " is not in the table");
      return;
    }
    Path compiled = SourceTree.root().resolve(module).resolve("target/classes");
    for (String type : referencedTypes(model)) {
      String used = packageOf(type);
      if (FEATURE_MODULES.contains(module)
          && used.startsWith(ROOT)
          && !Files.exists(compiled.resolve(type + ".class"))) {
        continue;
      }
      if (!used.isEmpty() && !used.equals(self) && !isAllowed(ownName, used)) {
        violations.add(ownName + " must not use " + used + " (" + file.getFileName() + ")");
      }
    }
  }

  private static Set<String> referencedTypes(ClassModel model) {
    Set<String> types = new HashSet<>();
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof ClassEntry used) {
        collect(used.asInternalName(), types);
      } else if (entry instanceof NameAndTypeEntry member) {
        collect(member.type().stringValue(), types);
      }
    }
    model.fields().forEach(field -> collect(field.fieldType().stringValue(), types));
    model.methods().forEach(method -> collect(method.methodType().stringValue(), types));
    return types;
  }

  private static void collect(String nameOrDescriptor, Set<String> types) {
    if (nameOrDescriptor.contains(";")) {
      Matcher matcher = TYPE_IN_DESCRIPTOR.matcher(nameOrDescriptor);
      while (matcher.find()) {
        types.add(matcher.group(1));
      }
    } else if (!nameOrDescriptor.startsWith("[") && !nameOrDescriptor.startsWith("(")) {
      types.add(nameOrDescriptor);
    }
  }

  private boolean isAllowed(String own, String used) {
    for (String prefix : EVERYBODY) {
      if (used.startsWith(prefix) || (used + '.').startsWith(prefix)) {
        return true;
      }
    }
    for (String prefix : allowed.get(own)) {
      if (prefix.endsWith(".") && (used + '.').startsWith(prefix)) {
        return true;
      }
    }
    return used.startsWith(ROOT) && allowed.get(own).contains(used.substring(ROOT.length()));
  }

  private static String packageOf(String internalName) {
    int end = internalName.lastIndexOf('/');
    return end < 0 ? "" : internalName.substring(0, end).replace('/', '.');
  }
}
