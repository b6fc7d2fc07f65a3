package io.lockstep.cli.command;

import com.google.protobuf.ByteString;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.TimeOrRevision;
import io.lockstep.client.Change;
import io.lockstep.client.ClientException;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.proto.history.RevisionAtResponse.Candidate;
import io.lockstep.proto.text.ShellQuoting;
import io.lockstep.proto.time.TimestampFormat;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reports a time that matches several revisions. It prints a line for each candidate, with the option that selects it.
 *
 * @param namesNext whether the option names the first revision after the point, as {@code --since} does
 */
record AmbiguousTimeError(KvClient client, TimeOrRevision point, boolean namesNext) {
    CommandFailed refusal(List<Candidate> candidates, Console console) {
        candidates.forEach(each -> console.note(line(each)));
        return new CommandFailed("a leader's clock was wrong, so " + point.inWords()
                + " matches several points in the history: run the command again with one of the options above, or with a"
                + " revision between them");
    }

    private String line(Candidate candidate) {
        long last = candidate.getRevision();
        long next = candidate.getNextRevision();
        Map<Long, String> changes = changes(last == 0 ? next : last, Math.max(last, next));
        String option = last == 0 && !namesNext
                ? "(compacted)"
                : point.option() + " " + (namesNext ? Math.max(last + 1, next) : last);
        return option + "  after " + (last == 0 ? "an unknown change" : inWords(last, candidate.getMillis(), changes))
                + (next == 0 ? ", the newest" : ", before " + inWords(next, candidate.getNextMillis(), changes));
    }

    private static String inWords(long revision, long millis, Map<Long, String> changes) {
        return "revision " + revision + (millis == 0 ? "" : " of " + TimestampFormat.of(millis))
                + changes.getOrDefault(revision, "");
    }

    /** Describes each revision by its first change, if the user may read all keys. */
    private Map<Long, String> changes(long first, long last) {
        Map<Long, String> changes = new HashMap<>();
        try {
            client.keys()
                    .history(
                            KeyRange.prefix(ByteString.EMPTY),
                            first,
                            last,
                            change -> changes.computeIfAbsent(change.revision(), revision -> inWords(change)));
            return Map.copyOf(changes);
        } catch (ClientException unreadable) {
            return Map.of();
        }
    }

    private static String inWords(Change change) {
        return " (" + (change.deleted() ? "DELETE " : "PUT ")
                + ShellQuoting.of(change.keyValue().keyBytes())
                + change.author()
                        .map(author -> " by " + ShellQuoting.visible(author))
                        .orElse("") + ")";
    }
}
