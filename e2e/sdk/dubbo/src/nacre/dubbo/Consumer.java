package nacre.dubbo;

import static nacre.sdk.Checks.GONE;
import static nacre.sdk.Checks.LIMIT;
import static nacre.sdk.Checks.TIMING;
import static nacre.sdk.Checks.check;
import static nacre.sdk.Checks.end;
import static nacre.sdk.Checks.failed;
import static nacre.sdk.Checks.limit;
import static nacre.sdk.Checks.same;
import static nacre.sdk.Checks.until;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import nacre.dubbo.ConsoleDrain.Page;
import nacre.sdk.Checks;
import nacre.sdk.Server;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.rpc.model.ApplicationModel;

/** Checks that consumers and providers of Dubbo find each other in Nacre, which also holds their metadata and their configuration. */
public final class Consumer {
    /** The limit for the start of a provider, in ms. */
    private static final int STARTED = 3 * LIMIT;
    private static final String APPLICATION = "greeter";
    private static final String INTERFACE = "providers:nacre.dubbo.Greeter::";
    /** The pages on which a provider is drained. Each takes the 35 seconds of the callers' caches, so only the extended tests try all. */
    private static final List<Page> PAGES = TIMING ? List.of(Page.values()) : List.of(Page.INSTANCE);

    private final Server server;
    /** The providers that are running, oldest first. */
    private final Deque<Provider.Running> providers = new ArrayDeque<>();
    private char nextName = 'a';
    private Greeter greeter;

    private Consumer(Server server) {
        this.server = server;
    }

    public static void main(String[] args) throws Exception {
        limit();
        try (Server server = new Server()) {
            server.publish("dubbo.properties", "dubbo.consumer.timeout=43210\n", "&type=properties");
            Consumer c = new Consumer(server);
            c.addProvider();
            check("a consumer finds the provider and calls it", c::finds);
            if (!failed()) {
                check("configuration comes from the server", c::configured);
                check("metadata is on the server", c::metadata);
                check("calls reach a second provider, too", () -> {
                    c.addProvider();
                    until(LIMIT, "[a, b]", c::reached);
                });
                check("weight 0 and a drain stop the calls of a consumer that finds interfaces", () -> c.takesOut("FORCE_INTERFACE", INTERFACE));
                check("weight 0 and a drain stop the calls of a consumer that finds applications", () -> c.takesOut("FORCE_APPLICATION", APPLICATION));
                for (Page page : PAGES) {
                    String name = page.name().toLowerCase(Locale.ROOT);
                    check("no call fails when a provider is drained on the page of its " + name + ", and killed", () -> c.replace(page));
                }
                check("the second takes over when the first is killed", () -> {
                    c.providers.remove().process().destroyForcibly();
                    until(GONE, 1, c::registered);
                    until(LIMIT, c.running(), c::reached);
                });
                check("calls go on after the server stopped in order, and the provider registers anew, once", () -> c.restart(false));
                check("calls go on after the server was killed, and the provider registers anew, once", () -> c.restart(true));
                check("a third is found after that, and takes over when the second ends in order", () -> {
                    c.addProvider();
                    until(LIMIT, c.running(), c::reached);
                    c.providers.remove().process().destroy();
                    until(STARTED, 1, c::registered);
                    until(LIMIT, c.running(), c::reached);
                });
            }
        }
        end();
    }

    private void startProvider() throws Exception {
        // The provider that is drained with its host must be alone there. Dubbo refuses loopback addresses, so run.sh defines a name.
        String host = nextName == 'a' && PAGES.get(0) == Page.HOST ? "own-host.test" : "";
        providers.add(Provider.start(server, String.valueOf(nextName++), host));
    }

    /** Starts a provider and waits until it is registered. */
    private void addProvider() throws Exception {
        startProvider();
        until(STARTED, providers.size(), this::registered);
    }

    /** Returns the names of the running providers, in the form of reached(). */
    private String running() {
        return providers.stream().map(Provider.Running::name).toList().toString();
    }

    /** Drains and kills the oldest provider. Its successor starts during the drain, as in a deployment. */
    private void replace(Page page) throws Exception {
        Provider.Running oldest = providers.remove();
        try {
            ConsoleDrain.run(server, page, oldest, this::startProvider);
        } finally {
            oldest.process().destroyForcibly();
        }
        until(STARTED, running(), this::reached);
        until(LIMIT, providers.size(), this::registered);
    }

    /** How many instances are registered, of the application as of the interface. */
    private Object registered() throws Exception {
        int[] counts = new int[2];
        String[] services = {APPLICATION, INTERFACE};
        for (int i = 0; i < services.length; i++) {
            counts[i] = server.registered("DEFAULT_GROUP", services[i]);
        }
        return counts[0] == counts[1] ? counts[0] : (Object) (counts[0] + " and " + counts[1]);
    }

    /** The providers that answer thirty calls. */
    private String reached() {
        return reached(greeter, 30).toString();
    }

    private static TreeSet<String> reached(Greeter greeter, int calls) {
        TreeSet<String> names = new TreeSet<>();
        for (int i = 0; i < calls; i++) {
            names.add(greeter.greet("hello").replace("hello from ", ""));
        }
        return names;
    }

    /** Reports whether so many calls reach more than one provider. It stops as soon as a second one responds. */
    private static boolean reachesSeveral(Greeter greeter, int calls) {
        String first = greeter.greet("hello");
        for (int i = 1; i < calls; i++) {
            if (!greeter.greet("hello").equals(first)) {
                return true;
            }
        }
        return false;
    }

    /** Takes out each of two providers in turn, because Dubbo looks only at the first to decide whether weights matter. */
    private void takesOut(String discovery, String service) throws Exception {
        ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
        reference.setInterface(Greeter.class);
        reference.setParameters(new HashMap<>(Map.of("migration.step", discovery)));
        Greeter caller = reference.get();
        String list = server.get("/nacre/v1/naming/instances?service=" + service);
        TreeSet<String> remaining = new TreeSet<>();
        for (MatchResult found : Pattern.compile("\"ip\":\"([^\"]+)\",\"port\":(\\d+)").matcher(list).results().toList()) {
            String address = "&ip=" + found.group(1) + "&port=" + found.group(2);
            String drain = "/nacre/v1/naming/drain?service=" + service + address;
            String update = "serviceName=" + service + address + "&weight=";
            remaining.add(whileOut(caller, () -> server.put("/nacos/v1/ns/instance", update + 0), () -> server.put("/nacos/v1/ns/instance", update + 1)));
            // The first drain stays at weight 0, and the second is offline at once.
            for (String times : new String[] {"&over=0s&wait=10m", "&over=0s&wait=0s"}) {
                remaining.add(whileOut(caller, () -> server.send("POST", drain + times, ""), () -> server.send("DELETE", drain, "")));
            }
        }
        until(LIMIT, true, () -> reachesSeveral(caller, 30));
        reference.destroy();
        same(remaining.toString(), "[a, b]");
    }

    /** Returns the provider that gets all of 200 calls while the other one is out. */
    private static String whileOut(Greeter caller, Checks.Value takeOut, Checks.Value bringBack) throws Exception {
        until(LIMIT, true, () -> reachesSeveral(caller, 30));
        takeOut.get();
        try {
            until(LIMIT, false, () -> reachesSeveral(caller, 200));
            return reached(caller, 1).first();
        } finally {
            bringBack.get();
        }
    }

    private void finds() throws Exception {
        ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
        reference.setInterface(Greeter.class);
        Provider.application("caller", server.address()).reference(reference).start();
        greeter = reference.get();
        same(greeter.greet("hello"), "hello from a");
    }

    private void configured() {
        same(ApplicationModel.defaultModel().getDefaultModule().getConfigManager().getDefaultConsumer().get().getTimeout(), 43210);
    }

    private void metadata() throws Exception {
        same(server.get("/nacos/v1/cs/configs?group=mapping&dataId=nacre.dubbo.Greeter"), "greeter");
        String definition = server.get("/nacos/v1/cs/configs?group=dubbo&dataId=nacre.dubbo.Greeter:::provider:greeter");
        same(definition.contains("\"canonicalName\":\"nacre.dubbo.Greeter\""), true);
    }

    private void restart(boolean force) throws Exception {
        server.end(force);
        same(reached(), running()); // the last that it was told
        server.start();
        until(LIMIT, 1, this::registered);
        until(LIMIT, running(), this::reached);
    }
}
