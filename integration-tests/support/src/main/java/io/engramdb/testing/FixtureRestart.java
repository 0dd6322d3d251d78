package io.engramdb.testing;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.opentest4j.TestAbortedException;

/**
 * After a failure, runs {@code @AfterAll}, empties the class's directories and repeats its start.
 */
final class FixtureRestart implements InvocationInterceptor, AfterEachCallback {
  private final List<ReflectiveInvocationContext<Method>> starts = new ArrayList<>();

  @Override
  public void interceptBeforeAllMethod(
      Invocation<@Nullable Void> invocation,
      ReflectiveInvocationContext<Method> start,
      ExtensionContext context)
      throws Throwable {
    starts.add(start);
    invocation.proceed();
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    if (context
        .getExecutionException()
        .filter(e -> !(e instanceof TestAbortedException))
        .isEmpty()) {
      return;
    }
    Class<?> type = context.getRequiredTestClass();
    Object test = context.getRequiredTestInstance();
    for (Method stop :
        AnnotationSupport.findAnnotatedMethods(
            type, AfterAll.class, HierarchyTraversalMode.BOTTOM_UP)) {
      context.getExecutableInvoker().invoke(stop, test);
    }
    for (Path directory : temporaryDirectories(type)) {
      empty(directory);
    }
    for (ReflectiveInvocationContext<Method> start : starts) {
      ReflectionSupport.invokeMethod(start.getExecutable(), test, start.getArguments().toArray());
    }
  }

  private List<Path> temporaryDirectories(Class<?> type) {
    List<Path> found =
        new ArrayList<>(
            AnnotationSupport.findAnnotatedFieldValues(type, TempDir.class, Path.class));
    for (ReflectiveInvocationContext<Method> start : starts) {
      for (int i = 0; i < start.getArguments().size(); i++) {
        if (start.getExecutable().getParameters()[i].isAnnotationPresent(TempDir.class)
            && start.getArguments().get(i) instanceof Path directory) {
          found.add(directory);
        }
      }
    }
    return found;
  }

  private static void empty(Path directory) throws IOException {
    try (Stream<Path> tree = Files.walk(directory)) {
      for (Path path : tree.skip(1).toList().reversed()) {
        Files.delete(path);
      }
    }
  }
}
