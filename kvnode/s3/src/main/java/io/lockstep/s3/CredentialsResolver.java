package io.lockstep.s3;

import com.google.common.base.Throwables;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.text.ShellQuoting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProcessCredentialsProvider;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleCredentialsProvider;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;

/**
 * Uses the first source of credentials that is configured. The SDK's own chain would skip a source that fails, and then
 * report missing credentials or continue with another identity. It would also assume roles without the proxy and the
 * private CA.
 */
record CredentialsResolver(AwsSettings settings, S3Connection connection) {
    private static final int MAX_CHAINED_ROLES = 10;
    private static final String SESSION = "lockstep";

    AwsCredentialsProvider find() {
        return ofVariables()
                .or(() -> settings.setting("AWS_WEB_IDENTITY_TOKEN_FILE")
                        .flatMap(file -> settings.setting("AWS_ROLE_ARN")
                                .map(role -> ofToken(role, file, settings.setting("AWS_ROLE_SESSION_NAME")))))
                .or(() -> settings.profile().flatMap(profile -> ofProfile(profile, 0)))
                .orElseGet(this::ofMachine);
    }

    private Optional<AwsCredentialsProvider> ofVariables() {
        Function<String, Optional<String>> source =
                System.getProperty("aws.accessKeyId") == null ? settings::variable : settings::setting;
        return source.apply("AWS_ACCESS_KEY_ID").map(_ -> () -> keys(source, "the environment"));
    }

    /** Reads them for each call, since a program may renew them. */
    private static AwsCredentials keys(Function<String, Optional<String>> source, String place) {
        Function<String, String> required = name -> source.apply(name)
                .orElseThrow(() -> new SetupException(place + " has only part of the credentials: add " + name));
        String id = required.apply("AWS_ACCESS_KEY_ID");
        String secret = required.apply("AWS_SECRET_ACCESS_KEY");
        return source.apply("AWS_SESSION_TOKEN")
                .<AwsCredentials>map(token -> AwsSessionCredentials.create(id, secret, token))
                .orElseGet(() -> AwsBasicCredentials.create(id, secret));
    }

    private Optional<AwsCredentialsProvider> ofProfile(Profile profile, int depth) {
        if (Stream.of("sso_session", "sso_start_url", "login_session", "mfa_serial")
                .anyMatch(profile.properties()::containsKey)) {
            throw new SetupException(
                    nameOf(profile) + " needs a person to log in: set the variables that \"aws configure"
                            + " export-credentials --format env --profile " + ShellQuoting.of(settings.profileName())
                            + "\" prints");
        }
        return profile.property("role_arn")
                .map(role -> ofRole(role, profile, depth))
                .or(() -> ownOf(profile));
    }

    @SuppressWarnings("deprecation") // a profile has its command as one line for a shell
    private Optional<AwsCredentialsProvider> ownOf(Profile profile) {
        Function<String, Optional<String>> current = name -> settings.profile(profile.name())
                .property(name.toLowerCase(Locale.ROOT))
                .filter(value -> !value.isEmpty());
        return profile.property("credential_process")
                .map(command -> explained(
                        ProcessCredentialsProvider.builder().command(command).build(),
                        outputMayBeSecret -> "the credential_process of " + nameOf(profile)
                                + " gives no credentials: run it to see why"))
                .or(() -> current.apply("AWS_ACCESS_KEY_ID").map(_ -> () -> keys(current, nameOf(profile))));
    }

    private AwsCredentialsProvider ofRole(String role, Profile profile, int depth) {
        Optional<String> session = profile.property("role_session_name");
        return profile.property("web_identity_token_file")
                .map(file -> ofToken(role, file, session))
                .orElseGet(() -> assumed(
                        role,
                        StsAssumeRoleCredentialsProvider.builder()
                                .stsClient(connection.tokenService(sourceOf(profile, depth)))
                                .refreshRequest(request -> request.roleArn(role)
                                        .roleSessionName(session.orElse(SESSION))
                                        .externalId(
                                                profile.property("external_id").orElse(null))
                                        .durationSeconds(profile.property("duration_seconds")
                                                .map(Integer::valueOf)
                                                .orElse(null)))
                                .build()));
    }

    private AwsCredentialsProvider sourceOf(Profile profile, int depth) {
        return profile.property("source_profile")
                .filter(_ -> depth < MAX_CHAINED_ROLES)
                .map(settings::profile)
                .flatMap(source -> source.name().equals(profile.name()) ? ownOf(source) : ofProfile(source, depth + 1))
                .or(() -> profile.property("credential_source")
                        .flatMap(kind -> kind.equals("Environment") ? ofVariables() : Optional.of(ofMachine())))
                .orElseThrow(
                        () -> new SetupException(
                                nameOf(profile)
                                        + " has a role, but no credentials to ask for it: correct its source_profile or credential_source"));
    }

    private AwsCredentialsProvider ofToken(String role, String file, Optional<String> session) {
        return assumed(
                role,
                StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
                        .stsClient(connection.tokenService(AnonymousCredentialsProvider.create()))
                        .refreshRequest(() -> AssumeRoleWithWebIdentityRequest.builder()
                                .roleArn(role)
                                .roleSessionName(session.orElse(SESSION))
                                .webIdentityToken(token(file))
                                .build())
                        .build());
    }

    private static String token(String file) {
        try {
            return Files.readString(Path.of(file)).strip();
        } catch (IOException e) {
            throw new SetupException("the role's web identity token can't be read: " + ExceptionMessages.of(e));
        }
    }

    private AwsCredentialsProvider assumed(String role, AwsCredentialsProvider provider) {
        return explained(provider, failed -> connection.failures().ofRole(role, failed));
    }

    private AwsCredentialsProvider ofMachine() {
        if (Stream.of("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI")
                .anyMatch(name -> settings.setting(name).isPresent())) {
            return explained(
                    ContainerCredentialsProvider.builder().build(),
                    failed -> "the container's agent gives no credentials (" + cause(failed)
                            + "): check the role of the task or pod");
        }
        return explained(
                InstanceProfileCredentialsProvider.builder()
                        .profileFile(settings.files())
                        .profileName(settings.profileName())
                        .build(),
                failed ->
                        "there are no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give this machine a role"
                                + " (the request for one: " + cause(failed) + ")");
    }

    private static String cause(RuntimeException failed) {
        return FailureMessages.firstLine(Throwables.getRootCause(failed));
    }

    private static String nameOf(Profile profile) {
        return "the AWS profile " + ShellQuoting.of(profile.name());
    }

    private static AwsCredentialsProvider explained(
            AwsCredentialsProvider provider, Function<RuntimeException, String> words) {
        return () -> {
            try {
                return provider.resolveCredentials();
            } catch (RuntimeException failed) {
                throw new SetupException(words.apply(failed));
            }
        };
    }
}
