package nacre.sdk;

import static nacre.sdk.Checks.LIMIT;

import com.alibaba.nacos.api.naming.NamingFactory;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.common.remote.client.Connection;
import com.alibaba.nacos.common.remote.client.ConnectionEventListener;
import com.alibaba.nacos.common.remote.client.RpcClient;
import com.alibaba.nacos.common.remote.client.RpcClientFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;

/**
 * Restarts three nodes one after the other, and judges every list that consumers receive meanwhile. The arguments are
 * the number of providers and the number of rolling restarts.
 */
public final class RollingRestart {
    private static final String SERVICE = "rolling";
    private static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
    private static final int CONSUMERS = 3;
    /** The limit of reconnections per move. Two reasons to move give about 1.8. A starved SDK adds a few by itself. */
    private static final double MAX_RECONNECTIONS = Checks.TIMING ? 1.1 : 1.4;

    private final List<Server> nodes = new ArrayList<>();
    private final List<Provider> providers = new ArrayList<>();
    private final List<Consumer> consumers = new ArrayList<>();
    /** The ports that were missing from a consumer's list since the last node was stopped. */
    private final Set<Integer> missing = ConcurrentHashMap.newKeySet();
    private final Set<Integer> ports = new TreeSet<>();
    private int moves;
    private int missed;
    private int reconnections;

    /** An application that listens on a port, so that the nodes can probe it. */
    private final class Provider implements ConnectionEventListener {
        final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getByName(HOSTS.get(0)));
        final int port = socket.getLocalPort();
        final List<String> reconnections = new CopyOnWriteArrayList<>();
        final RpcClient rpc;

        Provider() throws Exception {
            new Thread(this::accept).start();
            Set<RpcClient> others = rpcClients();
            NamingService naming = connect();
            naming.registerInstance(SERVICE, Server.GROUP, HOSTS.get(0), port);
            Set<RpcClient> added = rpcClients();
            added.removeAll(others);
            Checks.same(added.size(), 1);
            rpc = added.iterator().next();
        }

        private void accept() {
            try {
                while (true) {
                    socket.accept().close();
                }
            } catch (IOException e) {
                e.printStackTrace();
            }
        }

        Server node() {
            return nodes.get(HOSTS.indexOf(rpc.getCurrentServer().getServerIp()));
        }

        /** Reports whether the provider has registered on its latest connection. Until then, the nodes list its old instance. */
        boolean hasRegisteredAgain() {
            if (reconnections.isEmpty()) {
                return false;
            }
            String id = reconnections.get(reconnections.size() - 1);
            try {
                return node().get("/nacos/v2/ns/client/publish/list?clientId=" + id).contains("\"port\":" + port);
            } catch (IOException unknownClient) {
                return false;
            }
        }

        @Override
        public void onConnected(Connection connection) {
            reconnections.add(connection.getConnectionId());
        }

        @Override
        public void onDisConnect(Connection connection) {
        }
    }

    /** A subscriber that notes each provider that a list lacks. */
    private final class Consumer {
        volatile Set<Integer> listed = Set.of();

        Consumer() throws Exception {
            connect().subscribe(SERVICE, Server.GROUP, event -> judge(((NamingEvent) event).getInstances()));
        }

        private void judge(List<Instance> instances) {
            Set<Integer> usable = new TreeSet<>();
            for (Instance instance : instances) {
                if (instance.isHealthy() && instance.isEnabled()) {
                    usable.add(instance.getPort());
                }
            }
            for (int port : ports) {
                if (!usable.contains(port)) {
                    missing.add(port);
                }
            }
            listed = usable;
        }
    }

    public static void main(String[] args) {
        Checks.limit();
        RollingRestart r = new RollingRestart();
        Checks.check("a rolling restart: all providers register again", () -> r.run(Integer.parseInt(args[0]), Integer.parseInt(args[1])));
        Checks.check("consumers missed a provider in " + r.missed + " of " + r.moves + " moves", () -> Checks.same(r.missed, 0));
        Checks.check(r.reconnections + " reconnections in " + r.moves + " moves", () -> {
            if (r.reconnections > MAX_RECONNECTIONS * r.moves) {
                throw new AssertionError("want at most " + MAX_RECONNECTIONS + " per move");
            }
        });
        Checks.end();
    }

    private void run(int providerCount, int restarts) throws Exception {
        try {
            startNodes();
            startApplications(providerCount);
            for (int i = 0; i < restarts; i++) {
                for (Server node : nodes) {
                    restart(node);
                }
            }
        } finally {
            // Count first: while the nodes are killed one by one, providers move to those that still run.
            reconnections = providers.stream().mapToInt(p -> p.reconnections.size()).sum();
            for (Server node : nodes) {
                node.close();
            }
        }
    }

    private void startNodes() throws Exception {
        int port = Server.freePort();
        String members = String.join(":" + port + ",", HOSTS) + ":" + port;
        List<FutureTask<Server>> starts = new ArrayList<>();
        for (String host : HOSTS) { // all at once, because no node is ready without the others
            FutureTask<Server> start = new FutureTask<>(() -> new Server(host, port, "--mode", "cluster", "--members", members, "--rebalance-skew", "0"));
            starts.add(start);
            new Thread(start).start();
        }
        for (FutureTask<Server> start : starts) {
            nodes.add(start.get());
        }
    }

    private void startApplications(int providerCount) throws Exception {
        for (int i = 0; i < providerCount; i++) {
            Provider provider = new Provider();
            providers.add(provider);
            ports.add(provider.port);
        }
        for (int i = 0; i < CONSUMERS; i++) {
            consumers.add(new Consumer());
        }
        for (Server node : nodes) {
            Checks.until(LIMIT, providerCount, () -> node.registered(Server.GROUP, SERVICE));
        }
        awaitCompleteLists();
        missing.clear();
        for (Provider provider : providers) {
            provider.rpc.registerConnectionListener(provider);
        }
    }

    private void restart(Server node) throws Exception {
        List<Provider> moving = new ArrayList<>(providers);
        moving.removeIf(p -> p.node() != node);
        moves += moving.size();
        try {
            node.end(false);
            node.start();
            Checks.until(LIMIT, List.of(), () -> unregisteredPorts(moving));
            awaitCompleteLists();
        } finally {
            for (int port : ports) {
                if (missing.remove(port)) {
                    missed++;
                }
            }
        }
    }

    private static List<Integer> unregisteredPorts(List<Provider> moved) {
        List<Integer> unregistered = new ArrayList<>();
        for (Provider provider : moved) {
            if (!provider.hasRegisteredAgain()) {
                unregistered.add(provider.port);
            }
        }
        return unregistered;
    }

    private void awaitCompleteLists() throws Exception {
        for (Consumer consumer : consumers) {
            Checks.until(LIMIT, ports, () -> consumer.listed);
        }
    }

    private NamingService connect() throws Exception {
        Properties properties = Server.properties(String.join(",", nodes.stream().map(Server::address).toList()));
        if (Checks.TIMING) {
            properties.keySet().removeIf(name -> name.toString().endsWith("timeout"));
        }
        return NamingFactory.createNamingService(properties);
    }

    private static Set<RpcClient> rpcClients() {
        Set<RpcClient> all = new HashSet<>();
        RpcClientFactory.getAllClientEntries().forEach(entry -> all.add(entry.getValue()));
        return all;
    }
}
