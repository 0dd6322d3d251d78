package io.engramdb.node.doctor;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.stream.Stream;

/** The items of the go-live checklist that can be verified automatically. */
public enum Check {
  AVAILABILITY,
  ZONES,
  MACHINES,
  AUTHENTICATION,
  TLS,
  CERTIFICATES,
  ENCRYPTION,
  DEBUG,
  BACKUPS,
  ARCHIVE,
  MEMORY,
  HEAPS,
  DISK,
  CLOCKS,
  VERSIONS,
  CATALOG,
  TRANSACTIONS,
  REGIONS,
  MONITORING;

  @JsonValue
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  Stream<Finding> run(Observation observation) {
    return switch (this) {
      case AVAILABILITY -> ResilienceRules.availability(observation);
      case ZONES -> observation.eachShard(ResilienceRules::zones);
      case MACHINES -> observation.eachShard(ResilienceRules::machines);
      case AUTHENTICATION -> observation.eachServer(SecurityRules::authentication);
      case TLS -> observation.eachMember(SecurityRules::tls);
      case CERTIFICATES -> observation.eachMember(SecurityRules::certificates);
      case ENCRYPTION -> EncryptionRules.check(observation);
      case DEBUG -> observation.eachServer(SecurityRules::debug);
      case BACKUPS ->
          Stream.concat(
              observation.eachServer(BackupRules::schedule),
              observation.eachShard(shard -> BackupRules.age(shard, observation.createdMs())));
      case ARCHIVE -> observation.eachServer(BackupRules::archive);
      case MEMORY -> observation.eachServer(CapacityRules::memory);
      case HEAPS -> observation.eachShard(CapacityRules::heaps);
      case DISK -> observation.eachMember(CapacityRules::disk);
      case CLOCKS -> observation.wholeCluster(OperationRules.clocks(observation));
      case VERSIONS -> observation.wholeCluster(OperationRules.versions(observation));
      case CATALOG -> observation.eachShard(OperationRules::catalog);
      case TRANSACTIONS ->
          observation.eachShard(
              shard -> TransactionRules.waits(shard, observation.cluster().names()));
      case REGIONS -> observation.eachShard(RegionRules::links);
      case MONITORING -> observation.eachServer(OperationRules::monitoring);
    };
  }
}
