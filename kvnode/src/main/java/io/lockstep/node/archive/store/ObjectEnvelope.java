package io.lockstep.node.archive.store;

import com.google.common.hash.Hashing;
import com.google.common.io.ByteStreams;
import com.google.common.io.CharStreams;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/**
 * The stored format of an object. A checksum detects damage, and with a key the content is also encrypted.
 *
 * <pre>
 * "LSAR", format 1          5 bytes
 * the key's id              8 bytes: the start of its SHA-256; 0 if the object is not encrypted
 * the content               with a key: a random nonce (12 bytes), then AES-256-GCM with its tag (16 bytes)
 * CRC-32C                   4 bytes, of the object's name and all of the above
 * </pre>
 *
 * The tag covers the name too, so an object that is copied over another one counts as damaged.
 */
final class ObjectEnvelope {
    private static final int MAGIC = 0x4C534152;
    private static final byte FORMAT = 1;
    private static final int HEAD_BYTES = Integer.BYTES + 1 + Long.BYTES;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;
    private static final int MAX_FILE_BYTES = 64 << 10;

    private final SecureRandom random = new SecureRandom();

    /** The keys by their ids. The first one encrypts. */
    private final Map<Long, SecretKeySpec> keys = new LinkedHashMap<>();

    /** The threads that read objects write this, and the one that waits for them reads it. */
    volatile String plainName = "";

    /** @throws IOException with a one-line message, which quotes nothing of the file */
    ObjectEnvelope(Optional<Path> keyFile) throws IOException {
        if (keyFile.isPresent()) {
            read(keyFile.get());
        }
    }

    private void read(Path file) throws IOException {
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            // This reader honours a byte order mark, which PowerShell writes.
            text = CharStreams.toString(new YamlUnicodeReader(ByteStreams.limit(in, MAX_FILE_BYTES)));
        } catch (CharacterCodingException e) {
            throw noKey(file + " is not UTF-8 text, so it");
        } catch (IOException e) {
            throw new IOException("--archive-key-file can't be read: " + ExceptionMessages.of(e), e);
        }
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.matches("\\p{XDigit}{64}")) {
                add(HexFormat.of().parseHex(line));
            } else if (line.matches("[A-Za-z0-9+/]{43}=")) {
                add(Base64.getDecoder().decode(line));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                throw noKey("line " + (i + 1) + " of " + file);
            }
        }
        if (keys.isEmpty()) {
            throw noKey(file.toString());
        }
    }

    private static IOException noKey(String where) {
        return new IOException(
                "--archive-key-file: " + where + " holds no key: a key is a line of 64 hexadecimal digits,"
                        + " as \"openssl rand -hex 32\" prints it");
    }

    private void add(byte[] key) {
        long id = ByteBuffer.wrap(Hashing.sha256().hashBytes(key).asBytes()).getLong();
        keys.put(id, new SecretKeySpec(key, "AES"));
    }

    boolean hasKey() {
        return !keys.isEmpty();
    }

    byte[] wrap(String name, ByteString content) {
        long id = keys.keySet().stream().findFirst().orElse(0L);
        int extra = HEAD_BYTES + (id == 0 ? 0 : NONCE_BYTES + TAG_BYTES) + Integer.BYTES;
        ByteBuffer out = ByteBuffer.allocate(content.size() + extra)
                .putInt(MAGIC)
                .put(FORMAT)
                .putLong(id);
        if (id == 0) {
            content.copyTo(out);
        } else {
            byte[] nonce = new byte[NONCE_BYTES];
            random.nextBytes(nonce);
            content.copyTo(out.put(nonce));
            int start = HEAD_BYTES + NONCE_BYTES;
            try {
                cipher(Cipher.ENCRYPT_MODE, name, out.array())
                        .doFinal(out.array(), start, content.size(), out.array(), start);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this Java can't encrypt with AES-GCM", e);
            }
        }
        return out.putInt(out.capacity() - Integer.BYTES, checksum(name, out.array()))
                .array();
    }

    ByteString unwrap(String name, byte[] object) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(object);
        int end = object.length - Integer.BYTES;
        if (end < HEAD_BYTES || in.getInt() != MAGIC || in.getInt(end) != checksum(name, object)) {
            throw new DamagedObjectException(name, "is damaged: its checksum does not match");
        }
        byte format = in.get();
        if (format != FORMAT) {
            throw new UnreadableObjectException(
                    "the object " + name + " has format " + format + ", and this release reads format " + FORMAT
                            + ": use a newer release",
                    false);
        }
        long id = in.getLong();
        if (id == 0) {
            plainName = hasKey() ? name : "";
            return UnsafeByteOperations.unsafeWrap(object, HEAD_BYTES, end - HEAD_BYTES);
        }
        if (!keys.containsKey(id)) {
            throw new UnreadableObjectException(
                    "it is encrypted with the key " + HexFormat.of().toHexDigits(id) + ": "
                            + (keys.isEmpty()
                                    ? "add --archive-key-file FILE"
                                    : "add that key to the file of --archive-key-file, which has only "
                                            + keys.keySet().stream()
                                                    .map(HexFormat.of()::toHexDigits)
                                                    .collect(Collectors.joining(", "))),
                    true);
        }
        int start = HEAD_BYTES + NONCE_BYTES;
        try {
            if (end - start >= TAG_BYTES) {
                return UnsafeByteOperations.unsafeWrap(
                        cipher(Cipher.DECRYPT_MODE, name, object).doFinal(object, start, end - start));
            }
        } catch (GeneralSecurityException forged) {
            // Reported below, like an object that is too short for its tag.
        }
        throw new DamagedObjectException(name, "was changed after it was encrypted");
    }

    private Cipher cipher(int mode, String name, byte[] object) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        SecretKeySpec key = keys.get(ByteBuffer.wrap(object).getLong(HEAD_BYTES - Long.BYTES));
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, object, HEAD_BYTES, NONCE_BYTES));
        cipher.updateAAD(name.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }

    private static int checksum(String name, byte[] object) {
        CRC32C crc = new CRC32C();
        crc.update(name.getBytes(StandardCharsets.UTF_8));
        crc.update(object, 0, object.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
