package io.lockstep.node.archive;

import io.lockstep.node.archive.store.EncryptingStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Lists an archive in a store, and ignores whatever else is there. */
public record StoreObjectLister(EncryptingStore archiveStore) implements ObjectLister {
    /** Each election adds a folder, so this allows one every hour for twenty years. */
    private static final int MAX_FOLDERS = 200_000;

    @Override
    public List<LeaderRun> chains() throws IOException {
        return folders("")
                .flatMap(folder -> LeaderRun.parseChain(folder).stream())
                .toList();
    }

    @Override
    public List<LeaderRun> runs(LeaderRun chain) throws IOException {
        return folders(chain.chain() + "/")
                .flatMap(folder -> chain.parseRun(folder).stream())
                .toList();
    }

    private Stream<String> folders(String parent) throws IOException {
        Set<String> children = archiveStore.list(parent, "", MAX_FOLDERS).keySet();
        if (children.size() == MAX_FOLDERS) {
            throw new IOException(
                    "its folder /" + parent + " has " + MAX_FOLDERS + " entries or more: move the oldest away");
        }
        return children.stream()
                .filter(child -> child.endsWith("/"))
                .map(child -> child.substring(0, child.length() - 1));
    }

    @Override
    public List<Listed> from(LeaderRun run, long number, int limit) throws IOException {
        return list(run, ObjectName.padded(number), limit);
    }

    @Override
    public List<Listed> after(ObjectName name, int limit) throws IOException {
        return list(name.run(), name.file(), limit);
    }

    private List<Listed> list(LeaderRun run, String after, int limit) throws IOException {
        List<Listed> found = new ArrayList<>();
        String last = after;
        while (found.size() < limit) {
            int wanted = limit - found.size();
            SortedMap<String, Long> page = archiveStore.list(run.folder() + "/", last, wanted);
            page.forEach(
                    (file, bytes) -> ObjectName.parse(run, file).ifPresent(name -> found.add(new Listed(name, bytes))));
            if (page.size() < wanted) {
                break;
            }
            last = page.lastKey();
        }
        return found;
    }
}
