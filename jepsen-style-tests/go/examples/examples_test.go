// Package examples runs the Go code of docs/use/other-languages.md, and checks that the page shows it as it is here.
package examples

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/metadata"
)

func connect(t *testing.T) (context.Context, *clientv3.Client) {
	client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Getenv("LOCKSTEP_ENDPOINTS"), ",")})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(func() { cancel(); client.Close() })
	return ctx, client
}

func readRecent(ctx context.Context, client *clientv3.Client, key string) (*clientv3.GetResponse, error) {
	ctx = metadata.AppendToOutgoingContext(ctx, "lockstep-max-staleness", "500ms")
	return client.Get(ctx, key)
}

func newTicket(endpoint string) (string, error) {
	response, err := http.Post(endpoint+"/v3/writes/ticket", "application/json", strings.NewReader("{}"))
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	var answer struct{ Ticket, Message string }
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil || answer.Ticket == "" {
		return "", errors.Join(err, errors.New("no ticket: "+answer.Message))
	}
	return answer.Ticket, nil
}

func putOnce(ctx context.Context, client *clientv3.Client, ticket, key, value string) (err error) {
	ctx = metadata.AppendToOutgoingContext(ctx, "lockstep-request-id", ticket+"/"+rand.Text())
	for range 5 { // Every attempt has the same id, so at most one of them is executed.
		attempt, cancel := context.WithTimeout(ctx, 3*time.Second)
		_, err = client.Put(attempt, key, value)
		cancel()
		if err == nil {
			break
		}
	}
	return err
}

// answerLosingKV executes puts, but hides the responses to the first two.
type answerLosingKV struct {
	clientv3.KV
	puts int
}

func (kv *answerLosingKV) Put(ctx context.Context, key, value string, options ...clientv3.OpOption) (*clientv3.PutResponse, error) {
	response, err := kv.KV.Put(ctx, key, value, options...)
	if kv.puts++; kv.puts <= 2 {
		return nil, errors.New("the answer is lost")
	}
	return response, err
}

func TestExamples(t *testing.T) {
	ctx, client := connect(t)
	ticket, err := newTicket(client.Endpoints()[0])
	if err != nil {
		t.Fatal(err)
	}
	client.KV = &answerLosingKV{KV: client.KV}
	if err := putOnce(ctx, client, ticket, "greeting", "hello"); err != nil {
		t.Fatal(err)
	}
	time.Sleep(500 * time.Millisecond) // From now on, the bound guarantees that a read sees the put.

	// Lockstep's fields of the header are unknown to this client. 1002 says how the read was served, and 3 means bounded.
	// An idle node renews its proof only once a second, so the first read may have to ask the leader.
	for bounded := false; !bounded; {
		found, err := readRecent(ctx, client, "greeting")
		if err != nil {
			t.Fatalf("no read was served by its bound: %v", err)
		}
		if len(found.Kvs) != 1 || found.Kvs[0].Version != 1 {
			t.Fatalf("the key should have been written once, but the read returns %v", found)
		}
		bounded = regexp.MustCompile(`1002: ?3`).MatchString(found.Header.String())
	}

	page, pageErr := os.ReadFile("../../../docs/use/other-languages.md")
	source, sourceErr := os.ReadFile("examples_test.go")
	if err := errors.Join(pageErr, sourceErr); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"readRecent", "newTicket", "putOnce"} {
		function := regexp.MustCompile(`(?ms)^func ` + name + `\(.*?^}`).Find(source)
		if !strings.Contains(string(page), string(function)) {
			t.Errorf("the manual does not show %s as it is here", name)
		}
	}
}
