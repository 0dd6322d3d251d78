package io.engramdb.node.search.vector;

import io.engramdb.node.search.model.FieldType;

/** What queries read of an index. An index that has become empty starts again with a new one. */
final class FieldGraph extends Graph {
  final FieldType.Vector type;
  final Space space;
  final Owners owners = new Owners();

  FieldGraph(FieldType.Vector type, Space space) {
    super(space, type.m(), type.efConstruction());
    this.type = type;
    this.space = space;
  }

  @Override
  long heapBytes() {
    return super.heapBytes() + owners.heapBytes();
  }
}
