package io.lockstep.node.boot.wiring;

import com.google.common.base.Throwables;
import java.lang.module.ModuleDescriptor.Version;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Explains a failed start by the libraries that an embedding application has brought. An older library is not refused as
 * such, since it may work. Versions come from the names of the jars, because RocksDB's has none in its manifest.
 */
final class OutdatedLibraries {
    /** docs/use/embedding.md has the same versions. */
    private static final List<Library> LIBRARIES = List.of(
            new Library("rocksdbjni", "org/rocksdb/RocksDB", "11.14.0", "11.14.0"),
            new Library("grpc-api", "io/grpc/Status", "1.83.1", "1.85.1"),
            new Library("grpc-core", "io/grpc/internal/GrpcUtil", "1.83.1", "1.85.1"),
            new Library("grpc-netty", "io/grpc/netty/NettyServerBuilder", "1.83.1", "1.85.1"),
            new Library("grpc-stub", "io/grpc/stub/ClientCalls", "1.83.1", "1.85.1"),
            new Library("netty-transport", "io/netty/channel/Channel", "4.1.135", "4.2.22"),
            new Library("netty-codec-http2", "io/netty/handler/codec/http2/Http2Stream", "4.1.135", "4.2.22"),
            new Library("protobuf-java", "com/google/protobuf/Message", "3.25.9", "4.37.1"));

    private record Library(String artifact, String anyClass, String oldest, String newest) {
        Optional<String> describeIfOutdated(ClassLoader loader) {
            Matcher jar = Pattern.compile(artifact + "-(\\d+(\\.\\d+)+)[^/]*\\.jar")
                    .matcher(String.valueOf(loader.getResource(anyClass + ".class")));
            if (!jar.find() || Version.parse(jar.group(1)).compareTo(Version.parse(oldest)) >= 0) {
                return Optional.empty();
            }
            String tested = oldest.equals(newest) ? oldest : oldest + " to " + newest;
            return Optional.of(artifact + " " + jar.group(1) + " (use " + tested + ")");
        }
    }

    private OutdatedLibraries() {}

    /** Returns one line for the user, or empty if no outdated library can have caused this failure. */
    static Optional<String> explain(Throwable failure, ClassLoader loader) {
        // RocksDB returns null for an option that it does not know.
        if (Throwables.getCausalChain(failure).stream()
                .noneMatch(cause -> cause instanceof LinkageError || cause instanceof NullPointerException)) {
            return Optional.empty();
        }
        return LIBRARIES.stream()
                .flatMap(library -> library.describeIfOutdated(loader).stream())
                .reduce((some, next) -> some + ", " + next)
                .map(outdated -> "a node can't start with " + outdated
                        + ": import lockstep-bom, or run the cluster in another process; see docs/use/embedding.md");
    }
}
