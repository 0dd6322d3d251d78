// The members of the control plane's responses that the console reads. Times are epoch seconds.

export type Role = "administrator" | "read-only";

export interface Named {
  Name: string;
  ARN: string;
  Description?: string;
}

export interface Endpoint {
  Address: string;
  Port: number;
}

export interface Cluster extends Named {
  Status: string;
  StatusReason?: string;
  PendingUpdates?: { ACLs?: { ACLToApply: string }; Settings?: Partial<Cluster> };
  Operation?: { Description: string; Step?: string; Percent?: number; StartTime: number };
  NodeType: string;
  DataTiering: "true" | "false";
  NumberOfShards: number;
  NumReplicasPerShard: number;
  ClusterEndpoint: Endpoint;
  ProxyEndpoint?: Endpoint;
  SentinelEndpoint?: Endpoint;
  Engine: string;
  EngineVersion: string;
  TLSEnabled: boolean;
  // An adopted cluster has none of these three.
  ACLName?: string;
  ParameterGroupName?: string;
  SubnetGroupName?: string;
  SecurityGroups?: { SecurityGroupId: string; Status?: string }[];
  KmsKeyId?: string;
  DiskEncryption?: string;
  SnsTopicArn?: string;
  SnapshotRetentionLimit: number;
  SnapshotWindow: string;
  MaintenanceWindow: string;
  AutoMinorVersionUpgrade: boolean;
}

export interface Member {
  Name: string;
  Zone: string;
  Role: "primary" | "replica" | "log-voter" | "snapshotter";
  Online: boolean;
  Address: string;
  Port: number;
}

export interface ShardHealth {
  Name: string;
  Slots?: string;
  Serving: boolean;
  Voters: number;
  VotersOnline: number;
  SurvivesZoneLoss: boolean;
  LastVerifiedTime?: number;
  ArchiveLagSeconds?: number;
  BackupError?: string;
  Members: Member[];
}

export interface Snapshot extends Named {
  Status: string;
  StatusReason?: string;
  KmsKeyId?: string;
  DataTiering: Cluster["DataTiering"];
  Source: string;
  CreateTime: number;
  ClusterConfiguration: Partial<Cluster> & {
    Name: string;
    NumShards: number;
    Shards?: { Configuration?: { ReplicaCount: number } }[];
  };
}

export interface User extends Named {
  Status: string;
  AccessString: string;
  ACLNames: string[];
  Authentication: { Type: string };
}

export interface Acl extends Named {
  Status: string;
  UserNames: string[];
  PendingChanges?: { UserNamesToAdd?: string[]; UserNamesToRemove?: string[] };
  Clusters: string[];
}

export interface Parameter {
  Name: string;
  Value?: string;
  Description?: string;
  AllowedValues?: string;
}

export interface SecurityGroup {
  SecurityGroupId: string;
  Description?: string;
  Cidrs: string[];
  Clusters: string[];
}

export interface SubnetGroup extends Named {
  Subnets: { Identifier: string; AvailabilityZone: { Name: string } }[];
}

export interface AccessKey {
  AccessKeyId: string;
  SecretAccessKey?: string;
  Role: Role | "login";
  ClusterNames?: string[];
  UserNames?: string[];
  Description?: string;
  CreateTime: number;
  ExpireTime?: number;
}

export interface Tag {
  Key: string;
  Value?: string;
}

/** A byte string, or its beginning if it is long. */
export interface Excerpt {
  Base64: string;
  Length: number;
}

export interface NodeCounters {
  Name: string;
  Shard: string;
  Primary: boolean;
  Time: number;
  Commands: number;
  CommandMicros: number;
  Commits: number;
  CommitMicros: number;
  Hits: number;
  Misses: number;
  UsedMemory: number;
  Connections: number;
  Tiered: boolean;
  MemoryItems: number;
  FlashItems: number;
  FlashBytes: number;
  MemoryHits: number;
  FlashHits: number;
  FlashReads: number;
  FlashReadMicros: number;
}

export interface Resources {
  Clusters: Cluster;
  Snapshots: Snapshot;
  Users: User;
  ACLs: Acl;
  ParameterGroups: Named & { Family: string };
  Parameters: Parameter;
  SecurityGroups: SecurityGroup;
  SubnetGroups: SubnetGroup;
  AccessKeys: AccessKey;
  BackupKeys: { KeyId: string; ARN: string; Description?: string; File: string };
  NodeTypes: { Name: string; DataBytes: number; TieredDataBytes: number; FlashBytes: number };
  EngineVersions: { Engine: string; EngineVersion: string; ParameterGroupFamily: string };
  ServiceUpdates: {
    ClusterName: string;
    ServiceUpdateName: string;
    Description?: string;
    Status: string;
    AutoUpdateStartDate?: number;
  };
}

export interface Paged {
  NextToken?: string;
}

export type Listing<K extends keyof Resources> = Paged & Record<K, Resources[K][]>;

type Listings = { [K in keyof Resources as `Describe${K}`]: Listing<K> };

export interface Responses extends Listings {
  DescribeClusterHealth: {
    ObservedTime?: number;
    CaFile?: string;
    CaCertificate?: string;
    Shards: ShardHealth[];
  };
  DescribeRestoreWindow: { EarliestTime?: number; LatestTime?: number };
  DescribeEvents: {
    Events: {
      Date: number;
      Name?: string;
      SourceName: string;
      SourceType: string;
      Message: string;
    }[];
  };
  DescribeAuditLog: {
    Entries: {
      Time: number;
      AccessKeyId: string;
      Address: string;
      Via: string;
      Action: string;
      Resource?: string;
      Request?: object;
      Outcome: string;
    }[];
  };
  ListTags: { TagList: Tag[] };
  DescribeMetrics: { Results: NodeCounters[]; Unreachable: string[] };
  DescribeSlowLog: {
    Results: { Node: string; Time: number; Micros: number; Arguments: Excerpt[]; Client: string }[];
    Unreachable: string[];
  };
}
