package io.lockstep.node.junit;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.StreamSupport;

/**
 * A default file system for a JVM that hides {@code /proc}. With the property {@code foreign.windows}, it also refuses
 * what that of Windows refuses: POSIX attributes, and opening a folder. It has no hard links.
 * Native code does not notice any of this. Select it with {@code -Djava.nio.file.spi.DefaultFileSystemProvider}.
 */
public final class ForeignFiles extends FileSystemProvider {
    private final boolean windows = Boolean.getBoolean("foreign.windows");
    private final FileSystemProvider real;
    private final FileSystem system;

    public ForeignFiles(FileSystemProvider real) {
        this.real = real;
        this.system = new Foreign(real.getFileSystem(URI.create("file:///")));
    }

    private record Wrapped(ForeignFiles files, Path path) implements InvocationHandler {
        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            if (method.getName().equals("getFileSystem")) {
                return files.system;
            }
            if (method.isDefault()) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            for (int i = 0; arguments != null && i < arguments.length; i++) {
                arguments[i] = arguments[i] instanceof Path other ? plain(other) : arguments[i];
            }
            try {
                Object result = method.invoke(path, arguments);
                return result instanceof Path other ? files.wrap(other) : result;
            } catch (InvocationTargetException failed) {
                throw failed.getCause();
            }
        }
    }

    private Path wrap(Path path) {
        return (Path) Proxy.newProxyInstance(null, new Class<?>[] {Path.class}, new Wrapped(this, path));
    }

    private static Path plain(Path path) {
        return Proxy.isProxyClass(path.getClass()) ? ((Wrapped) Proxy.getInvocationHandler(path)).path() : path;
    }

    private static Path visible(Path path) throws NoSuchFileException {
        if (path.startsWith("/proc")) {
            throw new NoSuchFileException(path.toString());
        }
        return plain(path);
    }

    private void refuseOnWindows(boolean posix) {
        if (windows && posix) {
            throw new UnsupportedOperationException("no POSIX attributes here");
        }
    }

    private static boolean isPosix(String name) {
        return name.startsWith("posix") || name.startsWith("unix");
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        refuseOnWindows(attributes.length > 0);
        if (windows && Files.isDirectory(path)) {
            throw new AccessDeniedException(path.toString());
        }
        return real.newFileChannel(visible(path), options, attributes);
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path folder, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        DirectoryStream<Path> entries = real.newDirectoryStream(visible(folder), each -> filter.accept(wrap(each)));
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return StreamSupport.stream(entries.spliterator(), false)
                        .map(ForeignFiles.this::wrap)
                        .iterator();
            }

            @Override
            public void close() throws IOException {
                entries.close();
            }
        };
    }

    @Override
    public void createDirectory(Path folder, FileAttribute<?>... attributes) throws IOException {
        refuseOnWindows(attributes.length > 0);
        real.createDirectory(visible(folder), attributes);
    }

    @Override
    public void delete(Path path) throws IOException {
        real.delete(visible(path));
    }

    @Override
    public void copy(Path from, Path to, CopyOption... options) throws IOException {
        real.copy(visible(from), visible(to), options);
    }

    @Override
    public void move(Path from, Path to, CopyOption... options) throws IOException {
        real.move(visible(from), visible(to), options);
    }

    @Override
    public Path readSymbolicLink(Path link) throws IOException {
        return wrap(real.readSymbolicLink(visible(link)));
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return real.isSameFile(visible(one), visible(other));
    }

    @Override
    public boolean isHidden(Path path) throws IOException {
        return real.isHidden(visible(path));
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        return real.getFileStore(visible(path));
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        real.checkAccess(visible(path), modes);
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        return windows && type == PosixFileAttributeView.class
                ? null
                : real.getFileAttributeView(plain(path), type, options);
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        refuseOnWindows(type == PosixFileAttributes.class);
        return real.readAttributes(visible(path), type, options);
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String names, LinkOption... options) throws IOException {
        refuseOnWindows(isPosix(names));
        return real.readAttributes(visible(path), names, options);
    }

    @Override
    public void setAttribute(Path path, String name, Object value, LinkOption... options) throws IOException {
        refuseOnWindows(isPosix(name));
        real.setAttribute(visible(path), name, value, options);
    }

    @Override
    public String getScheme() {
        return real.getScheme();
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        return system;
    }

    @Override
    public Path getPath(URI uri) {
        return wrap(real.getPath(uri));
    }

    private final class Foreign extends FileSystem {
        private final FileSystem files;

        Foreign(FileSystem files) {
            this.files = files;
        }

        @Override
        public FileSystemProvider provider() {
            return ForeignFiles.this;
        }

        @Override
        public Set<String> supportedFileAttributeViews() {
            return windows ? Set.of("basic") : files.supportedFileAttributeViews();
        }

        @Override
        public Path getPath(String first, String... more) {
            return wrap(files.getPath(first, more));
        }

        @Override
        public PathMatcher getPathMatcher(String pattern) {
            return files.getPathMatcher(pattern);
        }

        @Override
        public String getSeparator() {
            return files.getSeparator();
        }

        @Override
        public Iterable<Path> getRootDirectories() {
            return List.of(getPath("/"));
        }

        @Override
        public Iterable<FileStore> getFileStores() {
            return files.getFileStores();
        }

        @Override
        public UserPrincipalLookupService getUserPrincipalLookupService() {
            return files.getUserPrincipalLookupService();
        }

        @Override
        public WatchService newWatchService() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public boolean isReadOnly() {
            return false;
        }

        @Override
        public void close() {
            throw new UnsupportedOperationException();
        }
    }
}
