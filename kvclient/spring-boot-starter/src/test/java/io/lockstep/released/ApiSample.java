package io.lockstep.released;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.AnnotationDefaultAttribute;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.ClassFile;
import javassist.bytecode.ConstantAttribute;
import javassist.bytecode.ExceptionsAttribute;
import javassist.bytecode.InnerClassesAttribute;
import javassist.bytecode.SignatureAttribute;

/**
 * Makes what {@link ReleasedApiTest} compares with: a release's public classes, of each only what others can call. {@code .ci/released-api}
 * runs it.
 */
final class ApiSample {
    /** What applications use. Other packages may change, also those below these, such as {@code client.internal}. */
    private static final List<String> PACKAGES = List.of(
            "io/lockstep/api",
            "io/lockstep/api/auth",
            "io/lockstep/api/election",
            "io/lockstep/api/lock",
            "io/lockstep/api/mvcc",
            "io/lockstep/client",
            "io/lockstep/client/jackson",
            "io/lockstep/client/jackson3",
            "io/lockstep/client/micrometer",
            "io/lockstep/client/opentelemetry",
            "io/lockstep/isolated",
            "io/lockstep/node",
            "io/lockstep/node/config",
            "io/lockstep/node/embedded",
            "io/lockstep/node/error",
            "io/lockstep/node/junit",
            "io/lockstep/spring");

    private static final Set<String> ATTRIBUTES = Set.of(
            AnnotationDefaultAttribute.tag,
            ConstantAttribute.tag,
            ExceptionsAttribute.tag,
            InnerClassesAttribute.tag,
            SignatureAttribute.tag);

    private ApiSample() {}

    /** The arguments are the folder of a release's classes, the file for the sample, and the release's page on embedding. */
    public static void main(String... arguments) throws IOException {
        Path classes = Path.of(arguments[0]);
        Path page = Path.of(arguments[2]);
        List<String> table = Files.exists(page) ? Files.readAllLines(page) : List.of();
        Set<String> kept = new TreeSet<>();
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(Path.of(arguments[1])))) {
            for (String folder : PACKAGES) {
                for (Path file : classFiles(classes.resolve(folder))) {
                    ClassFile type = read(file);
                    if (isPublic(type.getAccessFlags())
                            && isReachable(type.getName(), kept)
                            && isPromised(type.getName(), table)) {
                        kept.add(type.getName());
                        ZipEntry entry = new ZipEntry(type.getName().replace('.', '/') + ".class");
                        entry.setTime(0);
                        out.putNextEntry(entry);
                        strip(type);
                        type.write(new DataOutputStream(out));
                    }
                }
            }
        }
    }

    private static List<Path> classFiles(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            // Shorter names first: a class comes before those within it.
            return files.filter(file -> file.toString().endsWith(".class"))
                    .sorted((a, b) -> a.toString()
                            .replace(".class", "")
                            .compareTo(b.toString().replace(".class", "")))
                    .toList();
        }
    }

    private static ClassFile read(Path file) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            return new ClassFile(in);
        }
    }

    /** If the page has a row for the class's package, only the classes in that row are API, with their nested types. */
    private static boolean isPromised(String name, List<String> page) {
        int dot = name.lastIndexOf('.');
        String outer = name.substring(dot + 1).replaceFirst("\\$.*", "");
        return page.stream()
                .filter(line -> line.strip().startsWith("| `" + name.substring(0, dot) + "` |"))
                .allMatch(row -> row.contains("`" + outer + "`"));
    }

    private static boolean isReachable(String name, Set<String> kept) {
        int end = name.lastIndexOf('$');
        return end < 0 || kept.contains(name.substring(0, end));
    }

    private static boolean isPublic(int flags) {
        return (flags & (AccessFlag.PUBLIC | AccessFlag.PROTECTED)) != 0;
    }

    /** A member that takes or returns an internal type is public only for the sake of our other packages. */
    private static boolean isApi(int flags, String descriptor) {
        return isPublic(flags) && !descriptor.contains("/internal/");
    }

    /** Copies one class, without what others can't call. */
    static void copy(InputStream from, OutputStream to) throws IOException {
        ClassFile type = new ClassFile(new DataInputStream(from));
        strip(type);
        type.write(new DataOutputStream(to));
    }

    /** Leaves names, types and flags. */
    private static void strip(ClassFile type) {
        type.getMethods().removeIf(method -> !isApi(method.getAccessFlags(), method.getDescriptor()));
        type.getFields().removeIf(field -> !isApi(field.getAccessFlags(), field.getDescriptor()));
        type.getMethods().forEach(method -> strip(method.getAttributes()));
        type.getFields().forEach(field -> strip(field.getAttributes()));
        strip(type.getAttributes());
        type.compact();
    }

    private static void strip(List<AttributeInfo> attributes) {
        attributes.removeIf(attribute -> !ATTRIBUTES.contains(attribute.getName()));
    }
}
