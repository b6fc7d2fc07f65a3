package io.lockstep.node.site.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.Member;
import io.lockstep.node.config.SiteAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EndpointRulesTest {
    private SiteAccess access = SiteAccess.NONE;

    /** Members have once advertised the endpoint "old:1". Each of the URLs belongs to one voter. */
    private EndpointRules rules(String inUse, String... urls) {
        List<Member> members = Stream.of(urls)
                .map(url -> Member.newBuilder().addClientURLs(url).build())
                .toList();
        return new EndpointRules(List.of(inUse.split(",")), Set.of("old:1"), members, access);
    }

    @Test
    void newAddress_isAddedOnlyIfTheClusterRespondsThere() {
        assertThat(rules("a:1", "http://a:1", "http://b:1", "http://c:1").next("c:1"::equals))
                .containsExactly("a:1", "c:1");
    }

    @Test
    void oldAddress_isDroppedOnceItIsSilentAndEveryVoterIsKnown_butALoadBalancerNever() {
        EndpointRules rules = rules("balancer:1,old:1,a:1", "http://a:1", "http://b:1");

        assertThat(rules.toCheck()).containsExactly("b:1", "old:1");
        assertThat(rules.next("b:1"::equals)).containsExactly("balancer:1", "a:1", "b:1");
        assertThat(rules.next(endpoint -> true)).contains("old:1");
        assertThat(rules.next(endpoint -> false)).contains("old:1");
    }

    @Test
    void site_reachedOnlyThroughAProxy_isNeverCalledDirectly() {
        assertThat(rules("proxy:1", "http://a:1").toCheck()).isEmpty();
    }

    @Test
    void plainText_isUsedOnlyIfTheOperatorHasChosenIt(@TempDir Path folder) throws IOException {
        String[] urls = {"https://a:1", "http://b:1", "https://c:1"};
        assertThat(rules("https://a:1", urls).toCheck()).containsExactly("https://c:1");
        assertThat(rules("http://proxy:1,https://a:1", urls).toCheck()).containsExactly("https://c:1");
        assertThat(rules("a:1", urls).toCheck()).contains("b:1");

        Optional<Path> ca = Optional.of(Files.createFile(folder.resolve("ca.crt")));
        access = new SiteAccess(
                ca, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Duration.ZERO, false);
        assertThat(rules("a:1", urls).toCheck()).containsExactly("https://c:1");
        assertThat(rules("http://a:1", urls).toCheck()).contains("http://b:1");
    }

    @Test
    void address_thatNoOtherMachineCanUse_isNotTried() {
        assertThat(rules("a:1", "http://a:1", "http://localhost:1", "http://0.0.0.0:1", "unix://s", "http://.x:1", "")
                        .toCheck())
                .isEmpty();
    }

    @Test
    void endpoints_areBounded() {
        String[] urls =
                IntStream.range(1, 99).mapToObj(port -> "http://a:" + port).toArray(String[]::new);
        assertThat(rules("a:1", urls).next(endpoint -> true)).hasSize(16).startsWith("a:1");
    }
}
