package io.lockstep.examples;

import io.lockstep.client.KvClient;
import io.lockstep.text.TextTable;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "leaderboard",
        description = "Write scores, read the top ten from each member with stale reads, and check the staleness"
                + " that each member reports.",
        footer = {"", "Examples:", "  kv example leaderboard", "  kv example leaderboard --players 500 --seconds 20"})
final class LeaderboardCommand extends AbstractExampleCommand {
    @Option(
            names = "--players",
            defaultValue = "50",
            paramLabel = "N",
            description = "Number of players, 10 to 1000. Default: 50.")
    int players;

    @Override
    boolean run(KvClient client, PrintWriter out) {
        Leaderboard.Result result = Leaderboard.run(client, new Leaderboard.Options(players, cluster.time()));
        TextTable top = new TextTable("", "points", "on the last stale board");
        Leaderboard.Board shown =
                result.boards().isEmpty() ? null : result.boards().get(0);
        for (int place = 0; place < result.finalTop().size(); place++) {
            Leaderboard.Place line = result.finalTop().get(place);
            top.row(
                    (place + 1) + " " + line.player(),
                    line.score(),
                    shown == null ? "-" : points(shown, line.player()));
        }
        out.print(top.toString().indent(2));
        if (shown != null) {
            out.println("  that board, read at " + shown.endpoint() + ", was " + shown.served());
        }
        TextTable boards = new TextTable("board", "reads", "staleness: median", "highest");
        List<String> names = client.endpoints().stream().map(Object::toString).toList();
        for (int at = 0; at < names.size(); at++) {
            StalenessSummary staleness = result.reads().get(at);
            boards.row(
                    names.get(at),
                    staleness.reads(),
                    staleness.medianMillis() + " ms",
                    staleness.highestMillis() + " ms");
        }
        out.print(boards.toString().indent(2));
        out.printf(
                "  %,d scores written; %,d calls failed, %,d unknown%n",
                result.written(), result.failed(), result.unknown());
        out.println(verdict(
                result.holds(),
                result.tooOld() + " boards were staler than they reported, and " + result.wentBack()
                        + " went back in time"));
        return result.holds();
    }

    private static String points(Leaderboard.Board board, String player) {
        return board.top().stream()
                .filter(line -> line.player().equals(player))
                .findFirst()
                .map(line -> String.format("%,d", line.score()))
                .orElse("not in the top ten");
    }
}
