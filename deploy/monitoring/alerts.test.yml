# Run with: promtool test rules alerts.test.yml
# Each expectation lists every alert that has fired so far, so a false alarm fails the test too.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: all targets of one cluster are down
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x4 0x65}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x4 stale}
      - {series: 'engram_leading{engram_cluster="shop", instance="a"}', values: 1x4 stale}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="a", shard_id="s1"}', values: 16384x4 stale}
      - {series: 'up{engram_cluster="blog", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="blog", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="blog", instance="a"}', values: 1x70}
      - {series: 'engram_shard_slots{engram_cluster="blog", instance="a", shard_id="s1"}', values: 16384x70}
    promql_expr_test:
      - expr: &fired group without (alertstate, severity, shard_name, peer_name) (last_over_time(ALERTS{alertstate="firing"}[1d]))
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramClusterDown", engram_cluster="shop"}', value: 1}

  - name: one cluster leaves discovery
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x4 stale}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x4 stale}
      - {series: 'engram_leading{engram_cluster="shop", instance="a"}', values: 1x4 stale}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="a", shard_id="s1"}', values: 16384x4 stale}
      - {series: 'up{engram_cluster="blog", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="blog", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="blog", instance="a"}', values: 1x70}
      - {series: 'engram_shard_slots{engram_cluster="blog", instance="a", shard_id="s1"}', values: 16384x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramClusterVanished", engram_cluster="shop"}', value: 1}

  - name: everything leaves discovery
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x4 stale}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x4 stale}
      - {series: 'engram_leading{engram_cluster="shop", instance="a"}', values: 1x4 stale}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="a", shard_id="s1"}', values: 16384x4 stale}
      - {series: 'up{instance="prometheus"}', values: 1x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramClusterVanished", engram_cluster="shop"}', value: 1}
          - {labels: '{alertname="EngramNoTargets"}', value: 1}

  - name: a shard is down beside two members of another
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="a", shard_id="s1"}', values: 8192x70}
      - {series: 'up{engram_cluster="shop", instance="b"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="b", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="b"}', values: 0x70}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="b", shard_id="s1"}', values: 8192x70}
      - {series: 'up{engram_cluster="shop", instance="c"}', values: 1x4 0x65}
      - {series: 'engram_member_info{engram_cluster="shop", instance="c", shard_id="s2", member_role="data"}', values: 1x4 stale}
      - {series: 'engram_leading{engram_cluster="shop", instance="c"}', values: 1x4 stale}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="c", shard_id="s2"}', values: 8192x4 stale}
      - {series: 'up{engram_cluster="blog", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="blog", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="blog", instance="a"}', values: 1x70}
      - {series: 'engram_shard_slots{engram_cluster="blog", instance="a", shard_id="s1"}', values: 16384x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramShardMissing", engram_cluster="shop"}', value: 1}

  - name: a shard leaves discovery while a loading replica still claims its slots
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="a", shard_id="s1"}', values: 8192x70}
      - {series: 'up{engram_cluster="shop", instance="b"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="b", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="b"}', values: 0x70}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="b", shard_id="s1"}', values: 16384x70}
      - {series: 'up{engram_cluster="shop", instance="c"}', values: 1x4 stale}
      - {series: 'engram_member_info{engram_cluster="shop", instance="c", shard_id="s2", member_role="data"}', values: 1x4 stale}
      - {series: 'engram_leading{engram_cluster="shop", instance="c"}', values: 1x4 stale}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="c", shard_id="s2"}', values: 8192x4 stale}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramShardMissing", engram_cluster="shop"}', value: 1}

  - name: a scale-in is quiet, whether or not the old targets remain
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="a", shard_id="s1"}', values: 8192x2 16384x60}
      - {series: 'up{engram_cluster="shop", instance="b"}', values: 1x4 0x65}
      - {series: 'engram_member_info{engram_cluster="shop", instance="b", shard_id="s2", member_role="data"}', values: 1x4 stale}
      - {series: 'engram_leading{engram_cluster="shop", instance="b"}', values: 1x4 stale}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="b", shard_id="s2"}', values: 4096x2 0 0 stale}
      - {series: 'up{engram_cluster="shop", instance="c"}', values: 1x4 stale}
      - {series: 'engram_member_info{engram_cluster="shop", instance="c", shard_id="s3", member_role="data"}', values: 1x4 stale}
      - {series: 'engram_leading{engram_cluster="shop", instance="c"}', values: 1x4 stale}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="c", shard_id="s3"}', values: 4096x2 0 0 stale}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples: []

  - name: a failover and a starting shard are quiet
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="a"}', values: 1x4 0x60}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="a", shard_id="s1"}', values: 16384x70}
      - {series: 'up{engram_cluster="shop", instance="b"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="b", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="b"}', values: 0x5 1x60}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="b", shard_id="s1"}', values: 16384x70}
      - {series: 'up{engram_cluster="shop", instance="c"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="c", shard_id="s2", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="c"}', values: 0x70}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="c", shard_id="s2"}', values: 0x70}
      - {series: 'engram_promotions_total{engram_cluster="shop", instance="b"}', values: 0x5 1x60}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples: []

  - name: one of two shards in a process has no primary
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a:9100"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a:9100", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="a:9100"}', values: 0x70}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="a:9100", shard_id="s1"}', values: 8192x70}
      - {series: 'up{engram_cluster="shop", instance="a:9101"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a:9101", shard_id="s2", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="a:9101"}', values: 1x70}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="a:9101", shard_id="s2"}', values: 8192x70}
      - {series: 'up{engram_cluster="blog", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="blog", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="blog", instance="a"}', values: 1x70}
      - {series: 'engram_shard_slots{engram_cluster="blog", instance="a", shard_id="s1"}', values: 16384x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramShardNoPrimary", engram_cluster="shop", shard_id="s1"}', value: 1}

  - name: a primary of an earlier release is no outage
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="b"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="b", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="b"}', values: 0x70}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="b", shard_id="s1"}', values: 8192x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_leading{instance="unlabelled"}', values: 1x70}
      - {series: 'engram_member_info{instance="unlabelled", shard_id="s1", member_role="data"}', values: 1x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 61m
        exp_samples:
          - {labels: '{alertname="EngramTargetUnidentified", engram_cluster="shop", instance="a"}', value: 1}
          - {labels: '{alertname="EngramTargetUnidentified", instance="unlabelled"}', value: 1}

  - name: a log voter is down
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="a", shard_id="s1"}', values: 16384x70}
      - {series: 'engram_peer_online{engram_cluster="shop", instance="a", peer="log-b"}', values: 1x70}
      - {series: 'engram_peer_online{engram_cluster="shop", instance="a", peer="log-c"}', values: 0x70}
      - {series: 'engram_shard_members{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_shard_members_online{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_shard_members{engram_cluster="shop", instance="a", shard_id="s1", member_role="log-voter"}', values: 2x70}
      - {series: 'engram_shard_members_online{engram_cluster="shop", instance="a", shard_id="s1", member_role="log-voter"}', values: 1x70}
      - {series: 'engram_shard_spare_voters{engram_cluster="shop", instance="a", shard_id="s1"}', values: 0x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramMemberDown", engram_cluster="shop", shard_id="s1", peer="log-c"}', value: 1}
          - {labels: '{alertname="EngramQuorumAtRisk", engram_cluster="shop", shard_id="s1"}', value: 1}

  - name: one node dies at 5m, a second at 10m and the last at 25m
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x24 0x10}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member="node-a", member_role="data"}', values: 1x24 stale}
      - {series: 'engram_shard_info{engram_cluster="shop", instance="a", shard_id="s1", shard_name="shard-1"}', values: 1x24 stale}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="a", shard_id="s1"}', values: 16384x24 stale}
      - {series: 'engram_leading{engram_cluster="shop", instance="a"}', values: 1x9 0x14 stale}
      - {series: 'up{engram_cluster="shop", instance="b"}', values: 1x9 0x25}
      - {series: 'engram_member_info{engram_cluster="shop", instance="b", shard_id="s1", member="node-b", member_role="data"}', values: 1x9 stale}
      - {series: 'engram_shard_info{engram_cluster="shop", instance="b", shard_id="s1", shard_name="shard-1"}', values: 1x9 stale}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="b", shard_id="s1"}', values: 16384x9 stale}
      - {series: 'engram_leading{engram_cluster="shop", instance="b"}', values: 0x9 stale}
      - {series: 'up{engram_cluster="shop", instance="c"}', values: 1x4 0x30}
      - {series: 'engram_member_info{engram_cluster="shop", instance="c", shard_id="s1", member="node-c", member_role="data"}', values: 1x4 stale}
      - {series: 'engram_shard_info{engram_cluster="shop", instance="c", shard_id="s1", shard_name="shard-1"}', values: 1x4 stale}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="c", shard_id="s1"}', values: 16384x4 stale}
      - {series: 'engram_leading{engram_cluster="shop", instance="c"}', values: 0x4 stale}
      - {series: 'engram_peer_online{engram_cluster="shop", instance="a", peer="node-b"}', values: 1x9 stale}
      - {series: 'engram_peer_online{engram_cluster="shop", instance="a", peer="node-c"}', values: 1x4 0x4 stale}
      - {series: 'engram_shard_members{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 3x9 stale}
      - {series: 'engram_shard_members_online{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 3x4 2x4 stale}
      - {series: 'engram_shard_spare_voters{engram_cluster="shop", instance="a", shard_id="s1"}', values: 1x4 0x4 stale}
    promql_expr_test:
      - expr: &firing group by (alertname, shard_name, peer) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="EngramMemberDown", shard_name="shard-1", peer="node-c"}', value: 1}
          - {labels: '{alertname="EngramQuorumAtRisk", shard_name="shard-1"}', value: 1}
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="EngramMemberDown", shard_name="shard-1", peer="node-c"}', value: 1}
          - {labels: '{alertname="EngramQuorumAtRisk", shard_name="shard-1"}', value: 1}
      - expr: *firing
        eval_time: 24m
        exp_samples:
          - {labels: '{alertname="EngramMemberDown", shard_name="shard-1", peer="node-b"}', value: 1}
          - {labels: '{alertname="EngramMemberDown", shard_name="shard-1", peer="node-c"}', value: 1}
          - {labels: '{alertname="EngramQuorumAtRisk", shard_name="shard-1"}', value: 1}
          - {labels: '{alertname="EngramShardNoPrimary", shard_name="shard-1"}', value: 1}
      - expr: *firing
        eval_time: 34m
        exp_samples:
          - {labels: '{alertname="EngramMemberDown", shard_name="shard-1", peer="node-b"}', value: 1}
          - {labels: '{alertname="EngramMemberDown", shard_name="shard-1", peer="node-c"}', value: 1}
          - {labels: '{alertname="EngramQuorumAtRisk", shard_name="shard-1"}', value: 1}
          - {labels: '{alertname="EngramClusterDown"}', value: 1}
    alert_rule_test:
      - alertname: EngramQuorumAtRisk
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, engram_cluster: shop, shard_id: s1, shard_name: shard-1}
            exp_annotations:
              summary: shard-1 of shop has lost a voter and has none to spare.
              runbook: docs/monitoring.md#engramquorumatrisk

  - name: a short restart is quiet, and a removed member is not down in a later outage
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x30}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member="node-a", member_role="data"}', values: 1x30}
      - {series: 'engram_shard_info{engram_cluster="shop", instance="a", shard_id="s1", shard_name="shard-1"}', values: 1x30}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="a", shard_id="s1"}', values: 16384x30}
      - {series: 'engram_leading{engram_cluster="shop", instance="a"}', values: 1x9 0x4 1x15}
      - {series: 'up{engram_cluster="shop", instance="b"}', values: 1x30}
      - {series: 'engram_member_info{engram_cluster="shop", instance="b", shard_id="s1", member="node-b", member_role="data"}', values: 1x30}
      - {series: 'engram_shard_info{engram_cluster="shop", instance="b", shard_id="s1", shard_name="shard-1"}', values: 1x30}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="b", shard_id="s1"}', values: 16384x30}
      - {series: 'engram_leading{engram_cluster="shop", instance="b"}', values: 0x30}
      - {series: 'up{engram_cluster="shop", instance="c"}', values: 1x4 0x30}
      - {series: 'engram_member_info{engram_cluster="shop", instance="c", shard_id="s1", member="node-c", member_role="data"}', values: 1x4 stale}
      - {series: 'engram_shard_info{engram_cluster="shop", instance="c", shard_id="s1", shard_name="shard-1"}', values: 1x4 stale}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="c", shard_id="s1"}', values: 16384x4 stale}
      - {series: 'engram_leading{engram_cluster="shop", instance="c"}', values: 0x4 stale}
      - {series: 'engram_peer_online{engram_cluster="shop", instance="a", peer="node-b"}', values: 1 0 0 1x6 stale _x3 1x15}
      - {series: 'engram_peer_online{engram_cluster="shop", instance="a", peer="node-c"}', values: 1x4 0 stale}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramShardNoPrimary", engram_cluster="shop", shard_id="s1"}', value: 1}
      - expr: *firing
        eval_time: 20m
        exp_samples: []

  - name: a single node loses no vote with its snapshotter
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_shard_members{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_shard_members_online{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_shard_members{engram_cluster="shop", instance="a", shard_id="s1", member_role="snapshotter"}', values: 1x70}
      - {series: 'engram_shard_members_online{engram_cluster="shop", instance="a", shard_id="s1", member_role="snapshotter"}', values: 0x70}
      - {series: 'engram_shard_spare_voters{engram_cluster="shop", instance="a", shard_id="s1"}', values: 0x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples: []

  - name: running members are not scraped
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_shard_members{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 2x70}
      - {series: 'engram_shard_members_online{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 2x70}
      - {series: 'engram_shard_members{engram_cluster="shop", instance="a", shard_id="s1", member_role="snapshotter"}', values: 1x70}
      - {series: 'engram_shard_members_online{engram_cluster="shop", instance="a", shard_id="s1", member_role="snapshotter"}', values: 1x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramMemberNotScraped", engram_cluster="shop", shard_id="s1", member_role="data"}', value: 1}
          - {labels: '{alertname="EngramMemberNotScraped", engram_cluster="shop", shard_id="s1", member_role="snapshotter"}', value: 1}

  - name: the primary flaps
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_promotions_total{engram_cluster="shop", instance="a"}', values: 0+1x30}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramFrequentFailovers", engram_cluster="shop", shard_id="s1"}', value: 1}

  - name: one replica is stuck, one trails slightly, and another shard is idle
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="b", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="c", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="d", shard_id="s2", member_role="data"}', values: 1x70}
      - {series: 'engram_applied_index{engram_cluster="shop", instance="a"}', values: 100x70}
      - {series: 'engram_applied_index{engram_cluster="shop", instance="b"}', values: 100+1000x30}
      - {series: 'engram_applied_index{engram_cluster="shop", instance="c"}', values: 0+1000x30}
      - {series: 'engram_applied_index{engram_cluster="shop", instance="d"}', values: 5x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramReplicaLagging", engram_cluster="shop", instance="a"}', value: 1}

  - name: one member reports faults
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_stalls_total{engram_cluster="shop", instance="a"}', values: 0x4 1x30}
      - {series: 'engram_stalls_total{engram_cluster="shop", instance="b"}', values: 3x70}
      - {series: 'engram_tls_certificate_expiry_timestamp_seconds{engram_cluster="shop", instance="a"}', values: 1123200x70}
      - {series: 'engram_tls_certificate_expiry_timestamp_seconds{engram_cluster="shop", instance="b"}', values: 1296000x70}
      - {series: 'engram_log_recovering{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_log_recovering{engram_cluster="shop", instance="b"}', values: 0x70}
      - {series: 'engram_log_disk_low{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_log_disk_low{engram_cluster="shop", instance="b"}', values: 0x70}
      - {series: 'engram_snapshot_failing{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_snapshot_failing{engram_cluster="shop", instance="b"}', values: 0x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramMemberStalled", engram_cluster="shop", instance="a"}', value: 1}
          - {labels: '{alertname="EngramCertificateExpiring", engram_cluster="shop", instance="a"}', value: 1}
          - {labels: '{alertname="EngramLogDamaged", engram_cluster="shop", instance="a"}', value: 1}
          - {labels: '{alertname="EngramLogDiskFull", engram_cluster="shop", instance="a"}', value: 1}
          - {labels: '{alertname="EngramSnapshotFailing", engram_cluster="shop", instance="a"}', value: 1}

  - name: a disk fills, one is nearly full, and one has room
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_log_disk_free_bytes{engram_cluster="shop", instance="a"}', values: 10000-50x70}
      - {series: 'engram_log_disk_reserve_bytes{engram_cluster="shop", instance="a"}', values: 100x70}
      - {series: 'engram_log_disk_free_bytes{engram_cluster="shop", instance="b"}', values: 150x70}
      - {series: 'engram_log_disk_reserve_bytes{engram_cluster="shop", instance="b"}', values: 100x70}
      - {series: 'engram_log_disk_free_bytes{engram_cluster="shop", instance="c"}', values: 10000-1x70}
      - {series: 'engram_log_disk_reserve_bytes{engram_cluster="shop", instance="c"}', values: 100x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="EngramLogDiskFilling", engram_cluster="shop", instance="a"}', value: 1}
          - {labels: '{alertname="EngramLogDiskFilling", engram_cluster="shop", instance="b"}', value: 1}

  - name: commits are slow, fast, or too rare to judge
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_commit_duration_seconds_bucket{engram_cluster="shop", instance="a", le="0.01"}', values: 0+900x70}
      - {series: 'engram_commit_duration_seconds_bucket{engram_cluster="shop", instance="a", le="1"}', values: 0+1000x70}
      - {series: 'engram_commit_duration_seconds_bucket{engram_cluster="shop", instance="a", le="+Inf"}', values: 0+1000x70}
      - {series: 'engram_commit_duration_seconds_count{engram_cluster="shop", instance="a"}', values: 0+1000x70}
      - {series: 'engram_commit_duration_seconds_bucket{engram_cluster="shop", instance="b", le="0.01"}', values: 0+999x70}
      - {series: 'engram_commit_duration_seconds_bucket{engram_cluster="shop", instance="b", le="1"}', values: 0+1000x70}
      - {series: 'engram_commit_duration_seconds_bucket{engram_cluster="shop", instance="b", le="+Inf"}', values: 0+1000x70}
      - {series: 'engram_commit_duration_seconds_count{engram_cluster="shop", instance="b"}', values: 0+1000x70}
      - {series: 'engram_commit_duration_seconds_bucket{engram_cluster="shop", instance="c", le="0.01"}', values: 0+0x70}
      - {series: 'engram_commit_duration_seconds_bucket{engram_cluster="shop", instance="c", le="1"}', values: 0+1x70}
      - {series: 'engram_commit_duration_seconds_bucket{engram_cluster="shop", instance="c", le="+Inf"}', values: 0+1x70}
      - {series: 'engram_commit_duration_seconds_count{engram_cluster="shop", instance="c"}', values: 0+1x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramCommitsSlow", engram_cluster="shop", instance="a"}', value: 1}

  - name: backups are old, never succeeded, not yet due, or known to one member
    interval: 5m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x330}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x330}
      - {series: 'engram_snapshot_store_enabled{engram_cluster="shop", instance="a"}', values: 1x330}
      - {series: 'engram_snapshot_store_last_time_seconds{engram_cluster="shop", instance="a"}', values: 60x330}
      - {series: 'engram_snapshot_store_missed_windows_total{engram_cluster="shop", instance="a"}', values: 0x330}
      - {series: 'engram_member_info{engram_cluster="shop", instance="b", shard_id="s2", member_role="data"}', values: 1x330}
      - {series: 'engram_snapshot_store_enabled{engram_cluster="shop", instance="b"}', values: 1x330}
      - {series: 'engram_snapshot_store_last_time_seconds{engram_cluster="shop", instance="b"}', values: 0x330}
      - {series: 'engram_snapshot_store_missed_windows_total{engram_cluster="shop", instance="b"}', values: 1x330}
      - {series: 'engram_member_info{engram_cluster="shop", instance="c", shard_id="s3", member_role="data"}', values: 1x330}
      - {series: 'engram_snapshot_store_enabled{engram_cluster="shop", instance="c"}', values: 1x330}
      - {series: 'engram_snapshot_store_last_time_seconds{engram_cluster="shop", instance="c"}', values: 0x330}
      - {series: 'engram_snapshot_store_missed_windows_total{engram_cluster="shop", instance="c"}', values: 0x330}
      - {series: 'engram_member_info{engram_cluster="shop", instance="d", shard_id="s4", member_role="data"}', values: 1x330}
      - {series: 'engram_snapshot_store_enabled{engram_cluster="shop", instance="d"}', values: 1x330}
      - {series: 'engram_snapshot_store_last_time_seconds{engram_cluster="shop", instance="d"}', values: 60x330}
      - {series: 'engram_snapshot_store_missed_windows_total{engram_cluster="shop", instance="d"}', values: 1x330}
      - {series: 'engram_member_info{engram_cluster="shop", instance="e", shard_id="s4", member_role="data"}', values: 1x330}
      - {series: 'engram_snapshot_store_enabled{engram_cluster="shop", instance="e"}', values: 1x330}
      - {series: 'engram_snapshot_store_last_time_seconds{engram_cluster="shop", instance="e"}', values: 60x288 86400x40}
      - {series: 'engram_snapshot_store_missed_windows_total{engram_cluster="shop", instance="e"}', values: 1x330}
    promql_expr_test:
      - expr: *fired
        eval_time: 1590m
        exp_samples:
          - {labels: '{alertname="EngramBackupOverdue", engram_cluster="shop", shard_id="s1"}', value: 1}
          - {labels: '{alertname="EngramBackupOverdue", engram_cluster="shop", shard_id="s2"}', value: 1}

  - name: the archive is judged by its own interval
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_archive_lag_seconds{engram_cluster="shop", instance="a"}', values: 1000x70}
      - {series: 'engram_archive_interval_seconds{engram_cluster="shop", instance="a"}', values: 300x70}
      - {series: 'engram_archive_gaps{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_archive_let_go{engram_cluster="shop", instance="a"}', values: 0x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="b", shard_id="s2", member_role="data"}', values: 1x70}
      - {series: 'engram_leading{engram_cluster="shop", instance="b"}', values: 1x70}
      - {series: 'engram_archive_lag_seconds{engram_cluster="shop", instance="b"}', values: 1000x70}
      - {series: 'engram_archive_interval_seconds{engram_cluster="shop", instance="b"}', values: 3600x70}
      - {series: 'engram_archive_gaps{engram_cluster="shop", instance="b"}', values: 0x70}
      - {series: 'engram_archive_let_go{engram_cluster="shop", instance="b"}', values: 0x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramArchiveLagging", engram_cluster="shop", shard_id="s1"}', value: 1}
          - {labels: '{alertname="EngramArchiveGap", engram_cluster="shop", shard_id="s1"}', value: 1}

  - name: full memory is normal for a cache
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'redis_memory_used_bytes{engram_cluster="shop", instance="a"}', values: 95x70}
      - {series: 'engram_memory_limit_bytes{engram_cluster="shop", instance="a"}', values: 100x70}
      - {series: 'engram_eviction_enabled{engram_cluster="shop", instance="a"}', values: 0x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="b", shard_id="s2", member_role="data"}', values: 1x70}
      - {series: 'redis_memory_used_bytes{engram_cluster="shop", instance="b"}', values: 100x70}
      - {series: 'engram_memory_limit_bytes{engram_cluster="shop", instance="b"}', values: 100x70}
      - {series: 'engram_eviction_enabled{engram_cluster="shop", instance="b"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="c", shard_id="s3", member_role="data"}', values: 1x70}
      - {series: 'redis_memory_used_bytes{engram_cluster="shop", instance="c"}', values: 85x70}
      - {series: 'engram_memory_limit_bytes{engram_cluster="shop", instance="c"}', values: 100x70}
      - {series: 'engram_eviction_enabled{engram_cluster="shop", instance="c"}', values: 0x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramMemoryHigh", engram_cluster="shop", shard_id="s1"}', value: 1}

  - name: full memory is normal with a flash tier that has room
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member_role="data"}', values: 1x70}
      - {series: 'redis_memory_used_bytes{engram_cluster="shop", instance="a"}', values: 100x70}
      - {series: 'engram_memory_limit_bytes{engram_cluster="shop", instance="a"}', values: 100x70}
      - {series: 'engram_eviction_enabled{engram_cluster="shop", instance="a"}', values: 0x70}
      - {series: 'engram_flash_fill_ratio{engram_cluster="shop", instance="a"}', values: 0.5x70}
      - {series: 'engram_flash_disk_full{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_member_info{engram_cluster="shop", instance="b", shard_id="s2", member_role="data"}', values: 1x70}
      - {series: 'redis_memory_used_bytes{engram_cluster="shop", instance="b"}', values: 100x70}
      - {series: 'engram_memory_limit_bytes{engram_cluster="shop", instance="b"}', values: 100x70}
      - {series: 'engram_eviction_enabled{engram_cluster="shop", instance="b"}', values: 0x70}
      - {series: 'engram_flash_fill_ratio{engram_cluster="shop", instance="b"}', values: 0.95x70}
      - {series: 'engram_flash_disk_full{engram_cluster="shop", instance="b"}', values: 0x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramFlashDiskFull", engram_cluster="shop", instance="a"}', value: 1}
          - {labels: '{alertname="EngramMemoryHigh", engram_cluster="shop", shard_id="s2"}', value: 1}

  - name: clients are refused; a single error and a Redis server do not count
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'redis_errors_total{engram_cluster="shop", instance="a", err="OOM"}', values: 0+5x30}
      - {series: 'redis_errors_total{engram_cluster="shop", instance="b", err="OOM"}', values: 1x4 2x30}
      - {series: 'redis_errors_total{instance="redis", err="OOM"}', values: 0+5x30}
      - {series: 'redis_connected_clients{engram_cluster="shop", instance="a"}', values: 95x70}
      - {series: 'redis_max_clients{engram_cluster="shop", instance="a"}', values: 100x70}
      - {series: 'redis_connected_clients{instance="redis"}', values: 95x70}
      - {series: 'redis_max_clients{instance="redis"}', values: 100x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramOutOfMemory", engram_cluster="shop", instance="a"}', value: 1}
          - {labels: '{alertname="EngramConnectionsHigh", engram_cluster="shop", instance="a"}', value: 1}

  - name: a search index stays down; one that recovers does not count
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_search_failed_indexes{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_search_failed_indexes{engram_cluster="shop", instance="b"}', values: 0x4 1 0x60}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramSearchIndexFailed", engram_cluster="shop", instance="a"}', value: 1}

  - name: one shard's link is down and another link is lost; a short outage does not count
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_regions_peer_up{engram_cluster="shop", instance="a", peer="2"}', values: 1x70}
      - {series: 'engram_regions_peer_up{engram_cluster="shop", instance="b", peer="2"}', values: 0x70}
      - {series: 'engram_regions_peer_name{engram_cluster="shop", instance="b", peer="2", peer_name="region-2"}', values: 1x70}
      - {series: 'engram_regions_peer_lost{engram_cluster="shop", instance="b", peer="2"}', values: 0x70}
      - {series: 'engram_regions_peer_lag_seconds{engram_cluster="shop", instance="b", peer="2"}', values: 0+60x70}
      - {series: 'engram_regions_peer_up{engram_cluster="shop", instance="a", peer="3"}', values: 0x70}
      - {series: 'engram_regions_peer_lost{engram_cluster="shop", instance="a", peer="3"}', values: 1x70}
      - {series: 'engram_regions_peer_up{engram_cluster="shop", instance="a", peer="4"}', values: 1x4 0x2 1x60}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramRegionLinkDown", engram_cluster="shop", peer="2"}', value: 1}
          - {labels: '{alertname="EngramRegionLinkLost", engram_cluster="shop", peer="3"}', value: 1}
      - expr: group by (peer_name) (ALERTS)
        eval_time: 20m
        exp_samples:
          - {labels: '{peer_name="region-2"}', value: 1}
          - {labels: '{peer_name="region 3"}', value: 1}

  - name: a member's clock is wrong; one that is corrected at once does not count
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x30}
      - {series: 'engram_clock_skew_seconds{engram_cluster="shop", instance="a"}', values: 3600x30}
      - {series: 'engram_clock_skew_seconds{engram_cluster="blog", instance="b"}', values: 3600 0.2x29}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramClockSkew", engram_cluster="shop"}', value: 1}

  - name: a link lags and a clock is behind; catching up does not count
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_regions_peer_up{engram_cluster="shop", instance="a", peer="2"}', values: 1x70}
      - {series: 'engram_regions_peer_lag_seconds{engram_cluster="shop", instance="a", peer="2"}', values: 45x70}
      - {series: 'engram_regions_peer_clock_skew_seconds{engram_cluster="shop", instance="a", peer="2"}', values: 0.2x70}
      - {series: 'engram_regions_peer_up{engram_cluster="shop", instance="a", peer="3"}', values: 1x70}
      - {series: 'engram_regions_peer_lag_seconds{engram_cluster="shop", instance="a", peer="3"}', values: 300-60x4 1x65}
      - {series: 'engram_regions_peer_clock_skew_seconds{engram_cluster="shop", instance="a", peer="3"}', values: '-2x70'}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramRegionLagging", engram_cluster="shop", peer="2"}', value: 1}
          - {labels: '{alertname="EngramRegionClockSkew", engram_cluster="shop", peer="3"}', value: 1}

  - name: journals fill memory while a region is absent; slow growth, none and a burst do not count
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_regions_memory_full_seconds{engram_cluster="shop", instance="a"}', values: 7200-60x70}
      - {series: 'engram_regions_stable_age_seconds{engram_cluster="shop", instance="a"}', values: 0+60x70}
      - {series: 'engram_regions_memory_full_seconds{engram_cluster="shop", instance="b"}', values: 90000x70}
      - {series: 'engram_regions_stable_age_seconds{engram_cluster="shop", instance="b"}', values: 0+60x70}
      - {series: 'engram_regions_memory_full_seconds{engram_cluster="shop", instance="c"}', values: '-1x70'}
      - {series: 'engram_regions_stable_age_seconds{engram_cluster="shop", instance="c"}', values: 0+60x70}
      - {series: 'engram_regions_memory_full_seconds{engram_cluster="shop", instance="d"}', values: 600x70}
      - {series: 'engram_regions_stable_age_seconds{engram_cluster="shop", instance="d"}', values: 1x70}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramRegionMemoryFilling", engram_cluster="shop", instance="a"}', value: 1}

  - name: writes of other regions wait for memory; a short wait does not count
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_regions_awaits_memory{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_regions_awaits_memory{engram_cluster="shop", instance="b"}', values: 0x4 1 0x60}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramRegionWritesAwaitMemory", engram_cluster="shop", instance="a"}', value: 1}

  - name: keys wait for a log that is gone; a later pass that finds it ends the wait
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x70}
      - {series: 'engram_regions_history_lost_keys{engram_cluster="shop", instance="a"}', values: 3x70}
      - {series: 'engram_regions_history_lost_keys{engram_cluster="shop", instance="b"}', values: 0x4 3 0x60}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramRegionKeysDiverged", engram_cluster="shop", instance="a"}', value: 1}

  - name: a write is lost in a conflict; an old count and a restart do not count
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x30}
      - {series: 'engram_regions_conflicts_total{engram_cluster="shop", instance="a"}', values: 0x9 1x20}
      - {series: 'engram_regions_conflicts_total{engram_cluster="blog", instance="b"}', values: 7x9 0x20}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramRegionConflicts", engram_cluster="shop"}', value: 1}

  - name: a prepare stays undecided; a short wait and a lagging replica do not count
    interval: 1m
    input_series:
      - {series: 'up{engram_cluster="shop", instance="a"}', values: 1x25}
      - {series: 'engram_member_info{engram_cluster="shop", instance="a", shard_id="s1", member="a", member_role="data"}', values: 1x25}
      - {series: 'engram_leading{engram_cluster="shop", instance="a"}', values: 1x25}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="a", shard_id="s1"}', values: 8192x25}
      - {series: 'engram_transactions_oldest_prepare_seconds{engram_cluster="shop", instance="a"}', values: 0x4 30+60x20}
      - {series: 'up{engram_cluster="shop", instance="b"}', values: 1x25}
      - {series: 'engram_member_info{engram_cluster="shop", instance="b", shard_id="s2", member="b", member_role="data"}', values: 1x25}
      - {series: 'engram_leading{engram_cluster="shop", instance="b"}', values: 1x25}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="b", shard_id="s2"}', values: 8192x25}
      - {series: 'engram_transactions_oldest_prepare_seconds{engram_cluster="shop", instance="b"}', values: 0x4 12 0x20}
      - {series: 'up{engram_cluster="shop", instance="c"}', values: 1x25}
      - {series: 'engram_member_info{engram_cluster="shop", instance="c", shard_id="s2", member="c", member_role="data"}', values: 1x25}
      - {series: 'engram_leading{engram_cluster="shop", instance="c"}', values: 0x25}
      - {series: 'engram_shard_slots{engram_cluster="shop", instance="c", shard_id="s2"}', values: 8192x25}
      - {series: 'engram_transactions_oldest_prepare_seconds{engram_cluster="shop", instance="c"}', values: 0x4 30+60x20}
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="EngramTransactionUndecided", engram_cluster="shop", shard_id="s1"}', value: 1}
