package io.engramdb.node.spreading;

/** Where a data node runs. Members of one process have the same {@code process}. */
public record Site(String member, String process, String zone) {}
