package io.lockstep.cli.share;

import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.GoStyleFormat;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.KvClient;
import io.lockstep.client.ShareOptions;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SharedPrefix.Peer;
import io.lockstep.client.UnknownOutcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The steps of sharing a prefix that {@code kv site share} and {@code kv up --share} have in common. */
public final class PrefixSharingSetup {
    private PrefixSharingSetup() {}

    /** Decodes and checks an argument that is a prefix to share. */
    public static String prefix(String argument) {
        if (argument.isEmpty() || !RawArgumentBytes.of(argument).isValidUtf8()) {
            throw CommandFailed.usage("the prefix is " + GoStyleFormat.quote(RawArgumentBytes.of(argument))
                    + "; it must be text, such as carts/");
        }
        return RawArgumentBytes.text(argument);
    }

    /** Returns the name that a site should get: its local name, unless it already has a name among peers. */
    public static Optional<String> defaultName(KvClient site, Optional<String> localName) {
        return localName.filter(name -> InterruptibleWait.await(SharedPrefixStatusReader.forDisplay(site))
                .isEmpty());
    }

    /** Shares the prefix, and returns it as this site knows it. */
    public static SharedPrefix share(String prefix, KvClient here, KvClient there, ShareOptions options) {
        return await(here.shares().share(prefix, there, options));
    }

    static SharedPrefix await(CompletableFuture<SharedPrefix> setup) {
        try {
            return InterruptibleWait.await(setup);
        } catch (UnknownOutcome incomplete) {
            throw new CommandFailed(incomplete.reason());
        }
    }

    /** Returns a line such as "a shares carts/ with b, c; conflicts are kept until somebody resolves them". */
    public static String line(SharedPrefix share) {
        return share.site() + " shares " + share.prefix().toStringUtf8() + " with "
                + share.peers().stream().map(Peer::name).sorted().collect(Collectors.joining(", "))
                + switch (share.rule()) {
                    case KEEP -> "; conflicts are kept until somebody resolves them";
                    case NEWEST -> "; in a conflict, the newest write wins";
                };
    }
}
