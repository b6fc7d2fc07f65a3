package io.lockstep.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import io.lockstep.client.GetOptions;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Lease;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.WindowType;

@Tag("full")
final class DataInBrowserTest {
    private static final String VALUE = ".value:not(.diff)";

    @TempDir
    static Path folder;

    private static EmbeddedCluster cluster;
    private static KvClient client;
    private static Keyspace keys;
    private static RunningConsole console;
    private static Chromium page;

    @BeforeAll
    static void start() {
        page = new Chromium();
        cluster = EmbeddedCluster.start(1);
        client = KvClient.builder()
                .endpoints(cluster.endpoints())
                .timeout(RunningConsole.TIMEOUT)
                .build();
        keys = client.keys();
        console = new RunningConsole(folder, "console --endpoints " + cluster.endpoint(0));
    }

    @AfterAll
    static void stop() {
        if (page != null) {
            console.close();
            client.close();
            cluster.close();
            page.close();
        }
    }

    private static Chromium data() {
        return page.open(console.link()).sees("Healthy").click("Data");
    }

    @Test
    void json_isIndented_andItsHistoryShowsTheDifferences() throws IOException {
        keys.put("config/flags/gift-wrap", "on");
        keys.put("config/limits", "100");
        keys.put("config/shop", "{\"id\":12345678901234567890,\"currency\":\"EUR\",\"open\":false}");
        keys.put("config/shop", "{\"id\":12345678901234567890,\"currency\":\"EUR\",\"open\":true}");

        data().click("config/").sees("3 keys with this prefix", "flags/").click("shop");

        page.seesIn(VALUE, "\"id\": 12345678901234567890")
                .seesIn(".removed", "\"open\": false")
                .counts(".removed", 1)
                .photograph("keys");
    }

    @Test
    void markup_inKeysAndValues_staysText() {
        String markup = "</pre><img src=x onerror=alert(1)>";
        data().click("Watch").sees("Watching all keys");
        keys.put("<script>", markup);

        page.seesIn("table", "<script>", markup)
                .counts("main :is(img, script)", 0)
                .click("<script>");
        page.seesIn("h2", "<script>")
                .seesIn(VALUE, markup)
                .seesIn(".diff", markup)
                .seesIn(".entries", "<script>")
                .counts("main :is(img, script)", 0);
    }

    @Test
    void binaryKeyAndValue_areEscaped_andAnEditKeepsTheBytesAndTheLease() {
        ByteString key = ByteString.fromHex("62696e2fff00");
        ByteString value = ByteString.fromHex("00fe0d0a41");
        try (Lease lease = keys.openLease(Duration.ofMinutes(5))) {
            keys.put(key, value, PutOptions.DEFAULT.lease(lease));

            data().click("bin/")
                    .click("\\xff\\x00")
                    .seesIn(VALUE, "\\x00\\xfe\\x0d\\x0aA")
                    .click("Edit")
                    .click("Save")
                    .sees("Version 2");

            assertThat(keys.read(key, GetOptions.DEFAULT).first().orElseThrow())
                    .extracting("valueBytes", "lease")
                    .containsExactly(value, lease.id());
        }
    }

    @Test
    void textThatLooksLikeAnEscape_differsFromTheByte_andIsEditedAsText() {
        keys.put("escapes/\\xff", "a\\xff");
        keys.put("escapes/" + "long".repeat(500), "");
        keys.put(
                ByteString.copyFromUtf8("escapes/").concat(ByteString.fromHex("ff")),
                ByteString.EMPTY,
                PutOptions.DEFAULT);

        data().click("escapes/").seesIn(".entries", "\\x5cxff", " \\xff").click("\\x5cxff");
        page.seesIn(VALUE, "a\\x5cxff").sees("Text").click("Edit").click("Save").sees("Version 2");

        assertThat(keys.get("escapes/\\xff")).contains("a\\xff");
        assertThat((Long) page.driver.executeScript("return document.querySelector('.entries').offsetHeight"))
                .isLessThan(150);
    }

    @Test
    void space_showsTheLargestPrefixesFirst() throws IOException {
        IntStream.range(0, 12).forEach(n -> keys.put("du/small/" + n, "x"));
        keys.put("du/large/file", "x".repeat(100_000));
        data().click("Space").type("Prefix", "du/").click("Count");

        page.seesIn("table", "du/ 97.8 KiB 13 13 du/large/ 97.7 KiB 1 1 du/large/file", "2 more")
                .photograph("space");
        page.click("du/small/").counts("tbody tr", 12);
    }

    @Test
    void textWithWindowsLineEnds_isEditedAsText_andKeepsThem() {
        keys.put("win.ini", "a\r\nb");

        data().click("win.ini")
                .sees("Text with CRLF")
                .click("Edit")
                .type("Value", "c\nd")
                .click("Save")
                .sees("Version 2");

        assertThat(keys.get("win.ini")).contains("c\r\nd");
    }

    @Test
    void valueOfOneMegabyte_isShownInPieces_andSavedWhole() {
        String value = ("é" + "x".repeat(97) + "\n").repeat(10_000);
        keys.put("large", value);

        data().click("large")
                .sees("The first 20,000 of 990,000")
                .click("Show more")
                .sees("The first 80,000");
        page.click("Edit").click("Save").sees("Version 2", "the value is the same");

        assertThat(keys.get("large")).contains(value);
    }

    @Test
    void millionKeysBelowOnePrefix_areListedAndSearchedInPages() {
        for (int first = 0; first < 1_000_000; first += 125) {
            keys.commit(Txn.of(IntStream.range(first, first + 125)
                    .mapToObj(n -> Op.put("many/" + (1_000_000 + n), ""))
                    .toArray(Op[]::new)));
        }

        data().click("many/").sees("1,000,000 keys with this prefix").counts(".entries li", 100);
        page.click("Next").sees("1000100", "999,900 keys from this page on").counts(".entries li", 100);
        page.type("Name", "17").click("Jump").sees("1700000", "300,000 keys from this page on");
        page.type("Search", "1999999")
                .sees("1 found in 1,000,000 keys")
                .click("1999999")
                .seesIn("h2", "many/1999999");
    }

    @Test
    void search_whileKeysChange_followsThem() {
        keys.put("fruit/apple", "");
        data().click("fruit/")
                .sees("1 key with this prefix")
                .type("Search", "apple")
                .sees("1 found in 1 key");

        keys.commit(Txn.of(Op.delete("fruit/apple"), Op.put("fruit/pineapple", ""), Op.put("fruit/pear", "")));

        page.sees("1 found in 2 keys");
        assertThat(page.text(".entries")).isEqualTo("pineapple");
    }

    @Test
    void twoPeople_editOneKey_andNeitherOverwritesTheOtherUnseen() throws IOException {
        keys.put("motd", "first");
        data().click("motd").click("Edit").type("Value", "mine");
        String mine = page.driver.getWindowHandle();

        page.driver.switchTo().newWindow(WindowType.WINDOW);
        data().click("motd").click("Edit").type("Value", "theirs").click("Save").sees("Version 2");
        page.driver.close();
        page.driver.switchTo().window(mine);

        page.sees("Version 2")
                .click("Save")
                .sees("Somebody else has changed this key")
                .seesIn(VALUE, "theirs")
                .photograph("edit");
        assertThat(keys.get("motd")).contains("theirs");
        page.click("Replace it with my text").sees("Version 3");
        assertThat(keys.get("motd")).contains("mine");
    }

    @Test
    void conflict_withAVersionThatHasALease_namesTheLease() {
        keys.put("owner", "first");
        data().click("owner").click("Edit").type("Value", "mine");
        try (Lease lease = keys.openLease(Duration.ofMinutes(5))) {
            keys.put("owner", "theirs", PutOptions.DEFAULT.lease(lease));

            page.click("Save")
                    .sees("Somebody else has changed", "the lease " + Long.toHexString(lease.id()))
                    .click("Cancel");
        }
    }

    @Test
    void draftOfANewKey_afterAVisitToAnotherView_keepsItsName() {
        keys.put("app/old", "");
        data().click("app/").click("New key").type("Value", "draft").type("Key", "app/new");
        page.click("Watch").sees("Watching all keys").driver.navigate().back();

        page.sees("your unsaved text").click("Save").sees("Version 1");

        assertThat(keys.get("app/new")).contains("draft");
        assertThat(keys.get("app/")).isEmpty();
    }

    @Test
    void newKey_inAFolderWhoseNameIsNotText_isCreatedInThatFolder() {
        keys.put(ByteString.fromHex("e92f61"), ByteString.EMPTY, PutOptions.DEFAULT);

        data().click("\\xe9/")
                .sees("1 key with this prefix")
                .click("New key")
                .sees("Key, after \\xe9/")
                .type("Key", "b")
                .click("Save")
                .sees("Version 1");

        assertThat(keys.read(ByteString.fromHex("e92f62"), GetOptions.DEFAULT).first())
                .isPresent();
    }

    @Test
    void text_typedDuringASlowSave_staysInTheEditor_andCanBeSaved() {
        data().click("New key").type("Key", "slow").type("Value", "one");
        page.driver.executeScript("const plain = fetch; const held = new Promise((go) => { window.release = go; });"
                + " window.fetch = (url, request) => plain(url, request)"
                + ".then((response) => (url === 'api/save' ? held.then(() => response) : response));");

        page.click("Save").type("Value", "two").driver.executeScript("release()");

        page.sees("is not saved yet");
        assertThat(keys.get("slow")).contains("one");
        page.click("Save").sees("Version 2");
        assertThat(keys.get("slow")).contains("two");
    }

    @Test
    void newKey_isCreated_andDeletedOnlyAsItWasSeen() {
        data().click("New key")
                .type("Key", "fresh")
                .type("Value", "one")
                .click("Save")
                .sees("Version 1")
                .click("Delete")
                .sees("Delete version 1");
        keys.put("fresh", "two");

        page.click("Delete it").sees("it was not deleted").click("Cancel").seesIn(VALUE, "two");
        page.click("Delete").click("Delete it").sees("This key does not exist");

        assertThat(keys.get("fresh")).isEmpty();
    }

    @Test
    void history_namesTheAuthor_andGoesBackOnlyFromTheVersionThatWasSeen() throws IOException {
        keys.put("limit", "good");
        keys.put("limit", "bad");
        data().click("limit")
                .sees("client 127.0.0.1")
                .click("Go back to this version")
                .sees("Replace version 2");
        page.photograph("history");
        keys.put("limit", "unseen");
        page.sees("Version 3").click("Write it").sees("nothing was written").click("Cancel");
        assertThat(keys.get("limit")).contains("unseen");

        keys.delete("limit");
        page.sees("This key does not exist", "Deleted")
                .click("Go back to this version")
                .click("Write it");

        page.seesIn(VALUE, "unseen");
        assertThat(keys.get("limit")).contains("unseen");
    }

    @Test
    void history_ofLongValues_showsTheWholeChange_andGoesBackToAValueFromBeforeACompaction() throws IOException {
        String old = "first-" + "x".repeat(3_000) + "-before";
        keys.put("long", old);
        client.maintenance()
                .compact(keys.put("later", "").revision().orElseThrow(), false)
                .join();
        keys.put("long", "second-" + "x".repeat(3_000) + "-after");

        data().click("long").counts(".version", 2).click("Whole change");
        page.seesIn(".removed", "x-before").seesIn(".added", "x-after");
        page.click(By.xpath("(//button[.='Whole value'])[2]"));

        page.eventually(() -> assertThat(page.text(".version " + VALUE)).isEqualTo(old))
                .photograph("whole");

        page.click("Go back to this version").click("Write it").sees("Version 3");
        assertThat(keys.get("long")).contains(old);
    }

    @Test
    void deletedKey_isFoundByItsName() throws IOException {
        keys.put("gone/key", "last words");
        keys.delete("gone/key");

        data().type("Prefix", "gone/key").click("Go").sees("Deleted", "last words");
        data().type("Search", "gone/key")
                .click("Open the history of “gone/key”")
                .sees("Deleted", "last words");
        page.photograph("deleted");
    }

    @Test
    void leases_countDown_andLocksNameTheirHolders() throws IOException {
        try (Lease first = keys.openLease(Duration.ofMinutes(10));
                Lease second = keys.openLease(Duration.ofMinutes(10))) {
            keys.campaign("jobs/mailer", "worker-1", first, RunningConsole.TIMEOUT);
            keys.put("jobs/mailer/" + Long.toString(second.id(), 16), "worker-2", PutOptions.DEFAULT.lease(second));
            keys.readLock("jobs/report", first, RunningConsole.TIMEOUT);
            keys.readLock("jobs/report", second, RunningConsole.TIMEOUT);

            data().click("Leases and locks")
                    .sees("jobs/mailer worker-1 lease " + Long.toHexString(first.id()), "s of 600 s");

            assertThat(page.text("[data-label=Waiting]"))
                    .matches("worker-2 lease " + Long.toHexString(second.id()) + " queued at revision [\\d,]+ nobody");
            String left = page.text("[data-label='Time left']");
            page.eventually(() ->
                            assertThat(page.text("[data-label='Time left']")).isNotEqualTo(left))
                    .photograph("leases");
        }
    }

    @Test
    void leaseWithManyKeys_andLockWithManyWaiters_areListedWhole() {
        List<Lease> leases = Stream.generate(() -> keys.openLease(Duration.ofMinutes(10)))
                .limit(8)
                .toList();
        try {
            for (Lease lease : leases.reversed()) {
                keys.put(
                        "busy/" + Long.toString(lease.id(), 16),
                        "w" + leases.indexOf(lease),
                        PutOptions.DEFAULT.lease(lease));
            }
            keys.commit(Txn.of(IntStream.range(100, 220)
                    .mapToObj(n -> Op.put("owned/" + n, "", PutOptions.DEFAULT.lease(leases.getFirst())))
                    .toArray(Op[]::new)));

            data().click("Leases and locks").click("and 2 more").sees("Leases of the keys below busy/");
            assertThat(page.text("[data-label='Held by'] b")).isEqualTo("w7");
            assertThat(page.text("[data-label=Waiting] b")).isEqualTo("w6 w5 w4 w3 w2 w1 w0");

            page.click("Leases and locks").click("and 116 more").sees("121 keys in all", "owned/198");
            page.click("Next").sees("owned/199", "owned/219").counts("[data-label=Keys] a", 21);
        } finally {
            leases.forEach(Lease::close);
        }
    }

    @Test
    void watch_missesNothingDuringAPause_andSaysIfItWasCompacted() throws IOException {
        data().click("Watch")
                .type("Prefix", "orders/")
                .click("Watch prefix")
                .sees("Watching orders/")
                .click("Pause")
                .sees("Paused");
        keys.put("orders/1", "teapot");
        keys.put("elsewhere", "unseen");
        keys.delete("orders/1");
        page.click("Continue")
                .sees("2 changes", "put orders/1 teapot", "delete orders/1")
                .photograph("watch")
                .click("Pause")
                .sees("Paused");

        keys.put("orders/2", "missed");
        client.maintenance()
                .compact(keys.put("orders/2", "kept").revision().orElseThrow(), false)
                .join();

        page.click("Continue")
                .sees("Some changes are missing", "orders/2 kept")
                .click("orders/2")
                .sees("Older versions were compacted");
    }

    @Test
    void watch_afterBack_hasItsPrefixAndItsChanges_andThoseMadeMeanwhile() {
        data().click("Watch").type("Prefix", "mail/").click("Watch prefix").sees("Watching mail/");
        keys.put("mail/1", "before");
        page.click("mail/1").seesIn(VALUE, "before");
        keys.put("mail/2", "meanwhile");

        page.driver.navigate().back();

        page.sees("Watching mail/: 2 changes");
        assertThat(page.text("[data-label=Value]")).isEqualTo("meanwhile before");
    }

    @Test
    void read_onAPhone_bringsItsResultOntoTheScreen() {
        keys.put("greeting", "hello");

        page.open(console.link()).onPhone().click("Consistency").click("Read");

        page.seesIn(".timeline", "= hello").hasOnScreen(".timeline li");
    }

    @Test
    void focus_afterALinkOrButtonThatDisappears_staysWhereThatWas() {
        keys.put("deep/er/key", "value");

        data().press("deep/").sees("er/").counts(".split:focus", 1);
        page.press("er/").seesIn(".entries", "key").counts(".split:focus", 1).press("key");
        page.press("Delete").press("Cancel").counts(".split > .stack:focus", 1);
    }

    @Test
    void page_withoutTheToken_showsNothingOfTheCluster() {
        page.open(console.link()).sees("Healthy").driver.executeScript("localStorage.clear()");

        page.open(console.origin()).sees("open the whole link that kv printed").counts(".site", 0);
    }

    @Test
    void pageOfAnotherOrigin_cannotWrite_evenWithTheToken() {
        String body = new Gson()
                .toJson(Map.of("member", console.site().members().get(0).address(), "key", "forged", "value", "x"));
        String script = "const [url, token, body, done] = arguments;"
                + " fetch(url, {method: 'POST', headers: {Authorization: 'Bearer ' + token}, body}).then(r => done('' + r.status), () => done('refused'))";
        Supplier<Object> write =
                () -> page.driver.executeAsyncScript(script, console.origin() + "/api/write", console.token(), body);

        page.open(cluster.endpoint(0) + "/version");
        assertThat(write.get()).isEqualTo("refused");
        assertThat(keys.get("forged")).isEmpty();

        page.open(console.link());
        assertThat(write.get()).isEqualTo("200");
    }
}
