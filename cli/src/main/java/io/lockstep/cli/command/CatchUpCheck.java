package io.lockstep.cli.command;

import io.grpc.Status;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Endpoint;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.List;

/** Asks a member that refuses gRPC whether it is only catching up. Its readiness probe says so. */
public record CatchUpCheck(ConnectionOptions connection, Console console) {
    public static final String EXPLANATION = "the member is catching up, and takes no calls yet";

    public boolean isCatchingUp(Endpoint member) {
        try {
            return new MemberPageReader(connection.tls(console))
                    .read(member, "/readyz?exclude=linearizable_read", HttpURLConnection.HTTP_UNAVAILABLE)
                    .filter(page -> page.contains("the member is catching up"))
                    .isPresent();
        } catch (IOException unreadableCertificates) {
            return false;
        }
    }

    /** @throws CommandFailed if the call could not connect because its member is catching up */
    void explain(ClientException failed, List<Endpoint> endpoints) {
        boolean wasRefused = failed instanceof DefiniteFailure
                && failed.code() == Status.Code.UNAVAILABLE
                && failed.made().unreachable().contains(failed.endpoint());
        for (Endpoint member : endpoints) {
            if (wasRefused && member.toString().equals(failed.endpoint()) && isCatchingUp(member)) {
                throw new CommandFailed(member + ": " + EXPLANATION + "; wait, or add another member to --endpoints");
            }
        }
    }
}
