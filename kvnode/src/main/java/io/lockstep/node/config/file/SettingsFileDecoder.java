package io.lockstep.node.config.file;

import io.lockstep.node.config.file.SettingsFile.UnreadableException;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Reads the text of a settings file in UTF-8, or in UTF-16 as PowerShell writes it, and normalises its line ends. */
public final class SettingsFileDecoder {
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

    private SettingsFileDecoder() {}

    /** @throws UnreadableException if the file can't be read, is too large, or is no text */
    public static String read(Path file) throws UnreadableException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            throw new UnreadableException("can't be read: " + ExceptionMessages.of(e), false);
        }
        if (bytes.length > MAX_BYTES) {
            throw new UnreadableException("is larger than " + MAX_BYTES + " bytes: is it the right file?", false);
        }
        Charset charset = charset(bytes);
        String text = decode(bytes, charset);
        String lines = text.replaceFirst("^\uFEFF", "").replace("\r\n", "\n").replace('\r', '\n');
        return LINE_START
                .matcher(lines)
                .replaceAll(start -> SPACES.matcher(start.group()).replaceAll(" "));
    }

    /** Detects the charset by the byte order mark, or by the zero byte that each ASCII letter has in UTF-16. */
    private static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int first = bytes[0] & 0xFF;
        int second = bytes[1] & 0xFF;
        if ((first == 0xFE && second == 0xFF) || (first == 0 && second != 0)) {
            return StandardCharsets.UTF_16BE;
        }
        return (first == 0xFF && second == 0xFE) || (first != 0 && second == 0)
                ? StandardCharsets.UTF_16LE
                : StandardCharsets.UTF_8;
    }

    private static String decode(byte[] bytes, Charset charset) throws UnreadableException {
        ByteBuffer left = ByteBuffer.wrap(bytes);
        try {
            return charset.newDecoder().decode(left).toString();
        } catch (CharacterCodingException e) {
            long line = new String(bytes, 0, left.position(), charset)
                            .chars()
                            .filter(letter -> letter == '\n')
                            .count()
                    + 1;
            throw new UnreadableException("is not " + charset + " text in line " + line + ": save it as UTF-8", false);
        }
    }
}
