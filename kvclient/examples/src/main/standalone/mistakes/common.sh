# shellcheck shell=bash
# Shared by the programs in this folder. Each has a classic mistake (naive), its correction (fixed) and a check, for
# "kv jepsen run" (docs/use/test-your-program.md).
set -uo pipefail
command -v etcdctl > /dev/null || { echo "there is no etcdctl on the PATH (Debian: apt-get install etcd-client)"; exit 2; }
export ETCDCTL_COMMAND_TIMEOUT=${ETCDCTL_COMMAND_TIMEOUT-2s}

call() { etcdctl "$@" 2> /dev/null; }
put() { call put "$@" > /dev/null; }
txn() { printf '%b\n%b\n\n\n' "${1:+$1\n}" "$2" | call txn --write-out fields; } # condition or '', steps
field() { sed -n "s/^\"$1\" : //p"; }
count() { call get --prefix --limit 1 --write-out fields "$@" | field Count; }
retry() { until "$@"; do echo "$1 failed, trying again" >&2; sleep 0.3; done; }
keys() { retry call get --prefix --keys-only "$1"; }
unpaired() { xargs -n 1 <<< "$1" | sort | uniq -u; } # prints the words that occur only once

# Fails if there are wrong keys, and prints them, so that the report begins with what happened to them.
none() { # what is wrong, keys
  echo "$1: $(xargs <<< "${2:-none}")"
  [ -z "$2" ]
}

main() {
  case ${1-} in
    naive | fixed) work "$1" "${2-50}" ;;
    check) check ;;
    *) echo "usage: ${0##*/} naive [ROUNDS] | fixed [ROUNDS] | check"; exit 2 ;;
  esac
}
