package io.lockstep.spring;

import io.lockstep.client.ClientException;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Replica;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;

/**
 * Adds the keys below {@code lockstep.config.prefix} to Spring's environment.
 *
 * <p>The keys are added after all initializers have run, because one of them sets the endpoints of a test's cluster.
 * They are added before configuration classes are read, so that the conditions of those classes see them. No bean
 * exists at that time, so a separate client reads the keys.
 */
final class PropertySourceInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final String PREFIX = "lockstep.config.prefix";

    @Override
    public void initialize(ConfigurableApplicationContext application) {
        if (Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING)) {
            return; // This is the build, which needs no cluster. The keys are loaded when the application starts.
        }
        application.addBeanFactoryPostProcessor((BeanDefinitionRegistryPostProcessor) definitions -> {
            Binder binder = binder(application.getEnvironment());
            binder.bind(PREFIX, String.class)
                    .ifBound(prefix ->
                            addSource(application, binder.bindOrCreate("lockstep", LockstepProperties.class), prefix));
        });
    }

    private static Binder binder(Environment environment) {
        ApplicationConversionService conversions = new ApplicationConversionService();
        conversions.addConverter(new EndpointConverter());
        return new Binder(
                ConfigurationPropertySources.get(environment),
                new PropertySourcesPlaceholdersResolver(environment),
                conversions);
    }

    private static void addSource(
            ConfigurableApplicationContext application, LockstepProperties settings, String prefix) {
        if (prefix.isEmpty()) {
            throw invalid(prefix, "all keys would be properties: name a prefix such as config/, or remove the setting");
        }
        if (settings.endpoints().isEmpty()) {
            if (settings.config().optional()) {
                return;
            }
            throw invalid(prefix, "there is no cluster to read it from: set lockstep.endpoints");
        }
        KvClient client = ClientBuilderFactory.builder(settings).build();
        // Spring closes the client even if the application fails to start.
        ((DefaultSingletonBeanRegistry) application.getBeanFactory())
                .registerDisposableBean("lockstepConfigClient", client::close);
        ReplicaPropertySource properties =
                new ReplicaPropertySource(load(client, settings, settings.prefix() + prefix));
        application.addApplicationListener(new PropertyChangePublisher(properties, application));

        MutablePropertySources sources = application.getEnvironment().getPropertySources();
        String variables = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        if (sources.contains(variables)) {
            sources.addAfter(variables, properties);
        } else {
            sources.addFirst(properties);
        }
    }

    private static Replica load(KvClient client, LockstepProperties settings, String prefix) {
        Keyspace keys = client.keys().withPrefix(prefix);
        String failed = "the properties below \"" + prefix + "\" can't be loaded: ";
        if (settings.config().optional()) {
            Replica replica = keys.replicaInBackground("");
            if (!replica.awaitLoaded(settings.timeout())) {
                String why =
                        replica.failure().map(Throwable::getMessage).orElse("no answer from " + settings.endpoints());
                LogFactory.getLog(PropertySourceInitializer.class)
                        .warn(failed + why
                                + "; the application starts without them, and gets them when the cluster answers");
            }
            return replica;
        }
        try {
            return keys.replica("");
        } catch (ClientException e) {
            throw new IllegalStateException(
                    failed + e.getMessage() + "; to start without them, set lockstep.config.optional=true", e);
        }
    }

    private static InvalidConfigurationPropertyValueException invalid(String prefix, String reason) {
        return new InvalidConfigurationPropertyValueException(PREFIX, prefix, reason);
    }
}
