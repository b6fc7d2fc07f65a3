package io.lockstep.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.http.HttpHost;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.profiles.ProfileFile;

final class SettingsTest {
    private static final String CONFIG = """
            [default]
            region = of-default
            [profile plain]
            region = of-plain
            endpoint_url = https://profile.test
            [profile section]
            endpoint_url = https://profile.test
            services = own
            [services own]
            s3 =
              endpoint_url = https://section.test
            """;

    /** @param variables NAME=VALUE, separated by blanks */
    static AwsSettings settings(String variables, String config) {
        Map<String, String> map = Stream.of(variables.split(" "))
                .filter(each -> each.contains("="))
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(each -> each[0], each -> each[1], (first, second) -> second));
        ProfileFile file = ProfileFile.builder()
                .type(ProfileFile.Type.CONFIGURATION)
                .content(config)
                .build();
        return new AwsSettings(map, () -> file);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AWS_REGION=                                                       | of-default |
            AWS_REGION=a AWS_DEFAULT_REGION=b                                 | a          |
            AWS_DEFAULT_PROFILE=plain AWS_DEFAULT_REGION=b                    | b          | https://profile.test
            AWS_PROFILE=section AWS_DEFAULT_PROFILE=plain                     |            | https://section.test
            AWS_PROFILE=section AWS_ENDPOINT_URL=http://all                   |            | http://all
            AWS_ENDPOINT_URL=http://all AWS_ENDPOINT_URL_S3=http://s3         | of-default | http://s3
            AWS_ENDPOINT_URL=minio:9000                                       | of-default | https://minio:9000
            AWS_PROFILE=plain AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true        | of-plain   |
            """)
    void regionAndEndpoint_followTheOrderOfTheAwsCommand(String variables, String region, URI endpoint) {
        AwsSettings settings = settings(variables, CONFIG);

        assertThat(settings.region().orElse(null)).isEqualTo(region);
        assertThat(settings.endpoint("s3").orElse(null)).isEqualTo(endpoint);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HTTPS_PROXY=http://upper:1/                            | http://upper:1
            HTTPS_PROXY=upper:1 https_proxy=lower                  | http://lower:80
            HTTPS_PROXY=upper:1 https_proxy=                       |
            HTTPS_PROXY=https://ada:secret@[::1]                   | https://[::1]:443
            HTTP_PROXY=plain:1                                     |
            HTTPS_PROXY=p:1 NO_PROXY=*                             |
            HTTPS_PROXY=p:1 NO_PROXY=other,.Example.test           |
            HTTPS_PROXY=p:1 no_proxy=s3.example.test:9000          |
            HTTPS_PROXY=p:1 NO_PROXY=ample.test,example.test:1,,   | http://p:1
            """)
    void proxy_isChosenAsByTheAwsCommand(String variables, String expected) throws Exception {
        ProxyRoutePlanner routePlanner = new ProxyRoutePlanner(settings(variables, ""));

        routePlanner.determineProxy(new HttpHost("https", "s3.example.test", 9000), HttpClientContext.create());

        assertThat(routePlanner.last().orElse(null)).isEqualTo(expected);
    }

    @Test
    void url_withAWrongOption_isRefusedWithoutItsSecret() {
        assertThatThrownBy(() -> S3Url.parse(URI.create("s3://b/p?secret=x1")))
                .hasMessageContaining("takes only endpoint")
                .hasMessageNotContaining("x1");
        assertThatThrownBy(() -> S3Url.parse(URI.create("s3://b/p?addressing_style=host")))
                .hasMessageEndingWith("write path or virtual");
    }
}
