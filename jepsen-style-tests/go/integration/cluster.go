package integration

import (
	"context"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/testutil"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"go.uber.org/zap"
)

// ClusterConfig holds what a test asks of its cluster. A zero value means the server's default.
type ClusterConfig struct {
	Size, MaxLearners                                  int
	PeerTLS, ClientTLS                                 *transport.TLSInfo
	QuotaBackendBytes                                  int64
	MaxRequestBytes                                    uint
	SnapshotCount, SnapshotCatchUpEntries              uint64
	GRPCKeepAliveMinTime, WatchProgressNotifyInterval  time.Duration
	ClientMaxCallSendMsgSize, ClientMaxCallRecvMsgSize int
	UseBridge, DisableStrictReconfigCheck              bool
}

type Cluster struct {
	Members []*Member

	config ClusterConfig
	dir    string
}

// NewCluster returns once all members serve, and have each other in their member lists.
func NewCluster(t testutil.TB, config *ClusterConfig) *Cluster {
	dir, err := os.MkdirTemp("", "cluster")
	require(t, err)
	cluster := &Cluster{config: *config, dir: dir}
	if config.WatchProgressNotifyInterval == 0 {
		// Some tests set this variable of the server that they expect in their process.
		cluster.config.WatchProgressNotifyInterval = v3rpc.GetProgressReportInterval().Round(time.Second)
	}
	for range config.Size {
		cluster.Members = append(cluster.Members, cluster.MustNewMember(t))
	}
	installFirewall(t, cluster.Members)
	for _, member := range cluster.Members {
		member.initialCluster, member.initialState = cluster.initialCluster(), "new"
		member.start()
	}
	for _, member := range cluster.Members {
		member.awaitReady()
	}
	for _, member := range cluster.Members {
		member.warmUp()
		member.connect()
	}
	return cluster
}

func (c *Cluster) initialCluster() string {
	var entries []string
	for _, member := range c.Members {
		entries = append(entries, member.Name+"="+member.PeerURLs.String())
	}
	return strings.Join(entries, ",")
}

func (c *Cluster) connect(t testutil.TB, endpoints ...string) *clientv3.Client {
	config := clientv3.Config{
		Endpoints:          endpoints,
		Logger:             zap.NewNop(),
		MaxCallSendMsgSize: c.config.ClientMaxCallSendMsgSize,
		MaxCallRecvMsgSize: c.config.ClientMaxCallRecvMsgSize,
	}
	var err error
	if c.config.ClientTLS != nil {
		config.TLS, err = c.config.ClientTLS.ClientConfig()
		require(t, err)
	}
	client, err := clientv3.New(config)
	require(t, err)
	return client
}

func (c *Cluster) Client(index int) *clientv3.Client { return c.Members[index].Client }

func (c *Cluster) RandClient() *clientv3.Client { return c.Client(rand.IntN(len(c.Members))) }

// TakeClient leaves it to the test to close this member's client.
func (c *Cluster) TakeClient(index int) { c.Members[index].Client = nil }

func (c *Cluster) ClusterClient(t testing.TB) (*clientv3.Client, error) {
	var endpoints []string
	for _, member := range c.Members {
		endpoints = append(endpoints, member.GRPCURL)
	}
	client := c.connect(t, endpoints...)
	t.Cleanup(func() { client.Close() })
	return client, nil
}

func (c *Cluster) WaitLeader(t testing.TB) int { return c.WaitMembersForLeader(t, c.Members) }

// WaitMembersForLeader returns the index of the one among these members that all of them that run take for the leader.
func (c *Cluster) WaitMembersForLeader(t testing.TB, members []*Member) (leader int) {
	await(t, "a leader", func(ctx context.Context) bool {
		var named []uint64
		for _, member := range members {
			if member.process.IsRunning() {
				named = append(named, member.status(ctx).GetLeader())
			}
		}
		if named = slices.Compact(named); len(named) != 1 || named[0] == 0 {
			return false
		}
		leader = slices.IndexFunc(members, func(member *Member) bool { return member.id == named[0] && member.process.IsRunning() })
		return leader >= 0
	})
	return leader
}

func (c *Cluster) hasMajority() bool {
	running := 0
	for _, member := range c.Members {
		if member.process.IsRunning() {
			running++
		}
	}
	return running > len(c.Members)/2
}

func (c *Cluster) GetLearnerMembers() ([]*pb.Member, error) {
	list, err := c.Client(0).MemberList(context.Background())
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(list.Members, func(member *pb.Member) bool { return !member.IsLearner }), nil
}

// InitializeMemberWithResponse prepares the launch of a member that the test has added.
func (c *Cluster) InitializeMemberWithResponse(_ testutil.TB, added *Member, _ *clientv3.MemberAddResponse) {
	c.Members = append(c.Members, added)
	added.initialCluster, added.initialState = c.initialCluster(), "existing"
}

func (c *Cluster) AddAndLaunchLearnerMember(t testutil.TB) {
	learner := c.MustNewMember(t)
	response, err := c.Client(0).MemberAddAsLearner(context.Background(), learner.PeerURLs.StringSlice())
	require(t, err)
	c.InitializeMemberWithResponse(t, learner, response)
	require(t, learner.Launch())
}

func (c *Cluster) Terminate(t testutil.TB) {
	for _, member := range c.Members {
		member.Terminate(t)
	}
	os.RemoveAll(c.dir)
}
