package io.lockstep.node.config;

import io.lockstep.proto.failure.ExceptionMessages;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * Reads SRV records with the JDK's DNS client. Blocks for up to 7 s per name server.
 *
 * @param server the URL of the name server, such as {@code dns://127.0.0.1:53}
 */
record DnsSrvResolver(String server) implements SrvDiscovery.Records {
    /** Asks the name servers of this machine. */
    static final DnsSrvResolver SYSTEM = new DnsSrvResolver("dns:");

    @Override
    @SuppressWarnings({"JdkObsolete", "BanJNDI"}) // JNDI takes a Hashtable, and its DNS provider returns only text.
    public List<String> of(String name) {
        // JNDI would treat a name with a colon as a URL, and contact the server in that URL.
        if (!name.matches("[A-Za-z0-9_.-]+")) {
            throw ConfigException.of(Settings.DISCOVERY_SRV.name(), name, "is not a DNS name");
        }
        Hashtable<String, String> options = new Hashtable<>();
        options.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        options.put(Context.PROVIDER_URL, server);
        options.put("com.sun.jndi.dns.timeout.retries", "3");
        try {
            DirContext dns = new InitialDirContext(options);
            try {
                Attribute records =
                        dns.getAttributes(name, new String[] {"SRV"}).get("SRV");
                return records == null ? List.of() : targets(records);
            } finally {
                dns.close();
            }
        } catch (NameNotFoundException e) {
            return List.of();
        } catch (NamingException e) {
            throw ConfigException.of(
                    Settings.DISCOVERY_SRV.name(), name, "can't be looked up: " + ExceptionMessages.of(e));
        }
    }

    /**
     * Returns {@code host:port} of each record, whose form is "priority weight port host.". The host "." means that the
     * service does not exist.
     */
    private static List<String> targets(Attribute records) throws NamingException {
        List<String> targets = new ArrayList<>();
        for (int i = 0; i < records.size(); i++) {
            String[] fields = String.valueOf(records.get(i)).split(" ", 4);
            if (!fields[3].equals(".")) {
                targets.add(fields[3].replaceFirst("\\.$", "") + ":" + fields[2]);
            }
        }
        return targets;
    }
}
