package io.lockstep.console.data;

import com.google.protobuf.ByteString;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.SharedPrefix;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.ConflictsResponse;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.Version;
import io.lockstep.proto.share.VersionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists and resolves the conflicts of shared prefixes. */
public final class ConflictTable {
    private static final int PAGE = 20;

    private ConflictTable() {}

    /** @param value null for a deletion */
    public record Side(
            String site,
            double timeMillis,
            @Nullable DisplayBytes value,
            @Nullable String json) {}

    /**
     * @param versions names exactly these versions, for {@link #resolve}
     * @param sides the visible version comes first
     */
    public record Row(DisplayBytes key, String versions, List<Side> sides) {}

    /** @param next where the following page starts; null at the end */
    public record Listing(
            List<String> prefixes,
            List<Row> conflicts,
            @Nullable String next) {}

    /** Reads each shared prefix separately, because the user may lack permission for the keys between them. */
    public static Listing read(KvClient client, ByteString from) {
        List<SharedPrefix> shares = InterruptibleWait.await(client.shares().status());
        List<String> prefixes = shares.stream()
                .map(share -> DisplayBytes.key(share.prefix()).text())
                .toList();
        List<Row> rows = new ArrayList<>();
        for (SharedPrefix share : shares) {
            KeyRange range = KeyRange.prefix(share.prefix());
            boolean isAhead = ByteString.unsignedLexicographicalComparator().compare(from, range.key()) <= 0;
            if (isAhead || from.startsWith(share.prefix())) {
                ConflictsResponse page = InterruptibleWait.await(client.raw()
                        .conflicts(ConflictsRequest.newBuilder()
                                .setKey(isAhead ? range.key() : from)
                                .setRangeEnd(range.end())
                                .setLimit(PAGE)
                                .build()));
                page.getConflictsList().forEach(conflict -> rows.add(row(conflict)));
                if (page.getMore()) {
                    ByteString last =
                            page.getConflicts(page.getConflictsCount() - 1).getKey();
                    return new Listing(prefixes, rows, DisplayBytes.base64(last.concat(PagedKeyReader.ZERO)));
                }
            }
        }
        return new Listing(prefixes, rows, null);
    }

    private static Row row(Conflict conflict) {
        ResolveRequest.Builder versions = ResolveRequest.newBuilder().setKey(conflict.getKey());
        for (Version version : conflict.getVersionsList()) {
            versions.addReplaces(
                    VersionId.newBuilder().setOrigin(version.getOrigin()).setNumber(version.getNumber()));
        }
        return new Row(
                DisplayBytes.key(conflict.getKey()),
                DisplayBytes.base64(versions.build().toByteString()),
                conflict.getVersionsList().stream().map(ConflictTable::side).toList());
    }

    private static Side side(Version version) {
        return new Side(
                version.getSite(),
                version.getClockMicros() / 1e3,
                version.getDeleted() ? null : DisplayBytes.value(version.getValue()),
                JsonPrettyPrinter.of(version.getValue()).orElse(null));
    }

    /**
     * Replaces the versions that the person saw. Returns false, and changes nothing, if the key has others by now.
     *
     * @param value null to delete the key
     */
    public static boolean resolve(KvClient client, ByteString versions, @Nullable ByteString value) {
        try {
            ResolveRequest request = ResolveRequest.parseFrom(versions).toBuilder()
                    .setDelete(value == null)
                    .setValue(value == null ? ByteString.EMPTY : value)
                    .build();
            return InterruptibleWait.await(client.raw().resolve(request)).getSucceeded();
        } catch (IOException malformed) {
            throw CommandFailed.usage("the request names no versions of a conflict");
        }
    }
}
