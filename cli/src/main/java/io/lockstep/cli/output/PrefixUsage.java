package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * The keys and bytes below one name, with its largest children.
 *
 * @param name a prefix or a key
 * @param bytes the size of the keys and their newest values
 * @param writes how often the keys were written since they were created
 * @param children the largest first
 * @param others how many more children there are
 */
public record PrefixUsage(
        ByteString name,
        boolean isPrefix,
        long keys,
        long bytes,
        long writes,
        List<PrefixUsage> children,
        long others) {

    /** Returns the total of the omitted children, under this prefix's name. */
    public PrefixUsage rest() {
        return new PrefixUsage(
                name,
                true,
                keys - children.stream().mapToLong(PrefixUsage::keys).sum(),
                bytes - children.stream().mapToLong(PrefixUsage::bytes).sum(),
                writes - children.stream().mapToLong(PrefixUsage::writes).sum(),
                List.of(),
                0);
    }
}
