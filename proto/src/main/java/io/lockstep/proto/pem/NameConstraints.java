package io.lockstep.proto.pem;

import static io.lockstep.proto.pem.AlternativeNames.DNS_NAME;
import static io.lockstep.proto.pem.AlternativeNames.EMAIL;
import static io.lockstep.proto.pem.AlternativeNames.IP_ADDRESS;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The names that a CA may and may not certify, by the rules of Go. The JDK ignores the constraints of a trusted CA. It
 * also treats a common name as a host name, so that a CA for one domain could certify no user.
 */
record NameConstraints(List<Der.Element> permitted, List<Der.Element> excluded) {
    private static final int PERMITTED = 0xa0;
    private static final int EXCLUDED = 0xa1;
    private static final Pattern HOST_OF_URI =
            Pattern.compile("[^:/?#]+://(?:[^/?#]*@)?([^:/?#@\\[%]+)(?::\\d*)?(?:[/?#].*)?");

    /** Throws as {@link Der} does if the extension is damaged. */
    static Optional<NameConstraints> of(X509Certificate authority) {
        return CertificateExtension.NAME_CONSTRAINTS
                .valueIn(authority)
                .map(Der.Element::children)
                .map(lists -> new NameConstraints(subtrees(lists, PERMITTED), subtrees(lists, EXCLUDED)));
    }

    private static List<Der.Element> subtrees(List<Der.Element> lists, int tag) {
        return lists.stream()
                .filter(list -> list.tag() == tag)
                .flatMap(list -> list.children().stream())
                .flatMap(subtree -> subtree.children().stream().limit(1))
                .toList();
    }

    boolean isWellFormed() {
        return all().findAny().isPresent()
                && all().filter(AlternativeNames::isOfKnownKind).allMatch(NameConstraints::isWellFormed);
    }

    private static boolean isWellFormed(Der.Element constraint) {
        if (constraint.tag() == IP_ADDRESS) {
            return constraint.content().length == 8 || constraint.content().length == 32;
        }
        String text = constraint.text();
        return text.isEmpty() || isDomain(text.startsWith(".") ? text.substring(1) : text);
    }

    boolean hasOnlyKnownKinds() {
        return all().allMatch(AlternativeNames::isOfKnownKind);
    }

    private Stream<Der.Element> all() {
        return Stream.concat(permitted.stream(), excluded.stream());
    }

    /** A kind of name that the permitted list does not mention is permitted. A name that can't be compared is not. */
    boolean allows(Der.Element name) {
        List<Der.Element> permittedOfKind = ofKind(permitted, name);
        return (name.tag() == IP_ADDRESS || isDomain(domain(name)))
                && (permittedOfKind.isEmpty() || permittedOfKind.stream().anyMatch(each -> contains(each, name)))
                && ofKind(excluded, name).stream().noneMatch(each -> contains(each, name) || overlaps(each, name));
    }

    private static List<Der.Element> ofKind(List<Der.Element> constraints, Der.Element name) {
        return constraints.stream().filter(each -> each.tag() == name.tag()).toList();
    }

    private static boolean contains(Der.Element constraint, Der.Element name) {
        if (name.tag() == IP_ADDRESS) {
            return isInNetwork(name.content(), constraint.content());
        }
        if (name.tag() == EMAIL && constraint.text().indexOf('@') >= 0) {
            return mailbox(constraint).equals(mailbox(name))
                    && domain(constraint).equals(domain(name));
        }
        String suffix = constraint.text().toLowerCase(Locale.ROOT);
        return suffix.isEmpty()
                || domain(name).equals(suffix)
                || domain(name).endsWith(suffix.startsWith(".") ? suffix : "." + suffix);
    }

    /** Whether the name is a wildcard that is also valid for the excluded host. */
    private static boolean overlaps(Der.Element constraint, Der.Element name) {
        return name.tag() == DNS_NAME
                && name.text().startsWith("*")
                && parent(domain(name)).equals(parent(domain(constraint)));
    }

    private static String parent(String domain) {
        return domain.substring(Math.max(0, domain.indexOf('.')));
    }

    /** @param network an address, followed by its mask */
    private static boolean isInNetwork(byte[] address, byte[] network) {
        return network.length == 2 * address.length
                && IntStream.range(0, address.length)
                        .allMatch(i -> ((address[i] ^ network[i]) & network[address.length + i]) == 0);
    }

    private static String mailbox(Der.Element email) {
        return email.text().substring(0, email.text().lastIndexOf('@') + 1);
    }

    /** Returns the domain of a host name, email address or URI in lower case, or an empty string if it has none. */
    private static String domain(Der.Element name) {
        String text = name.text().toLowerCase(Locale.ROOT);
        if (name.tag() == DNS_NAME) {
            return text;
        }
        if (name.tag() == EMAIL) {
            return text.indexOf('@') > 0 ? text.substring(text.lastIndexOf('@') + 1) : "";
        }
        Matcher uri = HOST_OF_URI.matcher(text);
        return (uri.matches() && AlternativeNames.address(uri.group(1)).isEmpty()) ? uri.group(1) : "";
    }

    private static boolean isDomain(String text) {
        return !("." + text + ".").contains("..") && text.chars().allMatch(each -> each > ' ' && each <= '~');
    }
}
