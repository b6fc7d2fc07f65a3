package io.lockstep.node.site.share;

import java.time.Duration;

/**
 * Why a link makes no progress.
 *
 * @param text one line that tells the operator what is wrong, and what to do
 */
record LinkFailure(Kind kind, String text) {
    enum Kind {
        /** A member, a leader or the network is missing. The link recovers without an operator. */
        PASSING(Duration.ofSeconds(1)),
        /** This site has too many writes waiting, and has not accepted the page for its log. */
        BUSY(Duration.ofMillis(10)),
        /** The peer has refused to answer. Retries are cheap and frequent, so an operator's fix takes effect soon. */
        REFUSED(Duration.ofSeconds(1)),
        /** The link is stopped, as with REFUSED, but each retry costs a log-in or the transfer of a page. */
        REJECTED(Duration.ofSeconds(5));

        final Duration longestPause;

        Kind(Duration longestPause) {
            this.longestPause = longestPause;
        }
    }

    /** Whether the link stays down until an operator acts. */
    boolean stops() {
        return kind == Kind.REFUSED || kind == Kind.REJECTED;
    }
}
