package io.lockstep.node.config;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Spells the names of settings, and finds the setting that a wrong name was meant for. */
final class SettingNames {
    private SettingNames() {}

    static String variable(String prefix, String setting) {
        return prefix + setting.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /**
     * Returns the setting whose name differs from the typed one by at most two adjacent letters, ignoring dashes. The
     * letters "ca" are no typo: {@code ca-cert-file} names another certificate than {@code cert-file} does.
     */
    static Optional<String> nearest(String typed, Collection<String> settings) {
        return settings.stream()
                .filter(_ -> !typed.matches("(.*-)?ca-?(cert|key).*"))
                .filter(name -> difference(name, typed) <= Math.min(2, name.length() / 2))
                .min((a, b) -> Integer.compare(difference(a, typed), difference(b, typed)));
    }

    private static int difference(String name, String typed) {
        String a = name.replace("-", "");
        String b = typed.replace("-", "");
        int shorter = Math.min(a.length(), b.length());
        int start = 0;
        while (start < shorter && a.charAt(start) == b.charAt(start)) {
            start++;
        }
        int end = 0;
        while (end < shorter - start && a.charAt(a.length() - 1 - end) == b.charAt(b.length() - 1 - end)) {
            end++;
        }
        return Math.max(a.length(), b.length()) - start - end;
    }

    /** Whether one name has all words of the other, which are at least two, and one more. */
    static boolean differByAWord(String one, String other) {
        List<String> a = List.of(one.split("-", -1));
        List<String> b = List.of(other.split("-", -1));
        return Math.abs(a.size() - b.size()) == 1
                && Math.min(a.size(), b.size()) >= 2
                && (a.containsAll(b) || b.containsAll(a));
    }
}
