package io.lockstep.proto.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/**
 * The file operations that need a POSIX file system, each with a fallback for other file systems, such as that of
 * Windows. There, a file has the permissions of its folder.
 */
public final class PosixFiles {
    private static final int SET_GROUP = 02000;

    private PosixFiles() {}

    public static boolean isSupportedAt(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Returns the attributes that create a file or a folder with permissions such as {@code rw-------}. */
    public static FileAttribute<?>[] permissions(Path path, String permissions) {
        return isSupportedAt(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    /** Creates a folder that only its owner may enter, and the missing ones above it. They survive a power cut. */
    public static void createPrivateDirectories(Path folder) throws IOException {
        List<Path> missing = Stream.iterate(
                        folder.toAbsolutePath(), path -> path != null && Files.notExists(path), Path::getParent)
                .toList();
        Files.createDirectories(folder, permissions(folder, "rwx------"));
        for (Path created : missing) {
            Path parent = created.resolveSibling("");
            if (Files.isReadable(parent)) {
                sync(parent);
            }
        }
    }

    /**
     * Creates a folder, and the missing ones above it, with no access for other users. The group of the folder above
     * keeps its access, as far as the umask allows, if that folder is shared with its group on purpose.
     */
    public static void createRestrictedDirectories(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            createRestrictedDirectories(parentOf(folder));
            Files.createDirectories(folder, permissions(folder, "rwx" + ofParentGroup(folder) + "---"));
            adoptParentGroup(folder);
        }
    }

    /** Creates a new, empty file, by the rules of {@link #createRestrictedDirectories}. */
    public static void createRestrictedFile(Path file) throws IOException {
        Files.createFile(file, permissions(file, "rw-" + ofParentGroup(file).replace('x', '-') + "---"));
        adoptParentGroup(file);
    }

    private static Path parentOf(Path path) throws IOException {
        Path parent = path.toAbsolutePath().getParent();
        if (parent == null) {
            throw new NoSuchFileException(path.toString());
        }
        return parent;
    }

    /** A plain mkdir gives mode 755, which treats the group like everybody else, and so shares nothing with it. */
    private static boolean isSharedWithGroup(Path folder) throws IOException {
        int mode = mode(folder);
        return (mode & SET_GROUP) != 0 || ((mode >> 3) & ~mode & 07) != 0;
    }

    private static String ofParentGroup(Path path) throws IOException {
        return isSharedWithGroup(parentOf(path))
                ? PosixFilePermissions.toString(Files.getPosixFilePermissions(parentOf(path)))
                        .substring(3, 6)
                : "---";
    }

    /** Without setgid, a new file has its creator's group, to which the folder has granted nothing. */
    private static void adoptParentGroup(Path path) throws IOException {
        if ((mode(path) & 070) == 0) {
            return;
        }
        Object group = Files.getAttribute(parentOf(path), "unix:gid");
        if (!group.equals(Files.getAttribute(path, "unix:gid"))) {
            try {
                Files.setAttribute(path, "unix:gid", group, LinkOption.NOFOLLOW_LINKS);
            } catch (FileSystemException notInThatGroup) {
                removePermissions(path, 070);
            }
        }
    }

    /** Fsyncs the folder of a new or renamed file. */
    public static void syncName(Path file) throws IOException {
        sync(file.toAbsolutePath().resolveSibling(""));
    }

    /** Returns the permission bits, including setgid and sticky; 0 if there are none. */
    public static int mode(Path path) throws IOException {
        return isSupportedAt(path) ? (int) Files.getAttribute(path, "unix:mode") & 07777 : 0;
    }

    public static void removePermissions(Path path, int bits) throws IOException {
        if (isSupportedAt(path)) {
            Files.setAttribute(path, "unix:mode", mode(path) & ~bits);
        }
    }

    public static boolean isSocket(Path path) throws IOException {
        return isSupportedAt(path)
                ? ((int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS) & 0170000) == 0140000
                : Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                        .isOther();
    }

    /** Gives a file the owner and the group of another. A link is not followed. */
    public static void copyOwner(Path from, Path to) throws IOException {
        if (isSupportedAt(to)) {
            PosixFileAttributes wanted = Files.readAttributes(from, PosixFileAttributes.class);
            var view = Files.getFileAttributeView(to, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            view.setOwner(wanted.owner());
            view.setGroup(wanted.group());
        }
    }

    /** Fsyncs a file or a folder. Windows can't open a folder, and flushes only what is open for writing. */
    public static void sync(Path path) throws IOException {
        if (isSupportedAt(path) || !Files.isDirectory(path)) {
            try (FileChannel channel =
                    FileChannel.open(path, isSupportedAt(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE)) {
                channel.force(true);
            }
        }
    }

    /** Hard-links a file that never changes, or copies it if the file system has no hard links. */
    public static void linkOrCopy(Path file, Path copy) throws IOException {
        try {
            Files.createLink(copy, file);
        } catch (FileSystemException | UnsupportedOperationException noLinks) {
            Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
