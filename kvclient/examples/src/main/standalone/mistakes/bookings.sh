#!/usr/bin/env bash
# Takes a failed write for one that did not happen.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/common.sh"

work() {
  confirmed=
  for room in $(seq "$2"); do
    sleep 0.3
    if [ "$1" = fixed ]; then
      retry put "room/$room" booked # booking the same room again does no harm
    elif ! put "room/$room" booked; then
      echo "room $room was not booked" # wrong: it may be booked
      continue
    fi
    echo "room $room is booked"
    confirmed+=" room/$room"
  done
  retry put confirmed "$confirmed"
}

check() {
  none "booked without the guest's knowledge" "$(unpaired "$(keys room/) $(retry call get confirmed --print-value-only)")"
}

main "$@"
