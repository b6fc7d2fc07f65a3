# Settings of a node: kv node --config-file FILE
#
# Each line shows a default. To change one, remove the "#" before it. Flags and LOCKSTEP_...
# variables go before this file.

# This member's name; at the first start it must stand in initial-cluster.
#name: default

# Where the node keeps everything. Default: NAME.lockstep.
#data-dir:

# Where clients are served: http://, https://, or a socket as unix:///PATH or unixs:///PATH.
#listen-client-urls: http://127.0.0.1:2379

# How clients reach this node; the cluster passes it on to them. Default: listen-client-urls.
#advertise-client-urls:

# Where the pages and the JSON gateway are served; listen-client-urls then serves only gRPC.
#listen-client-http-urls:

# Where else /metrics and the health checks are served, and nothing more.
#listen-metrics-urls:

# Where the other members are served.
#listen-peer-urls: http://127.0.0.1:2380

# How the other members reach this node; one URL. After the first start, only a cluster of one can
# change it. Default: listen-peer-urls.
#initial-advertise-peer-urls:

# The members that bootstrap the cluster, the same on each; for a node that joins, itself and
# members that it can ask. Counts only while the data directory is empty. Default: this member alone.
#initial-cluster:

# What a node with an empty data directory does. new: bootstrap a cluster. existing: join a running
# one.
#initial-cluster-state: new

# Tells apart clusters that are bootstrapped with the same addresses.
#initial-cluster-token: lockstep-cluster

# In place of initial-cluster: the domain whose SRV records name the members.
#discovery-srv:

# For several clusters in one domain: the suffix of the records' service, as in etcd-server-SUFFIX.
#discovery-srv-name:

# When the majority is lost for good: removes all other members, and keeps all that this member's
# log holds. Acts once, until the node has started without it.
#force-new-cluster: false

# A member that starts with an empty data directory is replaced by a new one under the same name
# and address. Give it to all members.
#replace-lost-members: false

# How often the leader sends a sign of life. 10 to 10000 milliseconds.
#heartbeat-interval: 100

# Silence after which a new leader is elected. 5 times heartbeat-interval to 50000 milliseconds.
#election-timeout: 1000

# How much the rate of this machine's clock may be off; staleness bounds allow for it. 0 to 50
# percent.
#max-clock-drift: 1

# A write may not be larger. 1024 to 67108864 bytes.
#max-request-bytes: 1572864

# Compares and operations of a transaction, each. 1 to 100000.
#max-txn-ops: 128

# Calls that one connection may have open; its client keeps the others back. 1 to 4294967295.
#max-concurrent-streams: 8192

# Log entries after which a snapshot is taken. 10 to 100000000 entries.
#snapshot-count: 500000

# Size of the log at which a snapshot is taken, whatever snapshot-count says. 1024 to 1099511627776
# bytes.
#snapshot-log-bytes: 268435456

# Log entries kept behind a snapshot for members that are a little behind. 0 to 100000000 entries.
#log-margin: 10000

# How long a watch that asked for progress waits without any answer; up to a tenth is added. 100ms
# to 24h.
#experimental-watch-progress-notify-interval: 10m

# Learners that the cluster may have, when one more is added through this node. 1 to 100.
#experimental-max-learners: 1

# What the state may take (tables and memtables) before writes are refused with "database space
# exceeded". 0: the default; below 0: no bound. Up to 1125899906842624 bytes.
#quota-backend-bytes: 8589934592

# Writes are refused, on all members, while less is free on the disk of the data directory. 0: no
# bound. 0 to 1125899906842624 bytes. Default: 256 MiB, or a twentieth of a smaller disk.
#min-free-bytes:

# Whether the retention is a time (periodic) or a number of revisions.
#auto-compaction-mode: periodic

# How much history is kept: hours, or a time such as 30m; or revisions. 0: all of it. The leader
# compacts every hour, or once per retention if that is shorter; by revisions every 5 minutes.
#auto-compaction-retention: 0

# How often the leader compares the members' states. 0: only a member that starts does.
#corrupt-check-time: 1h

# The gates of etcd. InitialCorruptCheck and LeaseCheckpoint are always on. With CompactHashCheck,
# a corrupt-check-time of 0 counts as the default. The others change nothing.
#feature-gates:

# What clients get for their password: simple, or
# jwt,sign-method=RS256,pub-key=PEM,priv-key=PEM,ttl=5m.
#auth-token: simple

# A simple token that was not used for so long ends. At least 1 second.
#auth-token-ttl: 300

# Work of hashing a password: each step doubles it. 4 to 31.
#bcrypt-cost: 10

# A caller without a token is the user that the client certificate names (CN); not over HTTP. Needs
# trusted-ca-file.
#client-cert-auth: false

# Certificate of the client port.
#cert-file:

# Private key of the client port.
#key-file:

# Clients must show a certificate signed by a CA in this file, which may hold several.
#trusted-ca-file:

# Without cert-file, the client port generates a self-signed certificate in the data directory.
#auto-tls: false

# Revoked certificates of clients, as PEM or DER.
#client-crl-file:

# A client's certificate must have one of these common names.
#client-cert-allowed-cn:

# A client's certificate must be valid for one of these hosts.
#client-cert-allowed-hostname:

# Certificate of the peer port, both ways. Without it anyone who reaches the peer port is believed.
#peer-cert-file:

# Private key of the peer port.
#peer-key-file:

# Members must show a certificate signed by a CA in this file.
#peer-trusted-ca-file:

# Insists on peer-trusted-ca-file, with which members are always asked for a certificate.
#peer-client-cert-auth: false

# Shown in place of peer-cert-file when this member connects to another. Give it to all members or
# none.
#peer-client-cert-file:

# Private key of peer-client-cert-file.
#peer-client-key-file:

# Without peer-cert-file, the peer port generates a self-signed certificate. This encrypts, and
# checks nobody.
#peer-auto-tls: false

# Revoked certificates of members, as PEM or DER.
#peer-crl-file:

# A member's certificate must have one of these common names.
#peer-cert-allowed-cn:

# A member's certificate must be valid for one of these hosts.
#peer-cert-allowed-hostname:

# How long a generated certificate is valid. 0: the default. 0 to 1000 years.
#self-signed-cert-validity: 1

# The oldest TLS that both ports accept; they never accept one before 1.2.
#tls-min-version: TLS1.2

# The newest TLS that both ports accept.
#tls-max-version: TLS1.3

# Limits the suites of TLS 1.2 on both ports, by names like TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256.
#cipher-suites:

# Only web pages of these origins may read answers over HTTP. Without it, all may.
#cors:

# HTTP without TLS is answered only under these host names. Without it, under all.
#host-whitelist:

# Whether the API is also served as JSON.
#enable-grpc-gateway: true

# Answers in JSON have only etcd's fields, unless the request used one of Lockstep's options.
# Default: true if started as etcd, otherwise false.
#strict-json:

# Who signed the certificates of the site that this one follows. Without it those that Java trusts.
#site-cacert:

# Certificate that this node shows to the site that it follows.
#site-cert:

# Private key of site-cert.
#site-key:

# User of the site that this one follows; needs permission to read all keys there.
#site-user:

# Holds the password of site-user and nothing else.
#site-password-file:

# This site serves only while each standby has confirmed it within this time. So it stops before a
# standby is promoted. 3s to 10m.
#site-lease:

# What is logged: this and worse.
#log-level: info

# How the log is written: console, lines of text; or json, one object a line.
#log-format: console
