package integration

import (
	"fmt"
	"os/exec"
	"strings"

	"go.etcd.io/etcd/client/pkg/v3/testutil"
)

// A member's process has its peer port as its group id. The firewall marks each new connection with the group that has
// opened it, so a pair of that mark and a peer port names one direction between two members.
const firewall = `
table inet partitions {
	set cut { type mark . inet_service; }
	chain output {
		type filter hook output priority 0;
	}
	chain input {
		type filter hook input priority 0;
		ct mark . tcp dport @cut drop
		ct mark . tcp sport @cut drop
	}
}
`

// installFirewall must run before the members connect to each other.
func installFirewall(t testutil.TB, members []*Member) {
	script := "flush ruleset\n" + firewall
	for _, member := range members {
		script += fmt.Sprintf("add rule inet partitions output meta skgid %d ct state new ct mark set %[1]d\n", member.peerPort)
	}
	nft(t, script)
}

func (m *Member) InjectPartition(t testutil.TB, others ...*Member) { m.changeCuts(t, "add", others) }

func (m *Member) RecoverPartition(t testutil.TB, others ...*Member) {
	m.changeCuts(t, "add", others) // nft can't delete what is missing.
	m.changeCuts(t, "delete", others)
}

func (m *Member) changeCuts(t testutil.TB, verb string, others []*Member) {
	var script strings.Builder
	for _, other := range others {
		fmt.Fprintf(&script, "%s element inet partitions cut { %d . %d, %[3]d . %[2]d }\n", verb, m.peerPort, other.peerPort)
	}
	nft(t, script.String())
}

func nft(t testutil.TB, script string) {
	command := exec.Command("nft", "-f", "-")
	command.Stdin = strings.NewReader(script)
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("nft has failed (%v): %s", err, output)
	}
}
