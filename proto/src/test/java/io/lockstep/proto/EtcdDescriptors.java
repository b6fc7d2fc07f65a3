package io.lockstep.proto;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** Reads the descriptors of etcd's API from its binary. */
final class EtcdDescriptors {
    /** The files of the public API. The binary also contains descriptors of etcd's internal formats. */
    private static final Set<String> API_FILES =
            Set.of("rpc.proto", "kv.proto", "auth.proto", "v3lock.proto", "v3election.proto");

    private static final int GZIP_HEADER_BYTES = 10;
    private static final int MAX_DESCRIPTOR_BYTES = 1 << 20;

    private EtcdDescriptors() {}

    /** Extracts the API's descriptors from the binary. Go's protobuf embeds each one as a separate gzip stream. */
    static List<FileDescriptorProto> apiFiles(Path path) throws IOException {
        byte[] binary = Files.readAllBytes(path);
        List<FileDescriptorProto> files = new ArrayList<>();
        for (int at = 0; at + GZIP_HEADER_BYTES < binary.length; at++) {
            if (binary[at] == 0x1f && binary[at + 1] == (byte) 0x8b && binary[at + 2] == 8 && binary[at + 3] == 0) {
                descriptorAt(binary, at + GZIP_HEADER_BYTES)
                        .filter(file -> API_FILES.contains(file.getName()))
                        .ifPresent(files::add);
            }
        }
        return files;
    }

    /** Returns the descriptor at this offset, or empty if the bytes are no gzip stream or hold something else. */
    private static Optional<FileDescriptorProto> descriptorAt(byte[] binary, int at) {
        Inflater inflater = new Inflater(true);
        try {
            inflater.setInput(binary, at, Math.min(binary.length - at, MAX_DESCRIPTOR_BYTES));
            byte[] plain = new byte[MAX_DESCRIPTOR_BYTES];
            int length = inflater.inflate(plain);
            return inflater.finished()
                    ? Optional.of(FileDescriptorProto.parseFrom(Arrays.copyOf(plain, length)))
                    : Optional.empty();
        } catch (DataFormatException | InvalidProtocolBufferException e) {
            return Optional.empty();
        } finally {
            inflater.end();
        }
    }
}
