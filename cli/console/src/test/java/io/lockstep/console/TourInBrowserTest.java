package io.lockstep.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;

@Tag("full")
final class TourInBrowserTest {
    @TempDir
    static Path folder;

    private static RunningConsole tour;
    private static Chromium page;

    @BeforeAll
    static void start() {
        page = new Chromium();
        // The tour must ignore the variables that belong to the user's real cluster.
        tour = new RunningConsole(
                folder, "tour", Map.of("LOCKSTEP_ENDPOINTS", "no endpoint", "LOCKSTEP_CACERT", "missing.crt"));
    }

    @AfterAll
    static void stop() {
        try (RunningConsole unusedTour = tour;
                Chromium unusedPage = page) {
            assertThat(folder).isEmptyDirectory();
        }
    }

    /** Follows the page's advice once if a busy machine disturbs the step. */
    private static Chromium step(String button) {
        page.press(button).counts(".step :is(.lesson, .notice)", 1);
        return page.text(".step .notice").isEmpty() ? page : page.press(button);
    }

    private static void onward(String button) throws IOException {
        String step = page.text(".step > .muted").replaceAll("Step (\\d+) .*", "tour-$1");
        page.showsOnLaptop(".onward .button", step).press(button);
    }

    @Test
    void tour_byKeyboard_runsFromBeginningToEnd() throws IOException {
        page.open(tour.link()).sees("Replication", "Synchronisation", "Healthy").photograph("tour-start");
        onward("Start the tour");
        step("Write a price, and read it both ways").sees("Both reads returned the new price", "Newest at this site");
        onward("Next");
        step("Cut one off, and ask it for the price")
                .seesIn(".timeline li:last-child", "= 4.00", "s old")
                .seesIn(".node.warn", "Sees no leader", "cut off")
                .photograph("tour-stale");
        onward("Next");
        step("Ask for the current price").seesIn(".timeline", "Refused", "no leader");
        onward("Next");
        step("Write, and kill the leader").sees("took over after").seesIn(".node.bad", "killed");
        onward("Next");
        step("Open the shop")
                .seesIn(".lesson.bad", "had 3 teapots and sold 8")
                .counts(".sales .good", 3)
                .counts(".sales .bad", 5);
        onward("Next");
        step("Open the shop again")
                .sees("had 3 teapots and sold 3", "Customer 4: none left")
                .counts(".step .bad", 0);
        onward("Next");
        step("Lose site b")
                .sees("The jam had not been copied", "link down")
                .seesIn(".timeline .bad", "then lost", "jam is missing")
                .counts(".timeline .good", 1)
                .counts(".node.bad", 3)
                .photograph("tour-lost");
        onward("Next");
        step("Write at both sites")
                .seesIn(".sides", "Site b Visible", "tea", "Site a Hidden", "milk")
                .seesIn(".timeline .warn", "then hidden")
                .photograph("tour-conflict");
        page.press("Keep the value of a").sees("carts/ada is resolved", "No open conflicts");
        onward("Next");
        page.sees("What to choose for what", "Healthy").photograph("tour-end");
        onward("Try the consistency levels");

        page.press("Data")
                .press("Site b")
                .seesIn("[aria-current=true]", "Site b")
                .press("carts/")
                .press("ada")
                .seesIn(".value:not(.diff)", "milk");
    }

    @Test
    void buttons_breakAndHealMembersAndSites_andTheConsistencyShowsIt() throws IOException {
        page.open(tour.link()).click("Consistency").sees("Healthy").click("Start a steady load");
        String availability = ".charts .card:first-child .chart-legend";
        page.seesIn(availability, "linearizable 100", "bounded 100", "revision 100", "stale 100");

        page.click("n1");
        fault("Cut off").seesIn(".node.warn", "n1", "cut off");
        page.seesIn(availability, "linearizable 0", "bounded 0", "stale 100");
        page.click("Read").seesIn(".timeline", "Refused", "kv get clock --consistency linearizable");
        page.click("stale")
                .click("Read")
                .seesIn(".timeline", "s old", "client.keys().read(\"clock\", Consistency.stale());")
                .photograph("dial");

        page.click("Stop the load");
        fault("Slow down").sees("press Heal first");
        fault("Pause").seesIn(".node.bad", "n1", "paused");
        fault("Heal").sees("Healthy");
        fault("Slow down").seesIn(".node:is(.good, .lead)", "slowed");
        fault("Kill").seesIn(".node.bad", "n1", "killed");
        fault("Heal").sees("Healthy").counts(".fault", 0);
        fault("whole site");
        fault("Cut off").counts(".links .down", 2);
        fault("Heal").counts(".links .up", 2).sees("Healthy");
    }

    @Test
    void firstButton_nothingWasSelected_cutsOffOneMember_andTheAdviceIsToHeal() {
        page.open(tour.link()).click("Cluster").sees("Healthy");

        page.click(By.cssSelector(".faults > button"))
                .seesIn(".node.warn", "n3", "cut off")
                .counts(".fault", 1);
        page.click(By.cssSelector(".problems a[href*=partition]")).seesIn(".advice", "press Heal");
        assertThat(page.text(".advice")).doesNotContain("certificates");

        page.click("Cluster");
        fault("Heal").sees("Healthy");
    }

    @Test
    void views_afterBack_keepTheirMemberAndTheirResults() {
        page.open(tour.link()).click("Consistency").sees("Healthy").click("n1");
        fault("Cut off").seesIn(".node.warn", "n1", "cut off");
        page.type("Key", "prices/milk").click("stale").click("Read").seesIn(".timeline", "= 1.20");

        page.click("Help").sees("The words").driver.navigate().back();

        page.seesIn(".timeline", "= 1.20").click("Read").counts(".timeline li", 2);
        assertThat(page.text(".timeline li:first-child"))
                .containsIgnoringCase("stale read")
                .contains("prices/milk = 1.20");
        assertThat(page.text("[aria-label='Faults of site a'] .subject b").strip())
                .isEqualTo("n1");
        fault("Heal").sees("Healthy");
    }

    @Test
    void heal_afterTheStepThatLosesASite_bringsBackItsMembersAndItsLink() {
        page.open(tour.link()).click(By.cssSelector("[aria-label='A site is lost']"));
        step("Lose site b").counts(".node.bad", 3);

        page.click(By.xpath("//*[@aria-label='Faults of site b']/button[normalize-space()='Heal']"));

        page.counts(".fault", 0).counts(".links .up", 2).sees("Healthy");
    }

    /** Clicks a button of site a, once the previous fault has taken effect. */
    private static Chromium fault(String button) {
        return page.click(
                By.xpath("//*[@aria-label='Faults of site a']//button[not(@aria-disabled='true')][normalize-space()='"
                        + button + "']"));
    }
}
