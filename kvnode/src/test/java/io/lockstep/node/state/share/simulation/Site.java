package io.lockstep.node.state.share.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.share.ShareReader;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Origin;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.Share;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** One simulated site: its store, its clock and, in some runs, a twin on disk that must behave the same. */
final class Site implements AutoCloseable {
    static final ByteString PREFIX = MemoryStore.bytes("k/");
    /** The keys that clients write lie in this range. The padding of large sites sorts before it. */
    static final String FIRST_KEY = "k/0";

    static final String END = "k0";

    /** @param directory is null if the site has no twin */
    record Backup(MemoryStore store, Path directory, Map<String, Knowledge> knowledge) {}

    final String name;
    final List<Backup> backups = new ArrayList<>();
    /** The oracle's record of what this site has learned about each key. */
    final Map<String, Knowledge> knowledge = new HashMap<>();

    MemoryStore store;
    long skewMillis;
    boolean away;

    private final World world;
    private final DiskReplica twin;

    Site(String name, World world) {
        this.name = name;
        this.world = world;
        this.store = new MemoryStore(world.empty, world.level);
        this.twin = world.disk == null ? null : new DiskReplica(world.disk.resolve(name), name.hashCode());
    }

    boolean shares() {
        return !store.shares().isEmpty();
    }

    Share share() {
        return store.shares().get(0);
    }

    Optional<Peer> peer(Site other) {
        return share().getPeersList().stream()
                .filter(peer -> peer.getSite().equals(other.name))
                .findAny();
    }

    long wallMillis() {
        return world.nowMillis + skewMillis;
    }

    /** Returns why the command was rejected, if it was. */
    Optional<KvException.Rejected> run(Command.Builder builder) {
        Command command = builder.setProposerWallMillis(wallMillis())
                .setOrigin(Origin.newBuilder()
                        .setMemberId(DiskReplica.MEMBER)
                        .setBootId(DiskReplica.BOOT)
                        .setCounter(world.nextNumber()))
                .build();
        long changesBefore = store.keyChanges();
        Optional<KvException.Rejected> rejected = store.run(command);
        if (twin != null) {
            long revisionBefore = twin.read(ReadView::revision);
            CommandResult result = twin.run(command);
            assertThat(result.rejection())
                    .as("the rejection on disk")
                    .isEqualTo(rejected.map(KvException::error).orElse(null));
            assertThat(result.revision() - revisionBefore)
                    .as("new revisions on disk")
                    .isEqualTo(store.keyChanges() > changesBefore ? 1 : 0);
            compareWithTwin();
        }
        return rejected;
    }

    /** Runs a command that has no reason to fail. */
    void mustRun(Command.Builder command) {
        run(command).ifPresent(rejected -> {
            throw rejected;
        });
    }

    <T> T read(Function<ShareReader, T> reading) {
        T inMemory = reading.apply(store.reader(name.hashCode()));
        if (twin != null) {
            T onDisk = twin.read(view -> view.shared(reading));
            assertThat(onDisk).as("the answer on disk").isEqualTo(inMemory);
        }
        return inMemory;
    }

    List<Conflict> conflicts() {
        ConflictsRequest all = ConflictsRequest.newBuilder()
                .setKey(PREFIX)
                .setRangeEnd(MemoryStore.bytes(END))
                .build();
        return read(reader -> reader.conflicts(all)).getConflictsList();
    }

    void restart() {
        store.restart();
        store.beginTerm(world.nextNumber());
        if (twin != null) {
            twin.crash();
            compareWithTwin();
        }
    }

    void takeBackup() {
        backups.add(new Backup(store.backup(), twin == null ? null : twin.backup(), Map.copyOf(knowledge)));
    }

    void restore(Backup backup) {
        store = backup.store().restored();
        store.beginTerm(world.nextNumber());
        knowledge.clear();
        knowledge.putAll(backup.knowledge());
        if (twin != null) {
            twin.restore(backup.directory());
            compareWithTwin();
        }
    }

    private void compareWithTwin() {
        List<Share> shares = twin.read(ReadView::shares);
        assertThat(shares).as("the record on disk").isEqualTo(store.shares());
        assertThat(twin.keys(FIRST_KEY, "z")).as("the keys on disk").isEqualTo(store.keys(FIRST_KEY, "z"));
    }

    @Override
    public void close() {
        if (twin != null) {
            twin.close();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
