package io.lockstep.node;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.lockstep.node.config.Setting;
import io.lockstep.node.config.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Who may import whom: the table in allowed-imports.properties, and what keeps replicated code deterministic (I12). */
@Tag("full")
@Tag("core")
class ImportRulesTest {
    private static final String BASE = "io.lockstep.node";

    private static final String TABLE = "allowed-imports.properties";
    private static final Path DIAGRAM = Path.of("../docs/internals/packages.svg");

    /** A row of the table: the package may import itself, admission, the clock, the layout, and what the row names. */
    private record Row(String packageName, List<String> imports) {
        /** A name is that of a package, or of a class and what is nested in it. */
        boolean allows(JavaClass target) {
            return Stream.of(imports, List.of(packageName, "base.admission", "base.clock", "base.layout"))
                    .flatMap(List::stream)
                    .map(name -> BASE + "." + name)
                    .anyMatch(name -> target.getPackageName().equals(name)
                            || target.getFullName().equals(name)
                            || target.getFullName().startsWith(name + "$"));
        }
    }

    /** All packages but the root, and wiring and embedded, which have rules of their own. */
    private static List<Row> rows() throws IOException {
        Properties table = new Properties();
        try (InputStream in = ImportRulesTest.class.getResourceAsStream("/" + TABLE)) {
            table.load(in);
        }
        return table.stringPropertyNames().stream()
                .sorted()
                .map(name -> new Row(
                        name,
                        Pattern.compile(" +")
                                .splitAsStream(table.getProperty(name))
                                .toList()))
                .toList();
    }

    private static JavaClasses classes;

    @BeforeAll
    static void importClasses() {
        classes = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages(BASE);
    }

    @TestFactory
    Stream<DynamicTest> everyPackage_importsOnlyWhatTheTableNames() throws IOException {
        return rows().stream()
                .map(row -> DynamicTest.dynamicTest(
                        row.packageName(),
                        () -> noClasses()
                                .that()
                                .resideInAPackage(BASE + "." + row.packageName())
                                .should()
                                .dependOnClassesThat(resideInAPackage(BASE + "..")
                                        .and(describe("are not in its row of " + TABLE, target -> !row.allows(target))))
                                .check(classes)));
    }

    @Test
    void everyPackage_isInTheTable() throws IOException {
        String[] known = Stream.concat(rows().stream().map(Row::packageName), Stream.of("boot.wiring", "embedded"))
                .map(name -> BASE + "." + name)
                .toArray(String[]::new);
        classes()
                .that()
                .resideOutsideOfPackage(BASE)
                .and()
                .doNotHaveSimpleName("package-info")
                .should()
                .resideInAnyPackage(known)
                .check(classes);
    }

    @Test
    void embeddedClusters_standOnTopAndAreKnownToNobodyBelow() {
        noClasses()
                .that()
                .resideOutsideOfPackage(BASE + ".embedded..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(BASE + ".embedded..")
                .check(classes);
    }

    @Test
    void wiring_knowsNothingOfTheApi() {
        noClasses()
                .that()
                .resideInAPackage(BASE + ".boot.wiring")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(BASE)
                .check(classes);
    }

    /** The extension for tests is a module of its own. */
    @Test
    void jUnit_isUsedByNobody() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.junit..")
                .check(classes);
    }

    @Test
    void topLevelClasses_haveDistinctNames() {
        assertThat(classes.stream().filter(JavaClass::isTopLevelClass).map(JavaClass::getSimpleName))
                .filteredOn(name -> !name.equals("package-info"))
                .doesNotHaveDuplicates();
    }

    @Test
    void packages_haveNoCycles() {
        slices().matching(BASE + ".(*)..").should().beFreeOfCycles().check(classes);
    }

    @Test
    void subpackages_haveNoCycles() {
        slices().matching(BASE + ".(**)").should().beFreeOfCycles().check(classes);
    }

    @Test
    void topLevelPackages_areThoseOfTheDiagram() throws IOException {
        String diagram = Files.readString(DIAGRAM);
        assertThat(classes.stream()
                        .map(JavaClass::getPackageName)
                        .filter(name -> !name.equals(BASE))
                        .map(name -> name.substring(BASE.length() + 1).replaceAll("\\..*", ""))
                        .distinct())
                .hasSize(12)
                .allSatisfy(name -> assertThat(diagram).contains(">" + name + "<"));
    }

    /** The one exception reads the Raft logs that old releases have stored. */
    @Test
    void rocksDb_isUsedByStorageAlone() {
        noClasses()
                .that()
                .resideOutsideOfPackage(BASE + ".state.storage..")
                .and()
                .resideOutsideOfPackage(BASE + ".raft.conversion")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(classes);
    }

    @Test
    void jraft_isUsedByRaftAlone() {
        noClasses()
                .that()
                .resideOutsideOfPackage(BASE + ".raft..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.alipay.sofa..")
                .check(classes);
    }

    @Test
    void privateMembersOfJRaft_areReachedByOneClass() {
        noClasses()
                .that()
                .resideInAPackage(BASE + ".raft..")
                .and()
                .doNotHaveFullyQualifiedName(BASE + ".raft.jraft.JRaftInternals")
                .and()
                .haveNameNotMatching(".*ProfilerSignalGuard.*") // reflects on the JDK, not on JRaft
                .should()
                .dependOnClassesThat()
                .resideInAPackage("java.lang.reflect")
                .check(classes);
    }

    /**
     * An upgrade of gRPC or netty may break these. The two utilities only hold HTTP/2's preface and its list of ciphers. The peer port
     * is another server, whose one use of them chooses between TLS and plain text.
     */
    @Test
    void internalsOfGrpcAndHttp2_areUsedByOnePackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage(BASE + ".rpc.grpc")
                .and()
                .haveNameNotMatching(BASE + ".raft.transport.PeerTlsNegotiator.*")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        "io.grpc.(internal\\.|(netty\\.)?Internal|netty.GrpcHttp2).*|io.netty.handler.codec.http2.(?!Http2CodecUtil|Http2SecurityUtil).*")
                .check(classes);
    }

    @Test
    void errorsAndReplicatedCode_knowNoTransport() {
        noClasses()
                .that()
                .resideInAnyPackage(packages(
                        "error",
                        "state.storage",
                        "state.mvcc",
                        "state.lease",
                        "state.auth",
                        "state.share",
                        "state.writer",
                        "state.apply"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.grpc..", "io.netty..")
                .check(classes);
    }

    @Test
    void replicatedCode_readsNoClockNoRandomNumbersAndNoHashOrder() {
        noClasses()
                .that()
                .resideInAnyPackage(packages(
                        "state.mvcc", "state.lease", "state.auth", "state.share", "state.writer", "state.apply"))
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(Math.class, "random")
                .orShould()
                .callMethod(java.util.UUID.class, "randomUUID")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(
                        Random.class,
                        java.security.SecureRandom.class,
                        java.util.concurrent.ThreadLocalRandom.class,
                        HashMap.class,
                        HashSet.class,
                        java.time.Instant.class,
                        java.time.Clock.class)
                .check(classes);
    }

    /** A setting that nothing reads would be accepted, and do nothing. */
    @Test
    void everySetting_isReadOutsideItsTable() {
        assertThat(classes.get(Settings.class).getFields())
                .filteredOn(field -> field.getRawType().isEquivalentTo(Setting.class))
                .filteredOn(field -> field.getAccessesToSelf().stream()
                        .allMatch(access -> access.getOriginOwner().isEquivalentTo(Settings.class)))
                .isEmpty();
    }

    /** {@code YearTest} ages only what follows the clock of upkeep. CpuThrottle measures work, which takes real time. */
    @Test
    void upkeep_readsNoRealTime() {
        assertThat(usersOf("java.lang.System.nanoTime"))
                .filteredOn(name -> name.matches(
                        "(serve.upkeep|archive|state.(writer|apply|mvcc|share))\\..*|boot.wiring.(MaintenanceTasks"
                                + "|ArchiverFactory|StorageStage|ComponentConfigs)"))
                .containsOnly("serve.upkeep.CpuThrottle");
    }

    /** The exceptions run once at a start or without a node, watch the machine's clock itself, or judge certificates by it. */
    @Test
    void wallTime_comesFromTheClockOfUpkeep() {
        assertThat(
                        usersOf(
                                "java.lang.System.currentTimeMillis|java.time.\\w+.now|java.time.(Clock|InstantSource).system.*"))
                .filteredOn(name -> !name.matches("(base.clock|datadir.(recover|restore)|archive.read)\\..*"))
                .isSubsetOf(
                        "datadir.identity.SingleMemberRebootstrap",
                        "boot.ports.NodeTls",
                        "base.tls.LoadedPortTls",
                        "base.tls.OpenTlsConnections",
                        "raft.bootstrap.SplitBrainGuard",
                        "serve.read.ClockSource");
        assertThat(usersOf(".*MaintenanceClock.SYSTEM"))
                .containsOnly(
                        "base.clock.MaintenanceClock",
                        "KvNode",
                        "boot.process.NodeProcess",
                        "state.apply.ReplicatedState");
    }

    /** A new job gets its ticks from BackgroundTasksStage. Apart from the state's, these timers serve Raft and connections. */
    @Test
    void periodicJobs_haveNoTimersOfTheirOwn() {
        assertThat(usersOf(".*\\.schedule(WithFixedDelay|AtFixedRate)|java.util.Timer\\..*"))
                .containsOnly(
                        "state.apply.HousekeepingThread",
                        "raft.lifecycle.GroupTimers",
                        "rpc.port.ClientPort",
                        "site.source.SilenceTimeout",
                        "serve.watch.WatchHub");
    }

    /** Returns the top-level classes that call, refer to or read a member whose full name matches. */
    private static Stream<String> usersOf(String member) {
        Pattern pattern = Pattern.compile(member);
        return classes.stream()
                .filter(user -> user.getAccessesFromSelf().stream()
                        .anyMatch(access -> pattern.matcher(
                                        access.getTargetOwner().getName() + "." + access.getName())
                                .matches()))
                .map(user -> user.getName().substring(BASE.length() + 1).replaceAll("\\$.*", ""));
    }

    private static String[] packages(String... names) {
        return Stream.of(names).map(name -> BASE + "." + name + "..").toArray(String[]::new);
    }
}
