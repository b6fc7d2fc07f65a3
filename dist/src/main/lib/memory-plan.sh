# shellcheck shell=sh disable=SC2154
# The memory plan: how a process divides its memory limit. bin/kv reads this file, because most sizes must be known before Java
# starts. The class MemoryPlan logs the result, and sizes the node's budgets by it. All sizes are in MiB. The same walk through the
# cgroups finds the CPU limit, which decides how Java compiles.
#
# The build puts the server's memory-sizes.properties in front of this text. That file sets the variables smallest_* and full_*.
# What a plan does not assign is left for the JVM, other native code and a command.

# Sets mib from a size in Java's notation. Fails for any other text, such as "max", and for cgroup v1's number for no limit.
to_mib() { # size
  digits=${1%[kKmMgGtT]}
  case $digits in '' | 0* | *[!0-9]* | ????????????????*) return 1 ;; esac
  case $1 in
    *[kK]) mib=$((digits / 1024)) ;;
    *[mM]) mib=$digits ;;
    *[gG]) mib=$((digits * 1024)) ;;
    *[tT]) mib=$((digits * 1048576)) ;;
    *) mib=$((digits / 1048576)) ;;
  esac
}

lower_limit_to() { # size
  if to_mib "$1" && [ "$mib" -le "${limit:-$mib}" ]; then limit=$mib; fi
}

# Ignores "max" and -1, which mean no limit.
lower_millicores_to() { # quota, period
  case $1,$2 in [!1-9]* | *, | *,0* | *[!0-9,]*) return ;; esac
  [ $(($1 * 1000 / $2)) -ge "${millicores:-1000}" ] || millicores=$(($1 * 1000 / $2))
}

# The limits of all parents count too. In a container, the mount may begin below the root of the hierarchy.
read_cgroup() { # the process's cgroup, the cgroup that is mounted, the mount point
  case $1/ in
    /../*) group= ;;
    "${2%/}"/*) group=${1#"${2%/}"} ;;
    *) group= ;;
  esac
  while :; do
    # Above memory.high, Linux all but stops a process.
    for file in memory.max memory.high memory.limit_in_bytes; do
      [ -r "$3$group/$file" ] && read -r value < "$3$group/$file" && lower_limit_to "$value"
    done
    [ -r "$3$group/cpu.max" ] && read -r quota period < "$3$group/cpu.max" && lower_millicores_to "$quota" "$period"
    [ -r "$3$group/cpu.cfs_quota_us" ] && [ -r "$3$group/cpu.cfs_period_us" ] && read -r quota < "$3$group/cpu.cfs_quota_us" &&
      read -r period < "$3$group/cpu.cfs_period_us" && lower_millicores_to "$quota" "$period"
    [ -n "$group" ] || break
    group=${group%/*}
  done
}

# Sets limit: the least of the machine's memory and the cgroups' limits, or nothing on a system without /proc.
# Sets millicores if the cgroups allow less than one core.
find_limit() {
  limit='' millicores='' v1='' v1_cpu='' v2=''
  [ -r /proc/meminfo ] && read -r _ value _ < /proc/meminfo && lower_limit_to "${value}k"
  [ -r /proc/self/cgroup ] && [ -r /proc/self/mountinfo ] || return 0
  while IFS=: read -r _ controllers group; do
    case ,$controllers, in *,memory,*) v1=$group ;; ,,) v2=$group ;; esac
    case ,$controllers, in *,cpu,*) v1_cpu=$group ;; esac
  done < /proc/self/cgroup
  while read -r _ _ _ mounted mount details; do
    case $details, in
      *' - cgroup2 '*) read_cgroup "$v2" "$mounted" "$mount" ;;
      *' - cgroup '*[\ ,]memory,*)
        read_cgroup "$v1" "$mounted" "$mount"
        # Only cgroup v1 reports the limit of a parent that is not mounted.
        [ -r "$mount/memory.stat" ] && while read -r name value; do
          [ "$name" = hierarchical_memory_limit ] && lower_limit_to "$value"
        done < "$mount/memory.stat" ;;
      *' - cgroup '*[\ ,]cpu,*) read_cgroup "$v1_cpu" "$mounted" "$mount" ;;
    esac
  done < /proc/self/mountinfo
}

# Sets limit from LOCKSTEP_MEMORY_LIMIT, which may be written as for Java, Docker or Kubernetes.
read_given_limit() {
  size=${LOCKSTEP_MEMORY_LIMIT%[bB]}
  case $size in *[kKmMgGtT]i) size=${size%i} ;; esac
  to_mib "$size" && [ "$mib" -gt 0 ] && limit=$mib && return
  fail "LOCKSTEP_MEMORY_LIMIT is \"$LOCKSTEP_MEMORY_LIMIT\": give a whole number with a unit, such as 512Mi or 2Gi"
}

# Sets what the user's options say about memory. -XX:MaxRAM replaces the limit.
read_given_sizes() { # options in the order in which Java reads them
  given_heap='' given_percent='' given_young='' least_heap=0
  for option; do
    option=${option#[\"\']}
    option=${option%[\"\']}
    case $option in
      -XX:MaxRAM=*) to_mib "${option#*=}" && limit=$mib ;;
      -Xmx*) to_mib "${option#-Xmx}" && given_heap=$mib ;;
      -XX:MaxHeapSize=*) to_mib "${option#*=}" && given_heap=$mib ;;
      -XX:MaxRAMPercentage=*) value=${option#*=} && to_mib "${value%.*}m" && given_percent=$mib ;;
      -Xmn* | -XX:*NewSize=* | -XX:NewRatio=*) given_young=yes ;;
      -Xms*) to_mib "${option#-Xms}" && least_heap=$mib ;;
      -XX:InitialHeapSize=* | -XX:MinHeapSize=*) to_mib "${option#*=}" && least_heap=$mib ;;
    esac
  done
}

# Sets heap, direct and storage for a limit below the full one. The heap keeps the smallest member's share of the limit, and the
# other two grow evenly from the smallest plan to the full one. For example, 1024 gives a heap of 384, and 160 for each of the others.
divide_limit() {
  # The heap is never smaller than that of the smallest member, since every member must apply every log entry.
  heap=$((limit < smallest_limit ? smallest_heap : limit * smallest_heap / smallest_limit))
  heap=$((heap > full_heap ? full_heap : heap))
  direct=$((smallest_direct + (full_direct - smallest_direct) * (limit - smallest_limit) / (full_limit - smallest_limit)))
  storage=$((smallest_storage + (full_storage - smallest_storage) * (limit - smallest_limit) / (full_limit - smallest_limit)))
  # If the user asks for a larger heap, the other two shrink.
  [ -z "$given_percent" ] || given_heap=${given_heap:-$((limit * given_percent / 100))}
  wanted=${given_heap:-$least_heap}
  [ "$wanted" -le "$heap" ] || direct=$((direct - (wanted - heap) / 2)) storage=$((storage - (wanted - heap) / 2)) heap=$wanted
  direct=$((direct < 48 ? 48 : direct)) storage=$((storage < 32 ? 32 : storage))
}

# Sets planned, the options that replace those of conf/node.jvm unless the user gives them, and planned_heap, which always applies.
# shellcheck disable=SC2034,SC2086
plan_memory() { # the user's options
  find_limit
  # "kv up" runs several nodes under one limit.
  [ -n "$limit" ] && to_mib "${KV_NODES_SHARING_MEMORY-}m" && limit=$((limit / mib))
  read_given_sizes ${JAVA_TOOL_OPTIONS-} ${JDK_JAVA_OPTIONS-} $1 ${_JAVA_OPTIONS-}
  [ -z "${LOCKSTEP_MEMORY_LIMIT-}" ] || read_given_limit
  [ -n "$limit" ] || return 0
  planned=-Dlockstep.memory.limitMiB=$limit
  case "${inherited-} $1" in *TieredStopAtLevel=[02-4]* | *-XX:-TieredCompilation*) millicores= ;; esac
  # The optimising compiler needs some 20 s of CPU time, and under a limit its low priority does not protect the calls.
  # The quick one starts after 20 calls instead of 200, because interpreting them would build up a backlog of seconds.
  [ -z "$millicores" ] || planned="$planned -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.1"
  # With stored profiles, Java would also compile all that the rehearsal has used, before it is needed.
  [ -z "$millicores" ] || [ ! -r "${cache-}/node.aot" ] || planned="$planned -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining"
  # glibc has up to eight arenas for each core of the machine, and each keeps what was freed in it.
  [ "$limit" -gt 4096 ] || export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-$((limit < smallest_limit ? 2 : limit / 256))}"
  [ "$limit" -lt $full_limit ] || return 0

  heap_is_given=$given_heap
  divide_limit
  # This includes a heap that is given as a percentage, because Java itself misses the limit of a parent cgroup.
  [ -n "$heap_is_given" ] || planned_heap=-Xmx${given_heap:-$heap}m
  [ -n "$given_young" ] || planned_heap="$planned_heap -XX:MaxNewSize=$((${given_heap:-$heap} * 3 / 14))m"
  planned="$planned -XX:MaxDirectMemorySize=${direct}m -Dlockstep.memory.storageMiB=$storage"
  # Each thread of the compiler and the collector has working memory, and a huge page is resident even if little of it is used.
  planned="$planned -XX:CICompilerCount=2 -XX:ParallelGCThreads=2"
  # One of netty's arenas can't use what is free in another.
  planned="$planned -Dio.netty.allocator.numDirectArenas=1 -Dio.netty.allocator.numHeapArenas=1"
  # By default, each thread keeps up to 256 free buffers of each size, which add up to more than 30 MiB.
  planned="$planned -Dio.netty.allocator.smallCacheSize=32"
  [ -d /proc/self ] && planned="$planned -XX:-UseTransparentHugePages"
  # With a fixed threshold, glibc returns large blocks, such as those of memtables, as soon as they are freed.
  export MALLOC_MMAP_THRESHOLD_="${MALLOC_MMAP_THRESHOLD_:-131072}"
}
