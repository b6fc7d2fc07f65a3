package io.lockstep.node.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.lockstep.proto.log.CommandBatch;
import org.junit.jupiter.api.Test;

final class PrefetchKeysTest {
    @Test
    void of_commandsOfEachKind_namesEachSingleKeyOnce() throws TextFormat.ParseException {
        CommandBatch entry = TextFormat.parse("""
                commands { put { key: "put" } }
                commands { delete_range { key: "deleted" } }
                commands { delete_range { key: "from" range_end: "to" } }
                commands { txn {
                  compare { key: "compared" }
                  success { request_put { key: "put" } }
                  success { request_delete_range { key: "then" } }
                  failure { request_put { key: "else" } } } }
                commands { batch { writes { command { add { key: "added" } } } writes { rejected {} } } }
                commands { follow { events { kv { key: "followed" } } } }
                commands { lease_grant {} }""", CommandBatch.class);

        assertThat(PrefetchKeys.of(entry.getCommandsList()))
                .map(ByteString::toStringUtf8)
                .containsExactly("put", "deleted", "compared", "then", "added", "followed");
    }
}
