#!/usr/bin/env bash
# Decides on a stale read.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/common.sh"

work() {
  for guest in $(seq "$2"); do
    if [ "$1" = naive ]; then
      taken=$(retry count guest/ --consistency s) # wrong: this member may lack the latest guests
    else
      taken=$(retry count guest/)
    fi
    echo "guest $guest gets seat $((taken + 1))"
    retry put "guest/$guest" $((taken + 1))
    sleep 0.3
  done
}

check() {
  none "got a seat that was taken" "$(retry call get --prefix guest/ --sort-by CREATE | paste - - | awk 'taken[$2]++ { print $1 }')"
}

main "$@"
