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
  Operation?: {
    Description: string;
    CompletedSteps: string[];
    Step: string;
    WaitingFor: string;
    Percent: number;
    StartTime: number;
  };
  MultiRegionClusterName?: string;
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

export interface ScalingPolicy {
  MinShards: number;
  MaxShards: number;
  MemoryPercent: number;
  LoadPercent: number;
  ScaleOutSeconds: number;
  ScaleInSeconds: number;
}

export interface Member {
  Name: string;
  MemberName: string;
  Zone: string;
  Role: "primary" | "replica" | "log-voter" | "snapshotter";
  Online: boolean;
  OfflineReason?: string;
  /** It has a stage until the node serves again. */
  Restart?: { Time: number; Stage?: string };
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

export type MetricName =
  | "nodes-down"
  | "shards-down"
  | "memory-bytes"
  | "memory-limit-bytes"
  | "keys"
  | "connections"
  | "disk-bytes"
  | "replica-lag-records"
  | "memory-items"
  | "flash-items"
  | "flash-bytes"
  | "flash-limit-bytes"
  | "commands"
  | "hits"
  | "misses"
  | "evictions"
  | "expirations"
  | "cpu-seconds"
  | "commits"
  | "commit-micros"
  | "memory-hits"
  | "flash-hits"
  | "flash-reads"
  | "flash-read-micros"
  | `${"command" | "commit"}-${"p50" | "p99" | "p999"}`;

/** One value for each step. Null means that nothing was measured. */
export type Values = (number | null)[];

export interface Timeline {
  StartTime: number;
  StepSeconds: number;
  SampledSeconds: number[];
  Metrics: Partial<Record<MetricName, { Mean: Values; Peak: Values }>>;
}

export type Outcome = "skipped" | "pass" | "unknown" | "warn" | "fail";

export interface Problem {
  Status: Outcome;
  Label: string;
  Headline: string;
  Cause: string;
  NextStep: string;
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
  DescribeAutoscalingPolicy: {
    Policy?: ScalingPolicy;
    LastDecision?: { Date: number; Message: string };
    UnavailableReason?: string;
  };
  DescribeRestoreWindow: { EarliestTime?: number; LatestTime?: number };
  DescribeEvents: Paged & {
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
  DescribeClusterVerdict: {
    Problems: Problem[];
    Checks: Partial<Record<string, Outcome>>;
    CheckedTime?: number;
  };
  DescribeClusterUsage: { Metrics: Partial<Record<MetricName, number>> };
  DescribeMetricHistory: { CreateTime: number; Timeline: Timeline };
  DescribeNode: { Version?: string; DiskFreeBytes?: number; DiskTotalBytes?: number };
  ReadNodeLog: { Lines: string[] };
  DescribeSlowLog: {
    Results: {
      Node: string;
      Time: number;
      Micros: number;
      Arguments: Excerpt[];
      Client: string;
      Monitoring: boolean;
    }[];
    Unreachable: string[];
  };
}
