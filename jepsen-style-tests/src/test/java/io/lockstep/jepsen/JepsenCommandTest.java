package io.lockstep.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("full")
final class JepsenCommandTest {
    @TempDir
    Path folder;

    @BeforeEach
    void writeHistories() throws IOException {
        Files.writeString(folder.resolve("empty.jsonl"), "");
        Files.writeString(folder.resolve("alone.jsonl"), """
                {"workload":"register"}
                {"index":0,"time":1,"process":0,"node":1,"type":"invoke","f":"write","key":"a","value":"1"}
                {"index":0,"time":2,"process":0,"node":1,"type":"fail","f":"write","key":"a","error":"no leader"}
                """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            test -n kill --time 5 --results FOLDER  | 2 | --time 5 is too short for a fault
            test -n pause-copy                      | 2 | use "kv jepsen run"
            test -n lost-answer                     | 2 | use "kv jepsen run"
            run --duration 0 -- true                | 2 | --duration must be 1 to 3600 seconds, not 0
            run --duration 2h -- true               | 2 | --duration must be 1 to 3600 seconds, not 7200
            run --duration 1min -- true             | 2 | is not a duration: write 90, 90s or 1m30s
            run -- no-such-program                  | 2 | there is no program no-such-program
            run -- FOLDER/empty.jsonl               | 2 | the path of an executable file
            run -- A=1 true                         | 2 | for a shell command, write -- sh -c
            run sh -c true                          | 2 | write the whole program after --
            run -n lost-anwser -- true              | 2 | the usual ones are lost-answer,
            run true                                | 2 | write the whole program after --
            run --check sh check.sh -- true         | 2 | write the whole program after --
            run -n kill,power-one,packets -- true   | 2 | power-one,packets would need root
            run --check no-such-check -- true       | 2 | --check: there is no program no-such-check
            run --check ./pom.xml -- true           | 2 | --check: there is no program ./pom.xml
            run --check (true -- true               | 2 | --check is not a valid command for sh
            run --copies 0 -- true                  | 2 | --copies must be 1 to 16, not 0
            matrix --sum --results FOLDER/mistyped  | 2 | mistyped has no results
            check FOLDER/empty.jsonl -w register    | 1 | empty.jsonl has none
            check FOLDER/alone.jsonl                | 1 | log.jsonl is needed
            check FOLDER/alone.jsonl -w bank        | 2 | is a history of register, not of bank
            check FOLDER                            | 1 | name a run's history.jsonl
            """)
    void command_withoutEvidence_reportsNoSuccess(String command, int exitCode, String reason) {
        StringWriter text = new StringWriter();
        CommandLine line = new CommandLine(new JepsenCommand())
                .setOut(new PrintWriter(text, true))
                .setErr(new PrintWriter(text, true));

        assertThat(line.execute(command.replace("FOLDER", folder.toString()).split(" ", -1)))
                .isEqualTo(exitCode);
        assertThat(text.toString()).contains(reason);
    }
}
