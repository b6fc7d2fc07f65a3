package io.lockstep.console.http;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.lockstep.cli.usage.CommandFailed;
import java.util.Base64;
import java.util.EnumSet;
import java.util.function.Function;

/** The JSON object that the page sends with a call. A missing or malformed field causes a {@link CommandFailed}. */
public final class RequestFields {
    private final JsonObject fields;

    RequestFields(String json) {
        try {
            fields = JsonParser.parseString(json).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException malformed) {
            throw CommandFailed.usage("the request is not a JSON object");
        }
    }

    public boolean has(String name) {
        return fields.has(name) && fields.get(name).isJsonPrimitive();
    }

    public String text(String name) {
        if (!has(name)) {
            throw CommandFailed.usage("the request lacks the field " + name);
        }
        return fields.get(name).getAsString();
    }

    public ByteString bytes(String name) {
        return parsed(
                name, "Base64", text -> ByteString.copyFrom(Base64.getDecoder().decode(text)));
    }

    public long number(String name) {
        return parsed(name, "a whole number", Long::parseLong);
    }

    public <E extends Enum<E>> E choice(String name, Class<E> type) {
        return parsed(name, "one of " + EnumSet.allOf(type), text -> Enum.valueOf(type, text));
    }

    /** @param expected what the parser accepts; it throws an {@link IllegalArgumentException} for anything else */
    public <T> T parsed(String name, String expected, Function<String, T> parser) {
        try {
            return parser.apply(text(name));
        } catch (IllegalArgumentException malformed) {
            throw CommandFailed.usage("the " + name + " is not " + expected);
        }
    }
}
