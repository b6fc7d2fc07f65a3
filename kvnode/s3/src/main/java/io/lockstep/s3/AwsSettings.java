package io.lockstep.s3;

import com.google.common.base.CaseFormat;
import io.lockstep.proto.text.ShellQuoting;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * The variables and profiles of the {@code aws} command, with the same precedence. The SDK for Java ignores several of
 * them, and does not reveal what it has found. The SDK's system properties take precedence over all of them.
 */
record AwsSettings(Map<String, String> variables, Supplier<ProfileFile> files) {
    Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    /** Takes the name of a variable, such as AWS_ROLE_ARN, and first tries its system property, aws.roleArn. */
    Optional<String> setting(String name) {
        String property =
                "aws." + CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, name.substring("AWS_".length()));
        return Optional.ofNullable(System.getProperty(property)).or(() -> variable(name));
    }

    String profileName() {
        return setting("AWS_PROFILE").or(() -> variable("AWS_DEFAULT_PROFILE")).orElse("default");
    }

    /** Only the default profile may be missing. Without its endpoint, a mistyped one would send the archive to Amazon. */
    Optional<Profile> profile() {
        return profileName().equals("default") ? files.get().profile("default") : Optional.of(profile(profileName()));
    }

    Profile profile(String name) {
        return files.get()
                .profile(name)
                .orElseThrow(() -> new SetupException("this user has no AWS profile " + ShellQuoting.of(name)
                        + ": correct the name, or name its files in AWS_CONFIG_FILE and AWS_SHARED_CREDENTIALS_FILE"));
    }

    Optional<String> ofProfile(String key) {
        return profile().flatMap(profile -> profile.property(key)).filter(value -> !value.isEmpty());
    }

    Optional<String> region() {
        return setting("AWS_REGION").or(() -> variable("AWS_DEFAULT_REGION")).or(() -> ofProfile("region"));
    }

    Optional<String> addressingStyle() {
        Optional<String> style = ofProfile("s3.addressing_style");
        if (style.isPresent() && !style.get().matches(S3Url.STYLE)) {
            throw new SetupException("the AWS profile's addressing_style " + ShellQuoting.of(style.get())
                    + " is unknown: write path or virtual");
        }
        return style;
    }

    /** @param service s3 or sts */
    Optional<URI> endpoint(String service) {
        if (setting("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")
                .or(() -> ofProfile("ignore_configured_endpoint_urls"))
                .filter(Boolean::parseBoolean)
                .isPresent()) {
            return Optional.empty();
        }
        return endpointIn("AWS_ENDPOINT_URL_" + service.toUpperCase(Locale.ROOT))
                .or(() -> endpointIn("AWS_ENDPOINT_URL"))
                .or(() -> ofProfile("services")
                        .flatMap(section -> files.get().getSection("services", section))
                        .flatMap(section -> section.property(service + ".endpoint_url"))
                        .or(() -> ofProfile("endpoint_url"))
                        .map(text -> url("the AWS profile's endpoint_url", text)));
    }

    private Optional<URI> endpointIn(String variable) {
        return setting(variable).map(text -> url(variable, text));
    }

    /** A URL that is refused may hold a password, so the message does not quote it. */
    private static URI url(String source, String text) {
        if (!text.matches(S3Url.ENDPOINT)) {
            throw new SetupException(source + " is not a plain URL: write https://HOST or http://HOST:PORT");
        }
        return S3Url.endpoint(text);
    }
}
