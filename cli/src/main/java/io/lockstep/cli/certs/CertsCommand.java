package io.lockstep.cli.certs;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.pem.CertificateAuthority;
import io.lockstep.proto.pem.CertificateSubject;
import io.lockstep.proto.pem.CertificateWithKey;
import io.lockstep.proto.text.ShellQuoting;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "certs",
        description = "Creates TLS certificates for the client and peer ports, for development and tests.",
        footer = {
            "",
            "One CA signs the certificates of servers and clients. A second CA signs those of peers, so that a client"
                    + " can't pose as a member. No file is overwritten. Only their owner can read the private keys; keep"
                    + " the keys of the CAs off the servers.",
            "",
            "Examples:",
            "  kv certs                                       for nodes on this machine, into ./certs",
            "  kv certs --hosts n1.lan,n2.lan,10.0.0.3        for nodes on other machines",
            "  kv certs --client-cn root                      a client certificate for the user root",
            "  kv certs --ca certs --out ann --client-cn ann  more certificates, signed by the existing CAs"
        })
final class CertsCommand implements Callable<Integer> {
    private static final int MAX_DAYS = 3650;
    private static final String CA = "ca";
    private static final String PEER_CA = "peer-ca";
    private static final String SERVER = "server";
    private static final String PEER = "peer";
    private static final String CLIENT = "client";

    @Option(names = "--out", paramLabel = "FOLDER", description = "The folder to write the files to. Default: certs.")
    String out = "certs";

    @Option(
            names = "--hosts",
            paramLabel = "HOST[,...]",
            description = "Names and IP addresses of the nodes. Default: localhost,127.0.0.1,::1.")
    String hosts = "localhost,127.0.0.1,::1";

    @Option(
            names = "--client-cn",
            paramLabel = "NAME",
            description =
                    "The common name in the client certificate. With --client-cert-auth it is the user name. Default:"
                            + " client.")
    String clientName = "client";

    @Option(
            names = "--days",
            paramLabel = "N",
            description =
                    "How many days the certificates are valid, 1 to 3650, and at most as long as their CA. Default: 365.")
    int days = 365;

    @Option(
            names = "--ca",
            paramLabel = "FOLDER",
            description =
                    "Sign with the CAs that an earlier \"kv certs\" wrote to this folder. Default: create new CAs.")
    @Nullable
    String authorities;

    private final Console console;
    private final Map<String, CertificateWithKey> made = new LinkedHashMap<>();

    CertsCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        if (days < 1 || days > MAX_DAYS) {
            throw CommandFailed.usage("--days is " + days + "; it must be 1 to " + MAX_DAYS);
        }
        Path folder = console.resolve(RawArgumentBytes.text(out));
        try {
            make();
            requireAbsent(folder);
            Files.createDirectories(folder);
            for (Map.Entry<String, CertificateWithKey> entry : made.entrySet()) {
                entry.getValue().write(certificate(folder, entry.getKey()), key(folder, entry.getKey()));
            }
        } catch (IllegalArgumentException bad) {
            throw CommandFailed.usage(String.valueOf(bad.getMessage()));
        } catch (IOException e) {
            throw new CommandFailed("the certificates can't be made: " + ExceptionMessages.of(e));
        } catch (GeneralSecurityException e) {
            throw new CommandFailed("this Java can't make certificates: " + e.getMessage());
        }
        report(RawArgumentBytes.text(out));
        return CommandFailed.DONE;
    }

    private void make() throws IOException, GeneralSecurityException {
        Duration validity = Duration.ofDays(days);
        List<String> names = List.of(RawArgumentBytes.text(hosts).split(",")).stream()
                .map(String::strip)
                .toList();
        CertificateAuthority ofClients = authority(CA, "Lockstep development CA");
        CertificateAuthority ofMembers = authority(PEER_CA, "Lockstep development CA of members");
        made.put(
                SERVER,
                ofClients.sign(new CertificateSubject("server", names, CertificateSubject.Use.SERVER), validity));
        made.put(
                CLIENT,
                ofClients.sign(
                        new CertificateSubject(
                                RawArgumentBytes.text(clientName), List.of(), CertificateSubject.Use.CLIENT),
                        validity));
        made.put(PEER, ofMembers.sign(new CertificateSubject("member", names, CertificateSubject.Use.BOTH), validity));
    }

    private CertificateAuthority authority(String file, String name) throws IOException, GeneralSecurityException {
        if (authorities != null) {
            Path folder = console.resolve(RawArgumentBytes.text(authorities));
            if (!Files.isReadable(certificate(folder, file)) || !Files.isReadable(key(folder, file))) {
                throw new IllegalArgumentException("--ca: \"" + RawArgumentBytes.text(authorities) + "\" has no " + file
                        + ".crt and " + file + ".key that can be read");
            }
            return CertificateAuthority.load(certificate(folder, file), key(folder, file));
        }
        CertificateAuthority fresh = CertificateAuthority.create(name, Duration.ofDays(days));
        made.put(file, fresh.own());
        return fresh;
    }

    /** Checks all files before the first one is written. */
    private void requireAbsent(Path folder) {
        for (String name : made.keySet()) {
            for (Path file : List.of(certificate(folder, name), key(folder, name))) {
                if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                    throw new CommandFailed(
                            "\"" + file + "\" already exists and is not overwritten: give another --out, or remove it");
                }
            }
        }
    }

    private static Path certificate(Path folder, String name) {
        return folder.resolve(name + ".crt");
    }

    private static Path key(Path folder, String name) {
        return folder.resolve(name + ".key");
    }

    private void report(String shown) {
        TextTable files = TextTable.ofWords("FILES", "FOR", "SIGNED BY", "VALID UNTIL");
        made.forEach((name, signed) -> files.row(
                shown + "/" + name + ".crt, .key",
                holder(name),
                name.equals(CA) || name.equals(PEER_CA) ? "itself" : name.equals(PEER) ? PEER_CA : CA,
                LocalDate.ofInstant(signed.certificate().getNotAfter().toInstant(), ZoneOffset.UTC)));
        console.printLine(files.toString());
        String own = ShellQuoting.of(shown);
        String authority = authorities == null ? own : ShellQuoting.of(RawArgumentBytes.of(authorities));
        console.printLine("Nodes, with https:// in their URLs:");
        console.printLine("  --cert-file " + own + "/server.crt --key-file " + own + "/server.key --trusted-ca-file "
                + authority + "/ca.crt \\");
        console.printLine("  --peer-cert-file " + own + "/peer.crt --peer-key-file " + own
                + "/peer.key --peer-trusted-ca-file " + authority + "/peer-ca.crt");
        console.printLine("Clients (kv, etcdctl, curl):");
        console.printLine(
                "  --cacert " + authority + "/ca.crt --cert " + own + "/client.crt --key " + own + "/client.key");
    }

    private String holder(String name) {
        return switch (name) {
            case CA -> "the CA of servers and clients";
            case PEER_CA -> "the CA of members";
            case SERVER -> "the client port of " + RawArgumentBytes.text(hosts);
            case PEER -> "the peer port of " + RawArgumentBytes.text(hosts);
            default -> "a client, CN " + RawArgumentBytes.text(clientName);
        };
    }
}
