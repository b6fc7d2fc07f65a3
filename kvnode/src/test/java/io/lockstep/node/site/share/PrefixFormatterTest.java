package io.lockstep.node.site.share;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class PrefixFormatterTest {
    /** Two prefixes with one text would be duplicate series, which fail the whole scrape. */
    @Test
    void text_ofPrefixesThatAreNotPlain_isOneLineAndDiffersForEach() {
        assertThat(PrefixFormatter.of(ByteString.copyFromUtf8("käufe/"))).isEqualTo("käufe/");
        assertThat(PrefixFormatter.of(ByteString.copyFromUtf8("a\n"))).isEqualTo("a\\n");
        assertThat(PrefixFormatter.of(ByteString.copyFromUtf8("a\\n"))).isEqualTo("a\\\\n");
        assertThat(PrefixFormatter.of(ByteString.fromHex("fe"))).isEqualTo("\\376");
        assertThat(PrefixFormatter.of(ByteString.fromHex("ff"))).isEqualTo("\\377");
    }
}
