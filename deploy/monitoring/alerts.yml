# Prometheus alert rules. Every target needs the label engram_cluster; see docs/monitoring.md.
# After a change, run: promtool test rules alerts.test.yml
groups:
  - name: engram-availability
    rules:
      # A member of an earlier release does not report its shard, so shards cannot be counted.
      - record: engram_cluster:members_without_identity:count
        expr: |
          count by (engram_cluster) (engram_leading unless on (engram_cluster, job, instance) engram_member_info)

      # While some slots have no primary, the next rules keep what they last knew, so that no alert ends
      # because things got worse. Afterwards they forget removed shards and members.
      - record: engram_cluster:outage:info
        expr: |
          group by (engram_cluster) (up{engram_cluster!=""})
          unless sum by (engram_cluster) (
            max by (engram_cluster, shard_id) (engram_shard_slots and on (engram_cluster, job, instance) engram_leading == 1)
          ) >= 16384
          unless engram_cluster:members_without_identity:count

      # One series per shard. A shard that reports no name is called by its id.
      - record: engram_cluster_shard:name:info
        expr: |
          topk by (engram_cluster, shard_id) (1, group by (engram_cluster, shard_id, shard_name) (engram_shard_info))
          or on (engram_cluster, shard_id)
            label_replace(group by (engram_cluster, shard_id) (engram_member_info), "shard_name", "shard $1", "shard_id", "(.*)")
          or on (engram_cluster, shard_id)
            (engram_cluster_shard:name:info and on (engram_cluster) engram_cluster:outage:info)

      - record: engram_cluster_shard:without_primary:info
        expr: |
          engram_cluster_shard:name:info and on (engram_cluster) engram_cluster:outage:info
          unless on (engram_cluster, shard_id) (engram_member_info and on (engram_cluster, job, instance) engram_leading == 1)

      # Whether a data node or snapshotter answers Prometheus, provided that one of its shard does.
      - record: engram_cluster_member:scraped:bool
        expr: |
          max by (engram_cluster, shard_id, peer) (
            label_replace(engram_member_info or 0 * last_over_time(engram_member_info[10m]), "peer", "$1", "member", "(.*)")
          )
          and on (engram_cluster, shard_id) engram_member_info

      # The primary's view includes log voters, and excludes removed members whose targets remain.
      # Without a primary, its last view is kept up to date from the scrapes.
      - record: engram_cluster_member:online:bool
        expr: |
          max by (engram_cluster, shard_id, peer) (
            engram_peer_online * on (engram_cluster, job, instance) group_left (shard_id) engram_member_info
            or label_replace(engram_member_info and on (engram_cluster, job, instance) engram_leading == 1, "peer", "$1", "member", "(.*)")
          )
          or (engram_cluster_member:scraped:bool or engram_cluster_member:online:bool)
            and engram_cluster_member:online:bool
            and on (engram_cluster, shard_id) engram_cluster_shard:without_primary:info

      - alert: EngramClusterDown
        expr: |
          max by (engram_cluster) (up{engram_cluster!=""}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No member of {{ $labels.engram_cluster }} answers Prometheus."
          runbook: docs/monitoring.md#engramclusterdown

      - alert: EngramClusterVanished
        expr: |
          group by (engram_cluster) (last_over_time(up{engram_cluster!=""}[1d]))
          unless on (engram_cluster) up{engram_cluster!=""}
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "All targets of {{ $labels.engram_cluster }} have left service discovery."
          runbook: docs/monitoring.md#engramclustervanished

      # Counts slots, because a shard that was scaled in has given its slots away and a lost one has not.
      - alert: EngramShardMissing
        expr: |
          sum by (engram_cluster) (
            max by (engram_cluster, shard_id) (engram_shard_slots and on (engram_cluster, job, instance) engram_leading == 1)
            or max by (engram_cluster, shard_id) (engram_shard_slots)
          ) < 16384
          unless on (engram_cluster) engram_cluster:members_without_identity:count
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A whole shard of {{ $labels.engram_cluster }} is down or not scraped."
          runbook: docs/monitoring.md#engramshardmissing

      - alert: EngramShardNoPrimary
        expr: |
          (
            max by (engram_cluster, shard_id) (engram_shard_slots) > 0
            unless on (engram_cluster, shard_id) (engram_shard_slots and on (engram_cluster, job, instance) engram_leading == 1)
            unless on (engram_cluster) engram_cluster:members_without_identity:count
          ) * on (engram_cluster, shard_id) group_left (shard_name) engram_cluster_shard:name:info
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.shard_name }} of {{ $labels.engram_cluster }} has no primary."
          runbook: docs/monitoring.md#engramshardnoprimary

      - alert: EngramMemberDown
        expr: |
          (engram_cluster_member:online:bool == 0) * on (engram_cluster, shard_id) group_left (shard_name) engram_cluster_shard:name:info
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.peer }} in {{ $labels.shard_name }} of {{ $labels.engram_cluster }} does not answer."
          runbook: docs/monitoring.md#engrammemberdown

      - alert: EngramQuorumAtRisk
        expr: |
          (
            max by (engram_cluster, shard_id) (engram_shard_spare_voters) < 1
            and on (engram_cluster, shard_id)
              engram_shard_members_online{member_role!="snapshotter"} < engram_shard_members
          ) * on (engram_cluster, shard_id) group_left (shard_name) engram_cluster_shard:name:info
          or engram_cluster_shard:without_primary:info and on (engram_cluster, shard_id) ALERTS{alertname="EngramQuorumAtRisk"}
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.shard_name }} of {{ $labels.engram_cluster }} has lost a voter and has none to spare."
          runbook: docs/monitoring.md#engramquorumatrisk

      - alert: EngramFrequentFailovers
        expr: |
          (
            sum by (engram_cluster, shard_id) (
              increase(engram_promotions_total[15m]) * on (engram_cluster, job, instance) group_left (shard_id) engram_member_info
            ) > 5
          ) * on (engram_cluster, shard_id) group_left (shard_name) engram_cluster_shard:name:info
        labels: {severity: warning}
        annotations:
          summary: "The primary of {{ $labels.shard_name }} of {{ $labels.engram_cluster }} keeps changing."
          runbook: docs/monitoring.md#engramfrequentfailovers

      - alert: EngramMemberStalled
        expr: |
          max by (engram_cluster, instance) (increase(engram_stalls_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "The shard thread of {{ $labels.instance }} of {{ $labels.engram_cluster }} was stuck."
          runbook: docs/monitoring.md#engrammemberstalled

      - alert: EngramTransactionUndecided
        expr: |
          (
            max by (engram_cluster, shard_id) (
              (engram_transactions_oldest_prepare_seconds and on (engram_cluster, job, instance) engram_leading == 1)
              * on (engram_cluster, job, instance) group_left (shard_id) engram_member_info
            ) > 10
          ) * on (engram_cluster, shard_id) group_left (shard_name) engram_cluster_shard:name:info
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Keys on {{ $labels.shard_name }} of {{ $labels.engram_cluster }} stay locked by a transaction that waits for another shard."
          runbook: docs/monitoring.md#engramtransactionundecided

      - alert: EngramCertificateExpiring
        expr: |
          min by (engram_cluster, instance) (engram_tls_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} of {{ $labels.engram_cluster }} expires within 14 days, or has expired."
          runbook: docs/monitoring.md#engramcertificateexpiring

  - name: engram-durability
    rules:
      - alert: EngramReplicaLagging
        expr: |
          max by (engram_cluster, instance) (
            engram_applied_index * on (engram_cluster, job, instance) group_left (shard_id) engram_member_info
            < on (engram_cluster, shard_id) group_left ()
            max by (engram_cluster, shard_id) (
              engram_applied_index offset 1m * on (engram_cluster, job, instance) group_left (shard_id) engram_member_info
            )
          )
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.engram_cluster }} is more than a minute behind its shard."
          runbook: docs/monitoring.md#engramreplicalagging

      - alert: EngramLogDamaged
        expr: |
          max by (engram_cluster, instance) (engram_log_recovering) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.engram_cluster }} found its log damaged and does not vote."
          runbook: docs/monitoring.md#engramlogdamaged

      - alert: EngramLogDiskFilling
        expr: |
          min by (engram_cluster, instance) (
            predict_linear(engram_log_disk_free_bytes[1h], 4 * 3600) < engram_log_disk_reserve_bytes
            or engram_log_disk_free_bytes < 2 * engram_log_disk_reserve_bytes
          )
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The log disk of {{ $labels.instance }} of {{ $labels.engram_cluster }} is approaching its reserve."
          runbook: docs/monitoring.md#engramlogdiskfilling

      - alert: EngramLogDiskFull
        expr: |
          max by (engram_cluster, instance) (engram_log_disk_low) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The log disk of {{ $labels.instance }} of {{ $labels.engram_cluster }} has reached its reserve."
          runbook: docs/monitoring.md#engramlogdiskfull

      - alert: EngramSnapshotFailing
        expr: |
          max by (engram_cluster, instance) (engram_snapshot_failing) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The last local snapshot of {{ $labels.instance }} of {{ $labels.engram_cluster }} failed."
          runbook: docs/monitoring.md#engramsnapshotfailing

      - alert: EngramCommitsSlow
        expr: |
          histogram_quantile(0.99,
            sum by (engram_cluster, instance, le) (rate(engram_commit_duration_seconds_bucket[5m]))
          ) > 0.1
          and on (engram_cluster, instance) rate(engram_commit_duration_seconds_count[5m]) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Over 1 % of the commits on {{ $labels.instance }} of {{ $labels.engram_cluster }} take more than 100 ms."
          runbook: docs/monitoring.md#engramcommitsslow

  - name: engram-backups
    rules:
      # A new shard has no snapshot before its first window.
      - alert: EngramBackupOverdue
        expr: |
          (
            max by (engram_cluster, shard_id) (
              engram_snapshot_store_enabled * on (engram_cluster, job, instance) group_left (shard_id) engram_member_info
            ) == 1
            and on (engram_cluster, shard_id)
              (engram_snapshot_store_last_time_seconds > 0 or engram_snapshot_store_missed_windows_total > 0)
              * on (engram_cluster, job, instance) group_left (shard_id) engram_member_info
            unless on (engram_cluster, shard_id)
              (time() - engram_snapshot_store_last_time_seconds < 26 * 3600)
              * on (engram_cluster, job, instance) group_left (shard_id) engram_member_info
          ) * on (engram_cluster, shard_id) group_left (shard_name) engram_cluster_shard:name:info
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.shard_name }} of {{ $labels.engram_cluster }} has no daily snapshot from the last 26 hours."
          runbook: docs/monitoring.md#engrambackupoverdue

      - alert: EngramArchiveLagging
        expr: |
          (
            max by (engram_cluster, shard_id) (
              (engram_archive_lag_seconds > 2 * engram_archive_interval_seconds + 120)
              * on (engram_cluster, job, instance) group_left (shard_id) engram_member_info
              and on (engram_cluster, job, instance) engram_leading == 1
            )
          ) * on (engram_cluster, shard_id) group_left (shard_name) engram_cluster_shard:name:info
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Recent writes of {{ $labels.shard_name }} of {{ $labels.engram_cluster }} are not archived."
          runbook: docs/monitoring.md#engramarchivelagging

      - alert: EngramArchiveGap
        expr: |
          (
            max by (engram_cluster, shard_id) (
              (engram_archive_gaps + engram_archive_let_go) * on (engram_cluster, job, instance) group_left (shard_id) engram_member_info
            ) > 0
          ) * on (engram_cluster, shard_id) group_left (shard_name) engram_cluster_shard:name:info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The archive of {{ $labels.shard_name }} of {{ $labels.engram_cluster }} has a gap."
          runbook: docs/monitoring.md#engramarchivegap

  - name: engram-capacity
    rules:
      # Full memory is normal with eviction, and with a flash tier that has room.
      - alert: EngramMemoryHigh
        expr: |
          (
            max by (engram_cluster, shard_id) (
              (engram_flash_fill_ratio or redis_memory_used_bytes / engram_memory_limit_bytes)
              * on (engram_cluster, job, instance) group_left (shard_id) engram_member_info
              and on (engram_cluster, job, instance) engram_eviction_enabled == 0
            ) > 0.9
          ) * on (engram_cluster, shard_id) group_left (shard_name) engram_cluster_shard:name:info
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.shard_name }} of {{ $labels.engram_cluster }} uses over 90 % of its memory."
          runbook: docs/monitoring.md#engrammemoryhigh

      - alert: EngramFlashDiskFull
        expr: max by (engram_cluster, instance) (engram_flash_disk_full) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The flash tier of {{ $labels.instance }} of {{ $labels.engram_cluster }} has no disk space."
          runbook: docs/monitoring.md#engramflashdiskfull

      - alert: EngramSearchIndexFailed
        expr: max by (engram_cluster, instance) (max_over_time(engram_search_failed_indexes[2m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A search index on {{ $labels.instance }} of {{ $labels.engram_cluster }} refuses queries."
          runbook: docs/monitoring.md#engramsearchindexfailed

      - alert: EngramOutOfMemory
        expr: |
          sum by (engram_cluster, instance) (rate(redis_errors_total{engram_cluster!="", err="OOM"}[3m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.engram_cluster }} refuses commands with -OOM."
          runbook: docs/monitoring.md#engramoutofmemory

      - alert: EngramConnectionsHigh
        expr: |
          max by (engram_cluster, instance) (redis_connected_clients{engram_cluster!=""} / redis_max_clients) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.engram_cluster }} uses over 90 % of maxclients."
          runbook: docs/monitoring.md#engramconnectionshigh

      - alert: EngramClockSkew
        expr: |
          max by (engram_cluster) (engram_clock_skew_seconds) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A clock of {{ $labels.engram_cluster }} is more than 5 seconds off."
          runbook: docs/monitoring.md#engramclockskew

  - name: engram-regions
    rules:
      # One series per other region. A member of an earlier release reports only its id.
      - record: engram_cluster_peer:name:info
        expr: |
          topk by (engram_cluster, peer) (1, group by (engram_cluster, peer, peer_name) (engram_regions_peer_name))
          or on (engram_cluster, peer)
            label_replace(group by (engram_cluster, peer) (engram_regions_peer_up), "peer_name", "region $1", "peer", "(.*)")

      - alert: EngramRegionLinkDown
        expr: |
          (
            min by (engram_cluster, peer) (engram_regions_peer_up) == 0
            unless max by (engram_cluster, peer) (engram_regions_peer_lost) == 1
          ) * on (engram_cluster, peer) group_left (peer_name) engram_cluster_peer:name:info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.engram_cluster }} does not receive the writes of {{ $labels.peer_name }}."
          runbook: docs/monitoring.md#engramregionlinkdown

      - alert: EngramRegionLinkLost
        expr: |
          (
            max by (engram_cluster, peer) (engram_regions_peer_lost) == 1
          ) * on (engram_cluster, peer) group_left (peer_name) engram_cluster_peer:name:info
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.peer_name }} no longer has the writes that {{ $labels.engram_cluster }} lacks."
          runbook: docs/monitoring.md#engramregionlinklost

      - alert: EngramRegionKeysDiverged
        expr: |
          max by (engram_cluster, instance) (engram_regions_history_lost_keys) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.engram_cluster }} cannot merge other regions' writes to some keys."
          runbook: docs/monitoring.md#engramregionkeysdiverged

      - alert: EngramRegionConflicts
        expr: |
          sum by (engram_cluster) (increase(engram_regions_conflicts_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.engram_cluster }} has found writes that a concurrent one replaced."
          runbook: docs/monitoring.md#engramregionconflicts

      - alert: EngramRegionLagging
        expr: |
          (
            max by (engram_cluster, peer) (engram_regions_peer_lag_seconds) > 30
            and min by (engram_cluster, peer) (engram_regions_peer_up) == 1
          ) * on (engram_cluster, peer) group_left (peer_name) engram_cluster_peer:name:info
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.engram_cluster }} is more than 30 seconds behind {{ $labels.peer_name }}."
          runbook: docs/monitoring.md#engramregionlagging

      - alert: EngramRegionClockSkew
        expr: |
          (
            max by (engram_cluster, peer) (abs(engram_regions_peer_clock_skew_seconds)) > 1
          ) * on (engram_cluster, peer) group_left (peer_name) engram_cluster_peer:name:info
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The clocks of {{ $labels.engram_cluster }} and {{ $labels.peer_name }} differ by more than a second."
          runbook: docs/monitoring.md#engramregionclockskew

      # Journals also grow in a burst of writes, but shrink again unless a region is absent.
      - alert: EngramRegionMemoryFilling
        expr: |
          min by (engram_cluster, instance) (
            engram_regions_memory_full_seconds >= 0 and engram_regions_stable_age_seconds > 60
          ) < 4 * 3600
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "At the current rate, journals fill the memory of {{ $labels.instance }} of {{ $labels.engram_cluster }} within 4 hours."
          runbook: docs/monitoring.md#engramregionmemoryfilling

      - alert: EngramRegionWritesAwaitMemory
        expr: |
          max by (engram_cluster, instance) (engram_regions_awaits_memory) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.engram_cluster }} has no memory for the writes of other regions."
          runbook: docs/monitoring.md#engramregionwritesawaitmemory

  - name: engram-monitoring
    rules:
      - alert: EngramNoTargets
        expr: |
          absent(up{engram_cluster!=""})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "No target has the label engram_cluster."
          runbook: docs/monitoring.md#engramnotargets

      - alert: EngramMemberNotScraped
        expr: |
          (
            max by (engram_cluster, shard_id, member_role) (engram_shard_members_online{member_role!="log-voter"}) > 0
            unless
              count by (engram_cluster, shard_id, member_role) (engram_member_info)
              >= max by (engram_cluster, shard_id, member_role) (engram_shard_members_online)
            unless on (engram_cluster) engram_cluster:members_without_identity:count
          ) * on (engram_cluster, shard_id) group_left (shard_name) engram_cluster_shard:name:info
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A running member of {{ $labels.shard_name }} of {{ $labels.engram_cluster }} is not scraped."
          runbook: docs/monitoring.md#engrammembernotscraped

      - alert: EngramTargetUnidentified
        expr: |
          group by (engram_cluster, instance) (
            engram_leading unless on (engram_cluster, job, instance) engram_member_info{engram_cluster!=""}
          )
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} lacks the label engram_cluster or runs an earlier release."
          runbook: docs/monitoring.md#engramtargetunidentified
