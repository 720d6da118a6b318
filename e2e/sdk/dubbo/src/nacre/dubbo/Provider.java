package nacre.dubbo;

import java.io.IOException;
import nacre.sdk.Checks;
import nacre.sdk.Server;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ConfigCenterConfig;
import org.apache.dubbo.config.MetadataReportConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/** A provider in a process of its own: its arguments are the server, its name, its host name and its port. */
public final class Provider {
    /** A provider that was started. It has registered four services at its address: one for each interface, and the application. */
    record Running(String name, int port, Process process) {}

    /** Starts a provider that registers under a host name or, for "", with the machine's address. */
    static Running start(Server server, String name, String host) throws IOException {
        int port = Server.freePort();
        return new Running(name, port, Checks.start("provider-" + name, Provider.class, server.address(), name, host, "" + port));
    }

    public static void main(String[] args) throws Exception {
        String name = args[1];
        System.setProperty("DUBBO_IP_TO_REGISTRY", args[2]);
        application("greeter", args[0]).protocol(new ProtocolConfig("tri", Integer.parseInt(args[3])))
                .service(service(Greeter.class, greeting -> greeting + " from " + name))
                .service(service(Prices.class, () -> name))
                .service(service(Stock.class, () -> name))
                .start().await();
    }

    private static <T> ServiceConfig<T> service(Class<T> type, T implementation) {
        ServiceConfig<T> service = new ServiceConfig<>();
        service.setInterface(type);
        service.setRef(implementation);
        return service;
    }

    /** An application whose registry, metadata and configuration are on one server. */
    static DubboBootstrap application(String name, String server) {
        ApplicationConfig application = new ApplicationConfig(name);
        application.setQosEnable(false);
        application.setMetadataType("remote");
        ConfigCenterConfig center = new ConfigCenterConfig();
        center.setAddress("nacos://" + server);
        center.setUsername(Server.USER);
        center.setPassword(Server.PASSWORD);
        center.setGroup(Server.GROUP);
        center.setConfigFile("dubbo.properties");
        RegistryConfig registry = new RegistryConfig("nacos://" + server + "?delay-notification=0"); // instead of 5 s between changes
        registry.setUsername(Server.USER);
        registry.setPassword(Server.PASSWORD);
        MetadataReportConfig metadata = new MetadataReportConfig("nacos://" + server);
        metadata.setUsername(Server.USER);
        metadata.setPassword(Server.PASSWORD);
        return DubboBootstrap.getInstance().application(application).configCenter(center).registry(registry).metadataReport(metadata);
    }
}
