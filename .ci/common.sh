# shellcheck shell=bash
# What the scripts of this folder share. A script that sources it runs in the root of the checkout, and ends at its first error.
set -euo pipefail
CDPATH='' cd "$(dirname "$0")/.."

# Ends a check that has failed. A script whose servers have logs names their folder in "server_logs".
fail() { # message
  [ -z "${server_logs-}" ] || tail -n 5 "$server_logs"/*.log | cut -c 1-300 >&2
  echo "${0##*/}: $*" >&2
  exit 1
}

# Ends a script that was called wrongly, or on a machine that lacks something.
refuse() { echo "$*" >&2; exit 2; } # message

ok() { echo "ok: $* (second $SECONDS)"; } # what

expect() { # what, expected, got
  [ "$2" = "$3" ] || fail "$1: expected \"$2\", got \"$3\""
  ok "$1: $3"
}

await() { # command
  local end=$((SECONDS + 240))
  until "$@" > /dev/null 2>&1; do
    [ $SECONDS -lt $end ] || fail "this never succeeded: $*"
    sleep 0.5
  done
}

# Sets "work" to a temporary folder, which is removed when the script ends.
make_work_folder() { work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT; }

# Runs this script again, with the arguments "inside" and the work folder. Whatever it starts or mounts ends with it, and all ports are free.
continue_inside() { unshare --mount --net --pid --fork --kill-child --mount-proc ".ci/${0##*/}" inside "$work"; exit; }

# Sets "cache" to a folder of the user's cache, which the command fills unless it has done so before. Steps and checkouts share it.
cached() { # name, command
  cache=${XDG_CACHE_HOME:-$HOME/.cache}/lockstep-$1
  mkdir -p "${cache%/*}"
  {
    flock 7
    [ ! -e "$cache/ready" ] || return 0
    rm -rf "$cache"
    "${@:2}" >&2
    touch "$cache/ready"
  } 7> "$cache.lock"
}
