// Package embed takes the place of etcd's package of this name in Kubernetes' tests. It has only the names that those
// tests use, and starts a process instead of an embedded server.
package embed

import (
	"errors"
	"fmt"
	"net/url"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"

	"lockstep/suites/member"
)

// Config holds the settings of a single member. Of the URLs, only the scheme of the first client URL is used.
type Config struct {
	Name, Dir, InitialCluster             string
	ListenPeerUrls, AdvertisePeerUrls     []url.URL
	ListenClientUrls, AdvertiseClientUrls []url.URL
	ClientTLSInfo                         transport.TLSInfo
	WatchProgressNotifyInterval           time.Duration
	QuotaBackendBytes                     int64
	UnsafeNoFsync                         bool
	ZapLoggerBuilder                      any
}

func NewConfig() *Config { return &Config{Name: "default"} }

func NewZapLoggerBuilder(any) any { return nil }

func (*Config) InitialClusterFromName(string) string { return "" }

func (c *Config) flags(clientURL string) []string {
	peerURL := "http://" + member.Address(member.NewPort())
	flags := []string{
		"--name=" + c.Name, "--data-dir=" + c.Dir,
		"--listen-client-urls=" + clientURL, "--advertise-client-urls=" + clientURL,
		"--listen-peer-urls=" + peerURL, "--initial-advertise-peer-urls=" + peerURL, "--initial-cluster=" + c.Name + "=" + peerURL,
		fmt.Sprint("--quota-backend-bytes=", c.QuotaBackendBytes),
	}
	if c.WatchProgressNotifyInterval > 0 {
		flags = append(flags, fmt.Sprint("--watch-progress-notify-interval=", c.WatchProgressNotifyInterval))
	}
	if tls := c.ClientTLSInfo; !tls.Empty() {
		flags = append(flags, "--cert-file="+tls.CertFile, "--key-file="+tls.KeyFile, "--trusted-ca-file="+tls.TrustedCAFile)
	}
	return flags
}

// Etcd is a running member. Kubernetes also reaches it as its own Server, and as that server's Cluster.
type Etcd struct {
	Server *Etcd

	clientURL string
	process   *member.Process
	ready     chan struct{}
	failure   chan error
	closed    atomic.Bool
}

func StartEtcd(config *Config) (*Etcd, error) {
	clientURL := config.ListenClientUrls[0].Scheme + "://" + member.Address(member.NewPort())
	process, err := member.Start(config.flags(clientURL), 0)
	if err != nil {
		return nil, err
	}
	etcd := &Etcd{clientURL: clientURL, process: process, ready: make(chan struct{}), failure: make(chan error, 1)}
	etcd.Server = etcd
	go func() {
		err := etcd.serve(config)
		if !etcd.closed.Load() {
			etcd.failure <- err
		}
		close(etcd.failure)
	}()
	return etcd, nil
}

// serve signals that the member is ready, and waits until it exits. It returns the reason for a failed start or for the exit.
func (e *Etcd) serve(config *Config) error {
	select {
	case <-e.process.Ready:
	case <-e.process.Ended:
	}
	tls, err := config.ClientTLSInfo.ClientConfig()
	if err == nil && e.process.IsRunning() {
		err = member.WarmUp(e.clientURL, tls)
	}
	close(e.ready)
	if err != nil {
		return err
	}
	<-e.process.Ended
	return errors.New("the server has exited: see its log")
}

func (e *Etcd) Cluster() *Etcd { return e }

func (e *Etcd) ClientURLs() []string { return []string{e.clientURL} }

func (e *Etcd) ReadyNotify() <-chan struct{} { return e.ready }

func (e *Etcd) Err() <-chan error { return e.failure }

func (e *Etcd) Stop() { e.Close() }

func (e *Etcd) Close() {
	e.closed.Store(true)
	e.process.Kill()
}
