#!/usr/bin/env bash
# Never registers again after its lease has expired. It is a service: run it with --copies 2 and --duration.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/common.sh"

instance=instance/${JEPSEN_COPY-1}

register() {
  lease=$(call lease grant 3 | cut -d' ' -f2) && put "$instance" up --lease "$lease" && echo "registered as $instance"
}

renew() { timeout 2 etcdctl lease keep-alive --once "$lease" > /dev/null 2>&1; }

# Plays a caller, who finds the instance in the registry. A short gap is normal, but five misses in a row are an outage.
request() {
  found=$(count "$instance") || return
  if [ "$found" != 0 ]; then
    misses=0
    put "served/$instance" "$1" && echo "served request $1"
  else
    echo "request $1 did not arrive"
    ((++misses != 5)) || retry put "outage/$instance" "$1"
  fi
}

work() {
  trap 'stopped=1' TERM
  retry register
  for ((round = 1, misses = 0, stopped = 0; !stopped; round++)); do
    if ! renew; then
      echo "a heartbeat failed"
      [ "$1" = naive ] || register # wrong without this: an expired registration is gone for good
    fi
    request $round
    sleep 0.5
  done
}

check() {
  outages=$(retry count outage/)
  echo "$outages instances were running, but got no requests"
  [ "$outages" = 0 ]
}

main "$@"
