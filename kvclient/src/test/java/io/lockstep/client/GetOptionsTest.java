package io.lockstep.client;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.lockstep.api.RangeRequest;
import org.junit.jupiter.api.Test;

final class GetOptionsTest {
    @Test
    void twoOptionsForOneRange_throw_andNameBoth() {
        assertThatIllegalStateException()
                .isThrownBy(GetOptions.DEFAULT.withPrefix().limit(10)::fromKey)
                .withMessageStartingWith("withPrefix() and fromKey() exclude each other");
        assertThatIllegalStateException()
                .isThrownBy(GetOptions.DEFAULT.range("z")::withPrefix)
                .withMessageStartingWith("range(end) and withPrefix() exclude each other");
    }

    @Test
    void sameOptionTwice_isAllowed() {
        GetOptions prefix = GetOptions.DEFAULT.withPrefix().withPrefix();
        GetOptions range = GetOptions.DEFAULT.range("y").range("z");

        assertThat(prefix.toRequest(copyFromUtf8("p/")).getRangeEnd().toStringUtf8())
                .isEqualTo("p0");
        assertThat(range.toRequest(copyFromUtf8("a")).getRangeEnd().toStringUtf8())
                .isEqualTo("z");
    }

    @Test
    void advisedOption_continuesAPrefixAtAKey() {
        RangeRequest page =
                GetOptions.DEFAULT.range(KeyRange.prefix("p/").end()).toRequest(copyFromUtf8("p/7"));

        assertThat(page.getKey().toStringUtf8()).isEqualTo("p/7");
        assertThat(page.getRangeEnd().toStringUtf8()).isEqualTo("p0");
    }
}
