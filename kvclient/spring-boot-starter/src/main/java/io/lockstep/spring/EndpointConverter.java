package io.lockstep.spring;

import io.lockstep.client.Endpoint;
import org.springframework.core.convert.converter.Converter;

/** Parses endpoints during binding, so that Spring's error names the property with the invalid value. */
final class EndpointConverter implements Converter<String, Endpoint> {
    @Override
    public Endpoint convert(String text) {
        return Endpoint.parse(text);
    }
}
