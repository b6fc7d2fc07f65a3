package io.lockstep.cli.keys;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeRequest.SortOrder;
import io.lockstep.api.RangeRequest.SortTarget;
import io.lockstep.api.RangeResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.TimeToRevisionLookup;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.ConsistencyConverter;
import io.lockstep.cli.usage.HumanTimeParser;
import io.lockstep.cli.usage.RangeOptions;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.cli.usage.TimeOrRevision;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KvClient;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "get",
        description = "Reads a key, or a range of keys.",
        footer = {
            "",
            "Examples:",
            "  kv get greeting                        the key and its value",
            "  kv get greeting --print-value-only     only the value",
            "  kv get logo --raw > logo.png           exactly the bytes of the value",
            "  kv get user/ --prefix --keys-only      all keys with the prefix user/",
            "  kv get a c                             the keys from a up to c, excluding c",
            "  kv get greeting --rev 7 -w json        as it was at revision 7",
            "  kv get greeting --at '10 minutes ago'  as it was then",
            "  kv get greeting --consistency stale    needs no quorum, but may be out of date",
            "  kv get greeting --consistency bounded:500ms --show-staleness"
        })
final class GetCommand extends ClientCommand {
    /** The sort targets, with etcdctl's names. */
    enum SortBy {
        CREATE(SortTarget.CREATE),
        KEY(SortTarget.KEY),
        MODIFY(SortTarget.MOD),
        VALUE(SortTarget.VALUE),
        VERSION(SortTarget.VERSION);

        private final SortTarget target;

        SortBy(SortTarget target) {
            this.target = target;
        }
    }

    @Parameters(index = "0", paramLabel = "KEY", description = "The key, or the first key of the range.")
    String key = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "END", description = "The end of the range (exclusive).")
    @Nullable
    String end;

    @Mixin
    RangeOptions keys = new RangeOptions();

    @Option(names = "--rev", paramLabel = "N", description = "Read at this revision. Default: the newest.")
    long revision;

    @Option(
            names = "--at",
            paramLabel = "TIME|N",
            description = "Read as of this time, such as " + HumanTimeParser.EXAMPLES + "; or at this revision.")
    @Nullable
    String at;

    @Option(names = "--limit", paramLabel = "N", description = "Return at most N keys. Default: all.")
    long limit;

    @Option(names = "--sort-by", paramLabel = "WHAT", description = "Sort by CREATE, KEY, MODIFY, VALUE or VERSION.")
    @Nullable
    SortBy sortBy;

    @Option(names = "--order", paramLabel = "ORDER", description = "The sort order: ASCEND or DESCEND.")
    @Nullable
    SortOrder order;

    @Mixin
    RevisionFilterOptions filters = new RevisionFilterOptions();

    @Option(names = "--stream", description = "Has no effect, since kv always streams long ranges. As in etcdctl.")
    boolean stream;

    @Option(names = "--keys-only", description = "Print only the keys.")
    boolean keysOnly;

    @Option(names = "--count-only", description = "Print only the number of keys.")
    boolean countOnly;

    @Option(names = "--print-value-only", description = "Print only the values. Needs -w simple.")
    boolean valueOnly;

    @Option(
            names = "--raw",
            description =
                    "Print exactly the bytes of one key's value, without a line end. Fails if the key is missing.")
    boolean raw;

    @Option(
            names = "--consistency",
            paramLabel = "KIND",
            defaultValue = "linearizable",
            converter = ConsistencyConverter.class,
            completionCandidates = ConsistencyConverter.Candidates.class,
            description =
                    "How fresh the result must be. linearizable (l): includes every acknowledged write. bounded:500ms:"
                            + " at most 500 ms old. revision:42: at least at revision 42. stale (s): whatever the"
                            + " contacted member has. Default: linearizable.")
    Consistency consistency = Consistency.linearizable();

    @Option(
            names = "--show-staleness",
            description = "Print on standard error how stale the result may be, and how it was served.")
    boolean showStaleness;

    private @Nullable TimeOrRevision point;

    GetCommand(Console console) {
        super(console);
    }

    @Override
    public boolean supportsFormat(Format format) {
        return !valueOnly && !raw && super.supportsFormat(format);
    }

    @Override
    public void check() {
        keys.check(key, end);
        filters.check();
        if (raw) {
            checkRaw();
        }
        if (valueOnly && output.format != Format.simple) {
            throw CommandFailed.usage("--print-value-only is only for -w simple, not "
                    + output.format.name().toLowerCase(Locale.ROOT));
        }
        if (at != null && revision != 0) {
            throw CommandFailed.usage("--at and --rev both select a revision: choose one");
        }
        point = at == null ? null : TimeOrRevision.of("--at", at);
        if (limit < 0) {
            throw CommandFailed.usage("--limit is " + limit + "; it must be 0 (no limit) or more");
        }
        if (countOnly) {
            checkCount();
        }
        if (keysOnly && valueOnly) {
            noteNoEffect("--keys-only reads no values, so --print-value-only prints empty lines");
        }
        if (output.isHexGiven() && output.format != Format.simple && output.format != Format.table) {
            noteNoEffect("--hex has no effect with -w " + output.format);
        }
    }

    private void checkCount() {
        if (filters.isAnyGiven()) {
            noteNoEffect("--count-only counts all keys of the range, as in etcd: leave out the filters for revisions");
        }
        if (keysOnly || valueOnly) {
            noteNoEffect("--count-only prints only the number: leave out --keys-only and --print-value-only");
        }
        if (limit > 0 || sortBy != null || order != null || (output.format == Format.simple && output.isHexGiven())) {
            noteNoEffect(
                    "--count-only counts all keys and prints none: leave out --limit, --sort-by, --order and --hex");
        }
    }

    /** Warns instead of failing: the result is still right, and scripts for etcdctl must work. */
    private void noteNoEffect(String why) {
        console().note("kv: " + why);
    }

    private void checkRaw() {
        if (!keys.isSingle(end)) {
            throw CommandFailed.usage("--raw prints one value: name a single key, or use \"kv export\" for several");
        }
        if (keysOnly || countOnly || output.format != Format.simple || output.isHexGiven()) {
            throw CommandFailed.usage(
                    "--raw prints the value as it is: leave out --keys-only, --count-only, --hex and -w");
        }
    }

    @Override
    public boolean offersStaleReads() {
        return true;
    }

    @Override
    public boolean printsProtobuf() {
        return true;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        if (point != null) {
            revision = new TimeToRevisionLookup(client, consistency, console())
                    .revisionAt(point, "only a backup or an archive has older values");
        }
        RangeResponse response;
        try {
            response = read(client);
        } catch (ClientException failed) {
            long atLeast = request().getMinRevision();
            if (ErrorExplainer.isFutureRevision(failed) && atLeast > Math.max(0, revision)) {
                throw ErrorExplainer.withAdvice(
                        failed,
                        "the store has not reached revision " + atLeast
                                + ": give --consistency a revision that this cluster has returned");
            }
            throw failed;
        }
        if (raw) {
            if (response.getKvsCount() == 0) {
                throw new CommandFailed("there is no key " + RawArgumentBytes.quoted(key)
                        + (revision > 0 ? " at revision " + revision : "")
                        + (filters.isAnyGiven() ? " that passes the filters for revisions" : ""));
            }
            out.addLines(response.getKvs(0).getValue());
        } else if (countOnly && output.format == Format.simple) {
            // etcdctl refuses --count-only in the simple format, and demands -w fields. Here the count is printed.
            out.line(Long.toString(response.getCount()));
        } else {
            output.format.printer(output.hex, valueOnly).get(out, response);
        }
        if (response.getCount() == 0 && revision <= 0 && keys.isSingle(end)) {
            new MissingPrefixFlagHint(client, console()).ofKey(key);
        } else if (response.getCount() == 0 && keys.prefix) {
            new MissingPrefixFlagHint(client, console()).ofPrefix(key);
        } else if (response.getCount() == 0 && end != null && console().terminal()) {
            console()
                    .note("kv: no key is in the range from " + RawArgumentBytes.quoted(key) + " up to "
                            + RawArgumentBytes.quoted(end) + ": a second word is the end of a range, not another key");
        }
        if (showStaleness) {
            console().note(ResponseHeaderNotes.staleness(response.getHeader(), client));
        }
        return CommandFailed.DONE;
    }

    /** Reads the range. The simple format prints keys as they arrive, and leaves them out of the returned response. */
    private RangeResponse read(KvClient client) {
        RangeResponse.Builder response = RangeResponse.newBuilder();
        client.raw().scan(request(), chunk -> {
            if (output.format == Format.simple && !raw) {
                OutputBuffer keys = console().buffer();
                output.format.printer(output.hex, valueOnly).get(keys, chunk);
                print(keys);
                response.mergeFrom(chunk).clearKvs();
            } else {
                response.mergeFrom(chunk);
            }
        });
        return response.build();
    }

    RangeRequest request() {
        RangeRequest request = filters.addTo(options().toRequest(RawArgumentBytes.of(key)));
        if (point == null || point.time() == null || consistency.equals(Consistency.linearizable())) {
            return request;
        }
        // The read may reach a member that lags behind the one that has found the revision.
        return request.toBuilder()
                .setMinRevision(Math.max(revision, request.getMinRevision()))
                .build();
    }

    private GetOptions options() {
        GetOptions options = GetOptions.DEFAULT
                .consistency(consistency)
                .limit(limit)
                .revision(Math.max(0, revision))
                .sort(sortBy == null ? SortTarget.KEY : sortBy.target, order == null ? SortOrder.NONE : order);
        if (keys.prefix) {
            options = options.withPrefix();
        } else if (keys.fromKey) {
            options = options.fromKey();
        } else if (end != null) {
            options = options.range(RawArgumentBytes.of(end));
        }
        options = keysOnly ? options.keysOnly() : options;
        return countOnly ? options.countOnly() : options;
    }
}
