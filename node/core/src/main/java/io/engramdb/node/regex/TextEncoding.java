package io.engramdb.node.regex;

/** How the tested texts store their characters. */
public interface TextEncoding {
  int codePointAt(byte[] text, int at);

  int codePointBytes(byte[] text, int at);
}
