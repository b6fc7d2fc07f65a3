package io.lockstep.node.archive.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.lockstep.proto.log.Command;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AuditRecordExtractorTest {
    /** Each line stands for all combinations of its alternatives, and each combination is another change. */
    private static final String CHANGES = """
        put { key: <'a'|'a --lease 1'> value: 'secret' <|lease: 1|lease: 2|ignore_lease: true> <|ignore_value: true> }
        <put|add> { key: 'b' } <|ttl_lease { ID: 1 TTL: 5 }|ttl_lease { ID: 1 TTL: 6 }>
        delete_range { RANGE }
        txn { compare {} <success|failure> { <request_put { lease: 1|request_put {|request_delete_range {> key: 'a' } } }
        batch { writes { command { put { key: <'c'|'d'> } } } }
        resolve { key: 'a' <delete: true|value: 'secret'> }
        merge_page { rows { key: 'a' versions { <deleted: true|value: 'secret'> } <|versions {}> } }
        follow { events { type: <PUT|DELETE> kv { key: 'a' lease: <0|1> value: 'secret' } } }
        place { <keys { absent: 'a' }|keys { present { key: 'a' value: 'secret' } }|complete {}|undo_changes: 1> }
        compaction { revision: <1|2> }
        lease_grant { ID: <1|2> TTL: <5|6> }
        <lease_revoke { ID|expire_lease { lease>: <1|2> }
        alarm { action: <ACTIVATE|DEACTIVATE> alarm: <NOSPACE|CORRUPT> memberID: <1|2> }
        add_member { member_id: <1|2> peer_urls: <'a'|'a,b'|['a','b']> <|learner: true> }
        update_member { member_id: <1|2> peer_urls: <'a'|'b'> }
        <remove|promote>_member { member_id: <1|2> }
        auth_<enable|disable> {}
        log_in { user: <'a'|'b\\n'> token_hash: 'secret' }
        user_add { name: <'a'|'a --no-password'> <|hashedPassword: 'secret'|options { no_password: true }> }
        user_change_password { name: <'a'|'b'> <|hashedPassword: 'secret'> }
        <user_delete { name|role_add { name|role_delete { role>: <'a'|'b'> }
        user_<grant_role { user|revoke_role { name>: <'a'|'a b'> role: <'b c'|'c'> }
        role_grant_permission { name: <'a'|'b'> perm { permType: <READ|WRITE> RANGE } }
        role_revoke_permission { role: <'a'|'b'> RANGE }
        copy_users { users { <|enabled: true> users { name: <'a'|'b'> <|password: 'secret'> <|roles: 'r'> } } }
        copy_users { users { roles { name: <'a'|'b'> keyPermission { RANGE } } } }
        set_site { <follow|superseded> { source { SITE } epoch: <1|2> <|copy_first: true|hands_over_shares: true> } }
        set_site { follow { <|terms {}|terms { copies_users: true }|terms { declined: true }> } }
        set_site { lead { epoch: <1|2> skipped_revisions: <0|9> timeline { cause: <SWITCH|DETACH> } } }
        set_site { standby { SITE } }
        set_site { <promoting: true|promoting: false|begin {}> feature_level: <0|3|4> }
        change_share { prefix: <'a'|'b'> <expel|accept_clock>: <'a'|'b'> }
        change_share { join { site: <'a'|'b'> keys: <MERGE|COPY> peers { site: <'c'|'d'> SITE pass_hash: 'secret' } } }
        change_share { <join|terms> { rule: <NEWEST|KEEP> retention_millis: <1|2> } }
        change_share { <leave { force|links { cut|links { sites: 'a' cut>: <true|false> } }
        """.replace(
                    "RANGE", "key: <'a'|'\\0'> range_end: <''|'b'|'c'|'\\0'|'--prefix'>")
            .replace("SITE", "cluster_id: <1|2> endpoints: <''|'a'|'b'>");

    private static final Pattern ALTERNATIVES = Pattern.compile("<(.*?)>");

    private static Stream<String> combinations(String line) {
        Matcher first = ALTERNATIVES.matcher(line);
        return first.find()
                ? Stream.of(first.group(1).split("\\|", -1))
                        .flatMap(each ->
                                combinations(line.substring(0, first.start()) + each + line.substring(first.end())))
                : Stream.of(line);
    }

    @Test
    void lines_beginAsInRelease050() throws IOException {
        List<String> lines = new ArrayList<>();
        for (String change : List.of(
                "add_member { member_id: 10 peer_urls: ['http://a:1', 'http://[::1]:2'] learner: true }",
                "role_grant_permission { name: 'r' perm { key: '\\0' range_end: '\\0' } }",
                "role_revoke_permission { role: 'r' key: '\\0' range_end: '\\0' }",
                "user_grant_role { user: '-u' role: '-r' }",
                "delete_range { key: '-a' range_end: '-z' }")) {
            new AuditRecordExtractor(0, "", each -> lines.add(each.details()))
                    .of(TextFormat.parse(change, Command.class));
        }

        assertThat(lines)
                .containsExactly(
                        "http://a:1,http://[::1]:2 --id a --learner",
                        "r READ $'\\000' --from-key",
                        "r $'\\000' --from-key",
                        "-u -r",
                        "-a -z");
    }

    @Test
    void differentChanges_printDifferentLines_withoutSecrets() throws IOException {
        List<String> lines = new ArrayList<>();
        Set<Command.CommandCase> unlisted = EnumSet.allOf(Command.CommandCase.class);
        List<String> changes =
                CHANGES.lines().flatMap(AuditRecordExtractorTest::combinations).toList();
        for (String change : changes) {
            Command command = TextFormat.parse(change, Command.class);
            unlisted.remove(command.getCommandCase());
            new AuditRecordExtractor(0, "", each -> lines.add(each.action() + " " + each.details())).of(command);
        }

        assertThat(lines)
                .hasSameSizeAs(changes)
                .doesNotHaveDuplicates()
                .noneMatch(line -> line.contains("secret") || line.contains("\n"))
                .contains("role grant permission a READ a --prefix", "put a --lease 1", "del '' --prefix");
        assertThat(unlisted)
                .as("only background maintenance has no line")
                .map(Enum::name)
                .containsExactlyInAnyOrder(
                        "PUBLISH_MEMBER",
                        "ADVANCE_MEMBER",
                        "RENEW_LEASES",
                        "INHERIT",
                        "TEND_SHARE",
                        "FORGET_WRITERS",
                        "COMMAND_NOT_SET");
    }
}
