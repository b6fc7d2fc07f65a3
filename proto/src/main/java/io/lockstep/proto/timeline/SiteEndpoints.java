package io.lockstep.proto.timeline;

import io.lockstep.proto.site.Site;
import java.util.List;

/** Reads the endpoints of a site that another site's record names. */
public final class SiteEndpoints {
    private SiteEndpoints() {}

    /** Returns the endpoints to call. They differ from those that the operator gave if the site's members do. */
    public static List<String> current(Site site) {
        return site.getCurrentEndpointsCount() > 0 ? site.getCurrentEndpointsList() : site.getEndpointsList();
    }
}
