package nacre.dubbo;

import static nacre.sdk.Checks.LIMIT;
import static nacre.sdk.Checks.same;
import static nacre.sdk.Checks.until;

import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import nacre.sdk.Checks;
import nacre.sdk.Server;

/** Drains a provider in the console, and kills it when the console says that it can be stopped. */
final class ConsoleDrain {
    /** The pages on which a provider can be drained. */
    enum Page { HOST, INSTANCE, APPLICATION, SERVICE }

    private static final String CAN_STOP = "can be stopped";
    /** The query of one of the provider's four services. */
    private static final String ONE_SERVICE = "?ns=public&group=DEFAULT_GROUP&name=providers:nacre.dubbo.Prices::";

    private ConsoleDrain() {}

    /** Fails if a call reaches the provider after the console's sentence, or if any call fails. `meanwhile` runs during the drain. */
    static void run(Server server, Page page, Provider.Running provider, Checks.Run meanwhile) throws Exception {
        Browser browser = new Browser(server);
        try (Traffic traffic = new Traffic()) {
            until(LIMIT, traffic.callers(), () -> traffic.callersOf(provider.name()));
            String status = drain(browser, page, hostOf(server, provider), provider.port());
            meanwhile.run();
            until(2 * LIMIT, CAN_STOP, () -> {
                Thread.sleep(500); // as often as an open page refreshes
                String text = browser.open(status).text();
                return text.contains(CAN_STOP) ? CAN_STOP : text;
            });
            same("callers of the drained provider: " + traffic.callersOf(provider.name()), "callers of the drained provider: []");
            provider.process().destroyForcibly().waitFor();
            same(traffic.callersOf(provider.name()), Set.of());
            same(traffic.failures(), Map.of());
        }
    }

    private static String hostOf(Server server, Provider.Running provider) throws Exception {
        Pattern address = Pattern.compile("\"ip\":\"([^\"]+)\",\"port\":" + provider.port());
        return address.matcher(server.get("/nacre/v1/naming/instances?service=greeter")).results().findFirst().orElseThrow().group(1);
    }

    /** Starts the drain, and returns the path of the page that says when the provider can be stopped. */
    private static String drain(Browser browser, Page page, String ip, int port) throws Exception {
        String instance = "/console/instance" + ONE_SERVICE + "&cluster=DEFAULT&ip=" + ip + "&port=" + port;
        String host = "/console/services/host?ip=" + ip;
        String row = ip + ":" + port;
        Browser form = switch (page) {
            case INSTANCE -> browser.open(instance).type("wait", "0");
            case APPLICATION -> browser.open("/console/application?name=greeter").press("Drain: " + row).type("wait", "0");
            case SERVICE -> browser.open("/console/service" + ONE_SERVICE).tick(row).press("Drain\u2026").type("wait", "0");
            case HOST -> browser.open(host).type("wait", "0");
        };
        form.type("over", "1").press(page == Page.HOST ? "Drain" : "Start draining");
        return page == Page.HOST ? host : instance;
    }
}
