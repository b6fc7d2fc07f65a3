package io.lockstep.isolated;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Calls a node's JSON gateway with nothing but the JDK, and without starting a thread. */
record Gateway(String endpoint, @Nullable SSLContext tls, int timeoutMillis) {
    static Gateway at(String endpoint) {
        return at(endpoint, null);
    }

    static Gateway at(String endpoint, @Nullable SSLContext tls) {
        return new Gateway(endpoint, tls, 30_000);
    }

    Gateway impatient() {
        return new Gateway(endpoint, tls, 500);
    }

    /** Puts the key {@code k} with the value {@code v}, and returns the response. */
    String put() throws IOException {
        return post("/v3/kv/put", "{\"key\":\"aw==\",\"value\":\"dg==\"}");
    }

    String get() throws IOException {
        return post("/v3/kv/range", "{\"key\":\"aw==\"}");
    }

    String post(String path, String json) throws IOException {
        HttpURLConnection call =
                (HttpURLConnection) URI.create(endpoint + path).toURL().openConnection();
        if (tls != null) {
            ((HttpsURLConnection) call).setSSLSocketFactory(tls.getSocketFactory());
        }
        call.setReadTimeout(timeoutMillis);
        call.setRequestProperty("Connection", "close");
        call.setDoOutput(true);
        call.getOutputStream().write(json.getBytes(UTF_8));
        try (InputStream response = call.getResponseCode() == 200 ? call.getInputStream() : call.getErrorStream()) {
            return new String(response.readAllBytes(), UTF_8);
        }
    }
}
