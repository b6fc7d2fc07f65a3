package member

import (
	"context"
	"crypto/tls"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const warmUpRounds = 5

// WarmUp makes a new JVM load the code for reads and writes, since some tests give their first call only 100 ms. It
// changes no key, so the revision stays as it is.
func WarmUp(endpoint string, secure *tls.Config) error {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, TLS: secure, Logger: zap.NewNop()})
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	const key = "warm-up"
	exists := clientv3.Compare(clientv3.Version(key), ">", 0)
	for range warmUpRounds {
		if _, err := client.Txn(ctx).If(exists).Then(clientv3.OpPut(key, "")).Else(clientv3.OpDelete(key)).Commit(); err != nil {
			return err
		}
		if _, err := client.Get(ctx, key); err != nil {
			return err
		}
	}
	return nil
}
