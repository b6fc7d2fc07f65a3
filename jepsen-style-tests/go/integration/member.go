package integration

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/testutil"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/client/pkg/v3/types"
	clientv3 "go.etcd.io/etcd/client/v3"

	"lockstep/suites/member"
)

// tick is the unit in which the tests read the election timeout.
const tick = 10 * time.Millisecond

// electionTimeout is half of the default, because the tests expect an election to take well below a second.
const electionTimeout = 500 * time.Millisecond

type ServerConfig struct {
	DataDir       string
	PeerURLs      types.URLs
	ElectionTicks int
}

// ReqTimeout is the time after which etcd gives up a request.
func (ServerConfig) ReqTimeout() time.Duration { return 5*time.Second + 2*electionTimeout }

type Member struct {
	ServerConfig
	Name string
	// GRPCURL is the address for the test's clients, which is that of the bridge if there is one.
	GRPCURL              string
	Client, ServerClient *clientv3.Client
	Server               *Member
	LogObserver          logObserver

	t                                 testutil.TB
	cluster                           *Cluster
	clientPort, peerPort, metricsPort int
	initialCluster, initialState      string
	process                           *member.Process
	bridge                            *Bridge
	id                                uint64
}

// A logObserver waits for nothing, since the lines that the tests expect describe etcd's internals. What clients see is still checked.
type logObserver struct{}

func (logObserver) Expect(context.Context, string, int) ([]string, error) { return nil, nil }

// MustNewMember returns a member that is neither started nor part of the cluster.
func (c *Cluster) MustNewMember(t testutil.TB) *Member {
	m := &Member{t: t, cluster: c, clientPort: member.NewPort(), peerPort: member.NewPort(), metricsPort: member.NewPort()}
	m.Name, m.Server = fmt.Sprint("m", m.clientPort), m
	m.ServerConfig = ServerConfig{
		DataDir:       filepath.Join(c.dir, m.Name),
		PeerURLs:      types.MustNewURLs([]string{urlOf(m.peerPort, c.config.PeerTLS)}),
		ElectionTicks: int(electionTimeout / tick),
	}
	return m
}

func urlOf(port int, tls *transport.TLSInfo) string {
	if tls != nil {
		return "https://" + member.Address(port)
	}
	return "http://" + member.Address(port)
}

func (m *Member) URL() string { return urlOf(m.clientPort, m.cluster.config.ClientTLS) }

func (m *Member) flags() []string {
	config := m.cluster.config
	settings := map[string]any{
		"name": m.Name, "data-dir": m.DataDir, "bcrypt-cost": 4,
		"listen-client-urls": m.URL(), "advertise-client-urls": m.URL(), "listen-metrics-urls": urlOf(m.metricsPort, nil),
		"listen-peer-urls": m.PeerURLs.String(), "initial-advertise-peer-urls": m.PeerURLs.String(),
		"initial-cluster": m.initialCluster, "initial-cluster-state": m.initialState,
		"election-timeout": electionTimeout.Milliseconds(), "heartbeat-interval": electionTimeout.Milliseconds() / 10,
		"strict-reconfig-check": !config.DisableStrictReconfigCheck, "max-learners": config.MaxLearners,
		"quota-backend-bytes": config.QuotaBackendBytes, "max-request-bytes": config.MaxRequestBytes,
		"snapshot-count": config.SnapshotCount, "snapshot-catchup-entries": config.SnapshotCatchUpEntries,
		"grpc-keepalive-min-time": config.GRPCKeepAliveMinTime, "watch-progress-notify-interval": config.WatchProgressNotifyInterval,
	}
	for prefix, tls := range map[string]*transport.TLSInfo{"": config.ClientTLS, "peer-": config.PeerTLS} {
		if tls != nil {
			settings[prefix+"cert-file"], settings[prefix+"key-file"] = tls.CertFile, tls.KeyFile
			settings[prefix+"trusted-ca-file"], settings[prefix+"client-cert-auth"] = tls.TrustedCAFile, tls.ClientCertAuth
		}
	}
	var flags []string
	for name, value := range settings {
		if text := fmt.Sprint(value); text != "0" && text != "0s" {
			flags = append(flags, "--"+name+"="+text)
		}
	}
	return flags
}

func (m *Member) start() {
	var err error
	m.process, err = member.Start(m.flags(), m.peerPort)
	require(m.t, err)
}

func (m *Member) awaitReady() {
	select {
	case <-m.process.Ready:
	case <-m.process.Ended:
		m.t.Fatalf("%s has exited: see its log", m.Name)
	case <-time.After(startTimeout):
		m.t.Fatalf("%s does not get ready: see its log", m.Name)
	}
	await(m.t, "the status of "+m.Name, func(ctx context.Context) bool {
		m.id = m.status(ctx).GetHeader().GetMemberId()
		return m.id != 0
	})
}

func (m *Member) warmUp() {
	tls := m.cluster.config.ClientTLS
	if tls == nil {
		tls = &transport.TLSInfo{}
	}
	config, err := tls.ClientConfig()
	require(m.t, err)
	require(m.t, member.WarmUp(m.URL(), config))
}

func (m *Member) connect() {
	m.GRPCURL = m.URL()
	if m.cluster.config.UseBridge {
		port := member.NewPort()
		m.bridge, m.GRPCURL = newBridge(m.t, port, m.clientPort), urlOf(port, m.cluster.config.ClientTLS)
	}
	m.Client = m.cluster.connect(m.t, m.GRPCURL)
	m.ServerClient = m.Client
}

// status returns nil if the member does not answer.
func (m *Member) status(ctx context.Context) *pb.StatusResponse {
	client := m.cluster.connect(m.t, m.URL())
	defer client.Close()
	status, _ := pb.NewMaintenanceClient(client.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
	return status
}

func (m *Member) ID() types.ID { return types.ID(m.id) }

func (m *Member) MemberID() types.ID { return m.ID() }

func (m *Member) Bridge() *Bridge { return m.bridge }

func (m *Member) ReadyNotify() <-chan struct{} { return m.process.Ready }

func (m *Member) StopNotify() <-chan struct{} { return m.process.Ended }

func (m *Member) WaitOK(testutil.TB) { m.awaitReady() }

// WaitStarted waits until the member answers stale reads, which needs no majority.
func (m *Member) WaitStarted(t testutil.TB) {
	await(t, "a stale read at "+m.Name, func(ctx context.Context) bool {
		_, err := m.Client.Get(ctx, "/", clientv3.WithSerializable())
		return err == nil
	})
}

func (m *Member) Launch() error {
	m.start()
	m.awaitReady()
	m.connect()
	return nil
}

func (m *Member) Stop(testutil.TB) { m.process.Kill() }

// Restart waits for the new process, because the tests expect an embedded server, which starts at once.
func (m *Member) Restart(t testutil.TB) error {
	m.start()
	if m.cluster.hasMajority() {
		m.awaitReady()
		return nil
	}
	await(t, "the client port of "+m.Name, func(context.Context) bool {
		connection, err := net.Dial("tcp", member.Address(m.clientPort))
		return err == nil && connection.Close() == nil
	})
	return nil
}

func (m *Member) Terminate(t testutil.TB) {
	if m.Client != nil {
		m.Client.Close()
	}
	if m.bridge != nil {
		m.bridge.close()
	}
	if m.process != nil {
		m.Stop(t)
	}
}

// Metric returns the value of the first series with this name and these labels, or "" if there is none.
func (m *Member) Metric(name string, labels ...string) (string, error) {
	web := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := web.Get(urlOf(m.metricsPort, nil) + "/metrics")
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	page, err := io.ReadAll(response.Body)
	for line := range strings.Lines(string(page)) {
		lacksLabel := slices.ContainsFunc(labels, func(label string) bool { return !strings.Contains(line, label) })
		if fields := strings.Fields(line); strings.HasPrefix(line, name) && !lacksLabel {
			return strings.TrimSuffix(fields[len(fields)-1], ".0"), err // The tests compare the text with a whole number.
		}
	}
	return "", err
}
