package io.lockstep.jepsen.run;

import io.lockstep.fixtures.TestCa;
import io.lockstep.harness.server.ServerKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A server whose members demand certificates from each other, and from the clients that use TLS. The client port also
 * accepts plain connections, because the harness checks the members' health without TLS.
 *
 * @param folder where the certificates are written when the first member starts
 */
record MutualTlsServer(ServerKind plain, Path folder) implements ServerKind {
    @Override
    public List<String> command(Launch launch) {
        issueCertificates(launch.all());
        List<String> command = new ArrayList<>(plain.command(launch));
        for (String flag : List.of(
                "--listen-peer-urls",
                "--initial-advertise-peer-urls",
                "--initial-cluster",
                "--advertise-client-urls")) {
            int value = command.indexOf(flag) + 1;
            command.set(value, secured(command.get(value)));
        }
        String clientUrl = launch.member().clientUrl();
        command.set(command.indexOf("--listen-client-urls") + 1, clientUrl + "," + secured(clientUrl));
        for (String port : List.of("--", "--peer-")) {
            command.addAll(List.of(
                    port + "cert-file=" + folder.resolve("member.crt"),
                    port + "key-file=" + folder.resolve("member.key"),
                    port + "trusted-ca-file=" + folder.resolve("ca.crt"),
                    port + "client-cert-auth"));
        }
        return command;
    }

    static String secured(String urls) {
        return urls.replace("http://", "https://");
    }

    /** The members' hosts are known only once the harness has built the network. */
    private void issueCertificates(List<Address> members) {
        if (Files.exists(folder.resolve("ca.crt"))) {
            return;
        }
        try {
            TestCa ca = new TestCa("ca");
            ca.issue("member", members.stream().map(Address::host).toArray(String[]::new))
                    .writeTo(folder.resolve("member.crt"), folder.resolve("member.key"));
            ca.issue("client").writeTo(folder.resolve("client.crt"), folder.resolve("client.key"));
            ca.writeTo(folder.resolve("ca.crt"));
        } catch (Exception e) {
            throw new IllegalStateException("the certificates can't be written to " + folder, e);
        }
    }

    /** Returns the flags with which a client program presents its certificate. */
    List<String> clientFlags() {
        return List.of(
                "--cacert=" + folder.resolve("ca.crt"),
                "--cert=" + folder.resolve("client.crt"),
                "--key=" + folder.resolve("client.key"));
    }

    @Override
    public String name() {
        return plain.name() + "-tls";
    }

    @Override
    public List<String> program() {
        return plain.program();
    }

    @Override
    public Snapshots snapshots() {
        return plain.snapshots();
    }

    @Override
    public MutualTlsServer with(List<String> flags) {
        return new MutualTlsServer(plain.with(flags), folder);
    }
}
