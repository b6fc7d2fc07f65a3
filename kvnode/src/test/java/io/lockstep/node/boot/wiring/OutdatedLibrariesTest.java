package io.lockstep.node.boot.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutdatedLibrariesTest {
    private final Throwable missingMethod = new IllegalStateException(new NoSuchMethodError());

    @TempDir
    Path temp;

    @Test
    void missingMethod_namesEachOutdatedLibrary_andWhatWorks() throws IOException {
        URL[] jars = {
            jar("rocksdbjni-7.10.2-linux64.jar", "org/rocksdb/RocksDB.class"),
            jar("grpc-core-1.60.0.jar", "io/grpc/internal/GrpcUtil.class"),
            jar("netty-transport-4.2.9.Final.jar", "io/netty/channel/Channel.class"),
            jar("application-1.0.jar", "com/google/protobuf/Message.class")
        };
        try (URLClassLoader loader = new URLClassLoader(jars, null)) {
            assertThat(OutdatedLibraries.explain(missingMethod, loader).orElseThrow())
                    .contains("with rocksdbjni 7.10.2 (use 11.14.0), grpc-core 1.60.0 (use 1.83.1 to 1.85.1): import");
            assertThat(OutdatedLibraries.explain(new IOException("the port is taken"), loader))
                    .isEmpty();
        }
    }

    @Test
    void librariesOfTheBom_areNotBlamed() {
        assertThat(OutdatedLibraries.explain(missingMethod, getClass().getClassLoader()))
                .isEmpty();
    }

    private URL jar(String name, String entry) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(temp.resolve(name)))) {
            zip.putNextEntry(new ZipEntry(entry));
        }
        return temp.resolve(name).toUri().toURL();
    }
}
