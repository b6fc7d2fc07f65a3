package io.lockstep.released;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds the changes of the Java API that break a program which was written, or compiled, with the latest release. */
@Tag("full")
@Tag("core")
class ReleasedApiTest {
    private static final String VERSION = "0.8.0";
    private static final String API = "/api-of-90336de.jar";

    /** A new field of a message adds getters to an interface that only the generated message and its builder implement. */
    private static final String NEW_FIELD = "METHOD_ADDED_TO_INTERFACE: io\\.lockstep\\.api\\.\\w+OrBuilder\\..*";

    /** The breaks since that release that are made on purpose, as the failure prints them. A new release empties the list. */
    private static final String INTENDED_BREAKS = """
            CLASS_REMOVED: io.lockstep.client.Counter
            CLASS_REMOVED: io.lockstep.client.Locks
            CLASS_REMOVED: io.lockstep.client.SyncKvClient
            CONSTRUCTOR_REMOVED: io.lockstep.client.Acked.Acked(OptionalLong, List)
            CONSTRUCTOR_REMOVED: io.lockstep.client.SharedPrefix$Peer.SharedPrefix$Peer(String, Site, SharedPrefix$Position, long, boolean, boolean, Optional, Optional, boolean, long)
            CONSTRUCTOR_REMOVED: io.lockstep.client.SiteStatus$Link.SiteStatus$Link(boolean, boolean, boolean, long, Optional, Optional, long, long)
            CONSTRUCTOR_REMOVED: io.lockstep.client.SiteStatus.SiteStatus(long, long, long, SiteStatus$Role, long, Optional, List, long, long, Optional)
            CONSTRUCTOR_REMOVED: io.lockstep.client.SiteStatus.SiteStatus(long, long, long, SiteStatus$Role, long, Optional, List, long, long, Optional, Optional)
            CONSTRUCTOR_REMOVED: io.lockstep.node.config.NodeConfig.NodeConfig(String, Path, List, List, HostPort, HostPort, Map, boolean, String, Duration, Duration, double, NodeLimits, Upkeep, AuthSettings, Optional, Optional)
            CONSTRUCTOR_REMOVED: io.lockstep.node.config.NodeConfig.NodeConfig(String, Path, List, List, HostPort, HostPort, Map, boolean, String, Duration, Duration, double, NodeLimits, Upkeep, AuthSettings, Optional, Optional, SiteAccess)
            CONSTRUCTOR_REMOVED: io.lockstep.node.config.NodeLimits.NodeLimits(int, int, int, int, long, int, Duration, int)
            CONSTRUCTOR_REMOVED: io.lockstep.node.config.Ports.Ports(List, List, List, TlsOptions, Ports$Http)
            CONSTRUCTOR_REMOVED: io.lockstep.node.config.Ports.Ports(List, List, List, TlsOptions, Ports$Http, Ports$Pings)
            CONSTRUCTOR_REMOVED: io.lockstep.node.config.SiteAccess.SiteAccess(Optional, Optional, Optional, Optional, Optional)
            CONSTRUCTOR_REMOVED: io.lockstep.node.config.SiteAccess.SiteAccess(Optional, Optional, Optional, Optional, Optional, Duration)
            CONSTRUCTOR_REMOVED: io.lockstep.node.config.TlsOptions.TlsOptions(boolean, boolean, List, Duration, TlsOptions$OfPort, TlsOptions$OfPort, Optional)
            CONSTRUCTOR_REMOVED: io.lockstep.node.config.TokenSettings.TokenSettings(Optional, Optional, Optional, Duration)
            CONSTRUCTOR_REMOVED: io.lockstep.node.config.Upkeep.Upkeep(long, OptionalLong, CompactionRule, Duration)
            CONSTRUCTOR_REMOVED: io.lockstep.node.config.Upkeep.Upkeep(long, OptionalLong, CompactionRule, Duration, Optional)
            CONSTRUCTOR_REMOVED: io.lockstep.spring.LockstepProperties.LockstepProperties(List, String, String, LockstepProperties$Tls, Duration, Duration)
            FIELD_REMOVED: io.lockstep.api.StatusResponse.LOG_NOTE_FIELD_NUMBER
            FIELD_REMOVED: io.lockstep.node.error.KvError.ADD_TTL_UNFINISHED
            FIELD_REMOVED: io.lockstep.node.error.KvError.UPGRADE_UNFINISHED
            METHOD_REMOVED: io.lockstep.api.StatusResponse$Builder.clearLogNote()
            METHOD_REMOVED: io.lockstep.api.StatusResponse$Builder.setLogNote(String)
            METHOD_REMOVED: io.lockstep.api.StatusResponse$Builder.setLogNoteBytes(ByteString)
            METHOD_REMOVED: io.lockstep.api.StatusResponseOrBuilder.getLogNote()
            METHOD_REMOVED: io.lockstep.api.StatusResponseOrBuilder.getLogNoteBytes()
            METHOD_REMOVED: io.lockstep.client.AsyncKeyspace.counter(String)
            METHOD_REMOVED: io.lockstep.client.Elections.campaign(ByteString, ByteString, Lease, Duration)
            METHOD_REMOVED: io.lockstep.client.Keyspace.counter(String)
            METHOD_REMOVED: io.lockstep.client.Keyspace.find(String)
            METHOD_REMOVED: io.lockstep.client.Keyspace.find(String, Codec)
            METHOD_REMOVED: io.lockstep.client.Keyspace.getString(String)
            METHOD_REMOVED: io.lockstep.client.KvClient.commit(Txn)
            METHOD_REMOVED: io.lockstep.client.KvClient.compact(long, boolean)
            METHOD_REMOVED: io.lockstep.client.KvClient.delete(ByteString)
            METHOD_REMOVED: io.lockstep.client.KvClient.delete(DeleteRangeRequest)
            METHOD_REMOVED: io.lockstep.client.KvClient.delete(KeyRange)
            METHOD_REMOVED: io.lockstep.client.KvClient.delete(KeyRange, Ack)
            METHOD_REMOVED: io.lockstep.client.KvClient.delete(String)
            METHOD_REMOVED: io.lockstep.client.KvClient.events(WatchOptions)
            METHOD_REMOVED: io.lockstep.client.KvClient.find(String)
            METHOD_REMOVED: io.lockstep.client.KvClient.get(ByteString)
            METHOD_REMOVED: io.lockstep.client.KvClient.get(ByteString, GetOptions)
            METHOD_REMOVED: io.lockstep.client.KvClient.getString(String)
            METHOD_REMOVED: io.lockstep.client.KvClient.hashKv(Endpoint, long)
            METHOD_REMOVED: io.lockstep.client.KvClient.list(String)
            METHOD_REMOVED: io.lockstep.client.KvClient.locks()
            METHOD_REMOVED: io.lockstep.client.KvClient.memberList(Consistency)
            METHOD_REMOVED: io.lockstep.client.KvClient.put(ByteString, ByteString)
            METHOD_REMOVED: io.lockstep.client.KvClient.put(ByteString, ByteString, PutOptions)
            METHOD_REMOVED: io.lockstep.client.KvClient.put(PutRequest)
            METHOD_REMOVED: io.lockstep.client.KvClient.put(String, String)
            METHOD_REMOVED: io.lockstep.client.KvClient.range(Endpoint, RangeRequest)
            METHOD_REMOVED: io.lockstep.client.KvClient.range(RangeRequest)
            METHOD_REMOVED: io.lockstep.client.KvClient.read(String, GetOptions)
            METHOD_REMOVED: io.lockstep.client.KvClient.replica(String)
            METHOD_REMOVED: io.lockstep.client.KvClient.status(Endpoint)
            METHOD_REMOVED: io.lockstep.client.KvClient.sync()
            METHOD_REMOVED: io.lockstep.client.KvClient.txn(TxnRequest)
            METHOD_REMOVED: io.lockstep.client.KvClient.watch(String, Consumer)
            METHOD_REMOVED: io.lockstep.client.KvClient.watch(WatchCreateRequest, WatchListener)
            METHOD_REMOVED: io.lockstep.client.KvClient.watch(WatchOptions, Consumer, Consumer)
            METHOD_REMOVED: io.lockstep.client.KvClient.withPrefix(String)
            METHOD_REMOVED: io.lockstep.client.LeaderLatch.leads()
            METHOD_REMOVED: io.lockstep.client.LeaderLatch.revision()
            METHOD_REMOVED: io.lockstep.client.Leadership.proclaim(ByteString)
            METHOD_REMOVED: io.lockstep.client.Leases.open(Duration)
            METHOD_REMOVED: io.lockstep.client.Replica.find(String, Codec)
            METHOD_REMOVED: io.lockstep.client.Replica.getString(String)
            METHOD_REMOVED: io.lockstep.client.Session.commit(Txn)
            METHOD_REMOVED: io.lockstep.client.Session.delete(KeyRange)
            METHOD_REMOVED: io.lockstep.client.Session.delete(String)
            METHOD_REMOVED: io.lockstep.client.Session.get(ByteString)
            METHOD_REMOVED: io.lockstep.client.Session.get(ByteString, GetOptions)
            METHOD_REMOVED: io.lockstep.client.Session.get(String)
            METHOD_REMOVED: io.lockstep.client.Session.put(ByteString, ByteString)
            METHOD_REMOVED: io.lockstep.client.Session.put(ByteString, ByteString, PutOptions)
            METHOD_REMOVED: io.lockstep.client.Session.put(String, String)
            METHOD_REMOVED: io.lockstep.client.Session.sync()
            METHOD_REMOVED: io.lockstep.client.Watch.isStarted()
            """;

    @TempDir
    Path temp;

    @Test
    void publicClasses_comparedWithTheLatestRelease_lackNothing() throws IOException {
        Path before = temp.resolve("before.jar");
        try (InputStream sample = ReleasedApiTest.class.getResourceAsStream(API)) {
            Files.copy(sample, before);
        }

        assertThat(breaks(before, today(before)))
                .as("Programs written for release " + VERSION + " no longer compile or run with these changes. A break"
                        + " is allowed if users gain from it, or if that release's user docs don't cover it. Add such a"
                        + " break to INTENDED_BREAKS, and put its upgrade step into the changelog. Undo any other")
                .containsExactlyInAnyOrderElementsOf(INTENDED_BREAKS.lines().toList());
    }

    /** The classes of the same names, as the class path has them. */
    private Path today(Path before) throws IOException {
        Path today = temp.resolve("today.jar");
        try (ZipInputStream names = new ZipInputStream(Files.newInputStream(before));
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(today))) {
            for (ZipEntry entry = names.getNextEntry(); entry != null; entry = names.getNextEntry()) {
                try (InputStream type = ReleasedApiTest.class.getResourceAsStream("/" + entry.getName())) {
                    if (type != null) {
                        out.putNextEntry(new ZipEntry(entry.getName()));
                        // The release's private constructors are left out too: a class must not seem closed since.
                        ApiSample.copy(type, out);
                    }
                }
            }
        }
        return today;
    }

    private static List<String> breaks(Path before, Path today) {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setNoAnnotations(true);
        options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
        return new JarArchiveComparator(options)
                .compare(archive(before), archive(today)).stream()
                        .flatMap(ReleasedApiTest::breaks)
                        .filter(change -> !change.matches(NEW_FIELD))
                        .toList();
    }

    private static Stream<String> breaks(JApiClass type) {
        String name = type.getFullyQualifiedName();
        if (type.getChangeStatus() == JApiChangeStatus.REMOVED) {
            return Stream.of("CLASS_REMOVED: " + name);
        }
        return Stream.of(
                        breaks(name, type),
                        breaks(name + " extends", type.getSuperclass()),
                        type.getInterfaces().stream()
                                .flatMap(each -> breaks(name + " implements " + each.getFullyQualifiedName(), each)),
                        type.getConstructors().stream().flatMap(each -> breaks(signature(name, each), each)),
                        type.getMethods().stream().flatMap(each -> breaks(signature(name, each), each)),
                        type.getFields().stream().flatMap(each -> breaks(name + "." + each.getName(), each)))
                .flatMap(found -> found);
    }

    private static String signature(String type, JApiBehavior method) {
        return method.getParameters().stream()
                .map(parameter -> parameter.getType().replaceAll("\\w+\\.", ""))
                .collect(joining(", ", type + "." + method.getName() + "(", ")"));
    }

    private static Stream<String> breaks(String name, JApiCompatibility part) {
        return part.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .map(change -> change.getType() + ": " + name);
    }

    private static JApiCmpArchive archive(Path jar) {
        return new JApiCmpArchive(jar.toFile(), jar.getFileName().toString());
    }
}
