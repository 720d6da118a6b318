package nacre.dubbo;

import static nacre.sdk.Checks.LIMIT;
import static nacre.sdk.Checks.same;
import static nacre.sdk.Checks.until;

import java.util.Locale;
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
            String path = drain(browser, page, hostOf(server, provider), provider.port());
            meanwhile.run();
            until(2 * LIMIT, CAN_STOP, () -> {
                Thread.sleep(500); // as often as an open page refreshes
                String text = browser.open(path).text();
                return text.toLowerCase(Locale.ROOT).contains(CAN_STOP) ? CAN_STOP : text;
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

    /** Starts the drain, and returns the path of its page. */
    private static String drain(Browser browser, Page page, String ip, int port) throws Exception {
        String path = switch (page) {
            case HOST -> "/console/services/host?ip=" + ip;
            case INSTANCE -> "/console/instance" + ONE_SERVICE + "&cluster=DEFAULT&ip=" + ip + "&port=" + port;
            case APPLICATION -> "/console/application?name=greeter";
            case SERVICE -> "/console/service" + ONE_SERVICE;
        };
        browser.open(path);
        if (page == Page.APPLICATION) { // these two pages are alike, so one uses the row's menu, and the other its checkbox
            browser.press("Drain: " + ip + ":" + port);
        } else if (page == Page.SERVICE) {
            browser.tick(ip + ":" + port).press("Drain\u2026");
        }
        browser.type("over", "1").type("wait", "0").press(page == Page.HOST ? "Drain" : "Start draining");
        return path;
    }
}
