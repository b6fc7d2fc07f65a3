package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.uber.org/zap"
	"golang.org/x/time/rate"
)

const (
	// requestTimeout replaces etcd's 200 ms. On a small machine, those would leave too many outcomes for the checker to guess.
	requestTimeout = 700 * time.Millisecond
	// settleTimeout limits the wait for the traffic's rate at the start, and for the cluster at the end.
	settleTimeout = time.Minute
	rateWindow    = 2 * time.Second
)

type profile struct {
	traffic    traffic.Traffic
	load       traffic.KeyValue
	compaction traffic.Compaction
}

var profiles = map[string]profile{
	"put":                      {traffic.EtcdPut, traffic.KeyValueHigh, traffic.CompactionDefault},
	"put-delete-lease":         {traffic.EtcdPutDeleteLease, traffic.KeyValueMedium, traffic.CompactionDefault},
	"delete":                   {traffic.EtcdDelete, traffic.KeyValueMedium, traffic.CompactionFrequent},
	"kubernetes":               {traffic.Kubernetes, traffic.KeyValueHigh, traffic.CompactionDefault},
	"kubernetes-create-delete": {traffic.KubernetesCreateDelete, traffic.KeyValueMedium, traffic.CompactionDefault},
}

type history struct {
	reports []report.ClientReport
	// duration is the time from the first fault on, and responses counts the calls that were answered in it.
	duration time.Duration
	answers  int
	// incomplete says why the history lacks its proper end, or is nil.
	incomplete error
}

// record runs the traffic. It calls faults once the rate is reached, and stops when that function returns.
func record(ctx context.Context, c *clients, p profile, faults func()) (history, error) {
	traffic.RequestTimeout = requestTimeout
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	own, err := c.connect(c.endpoints...)
	if err != nil {
		return history{}, err
	}
	// The model demands that the history begins with a read of the empty store, and ends with an acknowledged write.
	if err := retry(ctx, func(ctx context.Context) error { _, err := own.Get(ctx, "key"); return err }); err != nil {
		return history{}, fmt.Errorf("the cluster answers no read: %w", err)
	}
	var loops, witnesses sync.WaitGroup
	for member, endpoint := range c.endpoints {
		recorder, err := c.connect(endpoint)
		if err != nil {
			return history{}, err
		}
		witnesses.Go(func() { watchAll(ctx, recorder, func(revision int64) { c.witness(member, revision) }) })
		witnesses.Go(func() { requestProgress(ctx, recorder) })
	}
	finish := make(chan struct{})
	if err := startLoops(ctx, c, p, &loops, finish); err != nil {
		return history{}, err
	}
	if err := awaitRate(c, p.load.MinimalQPS); err != nil {
		return history{}, err
	}
	began, before := time.Now(), c.progress().answers
	faults()
	result := history{duration: time.Since(began), answers: c.progress().answers - before}
	close(finish)
	loops.Wait()
	result.incomplete = conclude(ctx, c, own)
	cancel()
	witnesses.Wait()
	result.reports = c.set.Reports()
	return result, nil
}

func startLoops(ctx context.Context, c *clients, p profile, loops *sync.WaitGroup, finish <-chan struct{}) (err error) {
	// Of each kind of client, some stay with one member, and the others use all.
	start := func(ofMembers, ofCluster int, loop func(*client.RecordingClient)) {
		for i := 0; i < ofMembers+ofCluster && err == nil; i++ {
			endpoints := c.endpoints
			if i < ofMembers {
				endpoints = []string{endpoints[i%len(endpoints)]}
			}
			var recorder *client.RecordingClient
			if recorder, err = c.connect(endpoints...); err == nil {
				loops.Go(func() { loop(recorder) })
			}
		}
	}
	calls := traffic.RunTrafficLoopParam{
		QPSLimiter:                         rate.NewLimiter(rate.Limit(p.load.MaximalQPS), p.load.BurstableQPS),
		IDs:                                c.set.IdentityProvider(),
		LeaseIDStorage:                     identity.NewLeaseIDStorage(),
		NonUniqueRequestConcurrencyLimiter: traffic.NewConcurrencyLimiter(p.load.MaxNonUniqueRequestConcurrency),
		KeyStore:                           traffic.NewKeyStore(10, "key"),
		Storage:                            traffic.NewKubernetesStorage(),
		Finish:                             finish,
	}
	watches := traffic.RunWatchLoopParam{
		Config: traffic.WatchDefault, QPSLimiter: calls.QPSLimiter, KeyStore: calls.KeyStore, Storage: calls.Storage,
		Finish: finish, Logger: zap.NewNop(),
	}
	compactions := traffic.RunCompactLoopParam{Period: p.compaction.Period, Finish: finish}
	start(p.load.MemberClientCount, p.load.ClusterClientCount, func(recorder *client.RecordingClient) {
		p.traffic.RunKeyValueLoop(ctx, recorder, calls)
	})
	start(watches.Config.MemberClientCount, watches.Config.ClusterClientCount, func(recorder *client.RecordingClient) {
		p.traffic.RunWatchLoop(ctx, recorder, watches)
	})
	start(0, 1, func(recorder *client.RecordingClient) {
		// etcd's loop panics if the first member lags behind the last compaction, as it may in a partition.
		for panics(func() { p.traffic.RunCompactLoop(ctx, recorder, compactions) }) {
		}
	})
	return err
}

func panics(work func()) (did bool) {
	defer func() { did = recover() != nil }()
	work()
	return false
}

// watchAll follows all keys at one member. After a compaction, it continues at the oldest revision that is left.
func watchAll(ctx context.Context, recorder *client.RecordingClient, saw func(revision int64)) {
	for next := int64(1); ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
		for response := range recorder.Watch(ctx, "", next, true, true, true) {
			next = max(next, response.CompactRevision)
			for _, event := range response.Events {
				next = event.Kv.ModRevision + 1
			}
			if len(response.Events) > 0 {
				saw(next - 1)
			}
		}
	}
}

// requestProgress keeps a stream among those that Lockstep notifies as soon as the revision advances.
func requestProgress(ctx context.Context, recorder *client.RecordingClient) {
	for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
		_ = recorder.RequestProgress(ctx) // It fails only while a fault lasts.
	}
}

func awaitRate(c *clients, perSecond float64) error {
	reached := 0.0
	for deadline := time.Now().Add(settleTimeout); time.Now().Before(deadline); {
		before := c.progress().answers
		time.Sleep(rateWindow)
		if reached = float64(c.progress().answers-before) / rateWindow.Seconds(); reached >= perSecond {
			return nil
		}
	}
	return fmt.Errorf("the cluster answers %.0f calls a second, and the model demands %.0f: use an idle machine", reached, perSecond)
}

// conclude makes the last write, and waits until the witness at each member has seen it.
func conclude(ctx context.Context, c *clients, own *client.RecordingClient) error {
	attempts := 0
	err := retry(ctx, func(ctx context.Context) error {
		attempts++
		_, err := own.Put(ctx, "end", fmt.Sprint("end ", attempts))
		return err
	})
	if err != nil {
		return fmt.Errorf("the last write has failed: %w", err)
	}
	last := c.progress().acknowledged
	return retry(ctx, func(context.Context) error {
		if oldest := c.progress().oldestWitnessed; oldest < last {
			return fmt.Errorf("a watch of all keys stays at revision %d of %d", oldest, last)
		}
		return nil
	})
}

func retry(ctx context.Context, attempt func(context.Context) error) (err error) {
	for deadline := time.Now().Add(settleTimeout); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		limited, cancel := context.WithTimeout(ctx, 3*time.Second)
		err = attempt(limited)
		cancel()
		if err == nil {
			break
		}
	}
	return err
}
