package io.engramdb.node.engine;

import io.engramdb.node.engine.records.Records;

/** The keys of one database that expire. Shard thread only. */
final class ExpiryIndex extends AddressHeap {

  private final Records records;

  ExpiryIndex(Records records) {
    this.records = records;
  }

  @Override
  int place(long address) {
    return records.expiryPlace(address);
  }

  @Override
  void setPlace(long address, int place) {
    records.setExpiryPlace(address, place);
  }
}
