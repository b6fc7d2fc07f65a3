package io.lockstep.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.AuthUserGetResponse;
import io.lockstep.api.Member;
import io.lockstep.api.MemberListResponse;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.KeyValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the escaping of untrusted text, for a terminal and for other outputs. */
class OutputBufferTest {
    private static final String NAMES_THE_WINDOW = "x\u001b]0;owned\u0007y";
    private static final String SHOWN = "x\\u001b]0;owned\\u0007y";

    private static RangeResponse response(String key, String value) {
        return RangeResponse.newBuilder()
                .addKvs(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value)))
                .build();
    }

    private static String get(boolean terminal, String key, String value) {
        OutputBuffer out = new OutputBuffer(terminal);
        new SimplePrinter(false, false).get(out, response(key, value));
        return out.toString();
    }

    @Test
    void terminal_codesInKeysAndValues_areShownAndDoNotAct() {
        assertThat(get(true, NAMES_THE_WINDOW, NAMES_THE_WINDOW)).isEqualTo(SHOWN + "\n" + SHOWN + "\n");
        assertThat(get(true, "\u009b31m", "\u202eabc\r")).isEqualTo("\\u009b31m\n\\u202eabc\\u000d\n");
    }

    @Test
    void terminal_valueMayHaveLines_keyMayNot() {
        assertThat(get(true, "a\nb", "one:\n\ttwo")).isEqualTo("a\\nb\none:\n\ttwo\n");
    }

    @Test
    void pipe_getsTheBytesAsTheyAre() throws IOException {
        assertThat(get(false, "a\nb", NAMES_THE_WINDOW)).isEqualTo("a\nb\n" + NAMES_THE_WINDOW + "\n");
        OutputBuffer out = new OutputBuffer(false);
        new SimplePrinter(false, true)
                .get(
                        out,
                        RangeResponse.newBuilder()
                                .addKvs(KeyValue.newBuilder().setValue(ByteString.fromHex("ff9b00")))
                                .build());
        ByteArrayOutputStream pipe = new ByteArrayOutputStream();
        out.writeTo(pipe);
        assertThat(pipe.toByteArray()).containsExactly(0xff, 0x9b, 0x00, '\n');
    }

    @Test
    void terminal_namesOfMembersUsersAndRoles_stayWithinTheirLine() {
        MemberListResponse members = MemberListResponse.newBuilder()
                .addMembers(Member.newBuilder().setName("n1\n" + NAMES_THE_WINDOW))
                .build();
        for (ResponsePrinter printer :
                List.of(new SimplePrinter(false, false), new TablePrinter(), new FieldsPrinter())) {
            OutputBuffer out = new OutputBuffer(true);
            printer.members(out, members);
            assertThat(out.toString()).contains("n1\\n").doesNotContain("\u001b", "n1\n");
        }
        OutputBuffer table = new OutputBuffer(true);
        new TablePrinter().members(table, members);
        assertThat(table.toString().lines().map(String::length).distinct()).hasSize(1);
        OutputBuffer user = new OutputBuffer(true);
        new AuthPrinter(Format.simple)
                .user(
                        user,
                        NAMES_THE_WINDOW,
                        AuthUserGetResponse.newBuilder().addRoles("r\nroot").build());
        assertThat(user).hasToString("User: " + SHOWN + "\nRoles: r\\nroot\n");
    }
}
