# Each `for` is longer than what heals by itself: an election, a restart, a node that is being added.
groups:
  - name: sauropod
    rules:
      - alert: StoreHasNoLeader
        expr: etcd_server_has_leader{component=~"store-.*"} == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.component }} knows no leader, and takes no writes"
      # A member is away, and those that are left are a bare majority or less.
      - alert: StoreQuorumAtRisk
        expr: |
          sum(up{component=~"store-.*"}) < count(up{component=~"store-.*"})
          and sum(up{component=~"store-.*"}) - 1 <= count(up{component=~"store-.*"}) / 2
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} members of the store answer: it cannot lose another"
      - alert: StoreNearlyFull
        expr: etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.component }} uses {{ $value | humanizePercentage }} of its quota"
      - alert: DiskNearlyFull
        expr: 1 - node_filesystem_avail_bytes / node_filesystem_size_bytes > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.node }} is {{ $value | humanizePercentage }} full"
      # A pod moves between the queues as it is tried again. Gated ones wait on purpose.
      - alert: PodsPending
        expr: max(sum by (instance) (scheduler_pending_pods{queue!="gated"})) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} pods wait for a node: `sauropod why POD` says why"
      - alert: ComponentDown
        expr: up{job=~"sauropod|sauropod-plain"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.component }} does not answer"
