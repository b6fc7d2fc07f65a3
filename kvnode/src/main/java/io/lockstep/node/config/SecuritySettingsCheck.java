package io.lockstep.node.config;

import io.lockstep.node.config.etcd.RawSetting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the settings that ask for a protection but have no effect, such as a misspelt one. Unlike other settings
 * without effect, they stop every start, since a member that has data has the most to lose. They are harmless only if
 * the member has that protection anyway.
 *
 * <p>No message quotes a value, because that may be a password.
 */
final class SecuritySettingsCheck {
    private static final Pattern SECURITY_WORD =
            Pattern.compile("(^|[-._])((ca)?certs?|certificates?|ca|crl|key|tls|ssl"
                    + "|cipher|auth|authentication|bcrypt|password|whitelist|gateway|security)($|[-._])");

    /** Words that only the settings of a server have. */
    private static final Pattern SERVER_WORD =
            Pattern.compile("trusted|crl|allowed|cipher|whitelist|archive|(cert|client)-auth");

    private static final String CONFIG_FILE = Settings.CONFIG_FILE.name();
    private static final String ROOT_PASSWORD = "root-password";
    private static final String FROM_FILE = "-file";
    private static final Set<String> OFF = Set.of("false", "no");

    /** Names that etcd ignores, or that only Bitnami's start script reads, with the settings that they stand for. */
    private static final Map<String, String> OBSOLETE = Map.of(
            "ca-file", Settings.TRUSTED_CA_FILE.name(),
            "peer-ca-file", Settings.PEER_TRUSTED_CA_FILE.name(),
            "peer-transport-security.peer-client-cert-auth", Settings.PEER_CLIENT_CERT_AUTH.name(),
            "config", CONFIG_FILE,
            "conf-file", CONFIG_FILE);

    /** The variables that are no settings, by their names spelled like a flag. */
    private final Map<String, RawSetting> unknownVariables = new LinkedHashMap<>();

    private final Map<String, RawSetting> unknownLines = new LinkedHashMap<>();
    private final Map<String, RawSetting> knownLines = new HashMap<>();
    private final Map<String, RawSetting> inEffect = new LinkedHashMap<>();

    void addUnknownVariable(String name, RawSetting variable) {
        unknownVariables.put(name, variable);
    }

    void addUnknownLine(String name, RawSetting line) {
        unknownLines.put(name, line);
    }

    void addKnownLines(Map<String, RawSetting> lines) {
        knownLines.putAll(lines);
    }

    /** @param values the value of each given setting, from the source with the highest precedence */
    void addValuesInEffect(Map<String, RawSetting> values) {
        inEffect.putAll(values);
    }

    /** @throws ConfigException naming each setting whose protection the member would lack, and what to do */
    void check(boolean inPlaceOfEtcd) {
        List<String> problems = new ArrayList<>();
        unknownVariables.forEach((name, variable) -> ofVariable(name, variable).ifPresent(problems::add));
        unknownLines.forEach((name, line) -> ofLine(name, line).ifPresent(problems::add));
        inEffect.forEach((name, value) -> {
            ofObsolete(name, value).ifPresent(problems::add);
            if (inPlaceOfEtcd && inEffect.containsKey(CONFIG_FILE) && overridesFile(name, value)) {
                problems.add(value.written() + " could open the member further than its configuration file does, and"
                        + " etcd ignores it next to that file: move it into the file, or remove it");
            }
        });
        if (!problems.isEmpty()) {
            throw new ConfigException(String.join(". ", problems));
        }
    }

    /** @throws ConfigException if a variable asks for authentication, which the member's data does not have */
    void checkAuthentication(boolean isEnabled) {
        for (String name : List.of(ROOT_PASSWORD, ROOT_PASSWORD + FROM_FILE)) {
            RawSetting variable = unknownVariables.get(name);
            if (variable != null && !isEnabled) {
                throw new ConfigException(unprotected(
                        variable,
                        "remove it, start the member where no client can reach it, and run \"kv user add root\" and"
                                + " \"kv auth enable\""));
            }
        }
    }

    /**
     * Other programs have variables with the same prefix, such as Calico's {@code ETCD_CA_CERT_FILE}. So a name counts only
     * if it is a typo, or if it differs from a setting by a word and can't be a client's. Clients have an
     * {@code ETCD_CERTFILE} too, and a port with TLS never starts without its own certificate and key.
     */
    private Optional<String> ofVariable(String name, RawSetting variable) {
        String withoutFile = name.replaceFirst(FROM_FILE + "$", "");
        if (Set.of(ROOT_PASSWORD, "certfile", "keyfile").contains(withoutFile)) {
            return Optional.empty();
        }
        if (OBSOLETE.containsKey(name)) {
            return ofObsolete(name, variable);
        }
        if (securitySettings().anyMatch(withoutFile::equals) && !OFF.contains(variable.value())) {
            return Optional.of(unprotected(variable, "give the value itself, in the variable without _FILE"));
        }
        return misspelt(name)
                .or(() -> securitySettings()
                        .filter(_ -> SERVER_WORD.matcher(name).find())
                        .filter(setting -> SettingNames.differByAWord(setting, name) && !inEffect.containsKey(setting))
                        .findFirst())
                .flatMap(setting -> insteadOf(setting, variable));
    }

    private Optional<String> ofLine(String name, RawSetting line) {
        if (name.equals(CONFIG_FILE)) {
            return Optional.empty();
        }
        Optional<String> meant = misspelt(name);
        if (meant.isPresent()) {
            return insteadOf(meant.get(), line);
        }
        return SECURITY_WORD.matcher(name).find() && !OFF.contains(line.value())
                ? Optional.of(unprotected(line, "correct its name, or remove it"))
                : Optional.empty();
    }

    private Optional<String> ofObsolete(String name, RawSetting given) {
        return Optional.ofNullable(OBSOLETE.get(name))
                .filter(setting -> !given.value().isBlank())
                .flatMap(setting -> insteadOf(setting, given));
    }

    private Optional<String> insteadOf(String setting, RawSetting given) {
        boolean isMet = given.value().equals(valueInEffect(setting))
                || (setting.equals(Settings.PEER_CLIENT_CERT_AUTH.name())
                        && inEffect.containsKey(Settings.PEER_TRUSTED_CA_FILE.name()));
        return isMet ? Optional.empty() : Optional.of(unprotected(given, advice(setting, given)));
    }

    private static String advice(String setting, RawSetting given) {
        String name = Stream.of("ETCD_", "LOCKSTEP_")
                .filter(given.place()::startsWith)
                .map(prefix -> SettingNames.variable(prefix, setting))
                .findFirst()
                .orElse("the setting " + setting);
        return "use " + name + " instead, or remove it";
    }

    private @Nullable String valueInEffect(String setting) {
        RawSetting given = inEffect.get(setting);
        return given != null
                ? given.value()
                : Settings.named(setting).map(Setting::standardText).orElse(null);
    }

    /** Whether a flag or a variable of etcd sets a listener, or overrides a security setting of the file. */
    private boolean overridesFile(String name, RawSetting value) {
        RawSetting line = knownLines.get(name);
        boolean isOfEtcd = value.written().startsWith("-") || value.written().startsWith("ETCD_");
        boolean matters = name.startsWith("listen-")
                || (line != null && securitySettings().anyMatch(name::equals));
        return isOfEtcd && matters && !value.value().equals(line == null ? "" : line.value());
    }

    private static Optional<String> misspelt(String name) {
        return SettingNames.nearest(name, securitySettings().toList());
    }

    /** The configuration file counts, because it may hold any of the others. */
    private static Stream<String> securitySettings() {
        return Stream.concat(
                        Settings.names().stream().filter(SECURITY_WORD.asPredicate()),
                        Stream.of(CONFIG_FILE, ROOT_PASSWORD))
                .sorted();
    }

    private static String unprotected(RawSetting given, String advice) {
        String where = given.place().equals(given.written()) ? "" : " (" + given.place() + ")";
        return given.written() + where + " has no effect, so the member would lack the protection that it asks for: "
                + advice;
    }
}
