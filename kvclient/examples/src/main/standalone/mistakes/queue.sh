#!/usr/bin/env bash
# Takes an item from a queue before its work is done. It is a service: run it with --duration.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/common.sh"

work() {
  trap 'stopped=1' TERM
  echo "started"
  retry txn 'version("filled") = "0"' "$(seq -f 'put todo/%03g x' 100)\nput filled x" > /dev/null
  while [ -z "${stopped-}" ]; do
    item=$(call get --prefix todo/ --limit 1 --keys-only)
    [ -n "$item" ] || { sleep 0.3; continue; }
    echo "taking $item"
    [ "$1" = fixed ] || retry call del "$item" > /dev/null # wrong: a crash now loses the item
    sleep 0.5 # the work
    retry txn '' "put done/${item#*/} x\ndel $item" > /dev/null
  done
}

check() {
  none lost "$(unpaired "$(seq -f todo/%03g 100) $(keys todo/) $(keys done/ | sed s/^done/todo/)")"
}

main "$@"
