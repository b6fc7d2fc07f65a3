// Package integration takes the place of etcd's package framework/integration in the tests of etcd's client. It has only
// the names that those tests use. Its members are processes, whereas etcd's run inside the test.
package integration

import (
	"context"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/testutil"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	RequestWaitTimeout = 5 * time.Second
	ThroughProxy       = false

	// startTimeout allows for several JVMs that start at once on a busy machine.
	startTimeout = 2 * time.Minute
)

type TestOption struct{}

func WithFailpoint(string, string) TestOption { return TestOption{} }

func SkipIfNoGoFail(t testutil.TB) { t.Skip("the test needs etcd's failpoints") }

func BeforeTest(t testutil.TB, failpoints ...TestOption) {
	if len(failpoints) > 0 {
		SkipIfNoGoFail(t)
	}
}

func NewClient(_ testing.TB, config clientv3.Config) (*clientv3.Client, error) {
	if config.Logger == nil {
		config.Logger = zap.NewNop()
	}
	return clientv3.New(config)
}

// GRPCAPI holds the raw stubs of a client's connection.
type GRPCAPI struct {
	KV    pb.KVClient
	Lease pb.LeaseClient
	Watch pb.WatchClient
}

func ToGRPC(client *clientv3.Client) GRPCAPI {
	connection := client.ActiveConnection()
	return GRPCAPI{KV: pb.NewKVClient(connection), Lease: pb.NewLeaseClient(connection), Watch: pb.NewWatchClient(connection)}
}

func WaitClientV3(t testutil.TB, client clientv3.KV) {
	await(t, "an answer to a read", func(ctx context.Context) bool {
		_, err := client.Get(ctx, "/")
		return err == nil
	})
}

func MakeSingleNodeClients(t testutil.TB, cluster *Cluster, made *[]*clientv3.Client) func() *clientv3.Client {
	return clientFactory(t, cluster.Members[:1], made)
}

func MakeMultiNodeClients(t testutil.TB, cluster *Cluster, made *[]*clientv3.Client) func() *clientv3.Client {
	return clientFactory(t, cluster.Members, made)
}

func clientFactory(t testutil.TB, members []*Member, made *[]*clientv3.Client) func() *clientv3.Client {
	var lock sync.Mutex // The tests call the factory from several goroutines.
	return func() *clientv3.Client {
		chosen := members[rand.IntN(len(members))]
		client := chosen.cluster.connect(t, chosen.GRPCURL)
		lock.Lock()
		defer lock.Unlock()
		*made = append(*made, client)
		return client
	}
}

func CloseClients(_ testutil.TB, clients []*clientv3.Client) {
	for _, client := range clients {
		client.Close()
	}
}

// await fails the test unless an attempt succeeds in time. Each attempt has a second.
func await(t testutil.TB, what string, attempt func(context.Context) bool) {
	t.Helper()
	for deadline := time.Now().Add(startTimeout); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		succeeded := attempt(ctx)
		cancel()
		if succeeded {
			return
		}
	}
	t.Fatalf("waited in vain for %s", what)
}

func require(t testutil.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
