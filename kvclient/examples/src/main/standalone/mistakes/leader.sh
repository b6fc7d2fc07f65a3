#!/usr/bin/env bash
# Keeps leading after its lease has ended. Run it with --copies 2.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/common.sh"

# Sets the term, which is the revision at which this copy became the leader.
campaign() {
  [ "$(count leader)" = 0 ] && lease=$(call lease grant 3 | cut -d' ' -f2) &&
    result=$(txn 'version("leader") = "0"' "put leader $$ --lease $lease") &&
    [ "$(field Succeeded <<< "$result")" = true ] && term=$(field Revision <<< "$result" | sed -n 1p)
}

renew() { timeout 2 etcdctl lease keep-alive --once "$lease" > /dev/null 2>&1; }

work() {
  term=
  for round in $(seq "$2"); do
    sleep 0.3
    [ -n "$term" ] || campaign || continue
    if [ "$1" = naive ]; then
      renew # wrong: it ignores the result
      put "order/$term-$round" "$term" || continue
    elif ! { renew && put "order/$term-$round" "$term"; }; then
      echo "stepping down"
      term=
      continue
    fi
    echo "gave an order in term $term"
  done
  true
}

# A leader's last order may always be late. Only fencing prevents that, as in counter.sh.
check() {
  none "given by a leader that should have stepped down" "$(retry call get --prefix order/ --sort-by CREATE | paste - - |
    awk '$2 > newest { newest = $2 } $2 < newest && late[$2]++ { print $1 }')"
}

main "$@"
