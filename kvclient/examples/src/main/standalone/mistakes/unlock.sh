#!/usr/bin/env bash
# Releases a lock that another copy holds by now. Run it with --copies 2.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/common.sh"

succeeded() { [ "$(field Succeeded <<< "$1")" = true ]; }

# The lock's value is the id of its lease, so it differs for each holder.
lock() {
  [ "$(count report-lock)" = 0 ] && lease=$(call lease grant 4 | cut -d' ' -f2) &&
    succeeded "$(txn 'version("report-lock") = "0"' "put report-lock $lease --lease $lease")"
}

if_held() { retry txn "value(\"report-lock\") = \"$lease\"" "$1"; }

work() {
  for _ in $(seq "$2"); do
    sleep 0.3
    lock || continue
    echo "took the lock, writing a report"
    sleep 2 # the work
    if succeeded "$(if_held "put report/$lease finished")"; then
      echo "saved the report"
    else
      echo "the report was refused"
      # A holder must expect that once its lease has expired. This transaction succeeds only if the lease is alive.
      txn '' "put alive/$lease x --lease $lease\nput refused/$lease x" > /dev/null
    fi
    if [ "$1" = naive ]; then
      retry call del report-lock > /dev/null # wrong: the lease may have expired, and the lock be another's
    else
      if_held "del report-lock" > /dev/null
    fi
    echo "released the lock"
  done
}

check() {
  saved=$(retry count report/) refused=$(retry count refused/)
  echo "$saved reports were saved, and $refused were refused although they were on time"
  [ "$refused" = 0 ]
}

main "$@"
