package io.lockstep.cli.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.PATH;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.KvRun;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands for shared prefixes against three sites of one node. Each test has a prefix of its own. */
@Tag("full")
@Timeout(300)
final class ShareCommandsTest {
    private static final Map<String, EmbeddedCluster> SITES = new LinkedHashMap<>();

    @TempDir
    Path folder;

    @BeforeAll
    static void start() {
        Stream.of("a", "b", "c").forEach(name -> SITES.put(name, EmbeddedCluster.start(1)));
    }

    @AfterAll
    static void stop() {
        SITES.values().forEach(EmbeddedCluster::close);
    }

    private static String endpoint(String site) {
        return Objects.requireNonNull(SITES.get(site)).endpoint(0);
    }

    private KvRun.Result kv(String site, String line) {
        Map<String, String> environment =
                Map.of("LOCKSTEP_ENDPOINTS", endpoint(site), "ETCDCTL_COMMAND_TIMEOUT", "60s");
        return new KvRun(environment, folder).run(line.split(" "));
    }

    private String done(String site, String line) {
        KvRun.Result result = kv(site, line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.out();
    }

    private String failed(String site, String line) {
        KvRun.Result result = kv(site, line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isOne();
        return result.out() + result.err();
    }

    private static String share(String prefix, String site, String other) {
        return "site share " + prefix + " --with " + endpoint(other) + " --name " + site + " --their-name " + other;
    }

    private void awaitOutput(String site, String line, String expected) {
        await().atMost(Duration.ofMinutes(2))
                .pollInSameThread()
                .untilAsserted(() -> assertThat(done(site, line)).isEqualTo(expected));
    }

    @Test
    void deletionAgainstPut_isAConflictAtBothSites_untilOneResolvesIt() {
        done("a", share("cut/", "a", "b"));
        done("a", "put cut/ada milk --ack sites");
        done("a", "site cut");
        try {
            done("b", "put cut/ada tea");
            done("a", "del cut/ada");
            assertThat(failed("a", "site status"))
                    .contains("a shares cut/ (keep)", "with b: cut", "kv site heal b --endpoints");
            assertThat(failed("a", "site verify"))
                    .contains("cut/ is not verified at a and b for 1 of 1 key")
                    .doesNotContain("differs");
            assertThat(kv("a", "lag --count 1 --interval 60s").out()).containsPattern("b cut/ +peer .* cut");
            assertThat(failed("a", "put cut/bob tea --ack sites")).contains("have not confirmed it: b;");
        } finally {
            done("a", "site heal --wait 2m");
        }

        assertThat(done("b", "conflicts list cut/")).contains("deleted at a", "put at b");
        assertThat(done("a", "conflicts show cut/ada -w json")).isEqualTo(done("b", "conflicts show cut/ada -w json"));
        assertThat(done("a", "site verify")).contains("cut/ is equal at a and b: 2 keys compared");
        assertThat(failed("a", "conflicts resolve cut/ada --take c")).contains("has no version from \"c\"");
        assertThat(failed("a", "conflicts resolve cut/ --take b")).contains("add --prefix");
        assertThat(failed("a", "site unshare cut/")).contains("--force");
        done("a", "conflicts resolve cut/ada --take b");
        awaitOutput("b", "conflicts list cut/", "");
        awaitOutput("b", "get cut/ada --print-value-only", "tea\n");
    }

    @Test
    void share_thatMustBeRefused_changesNothing() {
        done("a", share("taken/", "a", "b") + " --conflicts keep");
        done("a", "put both/k 1");
        done("c", "put both/k 2");

        assertThat(failed("a", share("both/", "a", "c"))).contains("--merge", "--copy");
        assertThat(failed("c", share("taken/", "c", "a") + " --conflicts newest"))
                .contains("the rule keep");
        assertThat(failed("c", share("taken/x", "c", "a"))).contains("overlaps taken/");
        assertThat(failed("c", "site share taken/ --name b --with " + endpoint("a")))
                .contains("both be named b");
        assertThat(failed("c", "site share both/ --with " + endpoint("c"))).contains("the same cluster");

        assertThat(kv("c", "site status").out()).doesNotContain("both/", "taken/");
        assertThat(kv("a", "site status").out()).doesNotContain("both/");
    }

    @Test
    void share_ofAKeyWithALease_leavesTheOtherSiteAlone() {
        String lease = done("a", "lease grant 600").split(" ", -1)[1];
        done("a", "put leased/k 1 --lease " + lease);

        assertThat(failed("a", share("leased/", "a", "c"))).contains("leased/k", "has a lease");
        assertThat(kv("c", "site status").out()).doesNotContain("leased/");
    }

    @Test
    void list_ofAPrefixThatIsNotShared_saysSo() {
        assertThat(kv("a", "conflicts list crats/").err()).contains("no key with the prefix \"crats/\" is shared");
    }

    @Test
    void resolve_ofTwoVersionsOfOneSite_canTakeTheOlder() {
        done("a", "put older/k first");
        done("b", "put older/k other");
        done("b", share("older/", "b", "a") + " --merge");
        awaitOutput("a", "get older/k --print-value-only", "other\n");
        done("a", "put older/k second");

        assertThat(failed("a", "conflicts resolve older/k --take a:3")).contains("take one of: a, a:2");
        assertThat(done("a", "conflicts resolve older/k --take a:2")).contains("is resolved: \"first\"");
    }

    @Test
    void share_withMergeOrCopy_keepsOrReplacesThisSitesKeys() throws IOException {
        for (String prefix : List.of("merge/", "copy/")) {
            done("a", "put " + prefix + "k 1");
            done("b", "put " + prefix + "k 2");
            done("b", "put " + prefix + "own 2");
        }

        assertThat(failed("b", share("copy/", "b", "a") + " --copy --save-in missing"))
                .contains("nothing was changed");
        assertThat(kv("a", "site status").out()).doesNotContain("copy/");
        assertThat(done("b", share("merge/", "b", "a") + " --merge")).contains("become conflicts");
        assertThat(done("b", share("copy/", "b", "a") + " --copy"))
                .contains("The keys of b are replaced", "kv import replaced-");
        try (Stream<Path> files = Files.list(folder)) {
            assertThat(files.toList()).singleElement(PATH).content().contains("copy/k", "copy/own");
        }
        assertThat(done("b", share("copy/", "b", "a") + " --copy")).contains("--copy has changed nothing");

        awaitOutput("a", "get merge/own --print-value-only", "2\n");
        await().atMost(Duration.ofMinutes(2))
                .until(() -> done("a", "conflicts list merge/").startsWith("merge/k: put at"));
        awaitOutput("b", "get copy/ --prefix", "copy/k\n1\n");
    }

    @Test
    void share_withoutAnotherSite_changesTheTermsAtAllSites() {
        assertThat(failed("a", "site share terms/ --conflicts keep")).contains("does not share terms/");
        done("a", share("terms/", "a", "b") + " --conflicts newest --retention 2h");
        assertThat(done("a", share("terms/", "a", "b"))).contains("the newest write wins");

        for (int time = 0; time < 2; time++) {
            assertThat(done("b", "site share terms/ --conflicts keep")).contains("are kept", "the retention is 2h");
        }

        assertThat(kv("a", "site status").out()).contains("a shares terms/ (keep)");
        done("a", "put terms/k 1 --ack sites");
        assertThat(kv("a", "site share terms/ --copy").err()).contains("--with is missing");
    }

    @Test
    void resolve_ofAPrefix_resolvesAllThatHaveTheVersion() {
        for (String key : List.of("many/1", "many/2")) {
            done("a", "put " + key + " a");
            done("b", "put " + key + " b");
        }
        done("b", share("many/", "b", "a") + " --merge");
        awaitOutput("a", "conflicts list many/", "many/1: put at b, put at a\nmany/2: put at b, put at a\n");

        assertThat(failed("a", "conflicts resolve mayn/ --prefix --take a")).contains("no key with the prefix");
        assertThat(failed("a", "conflicts resolve many/ --prefix --take c"))
                .contains("0 conflicts resolved; none has a version from");
        assertThat(done("a", "conflicts resolve many/ --prefix --take a"))
                .contains("many/1 is resolved", "many/2 is resolved", "dropped  b  from before the sharing");
        awaitOutput("b", "get many/ --prefix --print-value-only", "a\na\n");
    }

    @Test
    void share_ofAnExpelledSiteThatMerges_mayRenameIt() {
        done("a", share("name/", "a", "b"));
        String renamed = "site share name/ --merge --name z --with " + endpoint("b");
        assertThat(failed("a", renamed)).contains("is named a");
        done("b", "site unshare name/ --peer a");

        assertThat(done("a", renamed)).startsWith("z shares name/ with b");
        done("a", "site unshare name/ --force");
    }

    @Test
    void thirdSite_joinsAllPeers_andIsForgottenByAllWhenItLeaves() {
        done("a", share("three/", "a", "b"));
        done("b", "put three/k 1");

        assertThat(done("c", share("three/", "c", "a"))).startsWith("c shares three/ with a, b;");
        assertThat(done("c", share("three/", "c", "a"))).startsWith("c shares three/ with a, b;");
        done("c", "put three/c 2 --ack sites");
        assertThat(done("b", "get three/c --print-value-only")).isEqualTo("2\n");
        awaitOutput("c", "get three/k --print-value-only", "1\n");

        assertThat(done("c", "site unshare three/ --force")).contains("a has forgotten c", "b has forgotten c");
        assertThat(kv("b", "site status").out()).doesNotContain("with c");
        assertThat(done("c", "get three/k --print-value-only")).isEqualTo("1\n");
        assertThat(failed("c", share("three/", "c", "a"))).contains("--merge");
    }
}
