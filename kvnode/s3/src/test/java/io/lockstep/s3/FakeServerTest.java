package io.lockstep.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.node.archive.store.Store;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What MinIO does not do. One fake is the proxy, the store and the token service, so no call leaves this machine. */
@Tag("full")
final class FakeServerTest {
    private static final String KEYS = "AWS_ACCESS_KEY_ID=id AWS_SECRET_ACCESS_KEY=secret";
    private static final String ROLE = "AWS_ROLE_ARN=arn:aws:iam::111111111111:role/r";

    private record Response(int status, String body) {}

    @TempDir
    Path temp;

    private HttpServer server;
    private volatile Function<HttpExchange, Response> responses = call -> new Response(
            403, "<ErrorResponse><Error><Code>AccessDenied</Code><Message>secret</Message></Error></ErrorResponse>");

    @BeforeEach
    void start() throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", call -> {
            try (call) {
                Response response = responses.apply(call);
                call.getRequestBody().readAllBytes();
                call.sendResponseHeaders(response.status(), 0);
                call.getResponseBody().write(response.body().getBytes(UTF_8));
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        System.clearProperty("aws.disableEc2Metadata");
        server.stop(0);
    }

    private Store open(String variables, String config) throws IOException {
        String fake =
                "HTTP_PROXY=ada:word@127.0.0.1:" + server.getAddress().getPort() + " AWS_ENDPOINT_URL=http://s3.test ";
        return new S3Store(
                S3Url.parse(URI.create("s3://bucket/p")),
                () -> SettingsTest.settings(fake + variables, config),
                StallDetectingHttpClient.SILENCE);
    }

    private Set<String> list(String variables, int limit) throws IOException {
        try (Store store = open(variables, "")) {
            return store.list("", "", limit).keySet();
        }
    }

    private static Response page(boolean isTruncated, String token, int... keys) {
        StringBuilder page = new StringBuilder("<ListBucketResult><IsTruncated>" + isTruncated + "</IsTruncated>");
        page.append(token.isEmpty() ? "" : "<NextContinuationToken>" + token + "</NextContinuationToken>");
        for (int key : keys) {
            page.append("<Contents><Key>p/").append(key).append("</Key><Size>1</Size></Contents>");
        }
        return new Response(200, page + "</ListBucketResult>");
    }

    @Test
    void listing_cutWithoutAToken_isContinuedOrRefused() throws IOException {
        responses = call -> {
            Matcher marker = Pattern.compile("marker=p/(\\d)")
                    .matcher(call.getRequestURI().getQuery());
            int key = marker.find() ? Integer.parseInt(marker.group(1)) + 1 : 1;
            return page(key < 3, "", key);
        };
        assertThat(list(KEYS, 10)).containsExactly("1", "2", "3");

        responses = call -> page(true, "", 1);
        assertThatThrownBy(() -> list(KEYS, 10)).hasMessageContaining("cuts its listing");
    }

    @Test
    void listing_thatIsAWebPage_isNotTakenForAnEmptyOne() throws IOException {
        responses = call -> {
            call.getResponseHeaders().set("Content-Type", "text/html");
            return new Response(200, "<html><body>Welcome</body></html>");
        };
        assertThatThrownBy(() -> list(KEYS, 10)).hasMessageContaining("not a bucket listing");

        responses = call -> new Response(200, "<ListBucketResult></ListBucketResult>");
        assertThat(list(KEYS, 10)).isEmpty();
    }

    @Test
    void bucket_whoseNameTheStoreRefuses_getsTheRulesForNames() {
        responses = call -> new Response(400, "<Error><Code>InvalidBucketName</Code></Error>");

        assertThatThrownBy(() -> list(KEYS, 10)).hasMessageContaining("use 3 to 63 small letters");
    }

    @Test
    void listing_outOfOrder_isReadWhole() throws IOException {
        responses =
                call -> call.getRequestURI().getQuery().contains("token") ? page(false, "", 1) : page(true, "t", 3, 2);

        assertThat(list(KEYS, 2)).containsExactly("1", "2");
    }

    @Test
    void server_thatRefusesThePathStyle_getsTheBucketInTheHost() throws IOException {
        responses = call -> call.getRequestURI().getHost().equals("bucket.s3.test")
                ? page(false, "", 1)
                : new Response(403, "<Error><Code>SecondLevelDomainForbidden</Code></Error>");

        assertThat(list(KEYS, 10)).containsExactly("1");
    }

    @Test
    void upload_throughAPlainProxyWithAPassword_arrives() throws IOException {
        responses = call -> {
            call.getResponseHeaders().add("Proxy-Authenticate", "Basic realm=\"x\"");
            return new Response(call.getRequestHeaders().containsKey("Proxy-Authorization") ? 200 : 407, "");
        };
        try (Store store = open(KEYS, "")) {
            store.put("k", new byte[100]);
        }
    }

    @Test
    void role_ofAPod_signsTheCalls() throws IOException {
        responses = call -> call.getRequestMethod().equals("POST")
                ? new Response(200, """
                        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                        <AccessKeyId>lent</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
                        <Expiration>2999-01-01T00:00:00Z</Expiration>
                        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""")
                : page(
                        false,
                        "",
                        call.getRequestHeaders().getFirst("Authorization").contains("=lent/") ? 1 : 0);

        assertThat(list(ROLE + " AWS_WEB_IDENTITY_TOKEN_FILE=" + Files.writeString(temp.resolve("token"), "t"), 10))
                .containsExactly("1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ROLE AWS_WEB_IDENTITY_TOKEN_FILE=TEMP/token | -                                       | refuses the role arn:aws:iam::111111111111:role/r (AccessDenied)
            ROLE AWS_WEB_IDENTITY_TOKEN_FILE=TEMP/typo  | -                                       | token can't be read
            KEYS AWS_PROFILE=typo                       | -                                       | no AWS profile typo
            AWS_ACCESS_KEY_ID=id                        | -                                       | add AWS_SECRET_ACCESS_KEY
            KEYS AWS_ENDPOINT_URL_S3=http://a:secret@b  | -                                       | AWS_ENDPOINT_URL_S3 is not a plain URL
            KEYS http_proxy=socks5://a:secret@127.0.0.1 | -                                       | names no HTTP proxy
            KEYS                                        | s3 =;  addressing_style = host          | write path or virtual
            KEYS                                        | secret                                  | profile files are wrong
            -                                           | -                                       | there are no credentials
            -                                           | sso_session = work                      | export-credentials
            -                                           | credential_process = echo secret        | credential_process of the AWS profile default
            -                                           | role_arn = r;source_profile = default   | correct its source_profile
            -                                           | role_arn = r;source_profile = b;[profile b];role_arn = r;source_profile = default | correct its source_profile
            -                                           | role_arn = r;source_profile = default;aws_access_key_id = a;aws_secret_access_key = secret | refuses the role r
            """)
    void setup_thatIsWrong_isNamedWithoutItsSecrets(String variables, String profile, String expected)
            throws IOException {
        Files.writeString(temp.resolve("token"), "secret");
        try (Store store = open(
                variables.replace("ROLE ", ROLE + " ").replace("KEYS", KEYS).replace("TEMP", temp.toString()),
                profile.equals("-") ? "" : "[default]\n" + profile.replace(';', '\n'))) {
            assertThatThrownBy(() -> store.list("", "", 1))
                    .isInstanceOf(IOException.class)
                    .message()
                    .contains(expected)
                    .doesNotContain("secret", "\n");
        }
    }
}
