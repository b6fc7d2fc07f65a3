package io.lockstep.spring;

import io.lockstep.client.ClientTls;
import io.lockstep.client.KvClient;
import io.lockstep.client.KvClientBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Applies the properties to a client's builder. An invalid value causes a failure that names its property. */
final class ClientBuilderFactory {
    private ClientBuilderFactory() {}

    static KvClientBuilder builder(LockstepProperties settings) {
        KvClientBuilder builder = KvClient.builder().endpoints(settings.endpoints());
        apply("timeout", settings.timeout(), () -> builder.timeout(settings.timeout()));
        apply("keep-alive", settings.keepAlive(), () -> builder.keepAlive(settings.keepAlive()));
        apply("lease-ttl", settings.leaseTtl(), () -> builder.leaseTtl(settings.leaseTtl()));
        String user = settings.user();
        if (user != null) {
            apply("user", user, () -> builder.credentials(user, settings.password()));
        }
        tls(settings.tls()).ifPresent(builder::tls);
        return builder;
    }

    private static Optional<ClientTls> tls(LockstepProperties.Tls files) {
        Optional<Path> ca = file("tls.ca", files.ca());
        Optional<Path> certificate = file("tls.certificate", files.certificate());
        Optional<Path> key = file("tls.key", files.key());
        if (certificate.isPresent() != key.isPresent()) {
            throw invalid(
                    certificate.isPresent() ? "tls.certificate" : "tls.key",
                    certificate.or(() -> key).orElseThrow(),
                    "a certificate needs its key, and a key its certificate: set both");
        }
        return ca.isPresent() || key.isPresent() ? Optional.of(new ClientTls(ca, certificate, key)) : Optional.empty();
    }

    private static Optional<Path> file(String name, @Nullable Path path) {
        if (path != null && !Files.isReadable(path)) {
            throw invalid(name, path, "it can't be read: name a PEM file that exists");
        }
        return Optional.ofNullable(path);
    }

    private static void apply(String name, Object value, Runnable setting) {
        try {
            setting.run();
        } catch (IllegalArgumentException refused) {
            throw invalid(name, value, String.valueOf(refused.getMessage()));
        }
    }

    private static InvalidConfigurationPropertyValueException invalid(String name, Object value, String reason) {
        return new InvalidConfigurationPropertyValueException("lockstep." + name, value, reason);
    }
}
