package io.lockstep.node.config.file;

import io.lockstep.node.config.etcd.EtcdSettings;
import io.lockstep.node.config.file.SettingsFile.UnreadableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Reads settings from YAML. It uses the parser's events instead of its objects, so that a value such as {@code no} or
 * {@code 007} stays as it was typed, each value has a line number, and aliases can't expand into gigabytes.
 */
final class YamlSettingsParser {
    /** Word processors and web pages substitute these characters for plain quotes. */
    private static final String TYPOGRAPHIC_QUOTES = "“”„‟‘’‚‛«»";

    /** The deepest name in etcd's file has four parts: discovery-config.client.secure.cert. */
    private static final int MAX_DEPTH = 4;

    /**
     * The limit on the number of lines, far above the number of settings. YAML aliases could expand a short file into
     * millions of lines.
     */
    private static final int MAX_LINES = 10_000;

    private static final int MAX_NAME_CHARS = 200;

    private static final String SKIPPED = "{...}";

    /**
     * The content of a YAML anchor.
     *
     * @param name the setting or section in which the anchor was defined
     * @param lines one line for a value or a list, any number for a mapping
     */
    private record Anchored(String name, List<SettingsFile.Line> lines) {}

    private final Set<String> known;
    private final Map<String, Anchored> anchored = new HashMap<>();
    private final Iterator<Event> events;
    private final List<SettingsFile.Line> lines = new ArrayList<>();

    /** Bounds the recursion: a merged mapping may merge an alias, but no further mapping. */
    private boolean isMerging;

    /** @param known the names of Lockstep's settings; the value of another name may have any shape */
    YamlSettingsParser(String text, Set<String> known) {
        this.known = known;
        LoadSettings settings = LoadSettings.builder().setUseMarks(true).build();
        this.events = new Parse(settings).parseString(text).iterator();
    }

    List<SettingsFile.Line> read() throws UnreadableException {
        try {
            next(); // the stream begins
            if (next().getEventId() == Event.ID.StreamEnd) {
                return lines;
            }
            Event root = next();
            if (root instanceof ScalarEvent scalar && scalar.getValue().isEmpty()) {
                return lines;
            }
            if (!(root instanceof MappingStartEvent)) {
                throw wrong(root, "is not a setting: write lines like \"data-dir: /var/lib/lockstep\"");
            }
            mapping("");
            next(); // the document ends
            requireEmptyRest();
            return lines;
        } catch (MarkedYamlEngineException e) {
            throw new UnreadableException(
                    "line " + line(e.getProblemMark()) + " is not valid YAML: " + e.getProblem() + began(e));
        } catch (ReaderException e) {
            throw new UnreadableException(String.format(
                    "it has the character U+%04X, which YAML forbids: remove it, or save the file as UTF-8",
                    e.getCodePoint()));
        } catch (YamlEngineException e) {
            throw new UnreadableException("it is not valid YAML: " + e.getMessage());
        }
    }

    /** Templates leave a "---" at the end. etcd would ignore a second document, but its settings are meant to count. */
    private void requireEmptyRest() throws UnreadableException {
        for (Event start = next(); start.getEventId() != Event.ID.StreamEnd; start = next()) {
            if (!(next() instanceof ScalarEvent scalar) || !scalar.getValue().isEmpty()) {
                throw wrong(
                        start,
                        "begins a second document, which etcd would ignore: remove the \"---\", or all after it");
            }
            next(); // the document ends
        }
    }

    /**
     * Names the line where the faulty construct began. The parser reports an unclosed quote only at the end of the
     * file.
     */
    private static String began(MarkedYamlEngineException e) {
        int start = line(e.getContextMark());
        return e.getContext() == null || start == line(e.getProblemMark())
                ? ""
                : ", " + e.getContext() + " from line " + start;
    }

    private Event next() {
        return events.next();
    }

    /** @param section the name of the enclosing section; empty at the top level */
    private void mapping(String section) throws UnreadableException {
        int start = lines.size();
        for (Event event = next(); event.getEventId() != Event.ID.MappingEnd; event = next()) {
            requirePlainNode(event);
            if (!(event instanceof ScalarEvent key)) {
                throw wrong(event, "has a list or a mapping where a setting's name belongs");
            }
            String name = section.isEmpty() ? key.getValue() : section + "." + key.getValue();
            Event value = next();
            Anchored earlier = anchoredAs(value);
            if (key.getValue().equals("<<")) {
                // Put merged lines first: a later line overrides an earlier one, and a mapping's own entries must
                // override merged ones.
                lines.addAll(start, merged(section, key, value));
            } else if (earlier == null) {
                value(name, key, value);
            } else {
                lines.addAll(renamed(earlier, name, key));
            }
            if (lines.size() > MAX_LINES) {
                throw wrong(key, "makes more than " + MAX_LINES + " settings: is it the right file?");
            }
        }
    }

    private @Nullable Anchored anchoredAs(Event event) {
        return event instanceof AliasEvent alias ? anchored.get(alias.getAlias().getValue()) : null;
    }

    /** Returns the lines that {@code <<} merges into the section: those of one mapping, or of an alias for one. */
    private List<SettingsFile.Line> merged(String section, ScalarEvent key, Event value) throws UnreadableException {
        Anchored earlier = anchoredAs(value);
        if (earlier == null && value instanceof MappingStartEvent && !isMerging) {
            int start = lines.size();
            isMerging = true;
            mapping(section);
            isMerging = false;
            List<SettingsFile.Line> own = lines.subList(start, lines.size());
            earlier = new Anchored(section, List.copyOf(own));
            own.clear();
        }
        String anchor = earlier == null ? "" : earlier.name();
        if (earlier == null
                || earlier.lines().stream()
                        .anyMatch(line ->
                                line.name().equals(anchor) || line.value().equals(SKIPPED))) {
            throw wrong(key, "merges what Lockstep can't read as settings: write the lines out");
        }
        return renamed(earlier, section, key);
    }

    private static List<SettingsFile.Line> renamed(Anchored earlier, String name, ScalarEvent key)
            throws UnreadableException {
        List<SettingsFile.Line> copies = new ArrayList<>();
        for (SettingsFile.Line line : earlier.lines()) {
            String below = line.name().substring(earlier.name().length());
            String copy = name.isEmpty() ? below.replaceFirst("^\\.", "") : name + below;
            requireShortName(copy, key);
            copies.add(new SettingsFile.Line(copy, line.value(), line(key.getStartMark()), line.isQuoted()));
        }
        return copies;
    }

    private static void requireShortName(String name, ScalarEvent key) throws UnreadableException {
        if (name.length() > MAX_NAME_CHARS) {
            throw wrong(key, "has a name of " + name.length() + " characters, which is not a setting");
        }
    }

    private void value(String name, ScalarEvent key, Event value) throws UnreadableException {
        requirePlainNode(value);
        requireShortName(name, key);
        int start = lines.size();
        if (value instanceof ScalarEvent scalar) {
            lines.add(new SettingsFile.Line(name, text(scalar), line(key.getStartMark()), !scalar.isPlain()));
        } else if (value instanceof MappingStartEvent && isSection(name)) {
            mapping(name);
        } else if (value.getEventId() == Event.ID.SequenceStart) {
            add(name, key, list(name));
        } else if (!known.contains(name)) {
            add(name, key, skipped());
        } else {
            throw wrong(value, "is nested too deeply: \"" + name + "\" takes a value, or a list of them");
        }
        Optional<Anchor> anchor = ((NodeEvent) value).getAnchor();
        if (anchor.isPresent()) {
            anchored.put(anchor.get().getValue(), new Anchored(name, List.copyOf(lines.subList(start, lines.size()))));
        }
    }

    private static boolean isSection(String name) {
        int depth = name.split("\\.", -1).length;
        return depth == 1 || (depth < MAX_DEPTH && EtcdSettings.isInDiscovery(name));
    }

    private void add(String name, ScalarEvent key, String value) {
        lines.add(new SettingsFile.Line(name, value, line(key.getStartMark()), false));
    }

    /** Joins a YAML list with commas, as it would be written on the command line. */
    private String list(String name) throws UnreadableException {
        List<String> parts = new ArrayList<>();
        for (Event event = next(); event.getEventId() != Event.ID.SequenceEnd; event = next()) {
            requirePlainNode(event);
            if (!(event instanceof ScalarEvent) && known.contains(name)) {
                throw wrong(event, "is nested too deeply: \"" + name + "\" takes a list of values");
            }
            parts.add(event instanceof ScalarEvent part ? text(part) : skipped());
        }
        return String.join(",", parts);
    }

    /** Skips the list or mapping that has just begun, and returns a text that stands for it. */
    private String skipped() {
        for (int depth = 1; depth > 0; ) {
            Event event = next();
            depth += event instanceof CollectionStartEvent ? 1 : event instanceof CollectionEndEvent ? -1 : 0;
        }
        return SKIPPED;
    }

    private static void requirePlainNode(Event event) throws UnreadableException {
        if (event instanceof AliasEvent alias) {
            String name = alias.getAlias().getValue();
            throw wrong(event, "refers to another one (*" + name + "): write the value out, or put it in quotes");
        }
        if (event instanceof ScalarEvent scalar
                && scalar.getAnchor().isPresent()
                && scalar.getValue().isEmpty()) {
            throw wrong(event, "begins with & and has nothing else: put it in quotes");
        }
        Optional<String> tag = event instanceof ScalarEvent scalar
                ? scalar.getTag()
                : event instanceof CollectionStartEvent collection ? collection.getTag() : Optional.empty();
        if (tag.filter(name -> !name.startsWith("tag:yaml.org,2002:")).isPresent()) {
            throw wrong(event, "begins with !: put the value in quotes");
        }
    }

    private static String text(ScalarEvent scalar) throws UnreadableException {
        String value = scalar.getValue();
        if (scalar.isPlain() && !value.isEmpty() && TYPOGRAPHIC_QUOTES.indexOf(value.charAt(0)) >= 0) {
            throw wrong(scalar, "has typographic quotes: write \"...\" or '...'");
        }
        return value;
    }

    private static UnreadableException wrong(Event event, String what) {
        return new UnreadableException("line " + line(event.getStartMark()) + " " + what);
    }

    private static int line(Optional<Mark> place) {
        return place.map(Mark::getLine).orElse(0) + 1;
    }
}
