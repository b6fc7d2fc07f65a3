package io.lockstep.node.state.share.simulation;

import io.lockstep.api.RequestOp;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Writes random keys, and resolves conflicts. */
final class Clients {
    /** A join adopts 1,000 keys at once. With this many before them, the first step ends among the clients' keys. */
    private static final int PADDING_KEYS = 999;

    private final World world;
    private final Oracle oracle;

    Clients(World world, Oracle oracle) {
        this.world = world;
        this.oracle = oracle;
    }

    /** Gives a site keys of its own before it shares. */
    void fill(Site site, boolean padded) {
        List<RequestOp> puts = new ArrayList<>();
        for (int key = 0; padded && key < PADDING_KEYS; key++) {
            puts.add(Writes.put("k/-" + key, "padding"));
        }
        world.keys.stream().filter(key -> !world.oneIn(3)).forEach(key -> puts.add(Writes.put(key, value())));
        world.tell(site, padded ? "many own keys" : "own keys", puts.size());
        puts.forEach(put -> site.mustRun(Writes.command(List.of(put))));
    }

    void write(Site site) {
        String key = world.any(world.keys);
        switch (world.random.nextInt(10)) {
            case 0, 1, 2 -> run(site, "delete", List.of(Writes.delete(key, "")));
            case 3 ->
                run(
                        site,
                        "delete range",
                        List.of(Writes.delete(key, world.oneIn(4) ? "z" : "k/" + (char) (key.charAt(2) + 3))));
            case 4 -> run(site, "transaction", transaction());
            default -> run(site, "put", List.of(Writes.put(key, value())));
        }
    }

    private List<RequestOp> transaction() {
        List<RequestOp> steps = new ArrayList<>(List.of(Writes.put("local", value())));
        Stream.generate(() -> world.any(world.keys))
                .limit(3)
                .distinct()
                .forEach(key -> steps.add(world.oneIn(3) ? Writes.delete(key, "") : Writes.put(key, value())));
        return steps;
    }

    /** Some values are written again and again, so that concurrent versions can be equal. */
    private String value() {
        return world.oneIn(6) ? world.any(List.of("same", "")) : "v" + world.nextNumber();
    }

    private void run(Site site, String what, List<RequestOp> steps) {
        Command.Builder command = Writes.command(steps);
        Map<String, String> changes = Writes.changes(command.build(), site.store);
        if (!changes.isEmpty()) {
            world.tell(site, what, changes);
        }
        oracle.write(site, command, changes);
    }

    /** Resolves one conflict. A resolution that leaves out a version must change nothing. */
    void resolve(Site site) {
        List<Conflict> conflicts = site.conflicts();
        if (conflicts.isEmpty()) {
            return;
        }
        Conflict conflict = world.any(conflicts);
        Version taken = world.any(conflict.getVersionsList());
        String value = world.oneIn(2)
                ? value()
                : taken.getDeleted() ? null : taken.getValue().toStringUtf8();
        ResolveRequest.Builder request = ResolveRequest.newBuilder()
                .setKey(conflict.getKey())
                .setDelete(value == null)
                .setValue(MemoryStore.bytes(value == null ? "" : value));
        boolean isStale = world.oneIn(5);
        for (Version version : conflict.getVersionsList()) {
            if (!isStale || !version.equals(taken)) {
                request.addReplacesBuilder().setOrigin(version.getOrigin()).setNumber(version.getNumber());
            }
        }
        Map<String, String> change = Collections.singletonMap(conflict.getKey().toStringUtf8(), value);
        world.tell(site, isStale ? "stale resolution" : "resolve", change);
        oracle.write(site, Command.newBuilder().setResolve(request), isStale ? Map.of() : change);
    }
}
