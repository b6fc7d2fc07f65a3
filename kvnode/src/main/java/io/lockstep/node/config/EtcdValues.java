package io.lockstep.node.config;

import io.lockstep.proto.time.GoDuration;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * Replaces values with which etcd starts, but which Lockstep does not accept. It does so only where the meaning is
 * clear, and never guesses the value of a setting that protects the cluster.
 */
final class EtcdValues {
    private EtcdValues() {}

    /** Returns the value to use instead, or empty if the text is valid or has no replacement. */
    static Optional<String> nearest(Setting<?> setting, String text) {
        if (setting.equals(Settings.INITIAL_ADVERTISE_PEER_URLS) || setting.equals(Settings.INITIAL_CLUSTER)) {
            // etcd's documented Docker command advertises 0.0.0.0, which Go treats as this machine.
            return Optional.of(text.replace("//0.0.0.0:", "//127.0.0.1:")).filter(local -> !local.equals(text));
        }
        if (accepts(setting, text)) {
            return Optional.empty();
        }
        if (setting.equals(Settings.AUTH_TOKEN)) {
            return Optional.of(TokenSettings.NONE).filter(_ -> text.isEmpty());
        }
        Optional<String> standard = Optional.ofNullable(setting.standardText());
        if (text.isBlank()) {
            return standard.filter(_ -> Settings.has(setting.name(), EtcdValueQuirk.OPTIONAL));
        }
        if (setting.equals(Settings.LOG_LEVEL)) {
            return Optional.of(text.toLowerCase(Locale.ROOT)
                            .replace("dpanic", "panic")
                            .replace("warning", "warn"))
                    .filter(level -> accepts(setting, level));
        }
        if (setting.equals(Settings.BCRYPT_COST)) {
            return standard.filter(_ -> text.matches("\\d+")); // as etcd does: the highest cost takes days
        }
        if (!Settings.has(setting.name(), EtcdValueQuirk.BOUNDED)) {
            return Optional.empty();
        }
        boolean isTime = setting.standard() instanceof Duration;
        // In the file, a time may be a number of nanoseconds.
        return number(text.startsWith("-") ? text.substring(1) : text, isTime)
                .flatMap(wanted -> wanted == 0 || text.startsWith("-")
                        ? standard
                        : Optional.of(nearestBound(setting, wanted, isTime ? "ms" : "")));
    }

    /**
     * In revision mode, etcd reads a duration as a number of revisions, one for each nanosecond, and so never compacts.
     */
    static Optional<String> revisions(String retention) {
        return GoDuration.parse(retention)
                .filter(time -> !retention.equals("0"))
                .map(time -> "0");
    }

    /** Returns the number, or the time in milliseconds; at most half of what a long can hold. */
    private static Optional<Long> number(String text, boolean isTime) {
        Optional<BigInteger> whole = text.matches("\\d{1,30}") ? Optional.of(new BigInteger(text)) : Optional.empty();
        if (isTime) {
            return GoDuration.parse(whole.isPresent() ? text + "ns" : text)
                    .map(time -> time.isZero() ? 0 : Math.max(1, time.toMillis()));
        }
        return whole.map(
                number -> number.min(BigInteger.valueOf(Long.MAX_VALUE / 2)).longValue());
    }

    /** Bisects between the default and the wanted value. */
    private static String nearestBound(Setting<?> setting, long wanted, String unit) {
        long good = setting.standard() instanceof Duration time ? time.toMillis() : (Long) setting.standard();
        long bad = wanted;
        while (Math.abs(good - bad) > 1) {
            long middle = (good + bad) / 2;
            if (accepts(setting, middle + unit)) {
                good = middle;
            } else {
                bad = middle;
            }
        }
        return good + unit;
    }

    private static boolean accepts(Setting<?> setting, String text) {
        try {
            setting.parse(text);
            return true;
        } catch (ConfigException refused) {
            return false;
        }
    }
}
