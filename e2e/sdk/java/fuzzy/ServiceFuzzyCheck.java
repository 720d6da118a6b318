package nacre.sdk;

import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.AbstractFuzzyWatchEventWatcher;
import com.alibaba.nacos.api.naming.listener.FuzzyWatchChangeEvent;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Checks the fuzzy watch of services, which clients of version 3 have. */
public final class ServiceFuzzyCheck {
    public static void run() throws Exception {
        try (Server server = new Server()) {
            // After a crash, the server lists the instances that it saved last, and probes them. It drops one after 10 s if its
            // port refuses connections, but only after 65 s if the address can't be reached or a proxy accepts the connection.
            int port = Server.freePort();
            NamingService a = GrpcNaming.connect(server.address());
            NamingService b = GrpcNaming.connect(server.address());
            a.registerInstance("fuzzy.one", Check.GROUP, GrpcNaming.instance("127.0.0.1", port));
            Set<String> services = Collections.newSetFromMap(new ConcurrentHashMap<>());
            AbstractFuzzyWatchEventWatcher watcher = new AbstractFuzzyWatchEventWatcher() {
                @Override
                public void onEvent(FuzzyWatchChangeEvent e) {
                    if ("ADD_SERVICE".equals(e.getChangeType())) {
                        services.add(e.getServiceName());
                    } else {
                        services.remove(e.getServiceName());
                    }
                }
            };
            Checks.same(b.fuzzyWatchWithServiceKeys("fuzzy.*", Check.GROUP, watcher).get(Checks.LIMIT, TimeUnit.MILLISECONDS).getCount(), 1);
            until(services, "[fuzzy.one]");
            a.registerInstance("fuzzy.two", Check.GROUP, GrpcNaming.instance("127.0.0.1", port));
            until(services, "[fuzzy.one, fuzzy.two]");
            a.deregisterInstance("fuzzy.one", Check.GROUP, GrpcNaming.instance("127.0.0.1", port));
            until(services, "[fuzzy.two]");
            server.end(true);
            a.shutDown();
            server.start();
            NamingService c = GrpcNaming.connect(server.address());
            c.registerInstance("fuzzy.three", Check.GROUP, GrpcNaming.instance("127.0.0.1", port));
            until(services, "[fuzzy.three]");
            b.cancelFuzzyWatch("fuzzy.*", Check.GROUP, watcher);
            b.shutDown();
            c.shutDown();
        }
    }

    private static void until(Set<String> services, String want) throws Exception {
        Checks.until(Checks.LIMIT, want, () -> new TreeSet<>(services).toString());
    }
}
