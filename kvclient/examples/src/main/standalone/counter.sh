#!/bin/sh
# A worker that increments a counter under a lock, for "kv jepsen run" (docs/use/test-your-program.md).
set -eu
command -v etcdctl > /dev/null || { echo "there is no etcdctl on the PATH (Debian: apt-get install etcd-client)"; exit 2; }

work() { # naive or fenced, rounds
  for _ in $(seq "$2"); do
    # Calls fail during faults. A failed write may still have happened, so start again with the lock and the read.
    until etcdctl lock --ttl 2 counter-lock sh "$0" increment "$1" 2> /dev/null; do
      echo "a call failed"
      sleep 1
    done
  done
}

# Once the work is done, its write waits out a fault.
write() { etcdctl --dial-timeout 30s --command-timeout 30s "$@"; }

increment() { # naive or fenced
  value=$(etcdctl get counter --print-value-only)
  echo "read ${value:=0}"
  sleep 1 # the work that needs the lock
  next=$((value + 1))
  if [ "$1" = naive ]; then
    write put counter $next > /dev/null # wrong: the lock may have expired since the read
  else
    result=$(printf 'create("%s") > "0"\n\nput counter %s\n\n\n' "$ETCD_LOCK_KEY" $next | write txn)
    [ "$result" != FAILURE ] || { echo "lost the lock, so $next was refused"; return; }
  fi
  echo "wrote $next"
}

# A key's version counts its writes, including those whose answer was lost. Each must have added 1.
check() {
  fields=$(etcdctl get counter --write-out fields --command-timeout 30s)
  value=$(echo "$fields" | sed -n 's/^"Value" : "\(.*\)"/\1/p')
  writes=$(echo "$fields" | sed -n 's/^"Version" : //p')
  [ -n "$writes" ] || { echo "the counter was never written"; exit 1; }
  echo "the counter is $value after $writes increments: $((writes - value)) lost"
  [ "$value" = "$writes" ]
}

case ${1-} in
  naive | fenced) work "$1" "${2-8}" ;;
  increment) increment "$2" ;;
  check) check ;;
  *) echo "usage: counter.sh naive [ROUNDS] | fenced [ROUNDS] | check"; exit 2 ;;
esac
