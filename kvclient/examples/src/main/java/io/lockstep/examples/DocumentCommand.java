package io.lockstep.examples;

import io.lockstep.client.KvClient;
import io.lockstep.text.TextTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "document",
        description = "Let several people edit one document at once: all see every change, and no word is lost.",
        footer = {
            "",
            "Examples:",
            "  kv example document",
            "  kv example document --way blind              editors overwrite each other",
            "  kv example document --way sites              after \"kv up --site b --share carts/\"",
            "  kv example document --editors 8 --paragraphs 1",
            "  kv example document --seconds 60             time for \"kv kill leader\""
        })
final class DocumentCommand extends AbstractExampleCommand {
    private static final int SHOWN_WORDS = 12;

    enum Ways {
        COMPARE,
        BLIND,
        SITES
    }

    @Option(
            names = "--way",
            defaultValue = "COMPARE",
            paramLabel = "WAY",
            description = "compare: write a paragraph only if it is unchanged. blind: always overwrite it. sites:"
                    + " compare, at two sites whose link is cut, and merge afterwards. Default: compare.")
    Ways way = Ways.COMPARE;

    @Mixin
    SecondSiteOption second = new SecondSiteOption();

    @Option(
            names = "--editors",
            defaultValue = "4",
            paramLabel = "N",
            description = "Number of editors, 1 to 8. Default: 4.")
    int editors;

    @Option(
            names = "--paragraphs",
            defaultValue = "3",
            paramLabel = "N",
            description = "Number of paragraphs that are being edited at a time. Fewer paragraphs cause more"
                    + " conflicts. Default: 3.")
    int paragraphs;

    @Override
    boolean run(KvClient client, PrintWriter out) {
        Document.Way writing = way == Ways.BLIND ? Document.Way.BLIND : Document.Way.COMPARE;
        Document.Options options = new Document.Options(writing, editors, paragraphs, cluster.time());
        Document.Result result = way == Ways.SITES ? atTwoSites(client, options, out) : atOneSite(client, options);
        print(result, out);
        return way == Ways.BLIND || result.holds();
    }

    private Document.Result atTwoSites(KvClient client, Document.Options options, PrintWriter out) {
        try (KvClient other = cluster.connect(cluster.members(second.endpoints))) {
            return TwoSiteDocument.run(client, other, options, AbstractExampleCommand.lines(out));
        }
    }

    private Document.Result atOneSite(KvClient client, Document.Options options) {
        List<KvClient> clients = new ArrayList<>();
        try {
            for (int member = 0; member < client.endpoints().size(); member++) {
                clients.add(cluster.connect(member));
            }
            return Document.run(clients, options);
        } finally {
            clients.forEach(KvClient::close);
        }
    }

    private static void print(Document.Result result, PrintWriter out) {
        TextTable table = new TextTable("editor", "edits", "conflicts", "changes seen");
        for (Document.Editor editor : result.editors()) {
            table.row(editor.name(), editor.edits(), editor.conflicts(), editor.seen());
        }
        out.print(table.toString().indent(2));
        out.println("  it begins: " + beginning(result));
        out.printf(
                "  %,d changes of %,d paragraphs in %.1f s; %,d edits retried after a conflict; %,d calls failed,"
                        + " %,d unknown%n",
                result.changes(),
                result.text().size(),
                result.took().toMillis() / 1e3,
                result.conflicts(),
                result.failed(),
                result.unknown());
        if (result.way() == Document.Way.BLIND) {
            out.println(
                    result.lost() > 0
                            ? "lost: " + result.lost() + " words that were written are gone"
                            : "nothing was lost this time, by luck: try more --editors, or fewer --paragraphs");
            return;
        }
        out.println(AbstractExampleCommand.verdict(
                result.holds(),
                result.lost() + " words are lost, " + (result.doubled() + result.strange())
                        + " are there that should not be, and " + result.different() + " of "
                        + result.editors().size() + " replicas differ"));
    }

    private static String beginning(Document.Result result) {
        List<String> words = List.of(result.text().get(0).split(" "));
        return String.join(" ", words.subList(0, Math.min(SHOWN_WORDS, words.size()))) + " ...";
    }
}
