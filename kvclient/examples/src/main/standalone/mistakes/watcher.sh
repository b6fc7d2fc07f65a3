#!/usr/bin/env bash
# Resumes a broken watch from "now". It watches with curl, because etcdctl would resume by itself.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/common.sh"

command -v curl > /dev/null || { echo "there is no curl on the PATH"; exit 2; }

# Prints the revision and the version of each change, from this revision on. 0 means from now.
changes() {
  curl -sN "${ETCDCTL_ENDPOINTS%%,*}/v3/watch" -d "{\"create_request\":{\"key\":\"$(printf price | base64)\",\"start_revision\":$1}}" |
    grep --line-buffered -o '"mod_revision":"[0-9]*","version":"[0-9]*"' | sed -u 's/[^0-9]\+/ /g'
}

work() {
  while sleep 0.3; do put price $RANDOM; done &
  writer=$! from=1 seen=0 newest=0
  while [ "$newest" -lt "$2" ]; do
    echo "watching from revision $from"
    while [ "$newest" -lt "$2" ] && read -r revision version; do
      echo "saw change $version"
      from=$((revision + 1)) seen=$((seen + 1)) newest=$version
    done < <(changes $from)
    [ "$1" = fixed ] || from=0 # wrong: it skips the changes since the last one that it saw
    sleep 0.3
  done
  kill $writer
  retry put missed $((newest - seen))
}

check() {
  missed=$(retry call get missed --print-value-only)
  echo "the watcher did not see $missed changes of price"
  [ "$missed" = 0 ]
}

main "$@"
