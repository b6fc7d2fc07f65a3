package io.lockstep.node.error;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Generates the table of docs/use/errors.md. After a change, run this test, and copy kvnode/target/errors.md there. */
@Tag("full")
final class ErrorsPageTest {
    private static final Path PAGE = Path.of("../docs/use/errors.md");
    private static final String HEADER = "| text | cause | retry |\n";
    private static final Pattern UNKNOWN_OUTCOME = Pattern.compile("KvException\\.Unknown\\(\\s*KvError\\.(\\w+)");

    private static final List<Row> ROWS = List.of(
            row(
                    Retry.UNSAFE,
                    "The node did not learn the outcome of the call in time. Check the nodes' disks and network",
                    KvError.TIMEOUT,
                    KvError.TIMEOUT_LEADER_FAILED,
                    KvError.TIMEOUT_CONNECTION_LOST),
            row(
                    Retry.UNSAFE,
                    "The call was interrupted, possibly after its write had been applied",
                    KvError.LEADER_CHANGED,
                    KvError.STOPPED,
                    KvError.CANCELLED,
                    KvError.ANSWER_UNREAD),
            row(
                    Retry.UNSAFE,
                    "The write was applied, but the node can't return its result. Either the result needs too much"
                            + " memory or time, or it includes old values that a compaction has since discarded",
                    KvError.ANSWER_LOST,
                    KvError.PREVIOUS_VALUES_LOST,
                    KvError.ANSWER_GONE),
            row(
                    Retry.UNSAFE,
                    "This attempt changed nothing, but an earlier attempt of the same write may have been applied."
                            + " Read the keys to find out before you send the write with a new request id",
                    KvError.TICKET_EXPIRED,
                    KvError.SEQUENCE_PASSED),
            row(
                    Retry.SAFE,
                    "A leader election is in progress, or the node can't reach a majority of the voting members",
                    KvError.NO_LEADER),
            row(Retry.SAFE, "The node is [overloaded](limits.md)", KvError.TOO_MANY_REQUESTS, KvError.ANSWERS_WAIT),
            row(
                    Retry.SAFE,
                    "The node, or the learner that you want to promote, has not caught up yet. A lookup by time also"
                            + " fails while the node is still reading the timestamps of its revisions",
                    KvError.CATCHING_UP,
                    KvError.STALENESS_NOT_PROVEN,
                    KvError.TIMES_UNREAD,
                    KvError.LEARNER_NOT_READY),
            row(
                    Retry.SAFE,
                    "The node has [moved](../operate/members.md#change-a-members-address), or runs on a copy of a member's data."
                            + " Send the call to another node",
                    KvError.ADDRESS_UNLISTED),
            row(
                    Retry.SAFE,
                    "This member of a standby lacks the [protection of its source](../operate/sites.md#a-standby-is-as-protected-as-its-source)."
                            + " Send the call to another node",
                    KvError.LESS_PROTECTED),
            row(
                    Retry.SAFE,
                    "This node can't serve the call, because it is a learner, is not the leader, or has no private"
                            + " key to sign tokens with. Send the call to another node",
                    KvError.LEARNER_NOT_SUPPORTED,
                    KvError.LEARNER_NOT_SUPPORTED_SINCE_3_6,
                    KvError.NOT_LEADER,
                    KvError.TOKENS_NOT_ISSUED_HERE),
            row(
                    Retry.SAFE,
                    "The read took too long, or the client stopped reading from its stream. Read fewer keys at a"
                            + " time, or open the stream again",
                    KvError.VIEW_TOO_OLD,
                    KvError.CLIENT_TAKES_NOTHING),
            row(
                    Retry.SAFE,
                    "The call has no auth token, or its token is no longer valid. Log in, and then retry. Adding a"
                            + " user without a name also fails with `user name is empty`",
                    KvError.INVALID_AUTH_TOKEN,
                    KvError.AUTH_OLD_REVISION,
                    KvError.USER_EMPTY),
            row(
                    Retry.SAFE,
                    "Only the leading [site](../operate/sites.md) can serve this call, and this node belongs to"
                            + " another site",
                    KvError.SITE_FOLLOWS,
                    KvError.SITE_SUPERSEDED),
            row(
                    Retry.SAFE,
                    "The call depends on the other site, which is unreachable or has not caught up yet",
                    KvError.SITE_UNCONFIRMED,
                    KvError.SOURCE_UNREACHABLE,
                    KvError.SITE_NOT_READY),
            row(
                    Retry.SAFE,
                    "Changing the membership now could leave the cluster without a quorum, or an earlier change is"
                            + " still in progress. `move-leader` also fails with `unhealthy cluster` if its target is"
                            + " unreachable",
                    KvError.UNHEALTHY,
                    KvError.NOT_ENOUGH_STARTED,
                    KvError.MEMBER_CHANGE_UNFINISHED),
            row(
                    Retry.SAFE,
                    "No client is campaigning in the election that your application asked about. This error is not"
                            + " about the cluster's Raft leader",
                    KvError.NOBODY_ELECTED),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "A [compaction](data-model.md#compaction) has discarded the revision that you asked for. Read the"
                            + " current keys again, and watch from the revision after that read",
                    KvError.COMPACTED),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The revision that you asked for is newer than the node's current revision",
                    KvError.FUTURE_REVISION),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "Because a clock was wrong, the time that you asked for matches several revisions. Specify a"
                            + " revision instead of a time",
                    KvError.TIME_AMBIGUOUS),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "A single revision contains more changes than the node can send to a watch. Only a read of the"
                            + " history gets this error. Other watches are told that the revision has been compacted",
                    KvError.REVISION_TOO_LARGE),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The store has reached its quota, or a node's disk is nearly full. [Free some space, and disarm"
                            + " the alarm](../operate/recovery.md#a-disk-is-full). If the server is etcd, the write may have been"
                            + " applied",
                    KvError.NO_SPACE),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The node's disk does not have enough free space for the defragmentation, or for a large response",
                    KvError.NO_SPACE_TO_DEFRAGMENT,
                    KvError.ANSWER_NOT_WRITTEN),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The lease does not exist, usually because it has expired or was revoked. For a lock or an"
                            + " election, the client's key no longer exists, so the client neither holds the lock nor"
                            + " is the leader",
                    KvError.LEASE_NOT_FOUND,
                    KvError.SESSION_EXPIRED,
                    KvError.NOT_ELECTED),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The request exceeds one of the [limits](limits.md)",
                    KvError.REQUEST_TOO_LARGE,
                    KvError.TOO_MANY_OPS,
                    KvError.COMMAND_CHANGES_TOO_MUCH,
                    KvError.DELETES_TOO_MUCH,
                    KvError.COMPARES_TOO_MUCH,
                    KvError.KEY_TOO_LONG,
                    KvError.LEASE_TTL_TOO_LARGE,
                    KvError.PASSWORD_TOO_LONG),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The call reads so many keys that its response would be too large or would take too long. Read"
                            + " fewer keys at a time",
                    KvError.ANSWER_TOO_LARGE,
                    KvError.ANSWER_TOO_LONG,
                    KvError.TXN_READS_TOO_LONG,
                    KvError.LEASE_LIST_TOO_LONG),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The cluster has reached its limit on the keys of one lease, or on the number of leases, users,"
                            + " roles, permissions, alarms or learners",
                    KvError.LEASE_FULL,
                    KvError.TOO_MANY_LEASES,
                    KvError.TOO_MANY_USERS,
                    KvError.TOO_MANY_ALARMS,
                    KvError.TOO_MANY_LEARNERS),
            row(Retry.SAFE_AFTER_A_FIX, "The transaction writes the same key more than once", KvError.DUPLICATE_KEY),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "A put with `ignore_value` or `ignore_lease` refers to a key that does not exist, or the"
                            + " transaction contains an empty operation",
                    KvError.KEY_NOT_FOUND),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The key's current value is not a 64-bit integer, or the addition would overflow",
                    KvError.CANNOT_ADD),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The user name or the password is wrong, or the user's roles don't [allow this"
                            + " call](../operate/security.md)",
                    KvError.AUTH_FAILED,
                    KvError.PERMISSION_DENIED),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The call requires authentication to be enabled, or it would leave authentication enabled without"
                            + " a `root` user that has the `root` role. Granting a permission on an empty key range"
                            + " also fails with `invalid auth management`",
                    KvError.AUTH_NOT_ENABLED,
                    KvError.ROOT_USER_NOT_EXIST,
                    KvError.ROOT_ROLE_NOT_EXIST,
                    KvError.INVALID_AUTH_MANAGEMENT),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The request violates one of the rules for [keys that expire](exactly-once.md#keys-that-expire)",
                    KvError.LEASE_SHARED),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The name, id or peer URL in the request is already in use",
                    KvError.LEASE_EXISTS,
                    KvError.USER_ALREADY_EXISTS,
                    KvError.ROLE_ALREADY_EXISTS,
                    KvError.MEMBER_EXISTS,
                    KvError.PEER_URL_EXISTS,
                    KvError.WRITER_OF_OTHER_USER,
                    KvError.REQUEST_ID_REUSED),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The request refers to a user, role, permission, member, service or method that does not exist,"
                            + " or it revokes something that was not granted",
                    KvError.USER_NOT_FOUND,
                    KvError.ROLE_NOT_FOUND,
                    KvError.ROLE_NOT_GRANTED,
                    KvError.PERMISSION_NOT_GRANTED,
                    KvError.MEMBER_NOT_FOUND,
                    KvError.SERVICE_UNKNOWN,
                    KvError.UNKNOWN_METHOD),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The change is not possible for that [member](../operate/members.md). Only a learner can be"
                            + " promoted, only a voting member can become the leader, and a member can't start again"
                            + " with a different data directory",
                    KvError.NOT_A_LEARNER,
                    KvError.BAD_LEADER_TRANSFEREE,
                    KvError.MEMBER_CLAIMED,
                    KvError.PEER_URL_FIXED),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "A member still runs older software, so complete the [upgrade](../operate/upgrading.md) first",
                    KvError.NOT_ALL_UPDATED,
                    KvError.MEMBER_TOO_OLD),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "A node's data is corrupt, or a backup has found damaged files. Take the backup from another node,"
                            + " and see [recovery](../operate/recovery.md)",
                    KvError.CORRUPT,
                    KvError.DAMAGED),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The node refuses to save a snapshot [in etcd's format](../operate/from-etcd.md), because etcd"
                            + " would not read the data correctly. The rest of the message gives the reason",
                    KvError.NOT_EXPORTABLE),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The node makes no [backup](../operate/backups.md), because it may lack acknowledged writes",
                    KvError.BACKUP_NOT_CURRENT),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The client's session began in another cluster, or before this cluster was restored or replaced."
                            + " Start a new session",
                    KvError.OTHER_CLUSTER),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The call conflicts with the current role or history of a site. Run `kv site status` to see the"
                            + " state of the sites",
                    KvError.SITE_REFUSED,
                    KvError.SITE_CHANGED,
                    KvError.NOT_NEXT_REVISION,
                    KvError.SHARE_PAGE_LATE),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The request violates one of the rules for [shared prefixes](shared-prefixes.md)",
                    KvError.SHARE_REFUSED,
                    KvError.SHARED_WRITE_REFUSED,
                    KvError.SHARE_REQUEST_INVALID,
                    KvError.ACK_WITHOUT_SITES),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "Lockstep does not support etcd's procedure for downgrading a cluster",
                    KvError.DOWNGRADE_VERSION_FORMAT,
                    KvError.DOWNGRADE_TARGET_INVALID,
                    KvError.NO_INFLIGHT_DOWNGRADE,
                    KvError.DOWNGRADE_NOT_OFFERED),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "A required field of the request is missing or empty",
                    KvError.KEY_NOT_PROVIDED,
                    KvError.ROLE_EMPTY,
                    KvError.PERMISSION_NOT_GIVEN,
                    KvError.LEADER_KEY_MISSING),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "A field or a header of the request has an invalid value",
                    KvError.INVALID_CLIENT_API_VERSION,
                    KvError.INVALID_SORT_OPTION,
                    KvError.MEMBER_URLS_INVALID,
                    KvError.BATCH_INVALID,
                    KvError.DIAL_UNREADABLE,
                    KvError.BOUNDS_CROSSED,
                    KvError.TTL_INVALID,
                    KvError.ADD_TTL_TOO_SHORT,
                    KvError.MIN_REVISION_NEGATIVE,
                    KvError.ACK_UNKNOWN,
                    KvError.ALARM_UNKNOWN),
            row(
                    Retry.SAFE_AFTER_A_FIX,
                    "The request combines options that can't be used together",
                    KvError.VALUE_PROVIDED,
                    KvError.LEASE_PROVIDED,
                    KvError.STREAM_SORTED,
                    KvError.STREAM_FILTERED,
                    KvError.TTL_IN_TXN,
                    KvError.BOUND_ON_WRITE,
                    KvError.BOUND_IN_TXN,
                    KvError.ACCEPTED_HAS_NO_ANSWER,
                    KvError.ACCEPTED_IN_SESSION));

    private enum Retry {
        /** At least one place raises the error when the write may have happened. */
        UNSAFE,
        /** Nothing was written, and the cause may pass. */
        SAFE,
        /** Nothing was written, and somebody must fix the cause. */
        SAFE_AFTER_A_FIX
    }

    private record Row(Retry retry, String cause, List<KvError> errors) {
        String markdown() {
            String texts =
                    errors.stream().map(ErrorsPageTest::beginning).distinct().collect(Collectors.joining("`<br>`"));
            return "| `" + texts + "` | " + cause + " | "
                    + retry.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " |\n";
        }
    }

    @Test
    void everyError_hasOneRow() {
        assertThat(ROWS.stream().flatMap(row -> row.errors().stream())).containsExactlyInAnyOrder(KvError.values());
    }

    @Test
    void error_raisedAsAnUnknownOutcome_isUnsafeToRetry() throws IOException {
        Set<KvError> unknown = EnumSet.noneOf(KvError.class);
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                UNKNOWN_OUTCOME
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(found -> unknown.add(KvError.valueOf(found.group(1))));
            }
        }

        assertThat(unknown).isNotEmpty();
        assertThat(ROWS.stream().filter(row -> row.retry() == Retry.UNSAFE).flatMap(row -> row.errors().stream()))
                .containsAll(unknown);
    }

    @Test
    void page_endsWithTheGeneratedTable() throws IOException {
        String page = Files.readString(PAGE);
        String generated = page.substring(0, page.indexOf(HEADER)) + HEADER + "|---|---|---|\n"
                + ROWS.stream().map(Row::markdown).collect(Collectors.joining());
        Files.writeString(Path.of("target/errors.md"), generated);

        assertThat(page)
                .as("to regenerate the page: cp kvnode/target/errors.md docs/use")
                .isEqualTo(generated);
    }

    private static Row row(Retry retry, String cause, KvError... errors) {
        return new Row(retry, cause, List.of(errors));
    }

    /** Our own texts continue with advice, which the reader already has in the message. */
    private static String beginning(KvError error) {
        String text = error.text().replaceFirst("^(etcdserver|lockstep): ", "");
        return error.text().startsWith("lockstep: ")
                ? text.replaceFirst("(:|, (and|as|but|by|see|so|which)) .*", "")
                : text;
    }
}
