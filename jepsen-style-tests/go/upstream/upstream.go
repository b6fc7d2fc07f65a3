//go:build upstream

// Package upstream is never built. Its imports make "go mod tidy" pin all that the tests of these packages need.
package upstream

import (
	_ "go.etcd.io/etcd/tests/v3/common"
	_ "go.etcd.io/etcd/tests/v3/e2e"
	_ "go.etcd.io/etcd/tests/v3/integration/clientv3"
	_ "go.etcd.io/etcd/tests/v3/integration/clientv3/connectivity"
	_ "go.etcd.io/etcd/tests/v3/integration/clientv3/lease"
	_ "k8s.io/apiserver/pkg/registry/generic/registry"
	_ "k8s.io/apiserver/pkg/storage/cacher"
	_ "k8s.io/apiserver/pkg/storage/etcd3"
	_ "k8s.io/apiserver/pkg/storage/storagebackend/factory"
)
