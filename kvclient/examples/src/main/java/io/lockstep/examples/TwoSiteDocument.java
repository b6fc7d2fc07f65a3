package io.lockstep.examples;

import io.lockstep.client.ClientException;
import io.lockstep.client.Conflict;
import io.lockstep.client.KvClient;
import io.lockstep.client.Registration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The {@link Document} at two sites whose link is cut. Half of the editors work at each site, and their transactions
 * see only that site. Once the link is back, a paragraph that both sites have edited is a conflict. Both sites merge
 * its versions word by word, and no word is lost.
 */
public final class TwoSiteDocument {
    private TwoSiteDocument() {}

    /**
     * Shares a fresh prefix between the sites, runs the editors, merges their work, and removes the prefix. Blocks.
     *
     * @param progress receives a line for each step
     * @throws ClientException if a call other than an edit fails
     */
    public static Document.Result run(KvClient a, KvClient b, Document.Options options, Consumer<String> progress) {
        try (TemporarySharedPrefix shared = new TemporarySharedPrefix(a, b, "document")) {
            return new Document(List.of(shared.a(), shared.b()), options).run(editing -> {
                shared.awaitExchange();
                shared.cut();
                progress.accept("the link is cut, and the editors write at both sites");
                editing.run();
                shared.heal();
                shared.awaitExchange();
                progress.accept("the link is back; paragraphs with a conflict: "
                        + shared.a().conflicts("").size());
                mergeAll(shared);
                progress.accept("both sites have merged them");
            });
        }
    }

    @SuppressWarnings("try") // The merges run until their handles are closed.
    private static void mergeAll(TemporarySharedPrefix shared) {
        try (Registration atA = shared.a().mergeConflicts("", TwoSiteDocument::merge);
                Registration atB = shared.b().mergeConflicts("", TwoSiteDocument::merge)) {
            shared.awaitMerges();
        }
    }

    private static Optional<String> merge(Conflict conflict) {
        return conflict.values().stream().reduce(TwoSiteDocument::weave);
    }

    /**
     * Inserts each word that only the other text has behind its predecessor there. This works because each word of the
     * document is unique, and none is ever removed. A real editor would give each word an id, and mark removed words.
     */
    static String weave(String text, String other) {
        List<String> words = new ArrayList<>(Document.words(text));
        int next = 0;
        for (String word : Document.words(other)) {
            if (!words.contains(word)) {
                words.add(next, word);
            }
            next = words.indexOf(word) + 1;
        }
        return String.join(" ", words);
    }
}
