package io.lockstep.examples;

import io.lockstep.client.KvClient;
import io.lockstep.text.TextTable;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "bank",
        description = "Transfer money between accounts while auditors check that the sum never changes.",
        footer = {
            "",
            "Examples:",
            "  kv example bank",
            "  kv example bank --accounts 3 --customers 20       many conflicts",
            "  kv example bank --seconds 60                      time for \"kv kill leader\""
        })
final class BankCommand extends AbstractExampleCommand {
    @Option(
            names = "--accounts",
            defaultValue = "20",
            paramLabel = "N",
            description = "Number of accounts, 2 to 100. Default: 20.")
    int accounts;

    @Option(
            names = "--balance",
            defaultValue = "1000",
            paramLabel = "N",
            description = "Initial balance of each account. Default: 1000.")
    long balance;

    @Option(
            names = "--customers",
            defaultValue = "8",
            paramLabel = "N",
            description = "Number of concurrent customers. Default: 8.")
    int customers;

    @Override
    boolean run(KvClient client, PrintWriter out) {
        Bank.Result result = Bank.run(client, new Bank.Options(accounts, balance, customers, cluster.time()));
        TextTable audits = new TextTable("audits", "how many", "wrong sums", "staleness: median", "highest");
        for (Bank.Audits each : result.audits()) {
            StalenessSummary staleness = each.staleness();
            audits.row(
                    each.consistency(),
                    staleness.reads(),
                    each.wrong(),
                    staleness.medianMillis() + " ms",
                    staleness.highestMillis() + " ms");
        }
        out.print(audits.toString().indent(2));
        out.printf(
                "  %,d transfers in %.1f s; %,d abandoned because an account had changed; %,d calls failed,"
                        + " %,d unknown%n",
                result.transfers(),
                result.took().toMillis() / 1e3,
                result.conflicts(),
                result.failed(),
                result.unknown());
        result.audits()
                .forEach(each -> each.firstWrong()
                        .ifPresent(wrong -> out.println("  wrong sum: " + wrong + " (" + each.consistency() + ")")));
        out.println(verdict(
                result.holds(),
                "every audit must come to " + result.expectedSum() + "; the final sum is " + result.finalSum()));
        return result.holds();
    }
}
