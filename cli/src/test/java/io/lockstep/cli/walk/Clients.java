package io.lockstep.cli.walk;

import static io.lockstep.fixtures.Requests.bytes;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutResponse;
import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The clients that stay with one machine each. They write between the actions, and enter the responses in the ledger. */
final class Clients {
    static final String SHARED = "shared/";

    static final String OWN = "own/";
    private static final String LOCK = "lock";

    /** Written after the lock was acquired, and with its lease, so a store that has this key also has the lock. */
    private static final String LOCKED = "locked";

    /** The first keys, which never change. A check that looks at a few keys only sees these. */
    private static final int CONSTANT_KEYS = 8;

    /** More than the others acknowledge while one step lasts. */
    private static final int UNANSWERED_WRITES = 40;

    private final World world;

    Clients(World world) {
        this.world = world;
    }

    /** Writes the keys of the set-up, acquires the lock for longer than any walk, and returns the proof of it. */
    KeyValue begin(WalkMachine at) {
        var keys = at.client().keys().withTimeout(World.TIMEOUT);
        IntStream.range(0, CONSTANT_KEYS).forEach(i -> keys.put("config/" + i, "constant"));
        long lease = at.client()
                .leases()
                .grant(Duration.ofDays(1).toSeconds(), 0)
                .join()
                .getID();
        keys.put(LOCK, "holder", PutOptions.DEFAULT.lease(lease));
        keys.put(LOCKED, "yes", PutOptions.DEFAULT.lease(lease));
        return keys.read(LOCKED).first().orElseThrow();
    }

    /** Writes at each machine that claims to lead. Returns those that accepted. */
    List<WalkMachine> writeEverywhere() {
        List<WalkMachine> accepted = new ArrayList<>();
        for (WalkMachine place : world.places) {
            if (place.leads() && writeRound(place)) {
                accepted.add(place);
            }
        }
        return accepted;
    }

    /** Tries a write that changes nothing. */
    boolean acceptsProbe(WalkMachine at) {
        return at.leads()
                && answer(at, "", () -> at.client().keys().async().delete("probe"))
                        .isPresent();
    }

    boolean acceptsWrites(WalkMachine at) {
        return at.leads() && put(at, OWN + world.ledger.nextNumber());
    }

    /** Creates, replaces and deletes keys, and ends with a heartbeat that always looks the same. */
    private boolean writeRound(WalkMachine at) {
        if (!acceptsWrites(at)) {
            return false;
        }
        MachineObservation observed = at.live().orElseThrow();
        for (String prefix : world.setup.shares() ? List.of(OWN, SHARED) : List.of(OWN)) {
            put(at, prefix + world.ledger.nextNumber());
            put(at, prefix + world.ledger.nextNumber());
            List<String> old =
                    List.copyOf(observed.values(key -> key.startsWith(prefix)).keySet());
            if (!old.isEmpty()) {
                put(at, old.get(world.random.nextInt(old.size())));
                delete(at, old.get(world.random.nextInt(old.size())));
            }
        }
        tryLock(at);
        if (world.setup.users()) {
            answer(at, "", () -> at.client().auth().userAddWithoutPassword("user" + world.ledger.nextNumber()));
        }
        answer(at, "", () -> at.client().keys().async().put("tick", "alive"));
        return true;
    }

    private boolean put(WalkMachine at, String key) {
        String value = at.name + world.ledger.nextNumber();
        var request = PutOptions.DEFAULT.previous().toRequest(bytes(key), bytes(value));
        Optional<PutResponse> response = answer(at, key, () -> at.client().raw().put(request));
        response.ifPresent(put -> {
            world.ledger.put(key, value);
            if (put.hasPrevKv()) {
                world.ledger.replaced(put.getPrevKv().getValue().toStringUtf8(), at, false);
            }
            world.ledger.acknowledged(
                    put.getHeader().getClusterId(), put.getHeader().getRevision(), key + "=" + value);
        });
        return response.isPresent();
    }

    private void delete(WalkMachine at, String key) {
        var request = DeleteRangeRequest.newBuilder()
                .setKey(bytes(key))
                .setPrevKv(true)
                .build();
        answer(at, key, () -> at.client().raw().delete(request))
                .map(DeleteRangeResponse::getPrevKvsList)
                .orElse(List.of())
                .forEach(old -> world.ledger.replaced(old.getValue().toStringUtf8(), at, true));
    }

    /** O6: the holder never releases the lock, so no rival gets it. */
    private void tryLock(WalkMachine at) {
        Txn rival = Txn.when(
                        Compare.missing(LOCK),
                        Compare.modRevision(LOCKED).equalTo(world.locked().modRevision()))
                .then(Op.put(LOCK, "rival"));
        if (answer(at, "", () -> at.client().keys().async().commit(rival))
                .filter(result -> result.succeeded())
                .isPresent()) {
            throw new Violation("O6 a lock has two holders", "a rival got it at " + at);
        }
    }

    /** Sends writes that a leader without a majority keeps in its log, and never answers. */
    void writeUnanswered(WalkMachine at) {
        for (int i = 0; i < UNANSWERED_WRITES; i++) {
            at.client().raw().put(PutOptions.DEFAULT.toRequest(bytes("unanswered"), bytes("maybe")));
        }
    }

    private <T> Optional<T> answer(WalkMachine at, String key, Supplier<CompletableFuture<T>> call) {
        try {
            return Optional.of(call.get().join());
        } catch (CompletionException failed) {
            if (!(failed.getCause() instanceof ClientException cause)) {
                throw failed;
            }
            if (!(cause instanceof DefiniteFailure)) {
                world.ledger.perhapsReplaced(key);
            }
            world.note("a write at " + at + " fails: " + cause.reason());
            return Optional.empty();
        }
    }
}
