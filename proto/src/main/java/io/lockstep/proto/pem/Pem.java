package io.lockstep.proto.pem;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads and writes the blocks of a PEM file. It ignores headers inside a block, and text between blocks. */
public final class Pem {
    /** No real file of certificates is this large, so a larger one was named by mistake. */
    private static final int MAX_FILE_BYTES = 16 << 20;

    private static final int LINE_LENGTH = 64;
    private static final Pattern BOUNDARY = Pattern.compile("-----(BEGIN|END) ([A-Z0-9 ]{1,64})-----");

    private Pem() {}

    record Block(String type, byte[] der) {}

    /** Returns one block in PEM format. */
    public static String format(String type, byte[] der) {
        String body = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + type + "-----\n" + body + "\n-----END " + type + "-----\n";
    }

    /** @throws IOException with a one-line message that names the file and what is wrong with it */
    static List<Block> read(Path file) throws IOException {
        List<Block> blocks = blocks(file, bytes(file));
        if (blocks.isEmpty()) {
            throw incomplete(file);
        }
        return blocks;
    }

    private static IOException incomplete(Path file) {
        return new IOException("\"" + file + "\" is not a PEM file, or is truncated");
    }

    static List<Block> blocks(Path file, byte[] content) throws IOException {
        String text = new String(content, StandardCharsets.ISO_8859_1);
        List<Block> blocks = new ArrayList<>();
        String open = "";
        int start = 0;
        Matcher boundary = BOUNDARY.matcher(text);
        while (boundary.find()) {
            boolean begins = boundary.group(1).equals("BEGIN");
            if (!begins && boundary.group(2).equals(open)) {
                blocks.add(block(file, open, text.substring(start, boundary.start())));
            } else if (!open.isEmpty()) {
                throw incomplete(file);
            }
            open = begins ? boundary.group(2) : "";
            start = boundary.end();
        }
        // Without its last block, a half-written file would drop a CA or a list of revoked certificates.
        if (!open.isEmpty() || text.indexOf("-----B", start) >= 0) {
            throw incomplete(file);
        }
        return blocks;
    }

    private static Block block(Path file, String type, String body) throws IOException {
        if (type.contains("ENCRYPTED") || body.contains(",ENCRYPTED")) {
            throw new IOException("\"" + file + "\" is encrypted: give a key without a password, as \"openssl pkey -in "
                    + file + "\" prints it");
        }
        String withoutHeaders =
                body.lines().filter(line -> line.indexOf(':') < 0).collect(Collectors.joining());
        try {
            return new Block(type, Base64.getMimeDecoder().decode(withoutHeaders));
        } catch (IllegalArgumentException e) {
            throw new IOException("\"" + file + "\" is not a PEM file: " + e.getMessage(), e);
        }
    }

    static byte[] bytes(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException("\"" + file + "\" is a directory");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_FILE_BYTES + 1);
            if (content.length > MAX_FILE_BYTES) {
                throw new IOException("\"" + file + "\" is larger than " + MAX_FILE_BYTES + " bytes");
            }
            return content;
        } catch (NoSuchFileException e) {
            throw new IOException("\"" + file + "\" does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException("\"" + file + "\" can't be read by the user of this process", e);
        }
    }
}
