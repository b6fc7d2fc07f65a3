package main

// A testPackage is a Go package whose tests run against the server.
type testPackage struct {
	// name stands for the package in the lists and on the command line. Its first part is the suite.
	name       string
	importPath string
	flavour    flavour
}

// A flavour says how a package's tests get their servers.
type flavour int

const (
	// blackBox tests start the program "etcd" by themselves, and drive it with etcdctl and curl.
	blackBox flavour = iota
	// withIntegration tests are built with our package integration in place of etcd's.
	withIntegration
	// withEmbed tests are built with our package embed in place of etcd's server.
	withEmbed
	// onHarness tests share three members that "kv jepsen run" starts.
	onHarness
)

const (
	etcdTests   = "go.etcd.io/etcd/tests/v3"
	clientTests = etcdTests + "/integration/clientv3"
	apiServer   = "k8s.io/apiserver/pkg"
)

// The client's package snapshot is missing, because its tests embed a real etcd.
var testPackages = []testPackage{
	{"black-box/common", etcdTests + "/common", blackBox},
	{"black-box/e2e", etcdTests + "/e2e", blackBox},
	{"client/main", clientTests, withIntegration},
	{"client/concurrency", clientTests + "/concurrency", withIntegration},
	{"client/connectivity", clientTests + "/connectivity", withIntegration},
	{"client/lease", clientTests + "/lease", withIntegration},
	{"client/naming", clientTests + "/naming", withIntegration},
	{"client/recipes", clientTests + "/experimental/recipes", withIntegration},
	{"client/watch", clientTests + "/watch", withIntegration},
	{"kubernetes/etcd3", apiServer + "/storage/etcd3", withEmbed},
	{"kubernetes/cacher", apiServer + "/storage/cacher", withEmbed},
	{"kubernetes/registry", apiServer + "/registry/generic/registry", withEmbed},
	{"kubernetes/factory", apiServer + "/storage/storagebackend/factory", withEmbed},
	{"kubernetes/contract", "lockstep/suites/contract", onHarness},
	{"manual/examples", "lockstep/suites/examples", onHarness},
}

// needsEarlierTest names the tests that rely on a global variable which another test of their package sets.
var needsEarlierTest = map[string]string{
	"TestWatchListIsSynchronisedWhenNoEventsFromStoreReceived": "TestInitialEventsEndBookmark",
}
