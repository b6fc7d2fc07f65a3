package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.lockstep.api.MemberListResponse;
import io.lockstep.fixtures.RewrittenResponses;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class ShareSetupTest {
    @Test
    void share_beforeThePeerHasPublishedItsUrls_waitsForThem() {
        AtomicInteger lists = new AtomicInteger();
        var late = new RewrittenResponses<>(
                MemberListResponse.class,
                list -> lists.incrementAndGet() > 3
                        ? list
                        : list.toBuilder().clearMembers().build());
        try (EmbeddedCluster one = EmbeddedCluster.start(1);
                EmbeddedCluster other = EmbeddedCluster.start(1);
                KvClient a = KvClient.builder().endpoints(one.endpoint(0)).build();
                KvClient b = KvClient.builder()
                        .endpoints(other.endpoint(0))
                        .interceptors(late)
                        .build()) {
            assertThatCode(() -> a.shares().share("p/", b, ShareOptions.DEFAULT).join())
                    .doesNotThrowAnyException();
        }
    }
}
