package nacre.sdk;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.pojo.Instance;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;

/** The application of the rollout checks; see go/order_service.go. The arguments are SERVERS IP PORT DIR. */
public final class OrderService extends AbstractListener {
    private final NamingService services;
    private final String ip;
    private final int port;

    private OrderService(NamingService services, String ip, int port) {
        this.services = services;
        this.ip = ip;
        this.port = port;
    }

    @Override
    public synchronized void receiveConfigInfo(String content) {
        System.out.println("uses " + content.replace('\n', ' '));
        if (content.contains("maximum-pool-size: 0")) {
            Runtime.getRuntime().halt(1);
        }
        Instance instance = new Instance();
        instance.setIp(ip);
        instance.setPort(port);
        instance.setHealthy(!content.contains("connection-timeout: 0"));
        try {
            services.registerInstance("order-service", instance);
        } catch (NacosException e) {
            System.out.println(e); // the SDK repeats the registration
        }
    }

    public static void main(String[] args) {
        System.setProperty("project.name", "order-service");
        System.setProperty("com.alibaba.nacos.client.local.ip", args[1]);
        for (String name : new String[] {"user.home", "JM.LOG.PATH", "JM.SNAPSHOT.PATH"}) {
            System.setProperty(name, args[3]);
        }
        try (ServerSocket socket = new ServerSocket(Integer.parseInt(args[2]), 0, InetAddress.getByName(args[1]))) {
            ConfigService configs = NacosFactory.createConfigService(Recipe.properties(args[0]));
            OrderService service = new OrderService(NacosFactory.createNamingService(Recipe.properties(args[0])), args[1], socket.getLocalPort());
            service.receiveConfigInfo(configs.getConfig("order-service.yml", "DEFAULT_GROUP", 60_000));
            configs.addListener("order-service.yml", "DEFAULT_GROUP", service);
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (Exception e) {
            System.out.println(e);
        }
        Runtime.getRuntime().halt(1);
    }
}
