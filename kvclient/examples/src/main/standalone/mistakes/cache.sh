#!/usr/bin/env bash
# Keeps a cache that skips compacted changes. Run it with --copies 2.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/common.sh"

declare -A cache

# Prints the creation revision and the key, in base64, of each route in etcdctl's JSON.
routes() { grep -oE '"key":"[^"]*","create_revision":[0-9]+' <<< "$1" | awk -F '[":]+' '{ print $6, $3 }'; }
number() { grep -oE "\"$1\":[0-9]+" <<< "$2" | tail -n 1 | cut -d: -f2; }
remember() { while read -r _ key; do cache[$key]=1; done < <(routes "$1"); }
stored() { retry call get --prefix route/ --write-out json; }

load() {
  answer=$(stored) cache=()
  remember "$answer"
  seen=$(number revision "$answer")
  echo "loaded ${#cache[@]} routes at revision $seen"
}

# Applies changes until the watch ends, or this copy's last route has arrived.
follow() {
  echo "watching from revision $((seen + 1))"
  while [ -z "${cache[$last]-}" ] && read -r answer; do
    if [[ $answer = *'"mod_revision"'* ]]; then
      remember "$answer"
      seen=$(number mod_revision "$answer")
      echo "${#cache[@]} routes at revision $seen"
    elif [[ $answer = *'"CompactRevision":'[1-9]* ]]; then
      echo "the server ended the watch"
      if [ "$1" = naive ]; then
        seen=$(($(number CompactRevision "$answer") - 1)) # wrong: the changes before that revision never arrive
      else
        load
      fi
      return
    fi
  done < <(call watch --prefix route/ --rev $((seen + 1)) --write-out json)
}

work() {
  copy=${JEPSEN_COPY-1}
  last=$(printf %s "route/$copy-$2" | base64)
  load
  for route in $(seq "$2"); do sleep 0.7; retry put "route/$copy-$route" up; done &
  while [ -z "${cache[$last]-}" ]; do follow "$1"; sleep 0.3; done
  expected=$(routes "$(stored)" | awk -v seen="$seen" '$1 <= seen' | wc -l)
  echo "finished with ${#cache[@]} of $expected routes"
  retry put "unknown/$copy" $((expected - ${#cache[@]}))
}

check() {
  retry call get --prefix unknown/ --print-value-only |
    awk '{ unknown += $1 } END { print unknown + 0 " keys of route/ were unknown to a copy"; exit unknown != 0 }'
}

main "$@"
