# Alerts for Prometheus: "rule_files: [alert-rules.yaml]" in its settings. The comments explain the thresholds.
#
# severity critical: somebody must look now, at night too. warning: the cluster serves, and can wait for the morning.
#
# Each cluster is scraped as a job of its own, named "lockstep" or "lockstep-...". Names such as "lockstep-etcd" and "lockstep-etcd-east"
# also suit etcd's own rules. Read replicas do not count towards a majority, so they get a job whose name ends in "-replicas".
# Every rule names these jobs, because etcd and other programs have metrics of the same names.
groups:
  - name: lockstep-critical
    rules:
      # An election takes a second or two.
      - alert: LockstepNoLeader
        expr: max by (job) (etcd_server_has_leader{job=~"lockstep(-.+)?", job!~".*-replicas"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: no leader, so no writes and no linearizable reads"
          description: "Start the members that are down, and check the network between the peer ports. The logs say which members are not reached."
      - alert: LockstepMajorityDown
        expr: >-
          2 * count by (job) (up{job=~"lockstep(-.+)?", job!~".*-replicas"} == 0)
          >= count by (job) (up{job=~"lockstep(-.+)?", job!~".*-replicas"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: fewer members answer than a majority"
          description: "Start them again. If their disks are lost, run \"kv recover\" (docs/operate/recovery.md): it finds the newest copy of the data, and a backup may lack writes."
      - alert: LockstepAlarm
        expr: max by (job, alarm) (lockstep_alarms{job=~"lockstep(-.+)?"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the alarm {{ $labels.alarm }} is raised, so writes are refused"
          description: "NOSPACE: free space, then \"kv alarm disarm\". CORRUPT: replace the member that \"kv alarm list\" names, then disarm."
      - alert: LockstepTwoSitesLead
        expr: max by (job) (lockstep_site_two_leaders{job=~"lockstep(-.+)?"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: another site accepts writes too, so their data drifts apart"
          description: "Send all clients to one site. \"kv site status\" names the other one."
      # Writes are refused at the quota, and below --min-free-bytes.
      - alert: LockstepNearlyFull
        expr: >-
          etcd_mvcc_db_total_size_in_bytes{job=~"lockstep(-.+)?"} > 0.95 * (etcd_server_quota_backend_bytes{job=~"lockstep(-.+)?"} > 0)
          or lockstep_disk_free_bytes{job=~"lockstep(-.+)?"} < 2 * lockstep_disk_min_free_bytes{job=~"lockstep(-.+)?"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: writes will soon be refused, as the quota or the disk is nearly full"
          description: "Compact (\"kv compact latest --physical\") and \"kv defrag --cluster\", delete keys, or give the member more space."
      # 1 s is the default election timeout; change the rule if you change that.
      - alert: LockstepDiskStalls
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~"lockstep(-.+)?"}[5m])) > 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: writes to the Raft log take {{ $value | humanizeDuration }}"
          description: "The disk fails, or something else keeps it busy. Move the leader away (\"kv move-leader\"), then replace the disk or the member."
      - alert: LockstepCertificateEndsNow
        expr: lockstep_certificate_end_time_seconds{job=~"lockstep(-.+)?"} - time() < 2 * 86400
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: the certificate of the {{ $labels.port }} port ends in {{ $value | humanizeDuration }}"
          description: "Replace the files; the node takes them without a restart."

  - name: lockstep-warning
    rules:
      # A restart takes seconds.
      - alert: LockstepMemberDown
        expr: up{job=~"lockstep(-.+)?"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "The others serve. Read the end of its log and start it again, or replace the member."
      - alert: LockstepMemberWithoutLeader
        expr: etcd_server_has_leader{job=~"lockstep(-.+)?"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} knows no leader"
          description: "If others know one, the network to the peer port of this member is cut, or its certificate is refused."
      # The others serve, and a short stall ends by itself.
      - alert: LockstepMemberStalled
        expr: max_over_time(lockstep_member_stalled{job=~"lockstep(-.+)?"}[2m]) > 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: its disk or its apply thread is stuck"
          description: "Its log and /livez say which. Check the disk (dmesg, iostat -x 1); if that is sound, restart the node."
      # A link that was also slow a day ago leads to a distant member, and needs no alert.
      - alert: LockstepSlowMember
        expr: >-
          lockstep_member_slow{job=~"lockstep(-.+)?"} > 0
          unless max_over_time(lockstep_member_slow{job=~"lockstep(-.+)?",part="link"}[1h] offset 1d) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }}: {{ if eq $labels.part "cpu" }}it waits for a CPU {{ $value | humanizePercentage }} of the
            time{{ else }}{{ if eq $labels.part "loss" }}{{ $value | humanizePercentage }} of its round trips are late{{ else }}its
            {{ $labels.part }} costs {{ $value | humanizeDuration }}{{ end }}, which is much worse than at the other members{{ end }}
          description: "\"kv endpoint status\" and lockstep_member_slow_baseline have the others' figure. Check the CPU limit, the disk (iostat -x 1) or the link (ping)."
      # Each change stops writes for a second or two.
      - alert: LockstepLeaderChanges
        expr: max by (job) (increase(etcd_server_leader_changes_seen_total{job=~"lockstep(-.+)?"}[1h])) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the leader changed {{ $value | humanize }} times within an hour"
          description: "Look for slow disks, pauses of the machines and lost packets. Members far apart need a longer --election-timeout."
      # A compaction needs time. A defragmentation, or a member that gets a snapshot, needs the size of the state once more.
      - alert: LockstepFillsUp
        expr: >-
          etcd_mvcc_db_total_size_in_bytes{job=~"lockstep(-.+)?"} > 0.8 * (etcd_server_quota_backend_bytes{job=~"lockstep(-.+)?"} > 0)
          or lockstep_disk_free_bytes{job=~"lockstep(-.+)?"} < lockstep_disk_min_free_bytes{job=~"lockstep(-.+)?"} + etcd_mvcc_db_total_size_in_bytes{job=~"lockstep(-.+)?"}
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the quota or the disk fills up"
          description: "Compact and defragment, set --auto-compaction-retention, or plan for more space."
      # 0.1 s is the default heartbeat interval; change the rule if you change that.
      - alert: LockstepSlowDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~"lockstep(-.+)?"}[5m])) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: one write in a hundred to the Raft log takes longer than {{ $value | humanizeDuration }}"
          description: "Give the data directory a faster disk, or one that nothing else writes to. \"kv check perf\" measures it."
      # A restart or a busy moment takes less.
      - alert: LockstepMemberLags
        expr: lockstep_member_lag_seconds{job=~"lockstep(-.+)?"} > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: member {{ $labels.member_id }} is {{ $value | humanizeDuration }} behind"
          description: "Its disk, CPU or network is slower than the others'. Until it has caught up, the cluster bears fewer failures."
      # Up to 2 s, a time still finds its revision. A jump of a single member's clock shows for ten minutes.
      - alert: LockstepWrongClock
        expr: abs(lockstep_clock_offset_seconds{job=~"lockstep(-.+)?"}) > 2
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: a clock is wrong by {{ $value | humanizeDuration }}"
          description: "Synchronise the clocks; \"kv status\" says more. A leader's wrong times stay in the history and the archive."
      - alert: LockstepSiteStopped
        expr: max by (job) (lockstep_site_stopped{job=~"lockstep(-.+)?"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: this standby takes over no changes of the other site"
          description: "\"kv site status\" says why. What the other site writes now would be lost with it."
      # Each member of a standby compares itself with the source. For a shared prefix, the leaders compare the sites.
      - alert: LockstepSiteLessProtected
        expr: max by (job) (lockstep_site_less_protected{job=~"lockstep(-.+)?"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: keys that one site protects are open at another"
          description: "A site lacks the authentication or the client certificates of a site whose keys it holds. \"kv site status\" says what to do."
      - alert: LockstepSiteCut
        expr: lockstep_site_connected{job=~"lockstep(-.+)?"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not reach the site that it follows"
          description: "Stale reads still work there. Check the network and the --site settings; if the other site is lost, \"kv site promote\"."
      # The link needs an operator, and the sites drift apart meanwhile.
      - alert: LockstepShareStopped
        expr: max by (job, prefix, peer) (lockstep_share_stopped{job=~"lockstep(-.+)?"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the link to site {{ $labels.peer }} for the shared prefix {{ $labels.prefix }} has stopped"
          description: "\"kv site status\" says why, and what to do. Both sites still accept writes, which may conflict later."
      # A restart of the peer takes less; a large first connection may take more.
      - alert: LockstepShareLags
        expr: >-
          max by (job, prefix, peer) (lockstep_share_lag_seconds{job=~"lockstep(-.+)?"}) > 60
          unless max by (job, prefix, peer) (lockstep_share_stopped{job=~"lockstep(-.+)?"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the shared prefix {{ $labels.prefix }} may lack more than a minute of the writes of site {{ $labels.peer }}"
          description: "That site is down, out of reach, or writes faster than this one merges. \"kv site status\" shows the link."
      # A program that resolves conflicts takes seconds. Under the rule newest, they end by themselves.
      - alert: LockstepOpenConflicts
        expr: max by (job, prefix) (lockstep_share_conflicts{job=~"lockstep(-.+)?",rule="keep"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the shared prefix {{ $labels.prefix }} has open conflicts: {{ $value }}"
          description: "\"kv conflicts list\" names their keys. Look at each with \"kv conflicts show\", and end it with \"kv conflicts resolve\"."
      # Short peaks are refused by design.
      - alert: LockstepOverloaded
        expr: rate(lockstep_proposals_refused_total{job=~"lockstep(-.+)?"}[5m]) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanize }} writes a second as too many"
          description: "Clients offer more than the cluster can serve. The dashboard shows which calls; see also the disk's latency."
      # With the usual limit of 1,024 files, connections are refused from 75 % on.
      - alert: LockstepManyOpenFiles
        expr: process_open_fds{job=~"lockstep(-.+)?"} > 0.7 * process_max_fds{job=~"lockstep(-.+)?"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize }} files and connections open, and will refuse connections"
          description: "Raise the limit (ulimit -n; LimitNOFILE= of systemd), or look for clients that open connections and leave them."
      # Collections become frequent here, and at 100 % the node ends.
      - alert: LockstepHeapFillsUp
        expr: >-
          jvm_memory_pool_collection_used_bytes{job=~"lockstep(-.+)?", pool=~".*(Old|Tenured) Gen"}
          > 0.8 * jvm_memory_pool_max_bytes{job=~"lockstep(-.+)?", pool=~".*(Old|Tenured) Gen"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanize1024 }}B of the heap are in use even after a collection"
          description: "Give the node a larger heap (LOCKSTEP_JVM_OPTIONS=-Xmx1g), or look for clients with very large requests or answers."
      # This is the planned maximum of docs/operate/sizing.md; raise it with the heap.
      - alert: LockstepMuchMemory
        expr: process_resident_memory_bytes{job=~"lockstep(-.+)?"} > 1.5 * 1024 ^ 3
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes {{ $value | humanize1024 }}B of memory"
          description: "More than a member with the default options should. With a larger heap raise this threshold by as much."
      - alert: LockstepRestarts
        expr: changes(process_start_time_seconds{job=~"lockstep(-.+)?"}[1h]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} restarted {{ $value }} times within an hour"
          description: "The end of its log before each start says why."
      - alert: LockstepAcceptedWritesLost
        expr: increase(lockstep_accepted_writes_lost_total{job=~"lockstep(-.+)?"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanize }} writes were lost that had been acknowledged as accepted"
          description: "That is the bargain of \"--ack accepted\" when a leader fails. Their clients have to write again."
      # Each member with --archive reports how far it has archived as the leader, so this also finds a leader without the setting.
      - alert: LockstepArchiveLags
        expr: time() - max by (job) (lockstep_archive_complete_until_seconds{job=~"lockstep(-.+)?"}) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the archive lacks the writes of more than five minutes"
          description: "The leader's log says why it can't write. If it says nothing, check that every member has --archive."
      - alert: LockstepArchiveKeepsExpired
        expr: max by (job) (lockstep_archive_undeleted_objects{job=~"lockstep(-.+)?"}) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanize }} expired objects of the archive can't be deleted"
          description: "The leader's log says why. It tries again after its next base."
      - alert: LockstepMembershipStuck
        expr: max by (job) (lockstep_members_changing{job=~"lockstep(-.+)?"}) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: a member has been joining or leaving for an hour"
          description: "Start the node that was added, or take it back with \"kv member remove\": until then no other member can be added."
      - alert: LockstepCertificateEnds
        expr: lockstep_certificate_end_time_seconds{job=~"lockstep(-.+)?"} - time() < 21 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the certificate of the {{ $labels.port }} port ends in {{ $value | humanizeDuration }}"
          description: "Replace the files; the node takes them without a restart."
