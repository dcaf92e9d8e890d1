package io.incumbent.run.process;

import io.incumbent.platform.os.Descriptors;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Reads the path of the dynamic loader from a 64-bit ELF executable. See elf(5) for the constants. */
public final class ElfLoader {

    private static final int HEADER_SIZE = 64;
    private static final int EI_CLASS = 4;
    private static final int E_MACHINE = 18;
    private static final int E_PHOFF = 32;
    private static final int E_PHNUM = 56;

    private static final int PROGRAM_HEADER_SIZE = 56;
    private static final int PT_INTERP = 3;
    private static final int P_OFFSET = 8;

    private static final int PATH_MAX = 4096;

    private ElfLoader() {}

    /** Returns empty for any other kind of file, and for another architecture, whose emulator has its own loader. */
    public static Optional<String> of(String file) {
        var header = read(file, 0, HEADER_SIZE);
        if (!hasSameArchitecture(header, read("/proc/self/exe", 0, HEADER_SIZE))) {
            return Optional.empty();
        }
        int count = Short.toUnsignedInt(header.getShort(E_PHNUM));
        var table = read(file, header.getLong(E_PHOFF), count * PROGRAM_HEADER_SIZE);
        for (int entry = 0; entry + PROGRAM_HEADER_SIZE <= table.limit(); entry += PROGRAM_HEADER_SIZE) {
            if (table.getInt(entry) == PT_INTERP) {
                var bytes = Descriptors.read(file, table.getLong(entry + P_OFFSET), PATH_MAX);
                var text = new String(bytes, StandardCharsets.ISO_8859_1);
                int end = text.indexOf('\0');
                return end > 0 ? Optional.of(text.substring(0, end)) : Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** Compares the magic number, the word size and byte order (two bytes at EI_CLASS), and the instruction set. */
    private static boolean hasSameArchitecture(ByteBuffer header, ByteBuffer own) {
        return header.limit() == HEADER_SIZE
                && own.limit() == HEADER_SIZE
                && header.getInt(0) == own.getInt(0)
                && header.getShort(EI_CLASS) == own.getShort(EI_CLASS)
                && header.getShort(E_MACHINE) == own.getShort(E_MACHINE);
    }

    private static ByteBuffer read(String file, long offset, int length) {
        return ByteBuffer.wrap(Descriptors.read(file, offset, length)).order(ByteOrder.nativeOrder());
    }
}
