package nacre.sdk;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.naming.NamingService;
import java.util.Objects;
import java.util.concurrent.Callable;

/** The application of the outage checks; see go/outage_app.go. The arguments are SERVERS IP DIR. */
public final class OutageApp {
    private static final String GROUP = "torture";
    private static final String SERVICE = "shop";
    /** The default of Spring Cloud Alibaba, in ms. */
    private static final int TIMEOUT = 3000;

    private static void report(String subject, Callable<Object> call) {
        try {
            System.out.println(subject + "=" + Objects.toString(call.call(), ""));
        } catch (Exception e) {
            System.out.println(subject + "=error: " + e);
        }
    }

    private static void read(ConfigService configs) {
        for (String file : new String[] {"constant", "optional"}) {
            report("read " + file, () -> configs.getConfig(file, GROUP, TIMEOUT));
        }
    }

    public static void main(String[] args) {
        System.setProperty("com.alibaba.nacos.client.local.ip", args[1]);
        for (String name : new String[] {"user.home", "JM.LOG.PATH", "JM.SNAPSHOT.PATH"}) {
            System.setProperty(name, args[2]);
        }
        try {
            ConfigService configs = NacosFactory.createConfigService(Recipe.properties(args[0]));
            read(configs);
            for (String file : new String[] {"changing", "newer"}) {
                configs.addListener(file, GROUP, new AbstractListener() {
                    @Override
                    public void receiveConfigInfo(String content) {
                        report("holds " + file, () -> content);
                    }
                });
            }
            NamingService services = NacosFactory.createNamingService(Recipe.properties(args[0]));
            report("instances", () -> services.selectInstances(SERVICE, true).size());
            report("registered", () -> {
                services.registerInstance(SERVICE, args[1], 80);
                return true;
            });
            report("started", () -> true);
            while (System.in.read() >= 0) {
                read(configs);
            }
        } catch (Exception e) {
            e.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }
}
