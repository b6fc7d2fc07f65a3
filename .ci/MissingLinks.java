import module java.base;
import javassist.ClassPool;
import javassist.NotFoundException;
import javassist.bytecode.ConstPool;

/**
 * Prints each class, method and field that Lockstep's jars use and that the class path in the argument lacks, and fails if
 * there is one. The client is compiled with newer libraries than an application may have, and one put runs only a part of it.
 */
final class MissingLinks {
    /** Libraries whose version an application chooses, and our generated classes, which inherit from them. Epoll is optional. */
    private static final Pattern CHECKED =
            Pattern.compile("(com.google.protobuf|io.grpc|io.netty(?!.channel.epoll)|io.lockstep.(api|proto|shaded))\\..*");

    private final ClassPool classes = new ClassPool(true);
    private final Set<String> missing = new TreeSet<>();
    private int checked;

    public static void main(String... arguments) throws IOException, NotFoundException {
        MissingLinks links = new MissingLinks();
        links.classes.appendPathList(arguments[0]);
        for (String jar : arguments[0].split(File.pathSeparator)) {
            if (Path.of(jar).getFileName().toString().matches("lockstep-.*\\.jar")) {
                links.checkJar(jar);
            }
        }
        if (links.checked == 0) {
            throw new IllegalArgumentException("no jar of Lockstep is in " + arguments[0]);
        }
        links.missing.forEach(System.out::println);
        System.exit(links.missing.isEmpty() ? 0 : 1);
    }

    private void checkJar(String jar) throws IOException, NotFoundException {
        try (ZipFile zip = new ZipFile(jar)) {
            List<String> files = zip.stream().map(ZipEntry::getName).toList();
            for (String file : files) {
                if (file.matches("io/lockstep/(?!shaded/).*\\.class")) {
                    checkClass(file.replace(".class", "").replace('/', '.'));
                }
            }
        }
    }

    private void checkClass(String name) throws NotFoundException {
        ConstPool pool = classes.get(name).getClassFile2().getConstPool();
        for (int index = 1; index < pool.getSize(); index++) {
            int tag = pool.getTag(index);
            if (tag == ConstPool.CONST_Class) {
                check(name, pool.getClassInfo(index), "", "");
            } else if (tag >= ConstPool.CONST_Fieldref && tag <= ConstPool.CONST_InterfaceMethodref) {
                int member = pool.getMemberNameAndType(index);
                check(
                        name,
                        pool.getClassInfo(pool.getMemberClass(index)),
                        pool.getUtf8Info(pool.getNameAndTypeName(member)),
                        pool.getUtf8Info(pool.getNameAndTypeDescriptor(member)));
            }
        }
    }

    /** @param member empty for the class itself */
    private void check(String user, String owner, String member, String descriptor) {
        if (!CHECKED.matcher(owner).matches()) {
            return;
        }
        checked++;
        try {
            var type = classes.get(owner);
            if (member.equals("<init>")) {
                type.getConstructor(descriptor);
            } else if (descriptor.startsWith("(")) {
                type.getMethod(member, descriptor);
            } else if (!member.isEmpty()) {
                type.getField(member, descriptor);
            }
        } catch (NotFoundException absent) {
            missing.add(user + " needs " + owner + " " + member + descriptor);
        }
    }
}
