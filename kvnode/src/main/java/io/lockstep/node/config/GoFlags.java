package io.lockstep.node.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A command line, parsed as Go and therefore etcd does: a flag has one dash or two, and the last of repeated flags
 * wins. Only feature gates accumulate.
 *
 * @param values the settings, by the name that {@link EtcdSettings#flag} returns
 * @param others the arguments that are not settings, in their order
 */
record GoFlags(Map<String, Value> values, List<String> others) {
    /** @param written the flag's name as it was typed, with two dashes */
    record Value(String written, String text) {}

    /** @throws ConfigException if a setting lacks its value */
    static GoFlags of(List<String> arguments, Predicate<String> isSetting) {
        Map<String, Value> values = new LinkedHashMap<>();
        List<String> others = new ArrayList<>();
        int next = 0;
        while (next < arguments.size()) {
            String argument = arguments.get(next++);
            String[] parts = argument.replaceFirst("^--?", "").split("=", 2);
            String flag = Settings.ETCD.flag(parts[0]);
            if (!argument.startsWith("-") || !isSetting.test(flag)) {
                others.add(argument.equals("-help") || argument.equals("-version") ? "-" + argument : argument);
                continue;
            }
            boolean isSwitch = Settings.ETCD.isSwitch(flag);
            // A value may be a negative number, but two dashes start the next flag: then the value was forgotten.
            boolean valueFollows =
                    next < arguments.size() && !arguments.get(next).startsWith(isSwitch ? "-" : "--");
            if (parts.length == 1 && !valueFollows && !isSwitch) {
                throw new ConfigException("--" + parts[0] + " needs a value");
            }
            String text = parts.length == 2 ? parts[1] : valueFollows ? arguments.get(next++) : "true";
            Value earlier = values.get(flag);
            if (earlier != null && flag.equals(Settings.FEATURE_GATES.name())) {
                text = earlier.text() + "," + text;
            }
            values.put(flag, new Value("--" + parts[0], text));
        }
        return new GoFlags(values, others);
    }
}
