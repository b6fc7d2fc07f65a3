# When docs/alert-rules.yaml wakes somebody. .ci/alerts runs these tests with promtool.
rule_files: [../../../../docs/alert-rules.yaml]
evaluation_interval: 1m
tests:
  - name: three healthy members, one of them busy
    interval: 1m
    input_series:
      - {series: 'up{job="lockstep",instance="n1"}', values: "1x120"}
      - {series: 'up{job="lockstep",instance="n2"}', values: "1x120"}
      - {series: 'up{job="lockstep",instance="n3"}', values: "1x120"}
      - {series: 'etcd_server_has_leader{job="lockstep",instance="n1"}', values: "1x30 0 1x90"}
      - {series: 'etcd_server_leader_changes_seen_total{job="lockstep",instance="n1"}', values: "1x30 3x90"}
      - {series: 'lockstep_alarms{job="lockstep",instance="n1",alarm="NOSPACE"}', values: "0x120"}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="lockstep",instance="n1"}', values: "700x120"}
      - {series: 'etcd_server_quota_backend_bytes{job="lockstep",instance="n1"}', values: "1000x120"}
      - {series: 'lockstep_disk_free_bytes{job="lockstep",instance="n1"}', values: "2000x120"}
      - {series: 'lockstep_disk_min_free_bytes{job="lockstep",instance="n1"}', values: "250x120"}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="lockstep",instance="n1",le="0.016"}', values: "0+1000x120"}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="lockstep",instance="n1",le="+Inf"}', values: "0+1001x120"}
      - {series: 'lockstep_clock_offset_seconds{job="lockstep",instance="n1"}', values: "1.5x120"}
      - {series: 'lockstep_member_lag_seconds{job="lockstep",instance="n1",member_id="2"}', values: "0x20 40x3 0x97"}
      - {series: 'lockstep_proposals_refused_total{job="lockstep",instance="n1"}', values: "0x50 300x70"}
      - {series: 'process_open_fds{job="lockstep",instance="n1"}', values: "600x120"}
      - {series: 'process_max_fds{job="lockstep",instance="n1"}', values: "1024x120"}
      - {series: 'jvm_memory_pool_collection_used_bytes{job="lockstep",instance="n1",pool="PS Old Gen"}', values: "200x120"}
      - {series: 'jvm_memory_pool_max_bytes{job="lockstep",instance="n1",pool="PS Old Gen"}', values: "320x120"}
      - {series: 'process_resident_memory_bytes{job="lockstep",instance="n1"}', values: "1500000000x120"}
      - {series: 'process_start_time_seconds{job="lockstep",instance="n1"}', values: "1x40 2x80"}
      - {series: 'lockstep_accepted_writes_lost_total{job="lockstep",instance="n1"}', values: "7x120"}
      - {series: 'lockstep_member_stalled{job="lockstep",instance="n1"}', values: "0x28 1 0x90"}
      - {series: 'lockstep_member_slow{job="lockstep",instance="n1",part="link"}', values: "0x27 0.15x5 0x87"}
      - {series: 'lockstep_members_changing{job="lockstep",instance="n1"}', values: "0x10 1x30 0x80"}
      - {series: 'lockstep_certificate_end_time_seconds{job="lockstep",instance="n1",port="client"}', values: "2000000x120"}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 31m, exp_samples: [{value: 0}]}
      - {expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 60m, exp_samples: [{value: 0}]}
      - {expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 119m, exp_samples: [{value: 0}]}

  - name: other programs are in trouble, and a read replica
    interval: 1m
    input_series:
      - {series: 'up{job="etcd",instance="e"}', values: "0x20"}
      - {series: 'etcd_server_has_leader{job="etcd",instance="e"}', values: "0x20"}
      - {series: 'process_open_fds{job="web",instance="w"}', values: "1000x20"}
      - {series: 'process_max_fds{job="web",instance="w"}', values: "1024x20"}
      - {series: 'process_open_fds{job="lockstep-replicas",instance="r"}', values: "1000x20"}
      - {series: 'process_max_fds{job="lockstep-replicas",instance="r"}', values: "1024x20"}
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 15m
        exp_samples: [{labels: '{alertname="LockstepManyOpenFiles", job="lockstep-replicas"}', value: 1}]

  - name: one member of three is down, then another
    interval: 1m
    input_series:
      - {series: 'up{job="lockstep",instance="n1"}', values: "1x60"}
      - {series: 'up{job="lockstep",instance="n2"}', values: "1x30 0x30"}
      - {series: 'up{job="lockstep",instance="n3"}', values: "0x60"}
      - {series: 'etcd_server_has_leader{job="lockstep",instance="n1"}', values: "1x30 0x30"}
    promql_expr_test:
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples: [{labels: '{alertname="LockstepMemberDown", severity="warning"}', value: 1}]
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
        eval_time: 33m
        exp_samples:
          - {labels: '{alertname="LockstepMemberDown", severity="warning"}', value: 1}
          - {labels: '{alertname="LockstepMajorityDown", severity="critical"}', value: 1}
          - {labels: '{alertname="LockstepNoLeader", severity="critical"}', value: 1}
    alert_rule_test:
      - alertname: LockstepMajorityDown
        eval_time: 33m
        exp_alerts:
          - exp_labels: {job: lockstep, severity: critical}
            exp_annotations:
              summary: "lockstep: fewer members answer than a majority"
              description: "Start them again. If their disks are lost, run \"kv recover\" (docs/operate/recovery.md): it finds the newest copy of the data, and a backup may lack writes."

  - name: of two clusters, the second loses a member and then all, and the first stays healthy
    interval: 1m
    input_series:
      - {series: 'up{job="lockstep-etcd",instance="n1"}', values: "1x60"}
      - {series: 'up{job="lockstep-etcd",instance="n2"}', values: "1x60"}
      - {series: 'up{job="lockstep-etcd",instance="n3"}', values: "1x60"}
      - {series: 'etcd_server_has_leader{job="lockstep-etcd",instance="n1"}', values: "1x60"}
      - {series: 'up{job="lockstep-etcd-east",instance="n1"}', values: "1x30 0x30"}
      - {series: 'up{job="lockstep-etcd-east",instance="n2"}', values: "1x30 0x30"}
      - {series: 'up{job="lockstep-etcd-east",instance="n3"}', values: "0x60"}
      - {series: 'etcd_server_has_leader{job="lockstep-etcd-east",instance="n1"}', values: "1x30 stale"}
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples: [{labels: '{alertname="LockstepMemberDown", job="lockstep-etcd-east"}', value: 1}]
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="LockstepMemberDown", job="lockstep-etcd-east"}', value: 3}
          - {labels: '{alertname="LockstepMajorityDown", job="lockstep-etcd-east"}', value: 1}
      # This is the selector of etcd's own rules.
      - {expr: 'count(up{job=~".*etcd.*"})', eval_time: 60m, exp_samples: [{value: 6}]}

  - name: read replicas are down or cut off, which wakes nobody
    interval: 1m
    input_series:
      - {series: 'up{job="lockstep-replicas",instance="r1"}', values: "0x20"}
      - {series: 'up{job="lockstep-east-replicas",instance="r1"}', values: "0x20"}
      - {series: 'up{job="lockstep-east-replicas",instance="r2"}', values: "1x20"}
      - {series: 'etcd_server_has_leader{job="lockstep-east-replicas",instance="r2"}', values: "0x20"}
    promql_expr_test:
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="LockstepMemberDown", severity="warning"}', value: 2}
          - {labels: '{alertname="LockstepMemberWithoutLeader", severity="warning"}', value: 1}

  - name: all that else is wrong with a member
    interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{job="lockstep",instance="n1"}', values: "1x120"}
      - {series: 'etcd_server_has_leader{job="lockstep",instance="n2"}', values: "0x120"}
      - {series: 'etcd_server_leader_changes_seen_total{job="lockstep",instance="n1"}', values: "0+1x120"}
      - {series: 'lockstep_alarms{job="lockstep",instance="n1",alarm="CORRUPT"}', values: "1x120"}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="lockstep",instance="n1"}', values: "960x120"}
      - {series: 'etcd_server_quota_backend_bytes{job="lockstep",instance="n1"}', values: "1000x120"}
      - {series: 'lockstep_disk_free_bytes{job="lockstep",instance="n2"}', values: "400x120"}
      - {series: 'lockstep_disk_min_free_bytes{job="lockstep",instance="n2"}', values: "250x120"}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="lockstep",instance="n2"}', values: "960x120"}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="lockstep",instance="n1",le="1.024"}', values: "0+90x120"}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="lockstep",instance="n1",le="2.048"}', values: "0+100x120"}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="lockstep",instance="n1",le="+Inf"}', values: "0+100x120"}
      - {series: 'lockstep_member_lag_seconds{job="lockstep",instance="n1",member_id="2"}', values: "40x120"}
      - {series: 'lockstep_proposals_refused_total{job="lockstep",instance="n1"}', values: "0+300x120"}
      - {series: 'process_open_fds{job="lockstep",instance="n1"}', values: "760x120"}
      - {series: 'process_max_fds{job="lockstep",instance="n1"}', values: "1024x120"}
      - {series: 'jvm_memory_pool_collection_used_bytes{job="lockstep",instance="n1",pool="PS Old Gen"}', values: "300x120"}
      - {series: 'jvm_memory_pool_max_bytes{job="lockstep",instance="n1",pool="PS Old Gen"}', values: "320x120"}
      - {series: 'process_resident_memory_bytes{job="lockstep",instance="n1"}', values: "2000000000x120"}
      - {series: 'process_start_time_seconds{job="lockstep",instance="n1"}', values: "1x40 2x10 3x10 4x60"}
      - {series: 'lockstep_accepted_writes_lost_total{job="lockstep",instance="n1"}', values: "0x80 3x40"}
      - {series: 'lockstep_clock_offset_seconds{job="lockstep",instance="n2"}', values: "0x80 -3600x40"}
      - {series: 'lockstep_member_stalled{job="lockstep",instance="n2"}', values: "1x88 0 1x30"}
      - {series: 'lockstep_member_slow{job="lockstep",instance="n2",part="disk"}', values: "0x70 0.3x50"}
      - {series: 'lockstep_site_two_leaders{job="lockstep",instance="n1"}', values: "1x120"}
      - {series: 'lockstep_members_changing{job="lockstep",instance="n1"}', values: "1x120"}
      - {series: 'lockstep_certificate_end_time_seconds{job="lockstep",instance="n1",port="client"}', values: "1000000x120"}
      - {series: 'lockstep_certificate_end_time_seconds{job="lockstep",instance="n1",port="peer"}', values: "100000x120"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 90m
        exp_samples:
          - {labels: '{alertname="LockstepAlarm"}', value: 1}
          - {labels: '{alertname="LockstepNearlyFull"}', value: 2}
          - {labels: '{alertname="LockstepDiskStalls"}', value: 1}
          - {labels: '{alertname="LockstepCertificateEndsNow"}', value: 1}
          - {labels: '{alertname="LockstepMemberWithoutLeader"}', value: 1}
          - {labels: '{alertname="LockstepMemberStalled"}', value: 1}
          - {labels: '{alertname="LockstepSlowMember"}', value: 1}
          - {labels: '{alertname="LockstepTwoSitesLead"}', value: 1}
          - {labels: '{alertname="LockstepLeaderChanges"}', value: 1}
          - {labels: '{alertname="LockstepFillsUp"}', value: 2}
          - {labels: '{alertname="LockstepSlowDisk"}', value: 1}
          - {labels: '{alertname="LockstepMemberLags"}', value: 1}
          - {labels: '{alertname="LockstepWrongClock"}', value: 1}
          - {labels: '{alertname="LockstepOverloaded"}', value: 1}
          - {labels: '{alertname="LockstepManyOpenFiles"}', value: 1}
          - {labels: '{alertname="LockstepHeapFillsUp"}', value: 1}
          - {labels: '{alertname="LockstepMuchMemory"}', value: 1}
          - {labels: '{alertname="LockstepRestarts"}', value: 1}
          - {labels: '{alertname="LockstepAcceptedWritesLost"}', value: 1}
          - {labels: '{alertname="LockstepMembershipStuck"}', value: 1}
          - {labels: '{alertname="LockstepCertificateEnds"}', value: 2}
    alert_rule_test:
      - eval_time: 90m
        alertname: LockstepCertificateEndsNow
        exp_alerts:
          - exp_labels: {severity: critical, job: lockstep, instance: n1, port: peer}
            exp_annotations:
              summary: "n1: the certificate of the peer port ends in 1d 2h 16m 40s"
              description: "Replace the files; the node takes them without a restart."
  - name: a standby with one open member, and one whose users arrive a moment late
    interval: 1m
    input_series:
      - {series: 'lockstep_site_less_protected{job="lockstep-b",instance="n1"}', values: "0x20"}
      - {series: 'lockstep_site_less_protected{job="lockstep-b",instance="n2"}', values: "1x20"}
      - {series: 'lockstep_site_less_protected{job="lockstep-c",instance="n1"}', values: "0x8 1 1 0x10"}
    alert_rule_test:
      - eval_time: 10m
        alertname: LockstepSiteLessProtected
        exp_alerts:
          - exp_labels: {severity: critical, job: lockstep-b}
            exp_annotations:
              summary: "lockstep-b: keys that one site protects are open at another"
              description: "A site lacks the authentication or the client certificates of a site whose keys it holds. \"kv site status\" says what to do."
  - name: shared prefixes
    interval: 1m
    input_series:
      - {series: 'up{job="lockstep",instance="n1"}', values: "1x60"}
      # The link to b is sound but for a short break. That to c is stopped, and its leader changes. Site d never answers.
      - {series: 'lockstep_share_lag_seconds{job="lockstep",instance="n1",prefix="carts/",peer="b"}', values: "0.6x26 61 121 181 0.6x30"}
      - {series: 'lockstep_share_stopped{job="lockstep",instance="n1",prefix="carts/",peer="b"}', values: "0x27 1 0x31"}
      - {series: 'lockstep_share_lag_seconds{job="lockstep",instance="n1",prefix="carts/",peer="c"}', values: "0+60x27 stale"}
      - {series: 'lockstep_share_stopped{job="lockstep",instance="n1",prefix="carts/",peer="c"}', values: "1x27 stale"}
      - {series: 'lockstep_share_stopped{job="lockstep",instance="n2",prefix="carts/",peer="c"}', values: "_x28 1x32"}
      - {series: 'lockstep_share_lag_seconds{job="lockstep",instance="n1",prefix="carts/",peer="d"}', values: "+Inf+0x60"}
      - {series: 'lockstep_share_stopped{job="lockstep",instance="n1",prefix="carts/",peer="d"}', values: "0x60"}
      - {series: 'lockstep_share_conflicts{job="lockstep",instance="n1",prefix="carts/",rule="keep"}', values: "3x60"}
      - {series: 'lockstep_share_conflicts{job="lockstep",instance="n2",prefix="carts/",rule="keep"}', values: "3x60"}
      - {series: 'lockstep_share_conflicts{job="lockstep",instance="n1",prefix="notes/",rule="keep"}', values: "0x20 2x12 0x26"}
      - {series: 'lockstep_share_conflicts{job="lockstep",instance="n1",prefix="seen/",rule="newest"}', values: "9x60"}
    promql_expr_test:
      - expr: 'count by (alertname, prefix, peer) (ALERTS{alertstate="firing"})'
        eval_time: 25m
        exp_samples: &ofShares
          - {labels: '{alertname="LockstepShareStopped",prefix="carts/",peer="c"}', value: 1}
          - {labels: '{alertname="LockstepShareLags",prefix="carts/",peer="d"}', value: 1}
          - {labels: '{alertname="LockstepOpenConflicts",prefix="carts/"}', value: 1}
      - expr: 'count by (alertname, prefix, peer) (ALERTS{alertstate="firing"})'
        eval_time: 29m
        exp_samples: *ofShares
    alert_rule_test:
      - eval_time: 29m
        alertname: LockstepOpenConflicts
        exp_alerts:
          - exp_labels: {severity: warning, job: lockstep, prefix: carts/}
            exp_annotations:
              summary: "lockstep: the shared prefix carts/ has open conflicts: 3"
              description: "\"kv conflicts list\" names their keys. Look at each with \"kv conflicts show\", and end it with \"kv conflicts resolve\"."
  - name: an archive that is written, one whose leader lacks the setting, and one that can't delete
    interval: 1m
    input_series:
      - {series: 'lockstep_archive_complete_until_seconds{job="lockstep",instance="n1"}', values: "0+60x70"}
      - {series: 'lockstep_archive_complete_until_seconds{job="lockstep",instance="n2"}', values: "0x70"}
      - {series: 'lockstep_archive_complete_until_seconds{job="lockstep-b",instance="n1"}', values: "0+60x10 600x60"}
      - {series: 'lockstep_archive_undeleted_objects{job="lockstep",instance="n1"}', values: "7x70"}
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing",alertname=~"LockstepArchive.*"})'
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="LockstepArchiveLags",job="lockstep-b"}', value: 1}
          - {labels: '{alertname="LockstepArchiveKeepsExpired",job="lockstep"}', value: 1}
