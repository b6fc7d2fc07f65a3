package io.lockstep.node.rpc.kv;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedPrefixMatcherTest {
    /** The range end "all" stands for one zero byte. */
    @ParameterizedTest
    @CsvSource({
        "c/, '', true",
        "c/a, '', true",
        "c, '', false",
        "c0, '', false",
        "a, c/, false",
        "a, c/a, true",
        "a, z, true",
        "c/a, c/b, true",
        "c/z, d, true",
        "c0, z, false",
        "a, all, true",
        "c/z, all, true",
        "c0, all, false",
        "c/b, c/a, false",
        "c/a, c/a, false"
    })
    void overlaps_rangesAroundThePrefix_isExact(String key, String end, boolean expected) {
        assertThat(SharedPrefixMatcher.overlaps(
                        copyFromUtf8("c/"), copyFromUtf8(key), copyFromUtf8(end.equals("all") ? "\0" : end)))
                .isEqualTo(expected);
    }
}
