package nacre.sdk;

import static nacre.sdk.Checks.LIMIT;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.naming.NamingService;
import java.io.File;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** Clients that all came to one node of a cluster are sent to another, and miss nothing. */
public final class GrpcMoves {
    private static final int EACH = 6;

    /** Tells of a listener what it was told last. */
    private static final class Last extends AbstractListener {
        volatile String value;

        @Override
        public void receiveConfigInfo(String content) {
            value = content;
        }
    }

    public static void run() throws Exception {
        File list = File.createTempFile("nacre-members", ".conf");
        try {
            Checks.check("cluster: clients are sent to another node, and miss nothing", () -> moves(list));
        } finally {
            Files.deleteIfExists(list.toPath());
        }
    }

    public static void main(String[] args) throws Exception {
        run();
        Checks.end();
    }

    private static void moves(File list) throws Exception {
        String[] more = {"--mode", "cluster", "--cluster-size", "1", "--rebalance-skew", "0", "--cluster-conf", list.getPath()};
        int port = Server.freePort();
        Files.write(list.toPath(), ("127.0.0.1:" + port + "\n").getBytes());
        try (Server first = new Server("127.0.0.1", port, more)) {
            String other = "127.0.0.2:" + port; // of a server that it is sent to, the client looks up the host in its own list
            String both = first.address() + "," + other;
            List<Last> told = new ArrayList<>();
            List<ConfigService> configs = new ArrayList<>();
            List<NamingService> namings = new ArrayList<>();
            for (int i = 0; i < EACH; i++) {
                Last l = new Last();
                told.add(l);
                ConfigService c = NacosFactory.createConfigService(Server.properties(both));
                configs.add(c);
                c.addListener("moved", Server.GROUP, l);
                NamingService n = GrpcNaming.connect(both);
                namings.add(n);
                n.registerInstance("moved", Server.GROUP, GrpcNaming.instance("127.7.0." + (100 + i), 80));
            }
            Checks.until(LIMIT, (long) 2 * EACH, () -> first.number("/nacos/v2/core/loader/cluster", "total"));
            Files.write(list.toPath(), (first.address() + "\n" + other + "\n").getBytes());
            try (Server second = new Server("127.0.0.2", port, more)) {
                first.get("/nacos/v2/core/loader/smartReloadCluster?loaderFactor=0.1");
                long missing = 0;
                int value = 0;
                for (long start = System.currentTimeMillis(); System.currentTimeMillis() < start + 8000; value++) { // a client registers anew after up to 3 s
                    first.publish("moved", String.valueOf(value), "");
                    for (Server s : new Server[] {first, second}) {
                        long since = System.currentTimeMillis();
                        while (instances(s) < EACH) {
                            missing = Math.max(missing, System.currentTimeMillis() - since);
                            if (missing > LIMIT) {
                                throw new IllegalStateException("instances are missing at " + s.address());
                            }
                            Thread.sleep(10);
                        }
                    }
                    Thread.sleep(200); // not a wait: pacing of the changes
                }
                String last = String.valueOf(value - 1);
                Checks.until(LIMIT, 2, () -> first.get("/nacos/v2/core/loader/cluster").split("\"sdkConCount\":\"" + EACH + "\"", -1).length - 1);
                allTold(first, configs, told, last);
                if (Checks.TIMING && missing > 2500) { // if the old node didn't keep them, they would be missing for up to 3 s
                    throw new IllegalStateException("an instance of a client that was moved was missing for " + missing + " ms");
                }
            } finally {
                for (ConfigService c : configs) {
                    c.shutDown();
                }
                for (NamingService n : namings) {
                    n.shutDown();
                }
            }
        }
    }

    /**
     * Waits until every listener was told a value. This SDK forgets one now and then that is sent away while a round of its listening ends, for up to
     * three minutes; the nodes know of one listener less then.
     */
    private static void allTold(Server node, List<ConfigService> configs, List<Last> told, String want) throws Exception {
        List<Integer> forgot = new ArrayList<>();
        for (int i = 0; i < EACH; i++) {
            Last l = told.get(i);
            try {
                Checks.until(LIMIT, want, () -> l.value);
            } catch (AssertionError e) {
                forgot.add(i);
            }
        }
        if (forgot.isEmpty()) {
            return;
        }
        long known = node.number("/nacre/v1/delivery?group=" + Server.GROUP + "&dataId=moved", "listeners");
        if (forgot.size() > 1 || known != EACH - 1) {
            throw new IllegalStateException("the clients " + forgot + " were not told " + want + ", and the nodes know of " + known + " that listen");
        }
        System.out.println("       the SDK does not listen any more in client " + forgot + "; it listens anew");
        Last l = told.get(forgot.get(0));
        configs.get(forgot.get(0)).addListener("moved", Server.GROUP, l);
        Checks.until(LIMIT, want, () -> l.value);
    }

    private static int instances(Server s) throws Exception {
        return s.get("/nacos/v1/ns/instance/list?serviceName=" + Server.GROUP + "@@moved").split("\"127\\.7\\.0\\.\\d+\"", -1).length - 1;
    }
}
