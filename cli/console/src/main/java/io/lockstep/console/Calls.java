package io.lockstep.console;

import io.grpc.Status;
import io.lockstep.cli.command.Explain;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.KvClient;
import io.lockstep.console.cluster.Monitor;
import io.lockstep.console.cluster.Target;
import io.lockstep.console.data.Changes;
import io.lockstep.console.data.ConflictTable;
import io.lockstep.console.data.Folders;
import io.lockstep.console.data.LeaseTable;
import io.lockstep.console.data.OneKey;
import io.lockstep.console.data.Space;
import io.lockstep.console.dial.Dial;
import io.lockstep.console.dial.Level;
import io.lockstep.console.dial.SteadyLoad;
import io.lockstep.console.fault.Faults;
import io.lockstep.console.fault.Switchboard;
import io.lockstep.console.http.Arguments;
import io.lockstep.console.http.PageServer;
import io.lockstep.console.tour.Story;
import io.lockstep.node.embedded.ClusterStartException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Routes the page's API calls by name. Each route says whether it changes anything, so that {@code --read-only} can
 * refuse it.
 */
final class Calls implements PageServer.Handler {
    private final Map<String, Function<Arguments, Object>> rows = new HashMap<>();
    private final Monitor monitor;
    private final Faults faults;
    private final boolean readOnly;

    /** What the page polls. */
    record Update(boolean readOnly, boolean tour, List<Monitor.Moment> moments, Map<String, Faults.Buttons> buttons) {}

    Calls(Monitor monitor, Faults faults, boolean readOnly) {
        this.monitor = monitor;
        this.faults = faults;
        this.readOnly = readOnly;
        reads("update", in -> update(in.number("after")));
        reads("list", in -> new Folders(site(in), in.bytes("prefix")).list(in.bytes("from")));
        reads("search", in -> new Folders(site(in), in.bytes("prefix")).search(in.text("text"), in.bytes("from")));
        Space space = new Space();
        reads("space", in -> space.count(site(in), in.bytes("prefix")));
        reads("key", in -> key(in).read());
        reads("history", in -> key(in).history(in.number("revision")));
        reads("leases", in -> LeaseTable.read(site(in), in.number("from")));
        reads("watch", in -> Changes.read(site(in), in.bytes("prefix"), in.number("from")));
        reads("conflicts", in -> ConflictTable.read(site(in), in.bytes("from")));
        reads("read", in -> new Dial(member(in), in.text("key")).read(Level.parse(in.text("consistency"))));
        reads("load", in -> SteadyLoad.run(member(in), in.text("key"), in.text("consistency")));
        changes("write", in -> new Dial(member(in), in.text("key")).write(in.text("value")));
        changes("save", in -> key(in).save(in.bytes("value"), seen(in)));
        changes("back", in -> key(in).goBack(in.number("to"), seen(in)));
        changes("delete", in -> key(in).delete(seen(in)));
        changes(
                "resolve",
                in -> ConflictTable.resolve(
                        site(in), in.bytes("versions"), in.has("value") ? in.bytes("value") : null));
        changes("fault", in -> switchboard().press(in.choice("action", Faults.Action.class), in.text("id")));
    }

    /** Adds the steps of the guided tour. */
    Calls withTour(Function<Story.Step, Story.Outcome> teller) {
        changes("step", in -> teller.apply(in.choice("step", Story.Step.class)));
        return this;
    }

    private void reads(String name, Function<Arguments, Object> call) {
        rows.put(name, call);
    }

    private void changes(String name, Function<Arguments, Object> call) {
        rows.put(name, in -> {
            if (readOnly) {
                throw new CommandFailed("this console is read-only: start it without --read-only");
            }
            return call.apply(in);
        });
    }

    @Override
    public Object answer(String name, Arguments arguments) {
        Function<Arguments, Object> call = rows.get(name);
        if (call == null) {
            throw CommandFailed.usage("this console has no call " + name);
        }
        try {
            return call.apply(arguments);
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
        return Explain.failure(failed, false);
    }

    private Update update(long after) {
        return new Update(
                readOnly,
                rows.containsKey("step"),
                monitor.after(after),
                readOnly ? Map.of() : switchboard().buttons());
    }

    private Switchboard switchboard() {
        return new Switchboard(monitor.picture(), faults);
    }

    private KvClient site(Arguments in) {
        return monitor.speakerOf(in.text("site")).client();
    }

    private OneKey key(Arguments in) {
        return new OneKey(site(in), in.bytes("key"));
    }

    private static OneKey.Seen seen(Arguments in) {
        return new OneKey.Seen(in.number("revision"), in.text("hash"));
    }

    private Target member(Arguments in) {
        return monitor.at(in.text("member"));
    }
}
