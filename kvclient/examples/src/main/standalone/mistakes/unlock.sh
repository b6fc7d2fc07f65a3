#!/usr/bin/env bash
# Releases a lock that another copy holds by now. Run it with --copies 2.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/common.sh"

PAGES=15

succeeded() { [ "$(field Succeeded <<< "$1")" = true ]; }

# The lock's value is the id of its lease, so it differs for each holder.
lock() {
  [ "$(count report-lock)" = 0 ] && lease=$(call lease grant 4 | cut -d' ' -f2) &&
    succeeded "$(txn 'version("report-lock") = "0"' "put report-lock $lease --lease $lease")"
}

if_held() { retry txn "value(\"report-lock\") = \"$lease\"" "$1"; }

# Each page is saved only if this copy still holds the lock.
write_report() {
  for page in $(seq $PAGES); do
    sleep 0.5
    timeout 2 etcdctl lease keep-alive --once "$lease" > /dev/null 2>&1
    succeeded "$(if_held "put report/$lease $page")" || return
  done
}

work() {
  for _ in $(seq $(($2 / PAGES))); do # a round is a page
    until lock; do sleep 0.3; done
    echo "took the lock, writing a report"
    if write_report; then
      echo "finished the report"
    else
      echo "page $page was refused"
      # A holder must expect that once its lease has expired. This transaction succeeds only if the lease is alive.
      txn '' "put alive/$lease x --lease $lease\nput refused/$lease x" > /dev/null
    fi
    if [ "$1" = naive ]; then
      retry call del report-lock > /dev/null # wrong: the lease may have expired, and the lock be another's
    else
      if_held "del report-lock" > /dev/null
    fi
    echo "released the lock"
    sleep 0.5
  done
}

check() {
  refused=$(retry count refused/)
  echo "$refused holders lost report-lock although their lease was alive"
  [ "$refused" = 0 ]
}

main "$@"
