# Settings of a node: kv node --config-file FILE
#
# Each line shows a default. To change one, remove the "#" before it. Flags and LOCKSTEP_...
# variables override this file.
#
# By default all history is kept, until writes are refused at the quota. For a new cluster, we
# suggest "auto-compaction-retention: 72h", unless its client compacts, as Kubernetes does.

# This member's name. At the first start, initial-cluster must list it.
#name: default

# The directory in which the node stores all its data. Default: NAME.lockstep.
#data-dir:

# The URLs on which the node listens for clients: http://, https://, or a Unix socket as
# unix:///PATH or unixs:///PATH.
#listen-client-urls: http://127.0.0.1:2379

# The URLs by which clients reach this node. They are published in the member list. Default:
# listen-client-urls.
#advertise-client-urls:

# Separate URLs for the HTTP endpoints and the JSON gateway. If set, listen-client-urls serves only
# gRPC.
#listen-client-http-urls:

# Additional URLs that serve only /metrics and the health checks.
#listen-metrics-urls:

# The URLs on which the node listens for the other members.
#listen-peer-urls: http://127.0.0.1:2380

# The URLs by which the other members reach this node. If they change after the first start, record
# that with "kv member update". Default: listen-peer-urls.
#initial-advertise-peer-urls:

# The members that bootstrap the cluster; give the same list to each. A node that joins lists
# itself and some running members. Used only while the data directory is empty. Default: this member
# alone.
#initial-cluster:

# What a node with an empty data directory does. new: bootstrap a cluster. existing: join a running
# one.
#initial-cluster-state: new

# A name that distinguishes clusters that are bootstrapped with the same addresses.
#initial-cluster-token: lockstep-cluster

# The domain whose DNS SRV records list the first members, instead of initial-cluster.
#discovery-srv:

# Selects one of several clusters in the domain of discovery-srv: the records are named
# etcd-server-SUFFIX.
#discovery-srv-name:

# Recovers from the permanent loss of the majority: removes all other members, and keeps everything
# in this member's log. It takes effect again only after a start without it.
#force-new-cluster: false

# If a member starts with an empty data directory, replaces it automatically by a new member with
# the same name and address. Set it on all members.
#replace-lost-members: false

# How often the leader sends a heartbeat. 10 to 10000 milliseconds.
#heartbeat-interval: 100

# How long a follower waits without hearing from the leader before it starts an election. 5 times
# heartbeat-interval to 50000 milliseconds.
#election-timeout: 1000

# Hands over leadership if another voter would commit writes several times faster.
#slow-leader-handover: true

# How much too fast or too slow this machine's clock may run. Bounds on the staleness of reads
# include this margin. 0 to 50 percent.
#max-clock-drift: 1

# The maximum size of a write request. 1024 to 67108864 bytes.
#max-request-bytes: 1572864

# The maximum number of comparisons in a transaction, and of operations in each of its branches. 1
# to 100000.
#max-txn-ops: 128

# The maximum number of open calls on one connection. Further calls wait in the client. 1 to
# 4294967295.
#max-concurrent-streams: 8192

# How long a client's connection may be idle before the node pings it; 10s at least.
#grpc-keepalive-interval: 2h

# How long a client may take to answer that ping before its connection is closed.
#grpc-keepalive-timeout: 20s

# The number of log entries after which a snapshot is taken. 10 to 100000000 entries.
#snapshot-count: 500000

# The size of the log at which a snapshot is taken, even if snapshot-count is not reached. 1024 to
# 1099511627776 bytes.
#snapshot-log-bytes: 268435456

# The number of log entries kept from before a snapshot, so that a slightly lagging member does not
# need the snapshot. 0 to 100000000 entries.
#log-margin: 10000

# How often an idle watch gets a progress notification, if it asked for them. Up to a tenth is
# added at random. 100ms to 24h.
#experimental-watch-progress-notify-interval: 10m

# The maximum number of learners in the cluster, checked when a member is added through this node.
# 1 to 100.
#experimental-max-learners: 1

# The maximum size of the state, in RocksDB's files. Above it, writes are refused with "database
# space exceeded". 0 means the default of 8 GiB, and a negative number means unlimited. Up to
# 1125899906842624 bytes.
#quota-backend-bytes: 8589934592

# The free space that the disk of the data directory must keep. Below it, all members refuse
# writes. 0 turns the check off. 0 to 1125899906842624 bytes. Default: 256 MiB, or a twentieth of a
# smaller disk.
#min-free-bytes:

# Whether auto-compaction-retention is a time (periodic) or a number of revisions (revision).
#auto-compaction-mode: periodic

# How much history is kept; 0 keeps all of it. In periodic mode, a number of hours or a time such
# as 30m: the leader compacts that often, and at least every hour. In revision mode, a number of
# revisions: it compacts every 5 minutes.
#auto-compaction-retention: 0

# How often the leader compares the members' states to detect corruption. With 0, they are compared
# only when a member starts.
#corrupt-check-time: 1h

# Where the leader archives all changes, so that the cluster can be restored to any time: a folder
# that all members share, or s3://BUCKET/PREFIX. Set it on all members.
#archive:

# How far back the archive can be restored. Older objects are deleted. 1h to 36500d.
#archive-retention: 14d

# Encrypts the archive with the first key in this file. Further lines hold older keys.
#archive-key-file:

# How often the leader adds the newest changes to the archive. 100ms to 1m.
#archive-interval: 10s

# etcd's feature gates. InitialCorruptCheck and LeaseCheckpoint are always on. CompactHashCheck
# replaces a corrupt-check-time of 0 by the default. The other gates have no effect.
#feature-gates:

# The kind of token that a client gets when it logs in: simple, or
# jwt,sign-method=RS256,pub-key=PEM,priv-key=PEM,ttl=5m. With none, passwords don't work, and only
# certificates identify users.
#auth-token: simple

# How long a simple token stays valid after its last use. At least 1 second.
#auth-token-ttl: 300

# The bcrypt cost of hashing a password. Each step doubles the time. 4 to 31.
#bcrypt-cost: 10

# Authenticates a gRPC client that has no token as the user in its certificate's common name (CN).
# Does not apply to HTTP. Needs trusted-ca-file.
#client-cert-auth: false

# The TLS certificate of the client port.
#cert-file:

# The private key of cert-file.
#key-file:

# Clients must present a certificate signed by one of the CAs in this file.
#trusted-ca-file:

# Generates a self-signed certificate for the client port in the data directory, unless cert-file
# is given.
#auto-tls: false

# A list of revoked client certificates (CRL), as PEM or DER.
#client-crl-file:

# A client's certificate must have one of these common names.
#client-cert-allowed-cn:

# A client's certificate must be valid for one of these hosts.
#client-cert-allowed-hostname:

# The TLS certificate for connections to and from other members. Without it, anyone who can reach
# the peer port is trusted as a member.
#peer-cert-file:

# The private key of peer-cert-file.
#peer-key-file:

# Members must present a certificate signed by one of the CAs in this file.
#peer-trusted-ca-file:

# Refuses to start without peer-trusted-ca-file. With that file, members must always present a
# certificate.
#peer-client-cert-auth: false

# The certificate that this member presents when it connects to another, instead of peer-cert-file.
# Set it on all members or on none.
#peer-client-cert-file:

# The private key of peer-client-cert-file.
#peer-client-key-file:

# Generates a self-signed certificate for the peer port, unless peer-cert-file is given.
# Connections are then encrypted, but members are not authenticated.
#peer-auto-tls: false

# A list of revoked member certificates (CRL), as PEM or DER.
#peer-crl-file:

# A member's certificate must have one of these common names.
#peer-cert-allowed-cn:

# A member's certificate must be valid for one of these hosts.
#peer-cert-allowed-hostname:

# Accepts members that connect from an address that their certificate does not name, as they do
# through a proxy or NAT.
#peer-skip-client-san-verification: false

# How long a certificate generated by auto-tls or peer-auto-tls is valid. 0 means the default. 0 to
# 1000 years.
#self-signed-cert-validity: 1

# The oldest TLS version that the client and peer ports accept. Versions before 1.2 are never
# accepted.
#tls-min-version: TLS1.2

# The newest TLS version that the client and peer ports accept.
#tls-max-version: TLS1.3

# The TLS 1.2 cipher suites that the client and peer ports accept, such as
# TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256.
#cipher-suites:

# The origins whose web pages may send requests (CORS), or * for all. If not set, no page may.
#cors:

# The names that the Host header of an HTTP request without TLS may have. If not set, any name is
# accepted.
#host-whitelist:

# Whether the API is also served as JSON.
#enable-grpc-gateway: true

# Leaves Lockstep's own fields out of JSON responses, unless the request used one of Lockstep's
# options. Default: true if started as etcd, otherwise false.
#strict-json:

# The format of the backups that etcd's clients get. Only etcd's format can be read by etcd's
# tools. Lockstep's own clients always get the full format.
#snapshot-format: lockstep

# The version of etcd that this node reports, for a program that demands another one. The calls of
# all versions keep working.
#reported-etcd-version: 3.7.5

# The CAs that signed the certificates of other sites: the one that this site follows, and those
# with which it shares a prefix. If not set, the CAs that Java trusts are used.
#site-cacert:

# The certificate that this node presents to other sites.
#site-cert:

# The private key of site-cert.
#site-key:

# The user as which this node logs in at other sites. The user must be allowed to read all keys at
# the site that this one follows, and a shared prefix at its peers.
#site-user:

# A file that contains only the password of site-user.
#site-password-file:

# If set, a leading site serves only while every standby has confirmed it within this time. It
# therefore stops before a standby is promoted. 3s to 10m.
#site-lease:

# Lets this site follow, take over from or share a prefix with a site whose authentication or
# client certificates it lacks. Anybody who reaches this site can then use that site's keys.
#site-allow-open: false

# The lowest severity that is logged.
#log-level: info

# The format of the log: console for lines of text, or json for one object per line.
#log-format: console

# A call is logged as slow if this member takes this long to read or to apply it. 0 means the
# default.
#warning-apply-duration: 100ms

# A call on keys or leases is logged as slow if it takes this long in all. 0 means the default.
#warning-unary-request-duration: 300ms
