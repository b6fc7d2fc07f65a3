package io.lockstep.cli.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HumanTimeParserTest {
    private static Instant read(String text) {
        return new HumanTimeParser("--at", text, ZonedDateTime.parse("2026-12-29T15:30:00+01:00[Europe/Berlin]"))
                .past();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "14:05 | 2026-12-29T13:05:00Z",
                "14:05:09,412 | 2026-12-29T13:05:09.412Z",
                "9:05 | 2026-12-29T08:05:00Z",
                "2:05 pm | 2026-12-29T13:05:00Z",
                "12AM | 2026-12-28T23:00:00Z",
                "14:05 UTC | 2026-12-29T14:05:00Z",
                "Yesterday at 23:10 | 2026-12-28T22:10:00Z",
                "2026-07-01 14:05 | 2026-07-01T12:05:00Z",
                "2026-12-29T14:05:09.412345Z | 2026-12-29T14:05:09.412Z",
                "2026-12-29T14:05:09+0530 | 2026-12-29T08:35:09Z",
                "2026-12-29 08:00 America/New_York | 2026-12-29T13:00:00Z",
                "2026-10-25T02:30+01:00 | 2026-10-25T01:30:00Z",
                "10 minutes ago | 2026-12-29T14:20:00Z",
                "an hour ago | 2026-12-29T13:30:00Z",
                "1 hour and 30 mins ago | 2026-12-29T13:00:00Z",
                "1h30m | 2026-12-29T13:00:00Z",
                "1.5 hours ago | 2026-12-29T13:00:00Z",
                "1 day, 2 hours, and 3 secs ago | 2026-12-28T12:29:57Z",
                "-90 s | 2026-12-29T14:28:30Z",
                "2 days ago | 2026-12-27T14:30:00Z",
                "1 week ago | 2026-12-22T14:30:00Z",
                "@1798552800 | 2026-12-29T14:00:00Z",
                "Tue Dec  1 14:05:09 UTC 2026 | 2026-12-01T14:05:09Z",
                "now | 2026-12-29T14:30:00Z"
            })
    void time_asPeopleTypeIt_isRead(String text, String instant) {
        assertThat(read(text)).isEqualTo(Instant.parse(instant));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "16:00 | is in the future",
                "2:05 | write the hour as 02 or 14",
                "2026-10-25 02:30 | write 2026-10-25T02:30+02:00 or 2026-10-25T02:30+01:00",
                "2026-03-29 02:30 | did not exist",
                "2026-12-28 | is a whole day",
                "03/04/2026 14:05 | day or the month first",
                "14:05 IST | several meanings",
                "1405 | is a number",
                "@1798552800000 | @SECONDS",
                "25:00 | not a valid time",
                "2026-02-30 10:00 | not a valid time",
                "1 month ago | is not a time",
                "1,5 hours ago | write it like 1.5 hours",
                "1,000 seconds ago | a comma in a number",
                "1, 5 hours ago | is not a time",
                "1 and 5 hours ago | is not a time",
                "1 .5 hours ago | is not a time",
                "5 m s ago | is not a time",
                "1 hand | is not a time",
                "+5m | is not a time",
                "0230 | write 02:30, or the revision",
                "1 0 minutes ago | is not a time",
                "'' | is not a time"
            })
    void time_ambiguousOrWrong_isRefusedWithTheReason(String text, String why) {
        assertThatThrownBy(() -> read(text)).isInstanceOf(CommandFailed.class).hasMessageContaining(why);
    }
}
