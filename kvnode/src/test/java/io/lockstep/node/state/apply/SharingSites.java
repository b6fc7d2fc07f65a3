package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.proto.share.Join.Keys.OWN;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.proto.log.Command;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The sites a and b for each test, and further ones on demand. They share nothing until the test connects them. */
abstract class SharingSites {
    @TempDir
    Path temp;

    SharingState a;
    SharingState b;

    private final List<SharingState> opened = new ArrayList<>();

    @BeforeEach
    void openSites() {
        a = site("a");
        b = site("b");
    }

    @AfterEach
    void closeSites() {
        opened.forEach(SharingState::close);
    }

    SharingState site(String name) {
        SharingState site = new SharingState(temp.resolve("site-" + opened.size()), name);
        opened.add(site);
        return site;
    }

    static void connect(SharingState... sites) {
        for (SharingState site : sites) {
            site.join(OWN, Stream.of(sites).filter(other -> other != site).toArray(SharingState[]::new));
        }
        SharingState.settle(sites);
    }

    /** Writes the key at both sites without an exchange in between. The write of b is the newer one. */
    void writeAtBoth(String key, String atA, String atB) {
        a.put(key, atA);
        b.nowMillis = Math.max(a.nowMillis, b.nowMillis);
        b.put(key, atB);
    }

    /** Puts many keys that begin with the text, in one transaction. */
    static void putMany(SharingState site, String start, int count) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < count; i++) {
            txn.addSuccessBuilder()
                    .setRequestPut(
                            StateHarness.put(start + (10_000 + i), site.name).getPut());
        }
        site.accept(StateHarness.txn(txn));
    }

    static Command.Builder deleteRange(String from, String to) {
        return Command.newBuilder()
                .setDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(bytes(from)).setRangeEnd(bytes(to)));
    }
}
