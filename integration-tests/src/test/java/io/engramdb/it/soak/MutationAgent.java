package io.engramdb.it.soak;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodModel;
import java.lang.constant.ConstantDescs;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import org.jspecify.annotations.Nullable;

/**
 * A Java agent that makes methods do nothing, or return true, so that the product needs no switch
 * that disables a safeguard.
 */
public final class MutationAgent implements ClassFileTransformer {
  private final String owner;
  private final String methodName;

  private MutationAgent(String method) {
    owner = method.substring(0, method.indexOf('.'));
    methodName = method.substring(owner.length() + 1);
  }

  /** Takes methods such as {@code java/io/File.exists}, separated by commas. */
  public static void premain(String methods, Instrumentation instrumentation) {
    for (String method : methods.split(",", -1)) {
      instrumentation.addTransformer(new MutationAgent(method));
    }
  }

  @Override
  public byte @Nullable [] transform(
      ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
    if (!owner.equals(name)) {
      return null;
    }
    return ClassFile.of()
        .transformClass(
            ClassFile.of().parse(bytes),
            (builder, element) -> {
              if (element instanceof MethodModel method
                  && method.methodName().equalsString(methodName)) {
                System.err.println("mutation: removed " + owner + "." + methodName);
                builder.withMethodBody(
                    method.methodName(),
                    method.methodType(),
                    method.flags().flagsMask(),
                    code -> writeEmptyBody(method, code));
              } else {
                builder.with(element);
              }
            });
  }

  private static void writeEmptyBody(MethodModel method, CodeBuilder code) {
    if (method.methodTypeSymbol().returnType().equals(ConstantDescs.CD_void)) {
      code.return_();
    } else {
      code.iconst_1().ireturn();
    }
  }
}
