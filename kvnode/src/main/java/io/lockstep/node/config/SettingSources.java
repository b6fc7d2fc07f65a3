package io.lockstep.node.config;

import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.node.config.etcd.BitnamiVariables;
import io.lockstep.node.config.etcd.RawSetting;
import io.lockstep.node.config.etcd.SettingTreatment;
import io.lockstep.node.config.etcd.UnsupportedSettings;
import io.lockstep.node.config.file.SettingsFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Finds the value of a setting that is not on the command line: in the {@code LOCKSTEP_} variables, then in the
 * settings file, then in the {@code ETCD_} variables. Settings of etcd that Lockstep lacks are ignored or refused as
 * {@code EtcdSettings} says, wherever they are given.
 *
 * <p>This class is not part of the API.
 */
public final class SettingSources implements IDefaultValueProvider {
    private static final String OWN = "LOCKSTEP_";
    private static final String ETCD = "ETCD_";
    private static final String FILE = Settings.CONFIG_FILE.name();

    /** The {@code LOCKSTEP_} variables that clients and tests read. They cause no warning. */
    private static final Pattern OF_OTHERS =
            Pattern.compile("ENDPOINTS|USER|PASSWORD|CACERT|CERT|KEY|WRITE_OUT|COMMAND_TIMEOUT|DIAL_TIMEOUT"
                    + "|INSECURE_TRANSPORT|VECTORS|USER_NAMESPACE|TEST_.*");

    /**
     * The variables that Kubernetes and Docker set in every container for a service with a name such as lockstep or
     * etcd. They cause no warning.
     */
    private static final Pattern OF_PLATFORM =
            Pattern.compile("(.*_)?(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT(_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)");

    private final Set<String> known;
    private final boolean inPlaceOfEtcd;

    /** The values of Lockstep's and etcd's settings, each from the source with the highest precedence. */
    private final Map<String, RawSetting> given = new LinkedHashMap<>();

    private final List<String> arguments = new ArrayList<>();
    private final Set<String> usedVariables = new LinkedHashSet<>();
    private final UnsupportedSettings unsupported = new UnsupportedSettings();
    private final SecuritySettingsCheck security = new SecuritySettingsCheck();
    private final List<String> warnings = new ArrayList<>();

    private SettingSources(Set<String> known, boolean inPlaceOfEtcd) {
        this.known = known;
        this.inPlaceOfEtcd = inPlaceOfEtcd;
    }

    /** Returns an instance without variables and file, so that only flags and defaults apply. */
    public static SettingSources none() {
        return new SettingSources(Set.of(), false);
    }

    /**
     * @param known long names of all flags, without dashes: a line of the file with another name is an error
     * @throws ConfigException if the file can't be read or has a line that is not a setting
     */
    public static SettingSources of(List<String> arguments, Map<String, String> environment, Set<String> known) {
        SettingSources sources = new SettingSources(known, isInPlaceOfEtcd(environment));
        Map<String, String> variables = new TreeMap<>(environment);
        variables.values().removeIf(String::isEmpty); // As in etcd, an empty variable is not set.
        GoFlags flags = GoFlags.of(arguments, sources::isSetting);
        flags.values()
                .forEach((setting, flag) -> sources.given.put(setting, new RawSetting(flag.text(), flag.written())));
        sources.takeOwn(variables);
        Optional.ofNullable(sources.given.get(FILE))
                .map(RawSetting::value)
                .or(() -> Optional.ofNullable(variables.get(ETCD + "CONFIG_FILE")))
                .filter(path -> !path.isEmpty())
                .ifPresent(path -> sources.takeFile(Settings.CONFIG_FILE.parse(path)));
        sources.takeEtcds(variables);
        sources.warnOfValuesNextToFile();
        sources.applyTreatments();
        sources.adaptValues();
        sources.security.addValuesInEffect(sources.given);
        sources.handOver(flags);
        return sources;
    }

    /** Returns the version of etcd that a node would report, or the default if a setting is wrong. */
    public static String reportedEtcdVersion(List<String> arguments, Map<String, String> environment) {
        Setting<String> setting = Settings.REPORTED_ETCD_VERSION;
        try {
            SettingSources sources = of(arguments, environment, Settings.names());
            GoFlags.Value flag =
                    GoFlags.of(arguments, sources::isSetting).values().get(setting.name());
            if (flag != null) {
                return setting.parse(flag.text());
            }
            RawSetting value = sources.given.get(setting.name());
            return value == null ? setting.standard() : setting.parse(value.value());
        } catch (ConfigException wrong) {
            return setting.standard();
        }
    }

    /** Whether the launcher {@code bin/etcd} has started this process. */
    public static boolean isInPlaceOfEtcd(Map<String, String> environment) {
        return "etcd".equals(environment.get("KV_ENTRY_POINT"));
    }

    /**
     * etcd ignores flags and variables if it is given a file. So a forgotten one takes effect here for the first time.
     */
    private void warnOfValuesNextToFile() {
        List<String> others = given.entrySet().stream()
                .filter(each -> known.contains(each.getKey()) && !each.getKey().equals(FILE))
                .map(each -> each.getValue().written())
                .filter(written -> written.startsWith("-") || written.startsWith(ETCD))
                .toList();
        if (inPlaceOfEtcd && given.containsKey(FILE) && !others.isEmpty()) {
            warnings.add(
                    "IN EFFECT, although etcd ignores them next to a configuration file: " + String.join(", ", others));
        }
    }

    /** Adapts values so that a configuration that starts etcd also starts a node. */
    private void adaptValues() {
        RawSetting mode = given.get(Settings.AUTO_COMPACTION_MODE.name());
        boolean countsRevisions = mode != null && mode.value().equals("revision");
        given.replaceAll((name, value) -> {
            boolean isForEtcd = inPlaceOfEtcd || value.written().startsWith(ETCD);
            Optional<String> nearest = Settings.named(name)
                    .filter(setting -> isForEtcd)
                    .flatMap(setting -> setting.equals(Settings.AUTO_COMPACTION_RETENTION) && countsRevisions
                            ? EtcdValues.revisions(value.value())
                            : EtcdValues.nearest(setting, value.value()));
            nearest.ifPresent(used -> warnings.add(value.place() + ": " + describeAdaptation(name, value, used)));
            return nearest.map(used -> new RawSetting(used, value.written(), value.place()))
                    .orElse(value);
        });
    }

    private static String describeAdaptation(String name, RawSetting value, String used) {
        return name.equals(Settings.AUTH_TOKEN.name())
                ? "an empty " + name + " turns passwords off, as in etcd; remove it to allow them, or write " + used
                : name + " is " + used + ", because Lockstep does not accept \"" + value.value() + "\"";
    }

    private boolean isSetting(String name) {
        return known.contains(name) || Settings.ETCD.treatment(name).isPresent();
    }

    private void applyTreatments() {
        given.forEach((setting, value) ->
                Settings.ETCD.treatment(setting).ifPresent(treatment -> unsupported.add(setting, treatment, value)));
        RawSetting gates = given.get(Settings.FEATURE_GATES.name());
        if (gates != null) {
            try {
                FeatureGates parsed = Settings.FEATURE_GATES.parse(gates.value());
                unsupported.addGates(parsed.ignored(), parsed.unknown(), gates.place());
            } catch (ConfigException e) {
                throw new ConfigException(e.getMessage() + " (" + gates.place() + ")");
            }
        }
    }

    /** Passes the flags on to picocli. Values that variables or the file gave for the same settings are dropped. */
    private void handOver(GoFlags flags) {
        flags.values().forEach((setting, flag) -> {
            String text = Objects.requireNonNull(given.remove(setting)).value();
            if (known.contains(setting) && !(text.isEmpty() && isUnsetIfEmpty(setting))) {
                arguments.add("--" + setting + "=" + text);
            }
        });
        arguments.addAll(flags.others());
    }

    /** A flag may be empty: deployment templates write {@code --cert-file=} if there is no certificate. */
    private static boolean isUnsetIfEmpty(String name) {
        return Settings.named(name)
                .filter(setting -> setting.standardText() == null && !setting.equals(Settings.DATA_DIR))
                .isPresent();
    }

    private void takeOwn(Map<String, String> variables) {
        variables.forEach((variable, value) -> {
            if (!variable.startsWith(OWN)) {
                return;
            }
            String rest = variable.substring(OWN.length());
            String setting = Settings.ETCD.flag(settingOf(rest));
            if (isSetting(setting)) {
                take(setting, value, variable);
            } else if (!OF_OTHERS.matcher(rest).matches()
                    && !OF_PLATFORM.matcher(rest).matches()) {
                security.addUnknownVariable(setting, new RawSetting(value, variable));
                warnings.add(variable + " is not a setting and has no effect" + suggestion(setting, OWN));
            }
        });
    }

    private void takeEtcds(Map<String, String> variables) {
        variables.forEach((variable, value) -> {
            if (!variable.startsWith(ETCD)) {
                return;
            }
            String rest = variable.substring(ETCD.length());
            String setting = Settings.ETCD.flag(settingOf(rest));
            if (isSetting(setting)) {
                take(setting, value, variable);
            } else if (!OF_PLATFORM.matcher(rest).matches()) {
                takeUnknownOfEtcd(setting, new RawSetting(value, variable));
            }
        });
    }

    private void takeUnknownOfEtcd(String name, RawSetting variable) {
        security.addUnknownVariable(name, variable);
        Optional<SettingTreatment> ofScript = BitnamiVariables.treatment(name, Settings.names());
        if (ofScript.isPresent()) {
            unsupported.add(name, ofScript.get(), variable);
        } else if (nearest(name).isPresent()) {
            warnings.add(variable.written() + " is not a setting and has no effect" + suggestion(name, ETCD));
        }
    }

    /** Records the value, unless a source with higher precedence has given one. */
    private void take(String setting, String value, String variable) {
        if (given.putIfAbsent(setting, new RawSetting(value, variable)) == null && known.contains(setting)) {
            usedVariables.add(variable);
        }
    }

    private static String settingOf(String variable) {
        return variable.toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private void takeFile(Path path) {
        Map<String, RawSetting> lines = new LinkedHashMap<>();
        try {
            for (SettingsFile.Line line : SettingsFile.lines(path, known)) {
                takeLine(path, line, lines);
            }
        } catch (SettingsFile.UnreadableException e) {
            throw new ConfigException("--" + FILE + ": \"" + path + "\": " + e.getMessage());
        }
        lines.forEach(given::putIfAbsent);
        security.addKnownLines(lines);
    }

    private void takeLine(Path path, SettingsFile.Line line, Map<String, RawSetting> lines) {
        String place = "line " + line.number() + " of " + path;
        String setting = Settings.ETCD.flag(line.name().toLowerCase(Locale.ROOT)); // etcd ignores the case too
        String value = YamlValueConverter.asFlag(setting, line.value());
        boolean turnsTokensOff = inPlaceOfEtcd
                && setting.equals(Settings.AUTH_TOKEN.name())
                && line.isQuoted()
                && line.value().isEmpty();
        if (value.isEmpty() && !turnsTokensOff) {
            return; // etcd's sample file lists every setting, many without a value.
        }
        if (isSetting(setting) && !setting.equals(FILE)) {
            RawSetting before = lines.put(setting, new RawSetting(value, line.name(), place));
            if (before != null && known.contains(setting)) {
                warnings.add(setting + " is set in " + before.place() + " and in " + place + ": the last one counts");
            }
            return;
        }
        String problem = "has a line \"" + line.name() + "\", which is not a setting"
                + nearest(setting)
                        .map(name -> "; did you mean \"" + name + "\"?")
                        .orElse("")
                + " (line " + line.number() + ")";
        if (!inPlaceOfEtcd) {
            throw ConfigException.of(FILE, path, problem);
        }
        security.addUnknownLine(setting, new RawSetting(value, line.name(), place));
        warnings.add("NOT IN EFFECT, as in etcd: " + path + " " + problem);
    }

    private String suggestion(String setting, String prefix) {
        return nearest(setting)
                .map(name -> ": did you mean " + SettingNames.variable(prefix, name) + "?")
                .orElse("; kv node --help lists the settings");
    }

    private Optional<String> nearest(String typed) {
        return SettingNames.nearest(typed, known);
    }

    @Override
    public @Nullable String defaultValue(ArgSpec arg) {
        if (!(arg instanceof OptionSpec option)) {
            return null;
        }
        RawSetting found = given.get(option.longestName().substring(2));
        return found == null ? null : found.value();
    }

    /** Returns the names of the variables that took effect. Their values may be secret, so they are left out. */
    public List<String> usedVariables() {
        return List.copyOf(usedVariables);
    }

    /** Returns the warnings to log at startup. */
    public List<String> warnings() {
        return Stream.concat(warnings.stream(), unsupported.warnings().stream()).toList();
    }

    /** Returns the command line for picocli: each setting once, and without the ignored settings of etcd. */
    public List<String> arguments() {
        return List.copyOf(arguments);
    }

    /**
     * Refuses a first start if the member was given an important setting of etcd that Lockstep lacks. A member that has
     * data gets only {@link #warnings} about such settings. Also refuses a data directory whose name has a carriage
     * return: the member would start empty in a new directory.
     *
     * @throws ConfigException naming each such setting, and what to do
     */
    public void checkFirstStart(Path dataDirectory) {
        if (new DataDirState(dataDirectory).hasState()) {
            return;
        }
        if (dataDirectory.toString().contains("\r")) {
            throw ConfigException.of(
                    Settings.DATA_DIR.name(),
                    dataDirectory.toString().replace("\r", "\\r"),
                    "has a carriage return, probably from a file that was saved on Windows: give that file LF line ends");
        }
        if (!unsupported.refusals().isEmpty()) {
            throw new ConfigException(String.join(". ", unsupported.refusals()));
        }
    }

    /**
     * Refuses any start with a security setting that has no effect, unless the member has that protection anyway.
     *
     * @throws ConfigException naming each such setting, and what to do
     */
    public void checkSecurity() {
        security.check(inPlaceOfEtcd);
    }

    /**
     * The part of {@link #checkSecurity} that depends on the member's data.
     *
     * @throws ConfigException if a variable asks for authentication, and that is not enabled
     */
    public void checkAuthentication(boolean isEnabled) {
        security.checkAuthentication(isEnabled);
    }

    /**
     * Returns the variable or line that gave the invalid value, such as {@code " (LOCKSTEP_NAME)"}, or else an empty
     * string.
     */
    public String place(ConfigException wrong) {
        return wrong.setting()
                .map(given::get)
                .map(found -> " (" + found.place() + ")")
                .orElse("");
    }
}
