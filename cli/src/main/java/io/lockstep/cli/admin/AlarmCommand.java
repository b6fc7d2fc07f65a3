package io.lockstep.cli.admin;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.MemberNamesAndEndpoints;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KvClient;
import java.util.List;
import picocli.CommandLine.Command;

/** The commands of {@code kv alarm}. */
abstract sealed class AlarmCommand extends ClientCommand {
    private AlarmCommand(Console console) {
        super(console);
    }

    @Command(
            name = "list",
            description = "Lists the active alarms of each member.",
            footer = {"", "Examples:", "  kv alarm list", "  kv alarm list -w json"})
    static final class Raised extends AlarmCommand {
        Raised(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            AlarmResponse alarms = InterruptibleWait.await(client.maintenance().alarms());
            output.printer().alarms(out, alarms);
            if (console().terminal()) { // The output is etcdctl's, which has only ids.
                for (AlarmMember alarm : alarms.getAlarmsList()) {
                    MemberNamesAndEndpoints.names(client, List.of(alarm.getMemberID()))
                            .forEach(name -> console().note("kv: " + name + " has the alarm " + alarm.getAlarm()));
                }
            }
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "disarm",
            description = "Clears all alarms. An alarm is raised again if its cause remains.",
            footer = {"", "Examples:", "  kv alarm disarm"})
    static final class Disarm extends AlarmCommand {
        Disarm(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            AlarmResponse.Builder ended = AlarmResponse.newBuilder();
            for (AlarmMember alarm :
                    InterruptibleWait.await(client.maintenance().alarms()).getAlarmsList()) {
                ended.addAllAlarms(InterruptibleWait.await(client.maintenance().disarm(alarm))
                        .getAlarmsList());
            }
            output.printer().alarms(out, ended.build());
            return CommandFailed.DONE;
        }
    }
}
