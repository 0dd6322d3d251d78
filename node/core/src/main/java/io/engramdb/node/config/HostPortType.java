package io.engramdb.node.config;

import org.jspecify.annotations.NullMarked;

/** A parameter of the form {@code HOST:PORT}, which may be empty. */
@NullMarked
final class HostPortType implements ParameterType {
  @Override
  public String canonical(String value) throws ConfigException {
    if (!value.matches("[\\w.:\\[\\]-]{0,262}")) {
      throw new ConfigException("argument must be " + describe());
    }
    return value.isEmpty() ? value : MemberSetting.HostPort.parse(value).toString();
  }

  @Override
  public String describe() {
    return "HOST:PORT";
  }
}
