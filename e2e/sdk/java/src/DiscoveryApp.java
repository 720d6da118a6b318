package nacre.sdk;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A provider and consumer of the outage checks; see go/discovery_app.go. The arguments are PORTS SERVERS IP DIR PROVIDED CONSUMED LISTEN.
 * It registers PORTS consecutive ports, each with its own client, because the SDK's races hit only few of its moves.
 */
public final class DiscoveryApp {
    private static final int FIRST_PORT = 8080;

    private static ServerSocket listen(String ip, int port) throws IOException {
        ServerSocket socket = new ServerSocket(port, 0, InetAddress.getByName(ip));
        new Thread(() -> {
            try {
                while (true) {
                    socket.accept().close();
                }
            } catch (IOException e) {
                System.err.println("port " + port + " is closed: " + e);
            }
        }).start();
        return socket;
    }

    private static NamingService connect(String servers) throws NacosException, InterruptedException {
        NamingService client = NacosFactory.createNamingService(Recipe.properties(servers));
        while (!"UP".equals(client.getServerStatus())) { // if its first attempts fail, it connects in the background
            Thread.sleep(100);
        }
        return client;
    }

    private static void report(String service, List<Instance> list) {
        String healthy = list.stream().filter(Instance::isHealthy).map(Instance::toInetAddr).collect(Collectors.joining(","));
        System.out.println("list " + service + "=" + healthy);
    }

    private static void run(int ports, String servers, String ip, String[] provided, String[] consumed, String listenIp) throws Exception {
        List<ServerSocket> sockets = new ArrayList<>();
        List<NamingService> clients = new ArrayList<>();
        for (int port = FIRST_PORT; port < FIRST_PORT + ports; port++) {
            sockets.add(listen(listenIp, port));
            NamingService client = connect(servers);
            clients.add(client);
            for (String service : provided) {
                client.registerInstance(service, ip, port);
            }
        }
        for (String service : consumed) {
            clients.get(0).subscribe(service, event -> report(service, ((NamingEvent) event).getInstances()));
        }
        System.out.println("started=true");
        while (System.in.read() >= 0) {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
            System.out.println("closed=true");
        }
    }

    public static void main(String[] args) {
        System.setProperty("com.alibaba.nacos.client.local.ip", args[2]);
        for (String name : new String[] {"user.home", "JM.LOG.PATH", "JM.SNAPSHOT.PATH"}) {
            System.setProperty(name, args[3]);
        }
        try {
            run(Integer.parseInt(args[0]), args[1], args[2], args[4].split(","), args[5].split(","), args[6]);
        } catch (Exception e) {
            e.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }
}
