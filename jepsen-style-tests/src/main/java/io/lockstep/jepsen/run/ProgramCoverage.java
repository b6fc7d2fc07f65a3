package io.lockstep.jepsen.run;

import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a run of the user's program has tried and what it has not, which is how far its verdict reaches. */
record ProgramCoverage(ProgramOptions options, List<FaultRecord> faults, long expiredLeases) {
    List<String> lines() {
        List<FaultKind> effective = faults.stream()
                .filter(FaultRecord::effective)
                .map(FaultRecord::kind)
                .toList();
        String counts = effective.stream()
                .distinct()
                .map(kind -> Collections.frequency(effective, kind) + " " + kind.label())
                .collect(Collectors.joining(", "));
        List<String> lines = new ArrayList<>();
        lines.add("took effect: " + (counts.isEmpty() ? "no fault" : counts));
        lines.add("responses lost after a write: " + Collections.frequency(effective, FaultKind.LOST_ANSWER)
                + "; leases expired: " + expiredLeases);
        Map<String, List<FaultKind>> missing = Stream.concat(
                        options.test().faults().stream(), ProgramOptions.defaultFaults(true, true).stream())
                .distinct()
                .filter(kind -> !effective.contains(kind))
                .collect(Collectors.groupingBy(this::advice, LinkedHashMap::new, Collectors.toList()));
        missing.forEach((advice, kinds) -> lines.add("not tried: " + FaultKind.format(kinds) + " (" + advice + ")"));
        if (options.check() == null) {
            lines.add("only the program's exit codes were checked (add --check, before the --)");
        }
        return lines;
    }

    private String advice(FaultKind missing) {
        List<FaultKind> planned = options.test().faults();
        if (planned.contains(missing)) {
            return faults.stream()
                    .filter(fault -> fault.kind() == missing)
                    .map(FaultRecord::detail)
                    .findFirst()
                    .orElseGet(() -> adviceWithoutTurn(missing));
        }
        if (!planned.equals(ProgramOptions.defaultFaults(options.copies() > 1, options.isService()))) {
            return "add to -n";
        }
        return (missing == FaultKind.KILL_COPY ? "add --duration 90 for a service" : "add --copies 3")
                + ", or select with -n";
    }

    private String adviceWithoutTurn(FaultKind missing) {
        if (missing == FaultKind.COMPACT_UNSEEN
                && faults.stream().anyMatch(fault -> fault.kind() == FaultKind.CUT_COPY && fault.effective())) {
            return "it needs a copy that is cut off while it watches keys that it has loaded";
        }
        return (options.isService() ? "raise --duration" : "let the program work longer") + ", or select with -n";
    }
}
