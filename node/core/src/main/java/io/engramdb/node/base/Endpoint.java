package io.engramdb.node.base;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** A host name or IP address, and a port. */
@NullMarked
public record Endpoint(String host, int port) {
  /** Hosts that may be announced. Excludes the separators of INFO, CLUSTER NODES and MOVED. */
  public static final Pattern HOST = Pattern.compile("[A-Za-z0-9._:%\\[\\]-]{1,255}");

  /** Replaces the host unless the given one is empty, and the port unless the given one is 0. */
  public Endpoint overriddenBy(String otherHost, int otherPort) {
    return new Endpoint(otherHost.isEmpty() ? host : otherHost, otherPort == 0 ? port : otherPort);
  }

  public void writeTo(DataOutput out) throws IOException {
    out.writeUTF(host);
    out.writeShort(port);
  }

  public static Endpoint readFrom(DataInput in) throws IOException {
    return new Endpoint(in.readUTF(), in.readUnsignedShort());
  }
}
