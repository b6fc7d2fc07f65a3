#!/usr/bin/env bash
# Makes two writes that belong in one transaction. It is a service: run it with --duration.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/common.sh"

work() {
  trap 'stopped=1' TERM
  echo "started"
  for ((round = 1, stopped = 0; !stopped; round++)); do
    id=$$-$round
    echo "transfer $id"
    if [ "$1" = naive ]; then
      retry put "debit/$id" 10
      retry put "credit/$id" 10 # wrong: a crash may come before this
    else
      retry txn '' "put debit/$id 10\nput credit/$id 10" > /dev/null
    fi
    sleep 0.3
  done
}

check() {
  none "has no counterpart" "$(unpaired "$(keys debit/) $(keys credit/ | sed s/^credit/debit/)")"
}

main "$@"
