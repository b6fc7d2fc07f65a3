package io.lockstep.node.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.util.ByteBufferCollector;
import io.lockstep.node.raft.RaftLimits;
import java.io.File;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SystemPropertiesTest {
    private static URL[] classPath() throws MalformedURLException {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        return urls.toArray(URL[]::new);
    }

    /** JRaft is loaded again, because another test may have made it read its properties already. */
    @Test
    void jraftsFileBuffer_holdsAWholeChunkOfASnapshot() throws Exception {
        JRaftSystemProperties.apply();

        try (URLClassLoader loader = new URLClassLoader(classPath(), ClassLoader.getPlatformClassLoader())) {
            Class<?> type = loader.loadClass(ByteBufferCollector.class.getName());
            Object buffer = type.getMethod("allocate").invoke(null);

            assertThat(type.getMethod("capacity").invoke(buffer)).isEqualTo(RaftLimits.SNAPSHOT_CHUNK_BYTES);
        }
    }
}
