package io.lockstep.client.internal.call;

import io.lockstep.client.Endpoint;
import io.lockstep.proto.host.TlsPolicy;
import java.util.Collection;
import java.util.List;

/** Applies a client's {@link TlsPolicy} to parsed endpoints. */
public record EndpointPolicy(TlsPolicy tls) {
    /** @param given the endpoints that the user gave */
    public static EndpointPolicy of(boolean hasTlsSettings, Collection<Endpoint> given) {
        return new EndpointPolicy(
                new TlsPolicy(hasTlsSettings, given.stream().map(Endpoint::url).toList()));
    }

    /** Returns the endpoints that the user gave, each once. */
    public List<Endpoint> given() {
        return tls.given().stream().map(Endpoint::parse).distinct().toList();
    }

    public Endpoint resolve(Endpoint endpoint) {
        return endpoint.hasScheme() ? endpoint : Endpoint.parse(url(endpoint));
    }

    /** Returns the URLs with which a request tells a site about endpoints that the user gave. */
    public List<String> urls(List<Endpoint> endpoints) {
        return endpoints.stream().map(this::url).toList();
    }

    private String url(Endpoint endpoint) {
        return TlsPolicy.resolve(endpoint.url(), tls.hasTlsSettings());
    }
}
