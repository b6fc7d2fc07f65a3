package io.lockstep.node.archive;

import io.lockstep.node.archive.store.Vault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Lists an archive in a store, and ignores whatever else is there. */
public record StoredNames(Vault vault) implements Listing {
    /** Each election adds a folder, so this allows one every hour for twenty years. */
    private static final int MAX_FOLDERS = 200_000;

    @Override
    public List<Run> chains() throws IOException {
        return folders("").flatMap(folder -> Run.parseChain(folder).stream()).toList();
    }

    @Override
    public List<Run> runs(Run chain) throws IOException {
        return folders(chain.chain() + "/")
                .flatMap(folder -> chain.parseRun(folder).stream())
                .toList();
    }

    private Stream<String> folders(String parent) throws IOException {
        Set<String> children = vault.list(parent, "", MAX_FOLDERS).keySet();
        if (children.size() == MAX_FOLDERS) {
            throw new IOException(
                    "its folder /" + parent + " has " + MAX_FOLDERS + " entries or more: move the oldest away");
        }
        return children.stream()
                .filter(child -> child.endsWith("/"))
                .map(child -> child.substring(0, child.length() - 1));
    }

    @Override
    public List<Listed> from(Run run, long number, int limit) throws IOException {
        return list(run, Name.padded(number), limit);
    }

    @Override
    public List<Listed> after(Name name, int limit) throws IOException {
        return list(name.run(), name.file(), limit);
    }

    private List<Listed> list(Run run, String after, int limit) throws IOException {
        List<Listed> found = new ArrayList<>();
        String last = after;
        while (found.size() < limit) {
            int wanted = limit - found.size();
            SortedMap<String, Long> page = vault.list(run.folder() + "/", last, wanted);
            page.forEach((file, bytes) -> Name.parse(run, file).ifPresent(name -> found.add(new Listed(name, bytes))));
            if (page.size() < wanted) {
                break;
            }
            last = page.lastKey();
        }
        return found;
    }
}
