package io.lockstep.s3;

import java.net.ProxySelector;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hc.client5.http.auth.AuthScope;
import org.apache.hc.client5.http.auth.UsernamePasswordCredentials;
import org.apache.hc.client5.http.impl.auth.BasicCredentialsProvider;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.jspecify.annotations.Nullable;

/** Chooses the proxy of each call as the {@code aws} command does. Without a variable, the JVM's settings apply. */
final class ProxyRoutePlanner extends SystemDefaultRoutePlanner {
    private static final Pattern URL =
            Pattern.compile("(?:(https?)://)?(?!\\w+://)(?:([^:/]*):(.*)@)?([\\w.-]+|\\[[\\w:.]+])(?::(\\d{1,5}))?/?");

    final BasicCredentialsProvider passwords = new BasicCredentialsProvider();
    private final AwsSettings settings;

    /** Each calling thread writes it, and reads it to explain a failure. */
    private volatile @Nullable HttpHost last;

    ProxyRoutePlanner(AwsSettings settings) {
        super(ProxySelector.getDefault());
        this.settings = settings;
    }

    /** Returns the proxy of the latest call, without its password. */
    Optional<String> last() {
        return Optional.ofNullable(last).map(HttpHost::toURI);
    }

    @Override
    protected @Nullable HttpHost determineProxy(HttpHost target, HttpContext context) throws HttpException {
        String name = target.getSchemeName() + "_proxy";
        Optional<String> url = variable(name).filter(_ -> !isExempt(target));
        HttpHost proxy = url.isPresent() ? parse(name, url.get()) : ofJvm(target, context);
        last = proxy;
        return proxy;
    }

    private Optional<String> variable(String name) {
        return settings.variable(settings.variables().containsKey(name) ? name : name.toUpperCase(Locale.ROOT));
    }

    private boolean isExempt(HttpHost target) {
        String host = "." + target.getHostName().toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "");
        return Stream.of(variable("no_proxy").orElse("").split(","))
                .map(entry -> "." + entry.strip().toLowerCase(Locale.ROOT).replaceAll("^\\*?\\.|[\\[\\]]", ""))
                .anyMatch(entry ->
                        entry.equals(".*") || host.endsWith(entry) || (host + ":" + target.getPort()).endsWith(entry));
    }

    private HttpHost parse(String variable, String text) {
        Matcher url = URL.matcher(text);
        if (!url.matches()) {
            throw new SetupException(variable.toUpperCase(Locale.ROOT) + " or " + variable
                    + " names no HTTP proxy: write http://HOST:PORT or http://USER:PASSWORD@HOST:PORT");
        }
        boolean isTls = "https".equals(url.group(1));
        int port = url.group(5) != null ? Integer.parseInt(url.group(5)) : isTls ? 443 : 80;
        HttpHost proxy = new HttpHost(isTls ? "https" : "http", url.group(4), port);
        if (url.group(2) != null) {
            logIn(proxy, decode(url.group(2)), decode(url.group(3)));
        }
        return proxy;
    }

    /** A plus and a percent sign without two digits stand for themselves. */
    private static String decode(String text) {
        return URLDecoder.decode(
                text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private @Nullable HttpHost ofJvm(HttpHost target, HttpContext context) throws HttpException {
        HttpHost proxy = super.determineProxy(target, context);
        String user = System.getProperty(target.getSchemeName() + ".proxyUser");
        if (proxy != null && user != null) {
            logIn(proxy, user, System.getProperty(target.getSchemeName() + ".proxyPassword", ""));
        }
        return proxy;
    }

    private void logIn(HttpHost proxy, String user, String password) {
        passwords.setCredentials(new AuthScope(proxy), new UsernamePasswordCredentials(user, password.toCharArray()));
    }
}
