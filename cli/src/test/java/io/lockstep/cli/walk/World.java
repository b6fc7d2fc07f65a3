package io.lockstep.cli.walk;

import io.lockstep.cli.ManualExampleMachines;
import io.lockstep.cli.ManualExampleMachines.Machine;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Site;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The machines of one set-up, the network between them, and the record of the current walk. */
final class World implements AutoCloseable {
    /** How long the product may take for anything. Only a walk that fails waits so long. */
    static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("walk.patience", 40));

    final Setup setup;
    final List<WalkMachine> places = new ArrayList<>();
    final Random random = new Random(0);
    final Clients clients = new Clients(this);
    Ledger ledger = new Ledger();

    /** Whether this walk has raised an alarm. */
    boolean wasFilled;

    /** The lost changes that were written back, as lines of their lists. */
    final Set<String> replayed = new HashSet<>();

    private final Path folder;
    private final ManualExampleMachines machines;
    private final List<String> transcript = new ArrayList<>();
    private final Set<WalkMachine> isolated = new HashSet<>();
    private @Nullable KeyValue locked;
    private boolean orderly = true;
    private boolean leaseHeld;
    private int files;

    World(Setup setup, Path folder) throws IOException {
        this.setup = setup;
        this.folder = folder;
        this.machines = new ManualExampleMachines(folder);
        Files.createDirectories(desk());
        List<String> settings = new ArrayList<>();
        if (setup.users()) {
            Path password = Files.writeString(folder.resolve("password"), WalkMachine.PASSWORD);
            settings.addAll(List.of("site-user: " + WalkMachine.USER, "site-password-file: " + password));
        }
        if (setup.lease()) {
            settings.add("site-lease: 3s");
        }
        List<Machine> all = new ArrayList<>();
        for (int site = 0; all.size() < setup.names().size(); site++) {
            List<String> own = new ArrayList<>(settings);
            if (setup.archive()) {
                own.addAll(List.of("archive: " + folder.resolve("archive-" + site), "archive-interval: 200ms"));
            }
            all.addAll(machines.installed(
                    "10." + site + ".0", setup.isCluster() ? setup.names().size() : 1, own.toArray(String[]::new)));
        }
        for (String name : setup.names()) {
            places.add(new WalkMachine(name, all.get(places.size()), setup.users()));
        }
    }

    /** The operator's working folder. Each walk begins with an empty one. */
    Path desk() {
        return folder.resolve("desk");
    }

    Path archiveOf(WalkMachine place) {
        return folder.resolve("archive-" + (setup.isCluster() ? 0 : places.indexOf(place)));
    }

    /** Returns an unused name on the desk. */
    Path newFile(String name) {
        return desk().resolve(++files + "-" + name);
    }

    /** Returns all that the commands have saved in lists of changes. */
    String savedLists() {
        try (Stream<Path> all = Files.list(desk())) {
            StringBuilder text = new StringBuilder();
            for (Path file :
                    all.filter(each -> each.toString().endsWith(".jsonl")).toList()) {
                text.append(Files.readString(file));
            }
            return text.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Forgets the last walk. The nodes are stopped. */
    void reset(Ledger first) throws IOException {
        ledger = first;
        random.setSeed(0);
        orderly = true;
        leaseHeld = setup.lease();
        wasFilled = false;
        replayed.clear();
        transcript.clear();
        healNetwork();
        Folders.delete(desk());
        places.forEach(place -> Folders.delete(archiveOf(place)));
        Files.createDirectory(desk());
    }

    WalkMachine place(String name) {
        return places.get(setup.names().indexOf(name));
    }

    /** Returns the machine that a site's record names. */
    Optional<WalkMachine> place(Site site) {
        return places.stream()
                .filter(place -> site.endpoints().stream()
                        .anyMatch(endpoint ->
                                Set.of(place.address(), place.localAddress()).contains(endpoint.toString())))
                .findFirst();
    }

    Optional<WalkMachine> sourceOf(WalkMachine standby) {
        return standby.seen().flatMap(observed -> observed.status().source()).flatMap(this::place);
    }

    List<WalkMachine> running() {
        return places.stream().filter(WalkMachine::runs).toList();
    }

    List<WalkMachine> others(WalkMachine place) {
        return places.stream().filter(other -> !other.equals(place)).toList();
    }

    KeyValue locked() {
        return Objects.requireNonNull(locked);
    }

    void locked(KeyValue proof) {
        locked = proof;
    }

    /** Whether the operator has only done what the manual promises to clients that use several sites or members. */
    boolean isOrderly() {
        return orderly;
    }

    void leaveOrder() {
        orderly = false;
    }

    /** Whether the site lease must still prevent two leading sites. */
    boolean isLeaseHeld() {
        return leaseHeld;
    }

    void leaveLease() {
        leaseHeld = false;
    }

    /** The site that this one would follow: one that leads, and if possible one that holds the same keys. */
    WalkMachine leadingSiteFor(WalkMachine site) {
        return others(site).stream()
                .min(Comparator.comparing((WalkMachine other) -> !areRelated(site, other))
                        .thenComparing(other -> !other.leads()))
                .orElseThrow();
    }

    /** The site that this one would share with. */
    WalkMachine peerFor(WalkMachine site) {
        return others(site).stream()
                .min(Comparator.comparing((WalkMachine other) -> areRelated(site, other))
                        .thenComparing(other -> !other.leads()))
                .orElseThrow();
    }

    private boolean areRelated(WalkMachine one, WalkMachine other) {
        return setup.belongsToA(one.name) == setup.belongsToA(other.name);
    }

    /** Starts a node, and returns why it refuses if it does. */
    Optional<RuntimeException> start(WalkMachine place) {
        Optional<RuntimeException> refusal = place.start();
        note(place + " starts"
                + refusal.map(why -> ", and refuses: " + why.getMessage()).orElse(""));
        applyCuts();
        return refusal;
    }

    void crash(WalkMachine place) {
        if (place.runs()) {
            note(place + " crashes");
            place.powerOff();
        }
    }

    /** Takes the disk out of a machine. The writes that no other disk has shown are lost by the walk's own fault. */
    void destroyDisk(WalkMachine place) {
        crash(place);
        ledger.excuse(value -> others(place).stream().noneMatch(other -> ledger.holds(other, value)));
        note(place + " loses its disk");
        moveDataAway(place);
    }

    /** Removes the data as a step of a procedure, which is no excuse for a loss. */
    void moveDataAway(WalkMachine place) {
        crash(place);
        Folders.delete(place.disk());
        place.forgetObservation();
        place.dropForce();
        ledger.allowOlderValues(place);
    }

    /** Cuts a member off from the other members. */
    void isolate(WalkMachine member) {
        note(member + " is cut off from the other members");
        isolated.add(member);
        applyCuts();
    }

    /** Cuts all sites off from each other. */
    void cutNetwork() {
        note("the network between the sites is cut");
        isolated.addAll(places);
        places.forEach(place -> place.cable().cut());
    }

    void healNetwork() {
        isolated.clear();
        places.forEach(place -> place.cable().heal());
        applyCuts();
    }

    boolean isCut() {
        return !isolated.isEmpty();
    }

    boolean reach(WalkMachine one, WalkMachine other) {
        return one.runs() && other.runs() && !isolated.contains(one) && !isolated.contains(other);
    }

    private void applyCuts() {
        if (setup.isCluster()) {
            for (WalkMachine member : running()) {
                member.node()
                        .faults()
                        .cutOff(running().stream()
                                .filter(other -> !other.equals(member) && !reach(member, other))
                                .map(other -> other.node().memberId())
                                .collect(Collectors.toSet()));
            }
        }
    }

    void note(String event) {
        log("# " + event);
    }

    void log(String line) {
        if (transcript.isEmpty() || !transcript.get(transcript.size() - 1).equals(line)) {
            transcript.add(line);
        }
    }

    /** Removes the last line with this text, and all that follows it. */
    void unlog(String line) {
        transcript.subList(transcript.lastIndexOf(line), transcript.size()).clear();
    }

    /** The commands and events of this walk, with the machines' names in place of their addresses. */
    String transcript() {
        String text = String.join("\n", transcript).replace(desk() + "/", "").replace(folder + "/", "");
        for (WalkMachine place : places) {
            text = text.replace(place.address(), place + ":2379")
                    .replace(place.localAddress(), place + ":2379")
                    .replace(place.peerUrl(), "http://" + place + ":2380");
        }
        return text;
    }

    @Override
    public void close() {
        places.forEach(WalkMachine::close);
        machines.close();
        Folders.delete(folder);
    }
}
