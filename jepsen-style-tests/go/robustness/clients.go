package main

import (
	"context"
	"crypto/tls"
	"errors"
	"reflect"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

// compactionTimeout keeps one call to a partitioned member from stopping all compaction. etcd's loop sets no deadline.
const compactionTimeout = time.Second

// reconnects brings the clients back soon after a fault. With gRPC's default, they would miss most of the next one.
var reconnects = grpc.ConnectParams{
	MinConnectTimeout: 5 * time.Second,
	Backoff:           backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1.5, Jitter: 0.3, MaxDelay: time.Second},
}

// clients makes etcd's recording clients, and follows their progress.
type clients struct {
	endpoints []string
	tls       *tls.Config
	set       *client.ClientSet

	// The lock guards the fields below, which all clients share.
	lock    sync.Mutex
	answers int
	// acknowledged is the highest revision of any response.
	acknowledged int64
	// witnessed holds, for each member, the revision of the newest event that its witness has received.
	witnessed []int64
}

func newClients(endpoints []string, tls *tls.Config) *clients {
	set := client.NewSet(identity.NewIDProvider(), time.Now())
	return &clients{endpoints: endpoints, tls: tls, set: set, witnessed: make([]int64, len(endpoints))}
}

func (c *clients) connect(endpoints ...string) (*client.RecordingClient, error) {
	recorder, err := c.set.NewClient(endpoints)
	if err != nil {
		return nil, err
	}
	// A recording client has no settings for TLS or interceptors, so this replaces the client in its private field.
	inner := (**clientv3.Client)(reflect.ValueOf(recorder).Elem().FieldByName("client").Addr().UnsafePointer())
	(*inner).Close()
	*inner, err = clientv3.New(clientv3.Config{
		Endpoints:   endpoints,
		TLS:         c.tls,
		Logger:      zap.NewNop(),
		DialOptions: []grpc.DialOption{grpc.WithConnectParams(reconnects), grpc.WithChainUnaryInterceptor(c.intercept)},
	})
	return recorder, err
}

func (c *clients) intercept(ctx context.Context, method string, request, response any, connection *grpc.ClientConn,
	send grpc.UnaryInvoker, options ...grpc.CallOption,
) error {
	var err error
	if compaction, is := request.(*pb.CompactionRequest); is {
		err = c.compact(ctx, compaction.Revision, func(ctx context.Context) error {
			return send(ctx, method, request, response, connection, options...)
		})
	} else {
		err = send(ctx, method, request, response, connection, options...)
	}
	if answer, has := response.(interface{ GetHeader() *pb.ResponseHeader }); err == nil && has {
		c.lock.Lock()
		defer c.lock.Unlock()
		c.answers++
		c.acknowledged = max(c.acknowledged, answer.GetHeader().GetRevision())
	}
	return err
}

// compact removes history only after some witness has seen it, because the witnesses stand in for etcd's log.
func (c *clients) compact(ctx context.Context, revision int64, send func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, compactionTimeout)
	defer cancel()
	wanted := min(revision, c.progress().acknowledged)
	for c.progress().newestWitnessed < wanted && ctx.Err() == nil {
		time.Sleep(2 * time.Millisecond)
	}
	err := send(ctx)
	if deadline, _ := ctx.Deadline(); err != nil && time.Until(deadline) <= 0 {
		return errors.New("the compaction has timed out") // etcd's client would repeat it after DeadlineExceeded.
	}
	return err
}

func (c *clients) witness(member int, revision int64) {
	c.lock.Lock()
	defer c.lock.Unlock()
	c.witnessed[member] = revision
}

type progress struct {
	answers                                        int
	acknowledged, oldestWitnessed, newestWitnessed int64
}

func (c *clients) progress() progress {
	c.lock.Lock()
	defer c.lock.Unlock()
	return progress{c.answers, c.acknowledged, slices.Min(c.witnessed), slices.Max(c.witnessed)}
}
