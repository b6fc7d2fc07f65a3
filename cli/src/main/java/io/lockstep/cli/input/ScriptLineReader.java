package io.lockstep.cli.input;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * Reads the lines of a stream with any line ends. It does not buffer, because the bytes after a line may be the input
 * of that line's command.
 */
public final class ScriptLineReader implements LineSource {
    /** The limit is far above the largest request, even if every byte is escaped. */
    public static final int MAX_LINE_BYTES = 64 << 20;

    /** UTF-8's byte order mark. Where files were joined, it also starts later lines. */
    private static final String MARK = "\u00ef\u00bb\u00bf";
    /** The character that ends a DOS text file. */
    private static final String END_OF_FILE = "\u001a";

    private final InputStream input;
    private boolean isUnfinished;

    public ScriptLineReader(InputStream input) {
        this.input = input instanceof TextNormalisingStream ? input : new TextNormalisingStream(input);
    }

    @Override
    public Optional<String> next(String prompt) throws IOException {
        StringBuilder bytes = new StringBuilder();
        int next = input.read();
        for (; next >= 0 && next != '\n'; next = input.read()) {
            if (bytes.length() == MAX_LINE_BYTES) {
                throw new IOException("a line is longer than " + (MAX_LINE_BYTES >> 20) + " MiB: is the input text?");
            }
            bytes.append((char) next);
        }
        String all = bytes.toString();
        String line = all.startsWith(MARK) ? all.substring(MARK.length()) : all;
        isUnfinished = next < 0;
        return isUnfinished && (line.isEmpty() || line.equals(END_OF_FILE)) ? Optional.empty() : Optional.of(line);
    }

    /** Whether the input ended inside the last line, before its line end. */
    public boolean isUnfinished() {
        return isUnfinished;
    }

    @Override
    public InputStream input() {
        return input;
    }
}
