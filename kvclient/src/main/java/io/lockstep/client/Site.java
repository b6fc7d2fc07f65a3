package io.lockstep.client;

import static java.util.stream.Collectors.joining;

import io.lockstep.proto.timeline.SiteEndpoints;
import java.util.List;

/**
 * A whole cluster, as other sites know it.
 *
 * @param clusterId the id of the cluster, or 0 if it is not known yet
 * @param endpoints the client addresses of its members
 */
public record Site(long clusterId, List<Endpoint> endpoints) {
    public Site {
        endpoints = List.copyOf(endpoints);
    }

    static Site of(io.lockstep.proto.site.Site wire) {
        return new Site(
                wire.getClusterId(),
                SiteEndpoints.current(wire).stream().map(Endpoint::parse).toList());
    }

    io.lockstep.proto.site.Site wire() {
        return io.lockstep.proto.site.Site.newBuilder()
                .setClusterId(clusterId)
                .addAllEndpoints(endpoints.stream().map(Endpoint::url).toList())
                .build();
    }

    /** Returns the endpoints, separated by commas: {@code 10.0.0.1:2379,10.0.0.2:2379}. */
    @Override
    public String toString() {
        return endpoints.stream().map(Endpoint::toString).collect(joining(","));
    }
}
