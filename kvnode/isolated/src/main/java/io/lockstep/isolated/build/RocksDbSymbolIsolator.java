package io.lockstep.isolated.build;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;

/**
 * Changes a copy of RocksDB's jar, so that its native code can run next to another version of RocksDB in one process.
 *
 * <p>glibc shares each symbol with the binding {@code STB_GNU_UNIQUE} among all libraries of a process, whichever class
 * loader has loaded them. One version of RocksDB then frees its cached blocks with the other's code, and the JVM
 * crashes. This program makes RocksDB's own symbols weak instead, so each library uses its own.
 */
public final class RocksDbSymbolIsolator {
    /** Both are 64-bit ELF files in little-endian order, for which the offsets below hold. */
    private static final List<String> LIBRARIES = List.of("librocksdbjni-linux64.so", "librocksdbjni-linux-aarch64.so");

    private static final int SECTION_TABLE_AT = 0x28;
    private static final int SECTION_COUNT_AT = 0x3c;
    private static final int SECTION_BYTES = 64;
    private static final int SECTION_TYPE_AT = 4;
    private static final int SECTION_START_AT = 24;
    private static final int SECTION_SIZE_AT = 32;
    private static final int SECTION_LINK_AT = 40;
    private static final int SHT_DYNSYM = 11;

    private static final int SYMBOL_BYTES = 24;
    private static final int SYMBOL_INFO_AT = 4;
    private static final int STB_WEAK = 2;
    private static final int STB_GNU_UNIQUE = 10;

    private RocksDbSymbolIsolator() {}

    /** @param arguments the path of the jar */
    public static void main(String[] arguments) throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(Path.of(arguments[0]))) {
            for (String name : LIBRARIES) {
                Path library = jar.getPath(name);
                FileTime time = Files.getLastModifiedTime(library);
                ByteBuffer elf = ByteBuffer.wrap(Files.readAllBytes(library)).order(ByteOrder.LITTLE_ENDIAN);
                for (int section = 0; section < elf.getShort(SECTION_COUNT_AT); section++) {
                    if (elf.getInt(header(elf, section) + SECTION_TYPE_AT) == SHT_DYNSYM) {
                        weakenSymbols(elf, header(elf, section));
                    }
                }
                Files.setLastModifiedTime(Files.write(library, elf.array()), time);
            }
        }
    }

    private static int header(ByteBuffer elf, int section) {
        return (int) elf.getLong(SECTION_TABLE_AT) + section * SECTION_BYTES;
    }

    /** The symbols of C++'s own library must stay shared with that library. */
    private static void weakenSymbols(ByteBuffer elf, int table) {
        int names = (int) elf.getLong(header(elf, elf.getInt(table + SECTION_LINK_AT)) + SECTION_START_AT);
        int start = (int) elf.getLong(table + SECTION_START_AT);
        int end = start + (int) elf.getLong(table + SECTION_SIZE_AT);
        for (int symbol = start; symbol < end; symbol += SYMBOL_BYTES) {
            int info = Byte.toUnsignedInt(elf.get(symbol + SYMBOL_INFO_AT));
            if ((info >> 4) == STB_GNU_UNIQUE
                    && textAt(elf, names + elf.getInt(symbol)).contains("rocksdb")) {
                elf.put(symbol + SYMBOL_INFO_AT, (byte) ((STB_WEAK << 4) | (info & 0xf)));
            }
        }
    }

    private static String textAt(ByteBuffer elf, int start) {
        int end = start;
        while (elf.get(end) != 0) {
            end++;
        }
        return StandardCharsets.US_ASCII.decode(elf.slice(start, end - start)).toString();
    }
}
