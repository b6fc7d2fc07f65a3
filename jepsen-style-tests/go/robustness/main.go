// Robustness sends the traffic of etcd's robustness tests to a new cluster, and lets etcd's model judge the responses.
//
// It neither starts members nor injects faults; RobustnessRuns does that with the harness of the fault tests. This
// program prints "ready for faults" once the traffic has reached its rate. When its standard input ends, it stops the
// traffic and prints its verdict. It exits with 0 for VALID, 1 for INVALID, and 2 if it can't tell.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"go.etcd.io/etcd/client/pkg/v3/transport"
)

func main() {
	var tls transport.TLSInfo
	kinds := strings.Join(slices.Sorted(maps.Keys(profiles)), ", ")
	kind := flag.String("traffic", "", "the kind of traffic: "+kinds)
	endpoints := flag.String("endpoints", "", "the client URL of each member, separated by commas")
	folder := flag.String("results", ".", "the folder for the checker's log, and for the history unless it is valid")
	flag.StringVar(&tls.TrustedCAFile, "cacert", "", "the CA of the members")
	flag.StringVar(&tls.CertFile, "cert", "", "the certificate of the clients")
	flag.StringVar(&tls.KeyFile, "key", "", "the key of that certificate")
	flag.Parse()

	profile, known := profiles[*kind]
	if !known {
		exit(unknown, fmt.Sprintf("-traffic is %q: choose one of %s", *kind, kinds))
	}
	tlsConfig, err := tls.ClientConfig()
	if err != nil {
		exit(unknown, err.Error())
	}
	clients := newClients(strings.Split(*endpoints, ","), tlsConfig)
	history, err := record(context.Background(), clients, profile, func() {
		fmt.Println("ready for faults")
		_, _ = io.Copy(io.Discard, os.Stdin)
	})
	if err != nil {
		exit(unknown, err.Error())
	}
	exit(judge(history, profile, *folder))
}

func exit(result verdict, details string) {
	fmt.Printf("%s: %s\n", result, details)
	os.Exit(int(result))
}
