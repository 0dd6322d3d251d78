package io.engramdb.node.engine;

import io.engramdb.node.engine.records.Records;
import io.engramdb.node.engine.value.HashValue;

/** The hashes of one database with fields that expire, by their next one. Shard thread only. */
final class FieldExpiryIndex extends AddressHeap {

  private final Records records;

  FieldExpiryIndex(Records records) {
    this.records = records;
  }

  private HashValue hash(long address) {
    return (HashValue) records.object(address);
  }

  @Override
  int place(long address) {
    return records.object(address) instanceof ColdHash cold
        ? cold.indexPlace
        : hash(address).indexPlace();
  }

  @Override
  void setPlace(long address, int place) {
    if (records.object(address) instanceof ColdHash cold) {
      cold.indexPlace = place;
    } else {
      hash(address).setIndexPlace(place);
    }
    records.setFieldsExpire(address, place >= 0);
  }
}
