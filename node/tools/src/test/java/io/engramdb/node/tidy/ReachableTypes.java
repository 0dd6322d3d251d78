package io.engramdb.node.tidy;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The classes of core and server that code in another package can obtain from one object: through
 * public fields, results, callbacks and casts.
 */
@NullMarked
final class ReachableTypes {
  private final Map<String, Class<?>> classes = new TreeMap<>();
  private final Map<Class<?>, String> paths = new HashMap<>();
  private final Queue<Class<?>> unvisited = new ArrayDeque<>();

  ReachableTypes(Class<?> root) throws IOException, ClassNotFoundException {
    load("node/core");
    load("node/server");
    reach(root, root.getSimpleName());
    while (!unvisited.isEmpty()) {
      visit(unvisited.remove());
    }
  }

  /** Null if the type is unreachable. */
  @Nullable String pathTo(Class<?> type) {
    return paths.get(type);
  }

  private void load(String module) throws IOException, ClassNotFoundException {
    Path compiled = SourceTree.root().resolve(module).resolve("target/classes");
    try (Stream<Path> files = Files.walk(compiled)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        String name = compiled.relativize(file).toString().replace(".class", "").replace('/', '.');
        classes.put(name, Class.forName(name, false, getClass().getClassLoader()));
      }
    }
  }

  private void visit(Class<?> type) {
    String path = paths.get(type) + " > ";
    for (Class<?> other : classes.values()) {
      if (type.isAssignableFrom(other) || other.isAssignableFrom(type)) {
        reach(other, path + "(" + other.getSimpleName() + ")");
      }
    }
    if (!Modifier.isPublic(type.getModifiers())) {
      return;
    }
    for (Field field : type.getFields()) {
      reach(field.getGenericType(), path + field.getName());
    }
    for (Method method : type.getMethods()) {
      reach(method.getGenericReturnType(), path + method.getName() + "()");
      if (!Modifier.isStatic(method.getModifiers())) {
        for (Type parameter : method.getGenericParameterTypes()) {
          reach(parameter, path + "argument of " + method.getName());
        }
      }
    }
  }

  /** Includes type arguments and the elements of arrays. */
  private void reach(Type type, String path) {
    for (String name : type.getTypeName().split("[^\\w.$]+", -1)) {
      Class<?> named = classes.get(name);
      if (named != null && paths.putIfAbsent(named, path) == null) {
        unvisited.add(named);
      }
    }
  }
}
