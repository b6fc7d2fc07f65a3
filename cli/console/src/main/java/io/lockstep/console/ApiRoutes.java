package io.lockstep.console;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.KvClient;
import io.lockstep.console.cluster.ClusterMonitor;
import io.lockstep.console.cluster.SingleMemberClient;
import io.lockstep.console.consistency.ConsistencyLevel;
import io.lockstep.console.consistency.SteadyReadLoad;
import io.lockstep.console.consistency.TimedKeyClient;
import io.lockstep.console.data.ConflictTable;
import io.lockstep.console.data.KeyBrowser;
import io.lockstep.console.data.KeyEditor;
import io.lockstep.console.data.LeaseTable;
import io.lockstep.console.data.PrefixUsageCounter;
import io.lockstep.console.data.WatchLongPoll;
import io.lockstep.console.fault.FaultAuthorizer;
import io.lockstep.console.fault.FaultButtonDispatcher;
import io.lockstep.console.fault.FaultInjector;
import io.lockstep.console.http.ConsoleHttpServer;
import io.lockstep.console.http.RequestFields;
import io.lockstep.console.tour.TourStepRunner;
import io.lockstep.node.embedded.ClusterStartException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Routes the page's API calls by name. Each route says whether it changes anything, so that {@code --read-only} can
 * refuse it.
 */
final class ApiRoutes implements ConsoleHttpServer.Handler {
    private final Map<String, Function<RequestFields, Object>> rows = new HashMap<>();
    private final ClusterMonitor monitor;
    private final FaultInjector faults;
    private final FaultAuthorizer faultAuthorizer;
    private final boolean readOnly;

    /** What the page polls. */
    record Update(
            boolean readOnly,
            boolean tour,
            List<ClusterMonitor.ViewSample> moments,
            Map<String, FaultInjector.Buttons> buttons) {}

    ApiRoutes(ClusterMonitor monitor, FaultInjector faults, boolean readOnly) {
        this.monitor = monitor;
        this.faults = faults;
        this.faultAuthorizer =
                new FaultAuthorizer(site -> monitor.bestInformedMember(site).client());
        this.readOnly = readOnly;
        reads("update", in -> update(in.number("after")));
        reads("list", in -> new KeyBrowser(site(in), in.bytes("prefix")).list(in.bytes("from")));
        reads("search", in -> new KeyBrowser(site(in), in.bytes("prefix")).search(in.text("text"), in.bytes("from")));
        PrefixUsageCounter usageCounter = new PrefixUsageCounter();
        reads("space", in -> usageCounter.count(site(in), in.bytes("prefix")));
        reads("key", in -> key(in).read());
        reads("history", in -> key(in).history(in.number("revision")));
        reads("version", in -> key(in).version(in.number("revision")));
        reads("leases", this::leases);
        reads(
                "watch",
                in -> WatchLongPoll.read(
                        site(in), in.bytes("prefix"), in.parsed("from", "a position", WatchLongPoll.Position::parse)));
        reads("conflicts", in -> ConflictTable.read(site(in), in.bytes("from")));
        reads(
                "read",
                in -> new TimedKeyClient(member(in), in.text("key"))
                        .read(ConsistencyLevel.parse(in.text("consistency"))));
        reads("load", in -> SteadyReadLoad.run(member(in), in.text("key"), in.text("consistency")));
        changes("write", in -> new TimedKeyClient(member(in), in.text("key")).write(in.text("value")));
        changes("save", in -> key(in).save(in.bytes("value"), seen(in)));
        changes("back", in -> key(in).revertTo(in.number("to"), in.number("at"), seen(in)));
        changes("delete", in -> key(in).delete(seen(in)));
        changes(
                "resolve",
                in -> ConflictTable.resolve(
                        site(in), in.bytes("versions"), in.has("value") ? in.bytes("value") : null));
        changes("fault", in -> faultButtons().press(in.choice("action", FaultInjector.Action.class), in.text("id")));
    }

    /** Adds the steps of the guided tour. */
    ApiRoutes withTour(Function<TourStepRunner.Step, TourStepRunner.Outcome> runStep) {
        changes("step", in -> runStep.apply(in.choice("step", TourStepRunner.Step.class)));
        return this;
    }

    private void reads(String name, Function<RequestFields, Object> call) {
        rows.put(name, call);
    }

    private void changes(String name, Function<RequestFields, Object> call) {
        rows.put(name, in -> {
            if (readOnly) {
                throw new CommandFailed("this console is read-only: start it without --read-only");
            }
            return call.apply(in);
        });
    }

    @Override
    public Object respond(String name, RequestFields fields) {
        Function<RequestFields, Object> call = rows.get(name);
        if (call == null) {
            throw CommandFailed.usage("this console has no call " + name);
        }
        try {
            return call.apply(fields);
        } catch (ClientException failed) {
            throw new CommandFailed(explain(failed));
        } catch (ClusterStartException disturbed) {
            throw new CommandFailed(disturbed.getMessage() + "; heal everything, and try again");
        }
    }

    private static String explain(ClientException failed) {
        if (failed.code() == Status.Code.PERMISSION_DENIED) {
            return failed.reason()
                    + ": choose a prefix that the user's roles allow, or start the console with another --user";
        }
        if (failed instanceof DefiniteFailure && failed.code() == Status.Code.UNAVAILABLE) {
            return failed.reason() + "; nothing was changed. The Cluster view shows what is wrong";
        }
        return ErrorExplainer.failure(failed, false);
    }

    private Update update(long after) {
        return new Update(
                readOnly,
                rows.containsKey("step"),
                monitor.samplesAfter(after),
                readOnly ? faultButtons().activeFaults() : faultButtons().buttons());
    }

    private LeaseTable.Listing leases(RequestFields in) {
        LeaseTable table = new LeaseTable(site(in));
        if (!in.text("lease").isEmpty()) {
            return table.one(
                    in.parsed("lease", "hexadecimal", id -> Long.parseUnsignedLong(id, 16)), in.number("from"));
        }
        ByteString prefix = in.bytes("prefix");
        return prefix.isEmpty() ? table.all(in.number("from")) : table.below(prefix, in.bytes("from"));
    }

    private FaultButtonDispatcher faultButtons() {
        return new FaultButtonDispatcher(monitor.view(), faults, faultAuthorizer);
    }

    private KvClient site(RequestFields in) {
        return monitor.bestInformedMember(in.text("site")).client();
    }

    private KeyEditor key(RequestFields in) {
        return new KeyEditor(site(in), in.bytes("key"));
    }

    private static KeyEditor.ExpectedVersion seen(RequestFields in) {
        return new KeyEditor.ExpectedVersion(in.number("revision"), in.text("hash"));
    }

    private SingleMemberClient member(RequestFields in) {
        return monitor.memberAt(in.text("member"));
    }
}
