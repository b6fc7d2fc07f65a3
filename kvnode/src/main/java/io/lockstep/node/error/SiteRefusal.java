package io.lockstep.node.error;

import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.timeline.SiteEndpoints;
import org.jspecify.annotations.Nullable;

/**
 * Builds the error for a request that only the leading site may serve. The error gives the reason and the leading
 * site's addresses; the request had no effect, so the client may send it there. This class is internal to the server,
 * and not an API for new programs.
 */
public final class SiteRefusal {
    private SiteRefusal() {}

    /** Returns the error with which a site in this record's role refuses a request, or null if the site leads. */
    public static KvException.@Nullable Failed of(SiteRecord site) {
        return switch (site.getRole()) {
            case FOLLOWS -> with(KvError.SITE_FOLLOWS, addresses(site));
            case SUPERSEDED -> with(KvError.SITE_SUPERSEDED, addresses(site));
            case LEADS, UNRECOGNIZED -> null;
        };
    }

    private static KvException.Failed with(KvError error, String addresses) {
        return addresses.isEmpty() ? new KvException.Failed(error) : new KvException.Failed(error, addresses);
    }

    /** @throws KvException.Failed unless this site leads */
    public static void requireLeading(SiteRecord site) {
        KvException refusal = of(site);
        if (refusal != null) {
            throw refusal;
        }
    }

    /** Returns the other site's addresses in the form that clients parse: {@code http://a1:2379, http://a2:2379}. */
    public static String addresses(SiteRecord site) {
        return String.join(", ", SiteEndpoints.current(site.getSource()));
    }

    /**
     * Like {@link #addresses}, for the apply thread. A rejection's text may be stored, so it must be the same at members
     * of releases that know only the addresses which the operator gave.
     */
    public static String givenAddresses(SiteRecord site) {
        return String.join(", ", site.getSource().getEndpointsList());
    }
}
