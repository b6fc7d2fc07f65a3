package io.lockstep.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.Version;
import org.junit.jupiter.api.Test;

final class ConflictPrinterTest {
    private static final Conflict CONFLICT = Conflict.newBuilder()
            .setKey(ByteString.copyFromUtf8("carts/\nada"))
            .addVersions(version("tokyo").setValue(ByteString.copyFrom(new byte[] {0x1b, '\n', (byte) 0xff})))
            .addVersions(version("a").setDeleted(true))
            .addVersions(version("b").setValue(ByteString.copyFromUtf8("x".repeat(2_000))))
            .build();

    private static Version.Builder version(String site) {
        return Version.newBuilder().setSite(site).setClockMicros(1_500_000);
    }

    private static String whole(Format format, boolean full) {
        OutputBuffer out = new OutputBuffer(true);
        new ConflictPrinter(format, false, full).whole(out, CONFLICT);
        return out.toString();
    }

    @Test
    void lines_binaryAndLargeValues_areEscapedAndShortened() {
        assertThat(whole(Format.simple, false).lines())
                .containsExactly(
                        "carts/\\nada",
                        "  visible  tokyo  1970-01-01T00:00:01.500Z  \"\\x1b\\n\\xff\"",
                        "  hidden   a      1970-01-01T00:00:01.500Z  deleted",
                        "  hidden   b      1970-01-01T00:00:01.500Z  \"" + "x".repeat(200) + "\"... (2,000 bytes)");
        assertThat(whole(Format.simple, true)).endsWith("x".repeat(2_000) + "\"\n");
    }

    @Test
    void json_hasWholeValues_andBinaryOnesInBase64() {
        assertThat(whole(Format.json, false))
                .contains("\"value_base64\":\"Gwr/\"", "\"deleted\":true", "\"value\":\"" + "x".repeat(2_000) + '"');
    }
}
