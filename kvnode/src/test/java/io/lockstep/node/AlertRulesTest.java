package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class AlertRulesTest {
    private static final Pattern EXPRESSION = Pattern.compile("(?s)expr:(.*?)\n *(?:for|labels):");
    private static final Pattern SELECTOR =
            Pattern.compile("\\b(?:up\\b|(?:etcd|lockstep|grpc|process|jvm)_\\w+)(?:\\{[^}]*})?");

    /** The same Prometheus scrapes etcd and other Java programs, whose metrics have the same names. */
    @Test
    void everyRule_forEachOfItsMetrics_namesTheJobsOfAllClusters() throws IOException {
        List<String> selectors = EXPRESSION
                .matcher(Files.readString(Path.of("../docs/alert-rules.yaml")))
                .results()
                .flatMap(expression -> SELECTOR.matcher(expression.group(1)).results())
                .map(MatchResult::group)
                .toList();
        assertThat(selectors)
                .hasSizeGreaterThan(30)
                .allSatisfy(selector -> assertThat(selector).contains("{job=~\"lockstep(-.+)?\""));
    }
}
