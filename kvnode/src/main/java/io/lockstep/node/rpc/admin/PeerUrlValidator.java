package io.lockstep.node.rpc.admin;

import com.google.common.net.InetAddresses;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerRoute;
import java.util.List;
import java.util.regex.Pattern;

/** Validates the peer URLs in a request that adds or updates a member, with the parser that members use to dial them. */
final class PeerUrlValidator {
    /** Ample for any host name. Every member holds the URL, and reads it again with each change of the members. */
    private static final int MAX_CHARS = 1_024;

    private static final Pattern SCHEME_AND_AUTHORITY = Pattern.compile("(?i:https?)://[^/\\s]+");

    private PeerUrlValidator() {}

    /**
     * Returns the URLs in normal form.
     *
     * @throws KvException.Rejected MEMBER_URLS_INVALID
     */
    static List<String> check(List<String> urls) {
        if (urls.isEmpty()) {
            throw new KvException.Rejected(KvError.MEMBER_URLS_INVALID);
        }
        if (urls.size() > PeerRoute.MAX_ADDRESSES) {
            throw new KvException.Rejected(
                    KvError.MEMBER_URLS_INVALID,
                    "a member has " + urls.size() + " peer URLs: give at most " + PeerRoute.MAX_ADDRESSES);
        }
        return urls.stream().map(PeerUrlValidator::check).distinct().toList();
    }

    private static String check(String text) {
        if (text.length() > MAX_CHARS) {
            throw new KvException.Rejected(
                    KvError.MEMBER_URLS_INVALID,
                    "a URL has " + text.length() + " characters: use at most " + MAX_CHARS);
        }
        if (!SCHEME_AND_AUTHORITY.matcher(text.strip()).matches()) {
            throw new KvException.Rejected(KvError.MEMBER_URLS_INVALID); // etcd's clients match this text
        }
        return HostPort.tryParse(text)
                .filter(url -> PeerAddress.isValidHost(url.host()) && !isMistypedIpv4(url.host()))
                .orElseThrow(() -> new KvException.Rejected(
                        KvError.MEMBER_URLS_INVALID,
                        "\"" + text.strip()
                                + "\" must be a host name or an address that the others can reach, and a port"))
                .url();
    }

    private static boolean isMistypedIpv4(String host) {
        return host.matches("[0-9]+\\.[0-9.]*") && !InetAddresses.isInetAddress(host);
    }
}
