package io.lockstep.node.error;

/**
 * Every error that a client may see, with its gRPC code and exact text. Clients of etcd tell errors apart by their
 * text, so the texts are API. Where etcd has the same error, the text is etcd's. Members send each other the
 * names of the constants, so those are fixed too.
 */
public enum KvError {
    KEY_NOT_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
    KEY_NOT_FOUND(Code.INVALID_ARGUMENT, "etcdserver: key not found"),
    VALUE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: value is provided"),
    LEASE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: lease is provided"),
    TOO_MANY_OPS(Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
    DUPLICATE_KEY(Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
    INVALID_CLIENT_API_VERSION(Code.INVALID_ARGUMENT, "etcdserver: invalid client api version"),
    INVALID_SORT_OPTION(Code.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
    STREAM_SORTED(Code.UNIMPLEMENTED, "RangeStream does not support custom sort orders"),
    STREAM_FILTERED(Code.UNIMPLEMENTED, "RangeStream does not support revision filters"),
    REQUEST_TOO_LARGE(Code.INVALID_ARGUMENT, "etcdserver: request is too large"),
    COMMAND_CHANGES_TOO_MUCH(
            Code.INVALID_ARGUMENT,
            "lockstep: the request changes more than 64 MiB: split it into smaller ranges, or delete a range outside of"
                    + " a transaction and without prev_kv"),
    DELETES_TOO_MUCH(
            Code.INVALID_ARGUMENT,
            "lockstep: one deletion takes at most 10000000 keys, 4 GiB and the keys of 100000 leases: delete smaller"
                    + " ranges"),
    COMPARES_TOO_MUCH(
            Code.INVALID_ARGUMENT,
            "lockstep: the comparisons of a transaction look at more than 1000000 keys or 1 GiB: compare smaller"
                    + " ranges"),
    /** Unlike the neighbouring errors, this error means that the transaction took effect. */
    ANSWER_LOST(
            Code.UNKNOWN,
            "lockstep: the transaction was carried out, but its answer takes more memory or time than there is: read"
                    + " fewer keys in it"),
    /** The message adds the revision that has the values. */
    PREVIOUS_VALUES_LOST(
            Code.UNKNOWN,
            "lockstep: the write was carried out, so do not repeat it, but its previous values do not fit into this"
                    + " member's memory"),
    TXN_READS_TOO_LONG(
            Code.INVALID_ARGUMENT,
            "lockstep: the transaction changed nothing, and its reads take more than a second: read fewer keys in it"),
    ANSWER_TOO_LARGE(
            Code.INVALID_ARGUMENT,
            "lockstep: the answer would take more than a quarter of this member's memory: read fewer keys at a time,"
                    + " with a limit"),
    ANSWER_TOO_LONG(
            Code.INVALID_ARGUMENT,
            "lockstep: the answer is longer than the 2 GiB that one message can be: read fewer keys at a time, with a"
                    + " limit"),
    ANSWER_NOT_WRITTEN(
            Code.UNAVAILABLE,
            "lockstep: this member's disk has no space for an answer of that length: read fewer keys at a time, with a"
                    + " limit"),
    ANSWERS_WAIT(
            Code.UNAVAILABLE,
            "lockstep: too many long answers wait for their turn on this member: ask again later, or another member"),
    COMPACTED(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
    FUTURE_REVISION(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
    NO_SPACE(Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
    NO_SPACE_TO_DEFRAGMENT(
            Code.RESOURCE_EXHAUSTED,
            "lockstep: this member's disk has no space for a second copy of the remaining data: enlarge the disk, or"
                    + " delete more keys and compact, then defragment again"),
    /** etcd sends this error with the code Unknown; its client library turns that into ResourceExhausted. */
    TOO_MANY_REQUESTS(Code.UNKNOWN, "etcdserver: too many requests"),
    LEASE_NOT_FOUND(Code.NOT_FOUND, "etcdserver: requested lease not found"),
    LEASE_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: lease already exists"),
    LEASE_TTL_TOO_LARGE(Code.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
    LEASE_SHARED(
            Code.FAILED_PRECONDITION,
            "lockstep: keys with a ttl share this lease, so it can't be revoked or renewed: delete your key, or put it again"),
    LEASE_FULL(
            Code.RESOURCE_EXHAUSTED,
            "lockstep: the lease has reached its limit of 100000 keys or 64 MiB: spread the keys over several leases"),
    TOO_MANY_LEASES(Code.RESOURCE_EXHAUSTED, "lockstep: too many leases"),
    TOO_MANY_USERS(Code.RESOURCE_EXHAUSTED, "lockstep: too many users, roles and permissions"),
    KEY_TOO_LONG(Code.INVALID_ARGUMENT, "lockstep: the key is too long"),
    REVISION_TOO_LARGE(Code.RESOURCE_EXHAUSTED, "lockstep: the revision is too large for a watch"),
    TOO_MANY_ALARMS(Code.RESOURCE_EXHAUSTED, "lockstep: too many alarms"),
    LEASE_LIST_TOO_LONG(
            Code.INVALID_ARGUMENT, "lockstep: the list of this lease's keys takes more than 64 MiB: ask without keys"),
    /** etcd sends the errors of locks and elections with the code Unknown. */
    SESSION_EXPIRED(Code.UNKNOWN, "mutex: session is expired"),
    NOBODY_ELECTED(Code.UNKNOWN, "election: no leader"),
    NOT_ELECTED(Code.UNKNOWN, "election: not leader"),
    LEADER_KEY_MISSING(Code.UNKNOWN, "\"leader\" field must be provided"),
    /** The text that grpc-go sends for an unknown service. */
    SERVICE_UNKNOWN(Code.NOT_FOUND, "unknown service"),
    MEMBER_NOT_FOUND(Code.NOT_FOUND, "etcdserver: member not found"),
    MEMBER_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: member ID already exist"),
    PEER_URL_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists"),
    MEMBER_URLS_INVALID(Code.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid"),
    /** etcd sends this error with the code Unknown; its client library turns that into FailedPrecondition. */
    NOT_ENOUGH_STARTED(Code.UNKNOWN, "etcdserver: re-configuration failed due to not enough started members"),
    NOT_A_LEARNER(Code.FAILED_PRECONDITION, "etcdserver: can only promote a learner member"),
    LEARNER_NOT_READY(
            Code.FAILED_PRECONDITION, "etcdserver: can only promote a learner member which is in sync with leader"),
    TOO_MANY_LEARNERS(Code.FAILED_PRECONDITION, "etcdserver: too many learner members in cluster"),
    UNHEALTHY(Code.UNAVAILABLE, "etcdserver: unhealthy cluster"),
    /** This condition is temporary, so the error has the code that clients and scripts retry. */
    MEMBER_CHANGE_UNFINISHED(
            Code.UNAVAILABLE,
            "lockstep: voters change one at a time, and one is still joining or leaving:"
                    + " wait until it has caught up, or remove the one that joins"),
    /** Only stored commands below feature level 6 are rejected with this. */
    PEER_URL_FIXED(Code.FAILED_PRECONDITION, "lockstep: the update can't move a member that has started"),
    MEMBER_CLAIMED(
            Code.FAILED_PRECONDITION,
            "lockstep: the member has started before with another data directory:"
                    + " restore that directory, or remove the member and add it again"),
    MEMBER_TOO_OLD(
            Code.FAILED_PRECONDITION,
            "lockstep: the cluster uses features that the member's software lacks: start a newer version"),
    CATCHING_UP(Code.UNAVAILABLE, "lockstep: the member is catching up: use another member until it is ready"),
    /** The message adds what to do. */
    ADDRESS_UNLISTED(Code.UNAVAILABLE, "lockstep: the member list lacks this node's peer address"),
    NOT_ALL_UPDATED(
            Code.FAILED_PRECONDITION,
            "lockstep: the request needs newer software on every member: update the members that lack it, then try"
                    + " again"),
    /** The form for etcd's clients up to 3.5, which try their next endpoint only after the code Unavailable. */
    LEARNER_NOT_SUPPORTED(Code.UNAVAILABLE, "etcdserver: rpc not supported for learner"),
    /** The form for etcd's clients from 3.6 on, which recognise the error only with the code FailedPrecondition. */
    LEARNER_NOT_SUPPORTED_SINCE_3_6(Code.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner"),
    /** The error's message also lists the endpoints of the leading site. */
    SITE_FOLLOWS(Code.UNAVAILABLE, "lockstep: this site follows another one and takes no writes: send them there"),
    SITE_SUPERSEDED(Code.UNAVAILABLE, "lockstep: another site has taken over from this one: use that one"),
    /** The error's message also lists the endpoints of the standby. */
    SITE_UNCONFIRMED(
            Code.UNAVAILABLE,
            "lockstep: this site may have been replaced, as a standby has not confirmed it within --site-lease"),
    SOURCE_UNREACHABLE(
            Code.UNAVAILABLE,
            "lockstep: the site that this one follows does not answer: read with stale consistency, or promote this"
                    + " site"),
    /** The error's message also gives the reason for the refusal. */
    SITE_REFUSED(Code.FAILED_PRECONDITION, "lockstep: refused in the current state of the sites"),
    /** The error's message also says what this member lacks. Clients try another member, which may have it. */
    LESS_PROTECTED(Code.UNAVAILABLE, "lockstep: this member serves no keys while it is less protected than its source"),
    /** The error's message also says what the site is still missing. */
    SITE_NOT_READY(Code.UNAVAILABLE, "lockstep: the site that takes over is not ready"),
    /** The command does not fit this site's current role or history. The error's message adds the reason. */
    SITE_CHANGED(
            Code.FAILED_PRECONDITION, "lockstep: not possible in the current state of the sites: see kv site status"),
    NOT_NEXT_REVISION(
            Code.FAILED_PRECONDITION, "lockstep: the changes of the source do not follow the newest revision here"),
    /** The message adds the reason for the refusal, and what to do. */
    SHARE_REFUSED(Code.FAILED_PRECONDITION, "lockstep: sharing refused"),
    SHARE_PAGE_LATE(Code.FAILED_PRECONDITION, "lockstep: the page does not continue what this site has merged"),
    /** The message adds what the write would have done, and what to do instead. */
    SHARED_WRITE_REFUSED(Code.INVALID_ARGUMENT, "lockstep: not possible below a shared prefix"),

    /** The message adds the cause. */
    NOT_EXPORTABLE(Code.FAILED_PRECONDITION, "lockstep: the data can't be saved in etcd's format"),
    /** The message adds the cause. After Unavailable, etcdctl would ask the same member again for ever. */
    BACKUP_NOT_CURRENT(
            Code.FAILED_PRECONDITION,
            "lockstep: this member can't prove that it is up to date, so take the backup from another one"),
    /** The message adds what is wrong. */
    BATCH_INVALID(Code.INVALID_ARGUMENT, "lockstep: invalid numbered write"),
    TICKET_EXPIRED(
            Code.FAILED_PRECONDITION,
            "lockstep: the ticket has expired, by its age, a change of the leading site or a restore: an earlier"
                    + " attempt without an answer may have happened, so read the keys before you write with a new ticket"),
    WRITER_OF_OTHER_USER(
            Code.FAILED_PRECONDITION, "lockstep: the writer belongs to another user: use a new random name"),
    SEQUENCE_PASSED(
            Code.FAILED_PRECONDITION,
            "lockstep: the writer has sent a higher sequence number since: this attempt changed nothing; give concurrent writes different writers"),
    REQUEST_ID_REUSED(
            Code.FAILED_PRECONDITION,
            "lockstep: the request id was used for a different write: give each write a new id"),
    /** Like {@link #ANSWER_LOST}, this error means that the write took effect. */
    ANSWER_GONE(
            Code.UNKNOWN,
            "lockstep: the write was carried out, so do not repeat it, but what it read can't be read again"),
    /** The message adds what the value is. */
    CANNOT_ADD(Code.FAILED_PRECONDITION, "lockstep: cannot add to the key"),
    BOUNDS_CROSSED(Code.INVALID_ARGUMENT, "lockstep: min must not be above max"),
    TTL_INVALID(Code.INVALID_ARGUMENT, "lockstep: ttl must be positive, and excludes lease and ignore_lease"),
    ADD_TTL_TOO_SHORT(Code.INVALID_ARGUMENT, "lockstep: the ttl of an add is below the cluster's minimum"),
    TTL_IN_TXN(
            Code.INVALID_ARGUMENT,
            "lockstep: a put in a transaction can't have a ttl: grant a lease, and attach the key to it"),

    NO_LEADER(Code.UNAVAILABLE, "etcdserver: no leader"),
    LEADER_CHANGED(Code.UNAVAILABLE, "etcdserver: leader changed"),
    STOPPED(Code.UNAVAILABLE, "etcdserver: server stopped"),
    TIMEOUT(Code.UNAVAILABLE, "etcdserver: request timed out"),
    TIMEOUT_LEADER_FAILED(Code.UNAVAILABLE, "etcdserver: request timed out, possibly due to previous leader failure"),
    TIMEOUT_CONNECTION_LOST(Code.UNAVAILABLE, "etcdserver: request timed out, possibly due to connection lost"),
    VIEW_TOO_OLD(Code.UNAVAILABLE, "lockstep: the read took longer than a view may be held: read fewer keys at a time"),
    CANCELLED(Code.CANCELLED, "etcdserver: request canceled"),
    CLIENT_TAKES_NOTHING(
            Code.UNAVAILABLE, "lockstep: the client has not read from the stream for too long: open it again"),
    /** The code is the one after which only a numbered write is repeated. */
    ANSWER_UNREAD(
            Code.INTERNAL,
            "lockstep: the client did not read the answer in time, so it was dropped: the call may have taken effect"),
    USER_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: user name is empty"),
    ROLE_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: role name is empty"),
    AUTH_FAILED(Code.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
    PERMISSION_NOT_GIVEN(Code.INVALID_ARGUMENT, "etcdserver: permission not given"),
    INVALID_AUTH_MANAGEMENT(Code.INVALID_ARGUMENT, "etcdserver: invalid auth management"),
    AUTH_OLD_REVISION(Code.INVALID_ARGUMENT, "etcdserver: revision of auth store is old"),
    PASSWORD_TOO_LONG(Code.INVALID_ARGUMENT, "lockstep: the password is longer than 72 bytes, which is bcrypt's limit"),
    ROOT_USER_NOT_EXIST(Code.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
    ROOT_ROLE_NOT_EXIST(Code.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
    USER_ALREADY_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: user name already exists"),
    USER_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: user name not found"),
    ROLE_ALREADY_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: role name already exists"),
    ROLE_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: role name not found"),
    ROLE_NOT_GRANTED(Code.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
    PERMISSION_NOT_GRANTED(Code.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
    TOKENS_NOT_ISSUED_HERE(
            Code.FAILED_PRECONDITION, "lockstep: this member has no priv-key in --auth-token and can't issue tokens"),
    PERMISSION_DENIED(Code.PERMISSION_DENIED, "etcdserver: permission denied"),
    INVALID_AUTH_TOKEN(Code.UNAUTHENTICATED, "etcdserver: invalid auth token"),
    AUTH_NOT_ENABLED(Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
    CORRUPT(Code.DATA_LOSS, "etcdserver: corrupt cluster"),
    DAMAGED(
            Code.DATA_LOSS,
            "lockstep: this member's files are damaged, see its log: take the backup from another member, and replace"
                    + " this one"),
    BOUND_ON_WRITE(
            Code.INVALID_ARGUMENT,
            "lockstep: max_staleness_millis and min_revision are for reads: this transaction may write"),
    BOUND_IN_TXN(
            Code.INVALID_ARGUMENT,
            "lockstep: max_staleness_millis and min_revision go on the transaction, not on the ranges in it"),
    MIN_REVISION_NEGATIVE(Code.INVALID_ARGUMENT, "lockstep: min_revision must be 0 or more"),
    /** A header that sets the consistency level is invalid. The message adds the header and its value. */
    DIAL_UNREADABLE(Code.INVALID_ARGUMENT, "lockstep: invalid consistency header"),
    OTHER_CLUSTER(Code.FAILED_PRECONDITION, "lockstep: the session belongs to another cluster: start a new session"),
    TIME_AMBIGUOUS(
            Code.FAILED_PRECONDITION, "lockstep: a wrong clock has made this time ambiguous, so name a revision"),
    TIMES_UNREAD(Code.ABORTED, "lockstep: this member is still reading the times of its history: try again"),
    STALENESS_NOT_PROVEN(Code.UNAVAILABLE, "lockstep: this member lags more than was asked for"),
    ACK_UNKNOWN(Code.INVALID_ARGUMENT, "lockstep: ack must be ACK_ACCEPTED, ACK_QUORUM, ACK_ALL or ACK_SITES"),
    ACK_WITHOUT_SITES(
            Code.FAILED_PRECONDITION,
            "lockstep: the write has no key below a prefix that is shared with another site, so no other site could"
                    + " confirm it: use --ack quorum, or see the shared prefixes in kv site status"),
    /** The message adds the field that is wrong. */
    SHARE_REQUEST_INVALID(Code.INVALID_ARGUMENT, "lockstep: invalid request about a shared prefix"),
    ACCEPTED_HAS_NO_ANSWER(
            Code.INVALID_ARGUMENT,
            "lockstep: ack=ACK_ACCEPTED answers before anything is known: it is for Put and DeleteRange without"
                    + " prev_kv"),
    ACCEPTED_IN_SESSION(
            Code.INVALID_ARGUMENT,
            "lockstep: a session reads its own writes, and ack=ACK_ACCEPTED may lose them: use ACK_QUORUM"),
    NOT_LEADER(Code.FAILED_PRECONDITION, "etcdserver: not leader"),
    BAD_LEADER_TRANSFEREE(Code.FAILED_PRECONDITION, "etcdserver: bad leader transferee"),
    DOWNGRADE_VERSION_FORMAT(Code.INVALID_ARGUMENT, "etcdserver: wrong downgrade target version format"),
    DOWNGRADE_TARGET_INVALID(Code.INVALID_ARGUMENT, "etcdserver: invalid downgrade target version"),
    NO_INFLIGHT_DOWNGRADE(Code.FAILED_PRECONDITION, "etcdserver: no inflight downgrade job"),
    DOWNGRADE_NOT_OFFERED(
            Code.FAILED_PRECONDITION,
            "lockstep: there is no older level of the API that this software could go back to"),
    UNKNOWN_METHOD(Code.UNKNOWN, "etcdserver: unknown method"),
    ALARM_UNKNOWN(
            Code.INVALID_ARGUMENT,
            "lockstep: an alarm is NOSPACE or CORRUPT, and its action is GET, ACTIVATE or DEACTIVATE");

    /**
     * gRPC's status codes with their numbers. They are repeated here so that replicated code does not depend on gRPC.
     */
    public enum Code {
        CANCELLED(1),
        UNKNOWN(2),
        INVALID_ARGUMENT(3),
        NOT_FOUND(5),
        PERMISSION_DENIED(7),
        RESOURCE_EXHAUSTED(8),
        FAILED_PRECONDITION(9),
        ABORTED(10),
        OUT_OF_RANGE(11),
        UNIMPLEMENTED(12),
        INTERNAL(13),
        UNAVAILABLE(14),
        DATA_LOSS(15),
        UNAUTHENTICATED(16);

        private final int number;

        Code(int number) {
            this.number = number;
        }

        public int number() {
            return number;
        }
    }

    private final Code code;
    private final String text;

    KvError(Code code, String text) {
        this.code = code;
        this.text = text;
    }

    public Code code() {
        return code;
    }

    public String text() {
        return text;
    }

    /** Returns the detail that a {@link KvException}'s message adds to this error's text, or an empty string. */
    public String detailIn(String message) {
        return message.length() == text.length() ? "" : message.substring((text + ": ").length());
    }
}
