package contract

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.uber.org/zap"
	"k8s.io/apimachinery/pkg/api/apitesting"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apiserver/pkg/apis/example"
	examplev1 "k8s.io/apiserver/pkg/apis/example/v1"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	storagetesting "k8s.io/apiserver/pkg/storage/testing"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/utils/clock"
)

var (
	pods  = schema.GroupResource{Resource: "pods"}
	codec = podCodec()
)

func podCodec() runtime.Codec {
	scheme := runtime.NewScheme()
	metav1.AddToGroupVersion(scheme, metav1.SchemeGroupVersion)
	utilruntime.Must(errors.Join(example.AddToScheme(scheme), examplev1.AddToScheme(scheme)))
	return apitesting.TestCodec(serializer.NewCodecFactory(scheme), examplev1.SchemeGroupVersion)
}

// A replaceableTransformer lets a test exchange the store's encryption, or make it fail.
type replaceableTransformer struct {
	current atomic.Pointer[value.Transformer]
	failing atomic.Bool
}

func (r *replaceableTransformer) TransformFromStorage(ctx context.Context, data []byte, key value.Context) ([]byte, bool, error) {
	if r.failing.Load() {
		return nil, false, errors.New("bits flipped")
	}
	return (*r.current.Load()).TransformFromStorage(ctx, data, key)
}

func (r *replaceableTransformer) TransformToStorage(ctx context.Context, data []byte, key value.Context) ([]byte, error) {
	return (*r.current.Load()).TransformToStorage(ctx, data, key)
}

// corruptionError returns the error by which Kubernetes recognises a damaged object. Its type is private.
func corruptionError() error {
	var failing replaceableTransformer
	failing.failing.Store(true)
	_, _, err := etcd3.WithCorruptObjErrorHandlingTransformer(&failing).TransformFromStorage(context.Background(), nil, value.DefaultContext(""))
	return err
}

func newPrefixTransformer() *storagetesting.PrefixTransformer {
	return storagetesting.NewPrefixTransformer([]byte("test!"), false)
}

// A store is Kubernetes' storage of pods, with the hooks that the contract tests ask for.
type store struct {
	storage.Interface
	client      *kubernetes.Client
	recorder    *storagetesting.KubernetesRecorder
	transformer replaceableTransformer
}

// openEmptyStore connects to all members, and removes what earlier tests have left.
func openEmptyStore(t *testing.T) *store {
	endpoints := os.Getenv("LOCKSTEP_ENDPOINTS")
	if endpoints == "" {
		t.Fatal("LOCKSTEP_ENDPOINTS is not set: run this test through .ci/suites")
	}
	client, err := kubernetes.New(clientv3.Config{Endpoints: strings.Split(endpoints, ","), Logger: zap.NewNop()})
	require(t, err)
	t.Cleanup(func() { client.Close() })
	empty(t, client.Client)

	s := &store{client: client, recorder: storagetesting.NewKubernetesRecorder(client.Kubernetes)}
	client.KV, client.Kubernetes = storagetesting.NewKVRecorder(client.KV, s.recorder), s.recorder
	s.UpdatePrefixTransformer(func(plain *storagetesting.PrefixTransformer) value.Transformer { return plain })
	compactor := etcd3.NewCompactor(client.Client, 0, clock.RealClock{}, nil)
	t.Cleanup(compactor.Stop)
	versioner := storage.APIObjectVersioner{}
	inner, err := etcd3.New(client, compactor, codec,
		func() runtime.Object { return &example.Pod{} }, func() runtime.Object { return &example.PodList{} },
		storagetesting.PodReverseKeyFunc("/pods", true), "", "/pods/", pods, &s.transformer, etcd3.LeaseManagerConfig{ReuseDurationSeconds: 1, MaxObjectCount: 1000},
		etcd3.NewDefaultDecoder(codec, versioner), versioner)
	require(t, err)
	t.Cleanup(inner.Close)
	s.Interface = inner
	return s
}

// empty also revokes all leases, since one that expires would change the revision during the next test.
func empty(t *testing.T, client *clientv3.Client) {
	_, err := client.Delete(t.Context(), "/pods/", clientv3.WithPrefix())
	require(t, err)
	list, err := client.Leases(t.Context())
	require(t, err)
	for _, lease := range list.Leases {
		_, _ = client.Revoke(t.Context(), lease.ID) // It may have expired meanwhile.
	}
}

func (s *store) replaceTransformer(next value.Transformer) (undo func()) {
	before := s.transformer.current.Swap(&next)
	return func() { s.transformer.current.Store(before) }
}

func (s *store) UpdateTransformer(modify storagetesting.TransformerModifier) func() {
	return s.replaceTransformer(modify(*s.transformer.current.Load()))
}

func (s *store) UpdatePrefixTransformer(modify storagetesting.PrefixTransformerModifier) func() {
	return s.replaceTransformer(modify(newPrefixTransformer()))
}

func (s *store) UnderlyingStorage() storage.Interface { return s.Interface }

func (s *store) requireKey(ctx context.Context, t *testing.T, key string) {
	found, err := s.client.KV.Get(ctx, key)
	require(t, err)
	if found.Count != 1 {
		t.Fatalf("%s is not stored", key)
	}
}

func (s *store) raiseRevision(ctx context.Context, t *testing.T) int64 {
	written, err := s.client.KV.Put(ctx, "unrelated", "")
	require(t, err)
	return written.Header.Revision
}

// compact does what an API server's compactor does, and waits until the store has noticed.
func (s *store) compact(ctx context.Context, t *testing.T, resourceVersion string) {
	revision, err := strconv.ParseInt(resourceVersion, 10, 64)
	require(t, err)
	_, err = s.client.KV.Put(ctx, "compact_rev_key", resourceVersion)
	require(t, err)
	_, err = s.client.Compact(ctx, revision)
	require(t, err)
	for s.CompactRevision() < revision && ctx.Err() == nil {
		time.Sleep(20 * time.Millisecond)
	}
}

func require(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
