package io.lockstep.cli.input;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** A source of lines: a terminal or a script. Lines have one char per byte. */
public interface LineSource {
    /** Returns the next line without its line break, or empty at the end. Ctrl-C yields an empty string. */
    Optional<String> next(String prompt) throws IOException;

    /** Returns the following lines as a stream, which is the standard input of the current command. */
    InputStream input();
}
