package io.lockstep.node.boot.process;

import io.lockstep.node.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One setting with one value, given in one of three ways, next to those that every start needs.
 *
 * @param value may name the ports {@code CLIENT}, {@code PEER} and {@code SPARE}, and the folder {@code DIR}
 */
record GeneratedSetting(Way way, String name, String value) {
    enum Way {
        FLAG,
        VARIABLE,
        FILE
    }

    /** A command line with its environment. */
    record Start(List<String> arguments, Map<String, String> environment) {}

    private static final Pattern FLAG = Pattern.compile("(?m)^  --([a-z0-9-]+)(?: '?([^'\n]*))?");

    /** Other values than empty ones would make etcd call other hosts. */
    private static final Pattern CALLS_OUT = Pattern.compile("discovery.*|proxy|.*enable-distributed-tracing");

    /** The values of settings whose help shows addresses or files that a test must not use. */
    private static final Map<String, List<String>> OWN_VALUES = Map.of(
            "data-dir", List.of("DIR/a b", "DIR/new/deep/"),
            "listen-client-urls",
                    List.of(
                            "http://localhost:CLIENT",
                            "http://127.0.0.1:CLIENT,",
                            "http://127.0.0.1:CLIENT,http://127.0.0.1:0"),
            "advertise-client-urls",
                    List.of(
                            "",
                            "http://0.0.0.0:CLIENT",
                            "http://127.0.0.1:0",
                            "http://:CLIENT",
                            "https://127.0.0.1:CLIENT"),
            "listen-peer-urls",
                    List.of(
                            "http://localhost:PEER",
                            "http://127.0.0.1:0",
                            "http://127.0.0.1:PEER,http://127.0.0.1:SPARE"),
            "initial-advertise-peer-urls",
                    List.of(
                            "",
                            "http://0.0.0.0:PEER",
                            "http://127.0.0.1:0",
                            "http://127.0.0.1:PEER,http://127.0.0.1:SPARE"),
            "listen-metrics-urls", List.of("", "http://127.0.0.1:SPARE", "http://127.0.0.1:0"),
            "listen-client-http-urls", List.of("", "http://127.0.0.1:SPARE"),
            "initial-cluster", List.of("", "n1=http://127.0.0.1:PEER", "n1=http://localhost:PEER"),
            "log-level", List.of("", "debug", "INFO", "dpanic", "warning", "x"),
            "auto-compaction-retention", List.of("", "0", "1", "-1", "24", "5m", "1.5h", "9999999", "x"));

    /** Lines that etcd's sample files and installation guides have. */
    private static final List<String> LINES = List.of(
            "---",
            "peer-transport-security: {peer-client-cert-auth: false}",
            "peer-transport-security: {ca-file: ca.pem, cert-file: , key-file: , client-cert-auth: false, auto-tls: false}",
            "client-transport-security: {ca-file: ca.pem}",
            "client-transport-security:",
            "client-transport-security: {unknown: {deeper: 1}}",
            "log-outputs: [stderr]",
            "log-outputs: default",
            "cipher-suites: []",
            "cors:",
            "hearbeat-interval: 200",
            "Max-Txn-Ops: 200",
            "max_txn_ops: 200",
            "labels: [{a: 1}, {b: 2}]",
            "ETCD_NAME: n1",
            "proxy: 'off'",
            "discovery-fallback: 'proxy'",
            "config-file: other.yml",
            "snapshot-count: 1e4",
            "max-txn-ops: 0200",
            "enable-grpc-gateway: no");

    /** Gives each flag of the help its default, and empty, zero and odd values. The ways take turns. */
    static List<GeneratedSetting> fromHelp(String help) {
        List<GeneratedSetting> all = new ArrayList<>();
        FLAG.matcher(help).results().forEach(flag -> {
            String name = flag.group(1);
            for (String value : values(name, Objects.requireNonNullElse(flag.group(2), "true"))) {
                all.add(new GeneratedSetting(Way.values()[all.size() % 3], name, value));
                if (Settings.names().contains(name) || Settings.names().contains(name.replace("experimental-", ""))) {
                    all.add(new GeneratedSetting(Way.values()[all.size() % 3], name, value));
                    all.add(new GeneratedSetting(Way.values()[all.size() % 3], name, value));
                }
            }
        });
        LINES.forEach(line -> all.add(new GeneratedSetting(Way.FILE, "", line)));
        return all;
    }

    private static List<String> values(String name, String standard) {
        if (OWN_VALUES.containsKey(name)) {
            return OWN_VALUES.get(name);
        }
        if (CALLS_OUT.matcher(name).matches() || name.equals("config-file")) {
            return List.of("");
        }
        Stream<String> odd;
        if (standard.matches("true|false")) {
            odd = Stream.of("true", "false");
        } else if (standard.matches("\\d+|math.*")) {
            odd = Stream.of("1", "-1", "4000000000");
        } else {
            odd = standard.matches("\\d+(ms|s|m|h)") ? Stream.of("5ms", "-1s", "100h") : Stream.of("x");
        }
        return Stream.concat(Stream.of(standard, "", "0"), odd).distinct().toList();
    }

    /** Returns what starts a server with this setting, on three ports that begin with the client's. */
    Start start(Path folder, List<Integer> ports) throws IOException {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("name", "n1");
        settings.put("data-dir", "DIR/data");
        settings.put("listen-client-urls", "http://127.0.0.1:CLIENT");
        settings.put("advertise-client-urls", "http://127.0.0.1:CLIENT");
        settings.put("listen-peer-urls", "http://127.0.0.1:PEER");
        settings.put("initial-advertise-peer-urls", "http://127.0.0.1:PEER");
        settings.put(name, value);
        settings.replaceAll((key, text) -> text.replace("DIR", folder.toString())
                .replace("CLIENT", ports.get(0).toString())
                .replace("PEER", ports.get(1).toString())
                .replace("SPARE", ports.get(2).toString()));
        if (way == Way.FILE) {
            Path file = Files.write(
                    folder.resolve("etcd.yml"),
                    settings.entrySet().stream().map(GeneratedSetting::line).toList());
            return new Start(List.of("--config-file", file.toString()), Map.of());
        }
        Map<String, String> environment = way == Way.FLAG
                ? Map.of()
                : Map.of("ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), settings.remove(name));
        return new Start(
                settings.entrySet().stream()
                        .map(each -> "--" + each.getKey() + "=" + each.getValue())
                        .toList(),
                environment);
    }

    private static String line(Map.Entry<String, String> setting) {
        String text = setting.getValue();
        if (setting.getKey().isEmpty()) {
            return text;
        }
        return setting.getKey() + ": " + (text.matches("|-?\\d+|true|false") ? text : "'" + text + "'");
    }

    /** Returns the setting's name, or the name with which a whole line begins. */
    String nameInManual() {
        return name.isEmpty() ? value.split(":", 2)[0] : name;
    }

    @Override
    public String toString() {
        return way.name().toLowerCase(Locale.ROOT) + " " + (name.isEmpty() ? value : name + "=" + value);
    }
}
