package io.lockstep.proto.host;

import java.util.Collections;
import java.util.List;

/**
 * Decides whether an address means TLS, for everything that calls a client port or the archive. Pure.
 *
 * <ul>
 *   <li>An address that the user gave means what its scheme says. Without a scheme, it means TLS if the caller has TLS
 *       settings.
 *   <li>An address that the caller has <i>discovered</i>, for example in a member list, was not the user's choice. The
 *       caller uses it without TLS only if the user gave that very address, gave only {@code http://} addresses, or has
 *       not asked for TLS in any way.
 * </ul>
 *
 * <p>A site stores the addresses of other sites, and may get TLS settings later. So a discovered address keeps its
 * {@code http://} only if the user has written that scheme too.
 *
 * @param hasTlsSettings whether the caller has a CA or a certificate, or was told to use TLS
 * @param given the addresses that the user gave; empty if the caller has discovered all that it knows
 */
public record TlsPolicy(boolean hasTlsSettings, List<String> given) {
    private static final String HTTP = "http://";
    private static final String HTTPS = "https://";

    public TlsPolicy {
        given = resolve(given, hasTlsSettings);
    }

    /** Returns an address that the user gave, with {@code https://} before it if that is what it means. */
    public static String resolve(String address, boolean hasTlsSettings) {
        String text = address.strip();
        return hasTlsSettings && !hasScheme(text) ? HTTPS + text : text;
    }

    /** Resolves these addresses, and drops duplicates. */
    public static List<String> resolve(List<String> addresses, boolean hasTlsSettings) {
        return addresses.stream()
                .map(each -> resolve(each, hasTlsSettings))
                .distinct()
                .toList();
    }

    public static boolean hasScheme(String address) {
        return address.contains("://") || isUnixSocket(address);
    }

    /** Whether the address is a socket's. {@code unix:2379} is not: it is the host "unix" with a port. */
    public static boolean isUnixSocket(String address) {
        return address.startsWith("unix") && address.matches("unixs?:(?!\\d+$).*");
    }

    /** Whether a resolved address uses TLS. */
    public static boolean isTls(String address) {
        return startsWith(address, HTTPS) || (address.startsWith("unixs") && isUnixSocket(address));
    }

    /** Whether two lists have a host and port in common. A stored address may lack its scheme. */
    public static boolean overlap(List<String> some, List<String> others) {
        return !Collections.disjoint(withoutSchemes(some), withoutSchemes(others));
    }

    private static List<String> withoutSchemes(List<String> addresses) {
        return addresses.stream()
                .map(each -> each.replaceFirst("^https?://", ""))
                .toList();
    }

    /** Returns the addresses that have TLS, or all if none has. */
    public static List<String> preferTls(List<String> addresses) {
        List<String> secure = addresses.stream().filter(TlsPolicy::isTls).toList();
        return secure.isEmpty() ? addresses : secure;
    }

    /**
     * Returns the given addresses that a site calls. With TLS settings, it never falls back from TLS to plain text,
     * because its record does not say who has written an address, and may have all that another site advertises.
     */
    public List<String> dialed() {
        return hasTlsSettings ? preferTls(given) : given;
    }

    /** Whether the caller may connect to an address that it has discovered. */
    public boolean allows(String discovered) {
        String address = resolve(discovered, hasTlsSettings);
        return isTls(address)
                || given.contains(address)
                || choseHttp()
                || (!hasTlsSettings && given.stream().noneMatch(TlsPolicy::isTls));
    }

    /** Returns the discovered addresses that the caller may connect to, in the form in which to use and store them. */
    public List<String> usable(List<String> discovered) {
        return resolve(discovered, hasTlsSettings).stream()
                .filter(this::allows)
                .map(address -> keepsScheme(address) ? address : address.substring(HTTP.length()))
                .toList();
    }

    /** Says why addresses were not used, as a phrase for a message. */
    public static String skipped(List<String> addresses) {
        return "TLS is in use, so the plain-text address" + (addresses.size() == 1 ? " " : "es ")
                + String.join(",", addresses) + (addresses.size() == 1 ? " was" : " were") + " skipped";
    }

    private boolean keepsScheme(String address) {
        return !startsWith(address, HTTP) || given.isEmpty() || given.contains(address) || choseHttp();
    }

    private boolean choseHttp() {
        return !given.isEmpty() && given.stream().allMatch(address -> startsWith(address, HTTP));
    }

    private static boolean startsWith(String address, String scheme) {
        return address.regionMatches(true, 0, scheme, 0, scheme.length());
    }
}
