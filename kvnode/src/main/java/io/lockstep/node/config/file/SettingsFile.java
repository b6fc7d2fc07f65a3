package io.lockstep.node.config.file;

import com.google.common.io.CharStreams;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** Reads the lines of a settings file. The file is YAML: flat, or with etcd's nested sections. */
public final class SettingsFile {
    /**
     * The size limit of a settings file, far above any real one. A log file or device that was named by mistake then
     * fails at once.
     */
    public static final int MAX_BYTES = 1 << 20;

    /** Matches the part of a line before its value. */
    private static final Pattern LINE_START = Pattern.compile("(?m)^\\h*(?:-\\h+)?(?:[A-Za-z0-9.-]+:\\h*)?");

    /**
     * Matches no-break spaces and the like, which text copied from web pages has. YAML does not treat them as spaces.
     */
    private static final Pattern SPACES = Pattern.compile("[\\h&&[^ \\t]]");

    /**
     * @param number the line number, starting at 1
     * @param isQuoted whether the value is YAML's text in quotes, so that an empty one differs from a missing one
     */
    public record Line(String name, String value, int number, boolean isQuoted) {}

    /** Thrown if the file is invalid. The message names the line and what to do; the caller adds the file's name. */
    public static final class UnreadableException extends Exception {
        private static final long serialVersionUID = 1L;

        UnreadableException(String message) {
            super(message);
        }
    }

    private SettingsFile() {}

    /**
     * @param known names of all settings
     */
    public static List<Line> lines(Path file, Set<String> known) throws UnreadableException {
        String text = LINE_START
                .matcher(text(file))
                .replaceAll(start -> SPACES.matcher(start.group()).replaceAll(" "));
        List<Line> lines = new YamlSettingsParser(text, known).read();
        for (Line line : lines) {
            // A zero byte or a lone surrogate can't occur in a flag, a variable or a path.
            if (line.value().indexOf('\0') >= 0
                    || !StandardCharsets.UTF_8.newEncoder().canEncode(line.value())) {
                throw new UnreadableException(
                        "the value of " + line.name() + " has a zero byte or a lone surrogate: remove it");
            }
        }
        return lines;
    }

    private static String text(Path file) throws UnreadableException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new UnreadableException("it is larger than " + MAX_BYTES + " bytes: is it the right file?");
            }
            return CharStreams.toString(new YamlUnicodeReader(new ByteArrayInputStream(bytes)));
        } catch (CharacterCodingException e) {
            throw new UnreadableException("it is not UTF-8 text: save it as UTF-8");
        } catch (IOException e) {
            throw new UnreadableException("it can't be read: " + ExceptionMessages.of(e));
        }
    }
}
