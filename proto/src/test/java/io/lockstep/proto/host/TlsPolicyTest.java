package io.lockstep.proto.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TlsPolicyTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a:1          | false | true
            [::1]:1      | false | true
            unix:2379    | false | true
            http://a:1   | false | false
            HTTPS://a:1  | true  | true
            unix:///s    | false | false
            unix:s       | false | false
            unixs:///s   | true  | true
            """)
    void givenAddress_meansTls(String address, boolean withoutSettings, boolean withSettings) {
        assertThat(TlsPolicy.isTls(TlsPolicy.resolve(address, false))).isEqualTo(withoutSettings);
        assertThat(TlsPolicy.isTls(TlsPolicy.resolve(address, true))).isEqualTo(withSettings);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | a:1                    | https://t:1 https://n:1
            true  | https://a:1            | https://t:1 https://n:1
            true  | unix:///s              | https://t:1 https://n:1
            true  | ''                     | https://t:1 https://n:1
            true  | http://a:1             | http://p:1 https://t:1 https://n:1
            true  | http://a:1 https://b:1 | https://t:1 https://n:1
            true  | http://p:1 https://b:1 | http://p:1 https://t:1 https://n:1
            false | https://a:1            | https://t:1
            false | a:1 https://b:1        | https://t:1
            false | a:1                    | p:1 https://t:1 n:1
            false | http://a:1             | http://p:1 https://t:1 n:1
            false | ''                     | http://p:1 https://t:1 n:1
            """)
    void discoveredAddress_isPlainTextOnlyIfNobodyAskedForTls(boolean hasSettings, String given, String usable) {
        TlsPolicy policy = new TlsPolicy(hasSettings, given.isEmpty() ? List.of() : List.of(given.split(" ", -1)));

        assertThat(policy.usable(List.of("http://p:1", "https://t:1", "n:1"))).containsExactly(usable.split(" ", -1));
    }

    @Test
    void site_withTlsSettings_neverFallsBackToPlainText() {
        List<String> both = List.of("http://a:1", "https://a:2");

        assertThat(new TlsPolicy(true, both).dialed()).containsExactly("https://a:2");
        assertThat(new TlsPolicy(true, List.of("http://a:1")).dialed()).containsExactly("http://a:1");
        assertThat(new TlsPolicy(false, both).dialed()).isEqualTo(both);
    }
}
