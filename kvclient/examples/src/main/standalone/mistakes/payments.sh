#!/usr/bin/env bash
# Repeats a write after an unknown outcome. Each write of a key stands for one payment.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/common.sh"

work() {
  for order in $(seq "$2"); do
    echo "paying order $order"
    if [ "$1" = naive ]; then
      retry put "payment/$order" 10 # wrong: the attempt that failed may have paid
    else
      retry txn "version(\"payment/$order\") = \"0\"" "put payment/$order 10" > /dev/null
    fi
    sleep 0.3
  done
}

check() {
  none "paid more than once" "$(retry call get --prefix payment/ --write-out fields |
    awk '$1 == "\"Key\"" { key = $3 } $1 == "\"Version\"" && $3 > 1 { print key }')"
}

main "$@"
