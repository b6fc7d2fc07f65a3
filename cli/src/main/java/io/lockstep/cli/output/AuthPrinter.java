package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import io.lockstep.api.AuthRoleGetResponse;
import io.lockstep.api.AuthStatusResponse;
import io.lockstep.api.AuthUserGetResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.auth.Permission;
import io.lockstep.client.KeyRange;
import java.util.List;

/** Prints responses about users, roles and permissions as etcdctl does. */
public record AuthPrinter(Format format) {
    private static final ByteString OPEN_END = ByteString.copyFrom(new byte[1]);

    /** Prints the response to a change. In the simple format, that is the line {@code what}. */
    public void done(OutputBuffer out, ResponseHeader header, String what) {
        switch (format) {
            case simple -> out.line(what);
            case json -> out.line(JsonPrinter.withHeader(header).toString());
            case fields -> FieldsPrinter.header(out, header);
            case table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    public void names(OutputBuffer out, ResponseHeader header, String kind, List<String> names) {
        switch (format) {
            case simple -> names.forEach(out::line);
            case json ->
                out.line(JsonPrinter.withHeader(header).texts(kind + "s", names).toString());
            case fields -> {
                FieldsPrinter.header(out, header);
                names.forEach(name -> out.line("\"" + kind + "\" : " + GoStyleFormat.quote(name)));
            }
            case table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    public void user(OutputBuffer out, String name, AuthUserGetResponse response) {
        if (format != Format.simple) {
            names(out, response.getHeader(), "role", response.getRolesList());
            return;
        }
        out.line("User: " + name);
        out.line("Roles:" + (response.getRolesCount() == 0 ? "" : " " + String.join(" ", response.getRolesList())));
    }

    public void status(OutputBuffer out, AuthStatusResponse response) {
        String revision = Long.toUnsignedString(response.getAuthRevision());
        switch (format) {
            case simple -> {
                out.line("Authentication Status: " + response.getEnabled());
                out.line("AuthRevision: " + revision);
            }
            case json ->
                out.line(JsonPrinter.withHeader(response.getHeader())
                        .flag("enabled", response.getEnabled())
                        .unsigned("authRevision", response.getAuthRevision())
                        .toString());
            case fields -> {
                FieldsPrinter.header(out, response.getHeader());
                out.line("\"Enabled\" : " + response.getEnabled());
                out.line("\"AuthRevision\" : " + revision);
            }
            case table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    public void role(OutputBuffer out, String name, AuthRoleGetResponse response) {
        switch (format) {
            case simple -> {
                out.line("Role " + name);
                out.line("KV Read:");
                permissions(out, response.getPermList(), Permission.Type.WRITE);
                out.line("KV Write:");
                permissions(out, response.getPermList(), Permission.Type.READ);
            }
            case json ->
                out.line(JsonPrinter.withHeader(response.getHeader())
                        .array("perm", response.getPermList(), AuthPrinter::json)
                        .toString());
            case fields -> {
                FieldsPrinter.header(out, response.getHeader());
                for (Permission permission : response.getPermList()) {
                    out.line("\"PermType\" :  " + permission.getPermType());
                    out.line("\"Key\" : " + GoStyleFormat.quote(permission.getKey()));
                    out.line("\"RangeEnd\" : " + GoStyleFormat.quote(permission.getRangeEnd()));
                }
            }
            case table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    private static void permissions(OutputBuffer out, List<Permission> all, Permission.Type but) {
        for (Permission permission : all) {
            if (permission.getPermType() != but) {
                boolean prefix = !permission.getKey().isEmpty()
                        && !permission.getRangeEnd().isEmpty()
                        && permission
                                .getRangeEnd()
                                .equals(KeyRange.prefix(permission.getKey()).end());
                out.add("\t").add(keys(permission.getKey(), permission.getRangeEnd()));
                out.line(prefix ? " (prefix " + permission.getKey().toStringUtf8() + ")" : "");
            }
        }
    }

    /** Formats a key range as etcdctl does, which omits the closing bracket of an open-ended range. */
    public static String keys(ByteString key, ByteString end) {
        if (end.isEmpty()) {
            return key.toStringUtf8();
        }
        return "[" + key.toStringUtf8() + ", " + (end.equals(OPEN_END) ? "<open ended>" : end.toStringUtf8() + ")");
    }

    private static JsonObjectBuilder json(Permission permission) {
        return new JsonObjectBuilder()
                .number("permType", permission.getPermTypeValue())
                .bytes("key", permission.getKey())
                .bytes("range_end", permission.getRangeEnd());
    }
}
