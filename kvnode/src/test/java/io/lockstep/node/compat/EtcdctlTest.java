package io.lockstep.node.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.fixtures.EtcdBinary.Series;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** etcdctl prints the same, called in the same way, as with a real etcd. */
@Tag("full")
class EtcdctlTest {
    @TempDir
    Path scratch;

    @ParameterizedTest
    @EnumSource
    void etcdctl_ofEveryCommand_printsTheSame(Series series) {
        Path etcd = Servers.etcdOrSkip();
        Path binary = EtcdBinary.orSkip(series).resolveSibling("etcdctl");
        Etcdctl ofOracle = new Etcdctl(binary, scratch.resolve("oracle"));
        Etcdctl ofSubject = new Etcdctl(binary, scratch.resolve("subject"));
        List<String> differences = new ArrayList<>();
        List<Etcdctl.Command> script = EtcdctlScript.commands();
        try (Server subject = Servers.startSubject();
                Server oracle = EtcdServer.start(etcd)) {
            for (Etcdctl.Command command : script) {
                CompletableFuture<String> expected =
                        CompletableFuture.supplyAsync(() -> ofOracle.run(command, oracle.endpoint()));
                String actual = ofSubject.run(command, subject.endpoint());
                if (!expected.join().equals(actual)) {
                    differences.add(command + "\n--- " + oracle.label() + "\n" + expected.join() + "\n--- "
                            + subject.label() + "\n" + actual + "\n");
                }
            }
        }
        System.out.printf(
                "etcdctl %s: %d commands, %d differences%n", ofOracle.version(), script.size(), differences.size());
        assertThat(differences).as("\n" + String.join("\n", differences)).isEmpty();
    }
}
