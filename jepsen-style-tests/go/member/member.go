// Package member starts server processes for the tests that would otherwise embed etcd.
//
// Each test has namespaces of its own for the network and for processes. So no port is taken, and no server outlives its test.
package member

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"
)

// ServerVariable names the variable that holds the path of the program "etcd".
const ServerVariable = "SUITE_SERVER"

// readyLine is what etcd logs once a member has joined a majority.
const readyLine = "ready to serve client requests"

// firstPort is below Linux's ephemeral ports, so no client takes a port before its server has bound it.
const firstPort = 20000

var usedPorts atomic.Int32

// NewPort returns a port that no earlier call has returned.
func NewPort() int {
	return firstPort + int(usedPorts.Add(1))
}

// Address returns a port of the loopback as host:port.
func Address(port int) string {
	return fmt.Sprintf("127.0.0.1:%d", port)
}

// A Process is one start of a member.
type Process struct {
	// Ready is closed once the member serves clients.
	Ready chan struct{}
	// Ended is closed once the process has exited.
	Ended chan struct{}

	command *exec.Cmd
}

// Start runs the server with these flags, and copies its log to standard error. A group id above 0 lets a firewall tell
// the connections of this process from others.
func Start(flags []string, group int) (*Process, error) {
	program := os.Getenv(ServerVariable)
	if program == "" {
		return nil, errors.New(ServerVariable + " is not set: run this test through .ci/suites")
	}
	process := &Process{Ready: make(chan struct{}), Ended: make(chan struct{}), command: exec.Command(program, flags...)}
	if group > 0 {
		credential := &syscall.Credential{Uid: uint32(os.Getuid()), Gid: uint32(group)}
		process.command.SysProcAttr = &syscall.SysProcAttr{Credential: credential}
	}
	log, err := process.command.StderrPipe()
	if err == nil {
		err = process.command.Start()
	}
	if err != nil {
		return nil, err
	}
	go process.follow(bufio.NewReader(log))
	return process, nil
}

func (p *Process) follow(log *bufio.Reader) {
	defer close(p.Ended)
	for ready := false; ; {
		line, err := log.ReadString('\n')
		if err != nil {
			_ = p.command.Wait() // The log has the reason.
			return
		}
		fmt.Fprint(os.Stderr, "server: ", line)
		if !ready && strings.Contains(line, readyLine) {
			ready = true
			close(p.Ready)
		}
	}
}

// Kill ends the process, if it still runs, and waits for that.
func (p *Process) Kill() {
	_ = p.command.Process.Kill()
	<-p.Ended
}

// IsRunning reports whether the process has not exited.
func (p *Process) IsRunning() bool {
	select {
	case <-p.Ended:
		return false
	default:
		return true
	}
}
