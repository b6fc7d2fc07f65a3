package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.share.PullRules;
import io.lockstep.node.state.share.ShareReader;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.SetLinks;
import io.lockstep.proto.share.Share;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The real state of a site that shares the prefix {@code c/}, with its wall clock in the test's hand. */
final class SharingState implements AutoCloseable {
    static final ByteString PREFIX = bytes("c/");
    static final long RETENTION_MILLIS = 10_000;

    final String name;
    long nowMillis = 1_000_000_000;
    ConflictRule rule = ConflictRule.KEEP;
    int level = 3;

    private final Path home;
    private StateHarness harness;
    private int directories;

    SharingState(Path temp, String name) {
        this.name = name;
        this.home = temp.resolve(name);
        this.harness = new StateHarness(home.resolve("first"));
    }

    /** Runs one command, a millisecond after the one before. */
    CommandResult run(Command.Builder command) {
        return harness.run(level, command.setProposerWallMillis(++nowMillis));
    }

    /** Runs the commands in one batch, and returns their rejections. */
    List<@Nullable KvError> runTogether(Command.Builder... commands) {
        harness.results.clear();
        Stream.of(commands).forEach(command -> command.setProposerWallMillis(++nowMillis));
        harness.applyEntry(harness.state.appliedIndex() + 1, harness.entry(List.of(commands)));
        harness.state.endOfBatch();
        return harness.results.stream().map(CommandResult::rejection).toList();
    }

    void accept(Command.Builder command) {
        run(command).requireAccepted();
    }

    /** Returns the message of a command that must be rejected, and checks that it has changed nothing. */
    String refusal(Command.Builder command) {
        List<Share> before = harness.state.shares();
        long revision = revision();
        KvException refusal = run(command).refusal();
        assertThat(refusal).as("the refusal").isNotNull();
        assertThat(harness.state.shares()).isEqualTo(before);
        assertThat(revision()).isEqualTo(revision);
        return String.valueOf(Objects.requireNonNull(refusal).getMessage());
    }

    void put(String key, String value) {
        accept(StateHarness.put(key, value));
    }

    void delete(String key) {
        accept(StateHarness.delete(key));
    }

    static Command.Builder change(ChangeShareRequest.Builder request) {
        return Command.newBuilder().setChangeShare(request.setPrefix(PREFIX));
    }

    Command.Builder joining(Join.Keys keys, SharingState... peers) {
        Join.Builder join =
                Join.newBuilder().setSite(name).setKeys(keys).setRule(rule).setRetentionMillis(RETENTION_MILLIS);
        for (SharingState peer : peers) {
            join.addPeers(Peer.newBuilder().setSite(peer.name).addEndpoints(peer.name + ":2379"));
            peer.shares()
                    .forEach(share -> join.addAllKnown(share.getPeersList()).addAllKnown(share.getPastPeersList()));
        }
        return change(ChangeShareRequest.newBuilder().setJoin(join));
    }

    void join(Join.Keys keys, SharingState... peers) {
        accept(joining(keys, peers));
    }

    void expel(SharingState peer) {
        accept(change(ChangeShareRequest.newBuilder().setExpel(peer.name)));
    }

    PullRequest request(SharingState from) {
        return PullRules.request(share(), peer(from));
    }

    Page fetch(SharingState from) {
        return from.read(reader -> reader.page(request(from)));
    }

    static Command.Builder merging(Page page) {
        return Command.newBuilder().setMergePage(page);
    }

    /** Merges one page, as a link would. Returns whether there was anything to merge. */
    boolean pull(SharingState from) {
        Page page = fetch(from);
        boolean changes = PullRules.changesAnything(share(), page);
        if (changes) {
            accept(merging(page));
        }
        return changes;
    }

    /** Takes one step of tending if one is due, and returns whether it was. */
    boolean tend() {
        boolean isDue = read(reader -> reader.isDue(share(), nowMillis));
        if (isDue) {
            accept(Command.newBuilder().setTendShare(PREFIX));
        }
        return isDue;
    }

    /** Lets the sites tend and exchange pages until nothing changes, and checks that they show the same. */
    static void settle(SharingState... sites) {
        for (int round = 0; exchange(sites); round++) {
            assertThat(round).as("rounds until the sites rest").isLessThan(50);
        }
        for (SharingState site : sites) {
            assertThat(site.keys()).isEqualTo(sites[0].keys());
            assertThat(site.conflicts()).isEqualTo(sites[0].conflicts());
            for (SharingState other : sites) {
                boolean hasNews = site != other && other.read(reader -> reader.hasChanges(site.request(other)));
                assertThat(hasNews)
                        .as("%s has news for %s", other.name, site.name)
                        .isFalse();
            }
        }
    }

    private static boolean exchange(SharingState... sites) {
        boolean changed = false;
        for (SharingState site : sites) {
            changed |= site.tend();
            for (SharingState other : sites) {
                changed |= site != other && site.pull(other);
            }
        }
        return changed;
    }

    /** Lets the retention pass at all these sites, and then lets them settle. */
    static void age(SharingState... sites) {
        settle(sites);
        long later = Stream.of(sites).mapToLong(site -> site.nowMillis).max().orElseThrow() + RETENTION_MILLIS + 100;
        Stream.of(sites).forEach(site -> site.nowMillis = later);
        settle(sites);
    }

    List<Share> shares() {
        return harness.state.shares();
    }

    Share share() {
        return shares().stream()
                .filter(share -> share.getPrefix().equals(PREFIX))
                .findAny()
                .orElseThrow();
    }

    Peer peer(SharingState other) {
        return share().getPeersList().stream()
                .filter(peer -> peer.getSite().equals(other.name))
                .findAny()
                .orElseThrow();
    }

    long revision() {
        return harness.state.revision();
    }

    <T> T view(Function<ReadView, T> reading) {
        try (ReadView view = harness.state.acquireView()) {
            return reading.apply(view);
        }
    }

    <T> T read(Function<ShareReader, T> reading) {
        return view(view -> view.shared(reading));
    }

    /** Returns the visible keys of the prefix, as {@code key=value}. */
    List<String> keys() {
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(PREFIX)
                .setRangeEnd(bytes("c0"))
                .build();
        return view(view -> view.range(all).toResponse().getKvsList()).stream()
                .map(kv -> kv.getKey().toStringUtf8() + "=" + kv.getValue().toStringUtf8())
                .toList();
    }

    List<Conflict> openConflicts() {
        ConflictsRequest all = ConflictsRequest.newBuilder()
                .setKey(PREFIX)
                .setRangeEnd(bytes("c0"))
                .build();
        return read(reader -> reader.conflicts(all)).getConflictsList();
    }

    /** Returns the conflicts, as {@code key: site=value site=value}. A deletion has the value {@code -}. */
    List<String> conflicts() {
        return openConflicts().stream()
                .map(conflict -> conflict.getKey().toStringUtf8() + ":"
                        + conflict.getVersionsList().stream()
                                .map(version -> " " + version.getSite() + "="
                                        + (version.getDeleted()
                                                ? "-"
                                                : version.getValue().toStringUtf8()))
                                .collect(Collectors.joining()))
                .toList();
    }

    void restart() {
        harness.close();
        harness = new StateHarness(harness.directory);
    }

    Path copyOfDisk() throws IOException {
        harness.close();
        Path copy = StateHarness.copyOf(harness.directory, home.resolve("disk-" + ++directories));
        harness = new StateHarness(harness.directory);
        return copy;
    }

    /** Continues on an earlier disk without a restore, as after the rollback of a virtual machine. */
    void setBack(Path disk) {
        harness.close();
        harness = new StateHarness(disk);
        harness.term++; // A node that starts elects a leader.
    }

    Path backup() {
        Path backup = home.resolve("backup-" + ++directories);
        harness.state.checkpoint(backup);
        return backup;
    }

    /** Replaces the state with a backup, and turns its links on. With a source, the new cluster is a standby. */
    void restore(Path backup, String... source) throws IOException {
        restoreAsSpare(backup, source);
        if (!shares().isEmpty()) {
            accept(change(ChangeShareRequest.newBuilder().setLinks(SetLinks.getDefaultInstance())));
        }
    }

    void restoreAsSpare(Path backup, String... source) throws IOException {
        restore(
                backup,
                new StateRestorer.Changes(
                        StateHarness.CLUSTER,
                        StateHarness.founders(),
                        0,
                        StateRestorer.Jump.COMPACTS,
                        List.of(source)));
    }

    void restore(Path backup, StateRestorer.Changes changes) throws IOException {
        Path directory = home.resolve("restored-" + ++directories);
        StateRestorer.make(
                directory,
                database -> {
                    Files.deleteIfExists(database);
                    StateHarness.copyOf(backup, database);
                },
                changes);
        harness.close();
        harness = new StateHarness(directory);
    }

    @Override
    public void close() {
        harness.close();
    }
}
