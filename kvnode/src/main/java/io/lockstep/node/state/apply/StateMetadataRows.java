package io.lockstep.node.state.apply;

import com.google.common.primitives.Ints;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.api.AlarmMember;
import io.lockstep.node.state.mvcc.RevisionBounds;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.site.SiteRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the rows of the RocksDB column family that stores the state's metadata.
 * {@code docs/internals/disk-format.md} lists these rows.
 */
final class StateMetadataRows {
    private static final byte[] IDENTITY_ROW = row("identity");
    private static final byte[] POSITION_ROW = row("position");
    private static final byte[] LEVEL_ONCE_KNOWN_ROW = row("feature_level");
    private static final byte[] MEMBERS_FROM = row("member/");
    private static final byte[] MEMBERS_TO = row("member0");
    private static final byte[] MEMBERS_ADDED_ROW = row("members_added");
    private static final byte[] GONE_FROM = row("gone/");
    private static final byte[] GONE_TO = row("gone0");
    private static final byte[] SITE_ROW = row("site");
    private static final byte[] ALARMS_FROM = row("alarm/");
    private static final byte[] ALARMS_TO = row("alarm0");

    private StateMetadataRows() {}

    /** The row that marks a database as a Lockstep state, with its format and its cluster. */
    record Identity(int format, long clusterId) {}

    private static byte[] row(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    static void putIdentity(ApplyBatch batch, Identity identity) {
        batch.put(
                ColumnFamily.META,
                IDENTITY_ROW,
                ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                        .putInt(identity.format())
                        .putLong(identity.clusterId())
                        .array());
    }

    static @Nullable Identity identity(RowReader reader) {
        byte[] value = reader.get(ColumnFamily.META, IDENTITY_ROW);
        if (value == null) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        return new Identity(in.getInt(), in.getLong());
    }

    static void putPosition(ApplyBatch batch, AppliedPosition position, RevisionBounds revisions) {
        ByteBuffer row = ByteBuffer.allocate((5 + 2 * revisions.gaps().size()) * Long.BYTES + Integer.BYTES)
                .putLong(position.index())
                .putLong(position.term())
                .putLong(position.partialIndex())
                .putInt(position.partialCommands())
                .putLong(revisions.current())
                .putLong(revisions.compact());
        revisions.gaps().forEach(gap -> row.putLong(gap.after()).putLong(gap.to()));
        batch.put(ColumnFamily.META, POSITION_ROW, row.array());
    }

    record Position(AppliedPosition applied, RevisionBounds revisions) {}

    static Position position(RowReader reader) {
        byte[] value = reader.get(ColumnFamily.META, POSITION_ROW);
        if (value == null) {
            return new Position(AppliedPosition.NOTHING, RevisionBounds.NEW_STORE);
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        AppliedPosition applied = new AppliedPosition(in.getLong(), in.getLong(), in.getLong(), in.getInt());
        boolean copying = site(reader).getCopiedRevision() != 0;
        long current = in.getLong();
        long compact = in.getLong();
        List<RevisionBounds.Gap> gaps = new ArrayList<>();
        while (in.hasRemaining()) {
            gaps.add(new RevisionBounds.Gap(in.getLong(), in.getLong()));
        }
        return new Position(applied, new RevisionBounds(current, compact, copying, gaps));
    }

    static void putMember(ApplyBatch batch, MemberRecord member) {
        batch.put(ColumnFamily.META, memberRow(member.getMemberId()), member.toByteArray());
    }

    static void deleteMember(ApplyBatch batch, long memberId) {
        batch.delete(ColumnFamily.META, memberRow(memberId));
    }

    static @Nullable MemberRecord member(RowReader reader, long memberId) {
        byte[] value = reader.get(ColumnFamily.META, memberRow(memberId));
        return value == null ? null : parseMember(value);
    }

    /** Returns all members, sorted by unsigned member id. */
    static List<MemberRecord> members(RowReader reader) {
        List<MemberRecord> members = new ArrayList<>();
        try (Cursor rows = reader.cursor(ColumnFamily.META, MEMBERS_FROM, MEMBERS_TO)) {
            for (; rows.valid(); rows.next()) {
                members.add(parseMember(rows.value()));
            }
        }
        return List.copyOf(members);
    }

    private static MemberRecord parseMember(byte[] value) {
        try {
            return MemberRecord.parseFrom(value);
        } catch (InvalidProtocolBufferException e) {
            throw new ApplyException("a stored member record does not parse", e);
        }
    }

    private static byte[] memberRow(long memberId) {
        return memberRow(MEMBERS_FROM, memberId);
    }

    private static byte[] memberRow(byte[] prefix, long memberId) {
        return ByteBuffer.allocate(prefix.length + Long.BYTES)
                .put(prefix)
                .putLong(memberId)
                .array();
    }

    /**
     * How many members were added since the cluster was bootstrapped. The count gives each addition a unique number.
     */
    static int countAdded(RowReader reader) {
        return intIn(reader, MEMBERS_ADDED_ROW, 0);
    }

    static void putCountAdded(ApplyBatch batch, int count) {
        putInt(batch, MEMBERS_ADDED_ROW, count);
    }

    /**
     * Records a removed member forever, since it may come back at any time and must be rejected. These rows are few,
     * because operators remove members by hand.
     */
    static void putGone(ApplyBatch batch, long memberId) {
        batch.put(ColumnFamily.META, memberRow(GONE_FROM, memberId), new byte[0]);
    }

    static boolean isGone(RowReader reader, long memberId) {
        return reader.get(ColumnFamily.META, memberRow(GONE_FROM, memberId)) != null;
    }

    /** Members that were removed. */
    static Set<Long> gone(RowReader reader) {
        Set<Long> gone = new TreeSet<>();
        try (Cursor rows = reader.cursor(ColumnFamily.META, GONE_FROM, GONE_TO)) {
            for (; rows.valid(); rows.next()) {
                gone.add(ByteBuffer.wrap(rows.key()).getLong(GONE_FROM.length));
            }
        }
        return Collections.unmodifiableSet(gone);
    }

    static void deleteGone(ApplyBatch batch, long memberId) {
        batch.delete(ColumnFamily.META, memberRow(GONE_FROM, memberId));
    }

    static void putAlarm(ApplyBatch batch, AlarmMember alarm) {
        batch.put(ColumnFamily.META, alarmRow(alarm), alarm.toByteArray());
    }

    static void deleteAlarm(ApplyBatch batch, AlarmMember alarm) {
        batch.delete(ColumnFamily.META, alarmRow(alarm));
    }

    /** Returns the raised alarms, sorted by kind and then by unsigned member id. */
    static List<AlarmMember> alarms(RowReader reader) {
        List<AlarmMember> alarms = new ArrayList<>();
        try (Cursor rows = reader.cursor(ColumnFamily.META, ALARMS_FROM, ALARMS_TO)) {
            for (; rows.valid(); rows.next()) {
                alarms.add(AlarmMember.parseFrom(rows.value()));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new ApplyException("a stored alarm does not parse", e);
        }
        return List.copyOf(alarms);
    }

    private static byte[] alarmRow(AlarmMember alarm) {
        return ByteBuffer.allocate(ALARMS_FROM.length + Integer.BYTES + Long.BYTES)
                .put(ALARMS_FROM)
                .putInt(alarm.getAlarmValue())
                .putLong(alarm.getMemberID())
                .array();
    }

    static void putSite(ApplyBatch batch, SiteRecord site) {
        if (site.equals(SiteRecord.getDefaultInstance())) {
            batch.delete(ColumnFamily.META, SITE_ROW);
        } else {
            batch.put(ColumnFamily.META, SITE_ROW, site.toByteArray());
        }
    }

    /** Returns the site record. If none is stored, this cluster leads and knows no other site. */
    static SiteRecord site(RowReader reader) {
        byte[] value = reader.get(ColumnFamily.META, SITE_ROW);
        try {
            return value == null ? SiteRecord.getDefaultInstance() : SiteRecord.parseFrom(value);
        } catch (InvalidProtocolBufferException e) {
            throw new ApplyException("the stored record of this site does not parse", e);
        }
    }

    /** The highest feature level that a command in the log has needed so far. */
    static int levelInUse(RowReader reader) {
        Identity identity = identity(reader);
        return identity == null ? FeatureLevel.FIRST : StateFormatVersion.featureLevel(identity.format());
    }

    static void putLevelOnceKnown(ApplyBatch batch, int level) {
        putInt(batch, LEVEL_ONCE_KNOWN_ROW, level);
    }

    /** The highest feature level that all members ever knew at the same time, whether it is in use or not. */
    static int levelOnceKnown(RowReader reader) {
        return intIn(reader, LEVEL_ONCE_KNOWN_ROW, FeatureLevel.FIRST);
    }

    private static void putInt(ApplyBatch batch, byte[] row, int value) {
        batch.put(ColumnFamily.META, row, Ints.toByteArray(value));
    }

    private static int intIn(RowReader reader, byte[] row, int ifAbsent) {
        byte[] value = reader.get(ColumnFamily.META, row);
        return value == null ? ifAbsent : ByteBuffer.wrap(value).getInt();
    }
}
