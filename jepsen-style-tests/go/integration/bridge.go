package integration

import (
	"io"
	"net"
	"sync"
	"sync/atomic"

	"go.etcd.io/etcd/client/pkg/v3/testutil"

	"lockstep/suites/member"
)

// A Bridge relays the connections between the test's clients and one member, so that the test can disturb them.
type Bridge struct {
	listener    net.Listener
	target      string
	connections sync.Map
	discards    atomic.Bool
	// The test holds this lock while new connections must wait.
	paused sync.RWMutex
}

func newBridge(t testutil.TB, port, targetPort int) *Bridge {
	listener, err := net.Listen("tcp", member.Address(port))
	require(t, err)
	bridge := &Bridge{listener: listener, target: member.Address(targetPort)}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go bridge.relay(client)
		}
	}()
	return bridge
}

func (b *Bridge) relay(client net.Conn) {
	defer client.Close()
	b.paused.RLock()
	server, err := net.Dial("tcp", b.target)
	b.paused.RUnlock()
	if err != nil {
		return
	}
	defer server.Close()
	b.connections.Store(client, nil)
	defer b.connections.Delete(client)
	ended := make(chan error, 2)
	go b.copy(server, client, ended)
	go b.copy(client, server, ended)
	<-ended
}

func (b *Bridge) copy(to io.Writer, from io.Reader, ended chan<- error) {
	buffer := make([]byte, 64<<10)
	var err error
	for err == nil {
		var count int
		if count, err = from.Read(buffer); err == nil && !b.discards.Load() {
			_, err = to.Write(buffer[:count])
		}
	}
	ended <- err
}

func (b *Bridge) DropConnections() {
	for client := range b.connections.Range {
		client.(net.Conn).Close()
	}
}

func (b *Bridge) PauseConnections() { b.paused.Lock() }

func (b *Bridge) UnpauseConnections() { b.paused.Unlock() }

// Blackhole discards all bytes, and leaves the connections open.
func (b *Bridge) Blackhole() { b.discards.Store(true) }

func (b *Bridge) Unblackhole() {
	b.DropConnections()
	b.discards.Store(false)
}

func (b *Bridge) close() {
	b.listener.Close()
	b.DropConnections()
}
