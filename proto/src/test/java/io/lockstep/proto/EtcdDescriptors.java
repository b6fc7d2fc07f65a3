package io.lockstep.proto;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Reads the descriptors of etcd's API from its binary. */
final class EtcdDescriptors {
    /** The files of the public API. The binary also contains descriptors of etcd's internal formats. */
    private static final Set<String> API_FILES =
            Set.of("rpc.proto", "kv.proto", "auth.proto", "v3lock.proto", "v3election.proto");

    /** The last field of a file's descriptor. */
    private static final String SYNTAX = "b\6proto3";

    private EtcdDescriptors() {}

    /** Extracts the API's descriptors, which Go's protobuf embeds as they are. Each begins with its name and its package. */
    static List<FileDescriptorProto> apiFiles(Path path) throws IOException {
        String binary = Files.readString(path, StandardCharsets.ISO_8859_1);
        List<FileDescriptorProto> files = new ArrayList<>();
        for (String name : API_FILES) {
            int start = binary.indexOf("\n" + (char) name.length() + name + "\22");
            if (start >= 0) {
                String descriptor = binary.substring(start, binary.indexOf(SYNTAX, start) + SYNTAX.length());
                files.add(FileDescriptorProto.parseFrom(descriptor.getBytes(StandardCharsets.ISO_8859_1)));
            }
        }
        return files;
    }
}
