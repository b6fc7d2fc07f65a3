package io.lockstep.cli.keys;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.Consistency;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KvClient;
import io.lockstep.proto.text.ShellQuoting;

/**
 * Prints a hint at a terminal if a key has matched nothing, and was probably meant as a prefix or a wildcard pattern.
 */
record MissingPrefixFlagHint(KvClient client, Console console) {
    /** For a command that has looked for exactly this key. */
    void ofKey(String key) {
        String prefix = withoutPattern(key);
        long keys = count(prefix);
        if (keys > 0) {
            console.note("kv: no key is named " + RawArgumentBytes.quoted(key)
                    + (prefix.equals(key) ? "" : " (* is not a wildcard)")
                    + ", but " + begin(keys, prefix) + ": " + ShellQuoting.of(RawArgumentBytes.of(prefix))
                    + " --prefix selects "
                    + (keys == 1 ? "it" : "them"));
        }
    }

    /** For a command that has looked for the keys with this prefix. */
    void ofPrefix(String typed) {
        String prefix = withoutPattern(typed);
        long keys = prefix.equals(typed) ? 0 : count(prefix);
        if (keys > 0) {
            console.note("kv: * is not a wildcard, but " + begin(keys, prefix) + ": write "
                    + ShellQuoting.of(RawArgumentBytes.of(prefix)));
        }
    }

    private static String withoutPattern(String key) {
        return key.split("\\*", 2)[0];
    }

    private static String begin(long keys, String prefix) {
        return (keys == 1 ? "1 key begins" : SitePrinter.number(keys) + " keys begin") + " with "
                + RawArgumentBytes.quoted(prefix);
    }

    /** Returns 0 unless a person reads the output. The hint is optional, so a failed count only omits it. */
    private long count(String prefix) {
        if (!console.terminal()) {
            return 0;
        }
        GetOptions counting = GetOptions.DEFAULT.withPrefix().countOnly().consistency(Consistency.stale());
        return InterruptibleWait.await(client.raw()
                .range(counting.toRequest(RawArgumentBytes.of(prefix)))
                .handle((response, failure) -> response == null ? 0 : response.getCount()));
    }
}
