package io.engramdb.testing;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * A JVM of {@code engram test}. It reads requests from one pipe and writes events to another, each
 * a line of fields that are separated by tabs. The event {@code done} ends every request.
 *
 * <p>{@code list DIRECTORY} reports each {@code test CLASS METHOD} that has the wanted tags. {@code
 * run CLASS METHOD...} reports the results of those methods; see {@link ResultEvents}.
 */
public final class TestWorker {
  private final Launcher launcher;
  private final String tags;
  private final PrintStream events;

  private TestWorker(Launcher launcher, String tags, PrintStream events) {
    this.launcher = launcher;
    this.tags = tags;
    this.events = events;
  }

  /** Takes the paths of both pipes, and a tag expression. */
  public static void main(String[] arguments) throws IOException {
    int exitCode = 0;
    try (BufferedReader requests = Files.newBufferedReader(Path.of(arguments[0]));
        PrintStream events =
            new PrintStream(new FileOutputStream(arguments[1]), true, StandardCharsets.UTF_8);
        LauncherSession session = LauncherFactory.openSession()) {
      requests.lines().forEach(new TestWorker(session.getLauncher(), arguments[2], events)::serve);
    } catch (RuntimeException | Error failure) {
      failure.printStackTrace();
      exitCode = 1;
    }
    // A test may have left threads running.
    System.exit(exitCode);
  }

  private void serve(String request) {
    List<String> fields = List.of(request.split("\t", -1));
    if (fields.getFirst().equals("list")) {
      list(Path.of(fields.get(1)));
    } else {
      run(fields.get(1), fields.subList(2, fields.size()));
    }
    events.println("done");
  }

  /** Uses a filter, because the finished plan omits the methods of a parameterized class. */
  private void list(Path classes) {
    PostDiscoveryFilter tagged = TagFilter.includeTags(tags);
    PostDiscoveryFilter reporting =
        test -> {
          if (test.getSource().orElse(null) instanceof MethodSource method
              && tagged.apply(test).included()) {
            events.println(String.join("\t", "test", outermostClass(test), method.getMethodName()));
          }
          return FilterResult.includedIf(true);
        };
    launcher.discover(
        request()
            .selectors(DiscoverySelectors.selectClasspathRoots(Set.of(classes)))
            .filters(reporting)
            .build());
  }

  private static String outermostClass(TestDescriptor test) {
    TestDescriptor parent = test.getParent().orElseThrow();
    return parent.isRoot() ? test.getLegacyReportingName() : outermostClass(parent);
  }

  private void run(String className, List<String> methods) {
    PostDiscoveryFilter named =
        test ->
            FilterResult.includedIf(
                !(test.getSource().orElse(null) instanceof MethodSource method)
                    || methods.contains(method.getMethodName()));
    launcher.execute(
        request().selectors(DiscoverySelectors.selectClass(className)).filters(named).build(),
        new ResultEvents(events));
  }

  private LauncherDiscoveryRequestBuilder request() {
    return LauncherDiscoveryRequestBuilder.request().filters(TagFilter.includeTags(tags));
  }
}
