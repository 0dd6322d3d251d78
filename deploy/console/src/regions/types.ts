export interface Region {
  ClusterName: string;
  Region: string;
  Status: string;
}

export interface MultiRegionCluster {
  MultiRegionClusterName: string;
  Description?: string;
  Status: string;
  StatusReason?: string;
  NodeType: string;
  NumberOfShards: number;
  TLSEnabled: boolean;
  Clusters: Region[];
}

/** The link from another region into a cluster, on its worst shard. */
export interface RegionLink {
  Region: string;
  State: string;
  Reason: string;
  LagSeconds: number;
  ClockSkewSeconds: number;
}

export interface LinkSurvey {
  Links: RegionLink[];
  SilentShards: string[];
}

declare module "../api/types" {
  interface Resources {
    MultiRegionClusters: MultiRegionCluster;
  }
  interface Responses {
    DescribeRegionLinks: LinkSurvey;
  }
}
