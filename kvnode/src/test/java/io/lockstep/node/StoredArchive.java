package io.lockstep.node;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.config.ArchiveSettings;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.Upkeep;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.ShareStatusRequest;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.WritesGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The part of a {@link StoredSample} that holds an encrypted archive with the commands of feature levels 4 and 6, its
 * key, and the hash that its member answered last. The member follows a site, inherits its shared prefix, is promoted,
 * and then writes by itself. Finally it makes the changes of {@link StoredMembers}.
 */
final class StoredArchive {
    static final List<String> PARTS = List.of("archive", "archive.key", "archive.hash");

    private StoredArchive() {}

    /** Writes the {@link #PARTS} into the folder. */
    static void write(Path folder) throws IOException {
        Path objects = Files.createDirectory(folder.resolve("archive"));
        ArchiveSettings archive = ArchiveSettings.at(objects.toString())
                .withKeyFile(Files.writeString(folder.resolve("archive.key"), "ab".repeat(32)));
        try (KvNode node = KvNode.start(NodeConfig.embedded(folder.resolve("archiving"))
                .clientUrls("http://127.0.0.1:0")
                .upkeep(Upkeep.DEFAULT.withArchive(archive))
                .build())) {
            // With the base made first, all commands are in the log.
            await().atMost(StoredSites.TIMEOUT).ignoreExceptions().until(() -> hasBase(objects));
            inherit(node, folder);
            StoredSites.change(
                    node,
                    request -> request.getTermsBuilder()
                            .setRule(ConflictRule.NEWEST)
                            .setRetentionMillis(Duration.ofDays(1).toMillis()));
            WritesGrpc.newBlockingStub(node.channel())
                    .add(AddRequest.newBuilder()
                            .setKey(copyFromUtf8("visits"))
                            .setDelta(5)
                            .setTtl(3600)
                            .build());
            StoredMembers.change(node.channel());
            Files.writeString(folder.resolve("archive.hash"), String.valueOf(StoredDataTest.hash(node.channel(), 0)));
        }
    }

    private static boolean hasBase(Path objects) throws IOException {
        try (var files = Files.walk(objects)) {
            return files.anyMatch(file -> file.toString().endsWith(".base"));
        }
    }

    private static void inherit(KvNode standby, Path folder) {
        var sites = SitesGrpc.newBlockingStub(standby.channel());
        var shares = SharesGrpc.newBlockingStub(standby.channel());
        try (KvNode source = StoredSites.start(folder.resolve("source"));
                KvNode peer = StoredSites.start(folder.resolve("peer"))) {
            StoredSites.introduce(source, peer);
            StoredSample.put(source.channel(), "carts/ada", "tea", 0);
            sites.follow(FollowSiteRequest.newBuilder()
                    .addEndpoints("http://127.0.0.1:"
                            + source.clientAddresses().get(0).getPort())
                    .build());
            await().atMost(StoredSites.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> StoredDataTest.keys(standby.channel(), 0).size() == 1
                            && shares.status(ShareStatusRequest.getDefaultInstance())
                                    .getShares(0)
                                    .getShare()
                                    .getInheritance()
                                    .getWhole());
        }
        sites.lead(LeadSiteRequest.newBuilder().setPromote(true).build());
    }
}
