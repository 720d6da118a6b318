package nacre.dubbo;

import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import nacre.sdk.Checks;
import nacre.sdk.Server;

/** Uses the console as a browser without scripts does. It submits only forms that it finds on the open page. */
final class Browser {
    private static final Pattern TAG = Pattern.compile("<(form|/form|input|button)\\b([^>]*)>");
    private static final Pattern ATTRIBUTE = Pattern.compile("([\\w-]+)(?:=\"([^\"]*)\")?");

    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .cookieHandler(new CookieManager()).followRedirects(HttpClient.Redirect.NORMAL).build();
    private final URI origin;
    private final List<Control> controls = new ArrayList<>();
    private String html;

    /** An input or a button. `form` has the attributes of the form that it belongs to, and `label` is the text of a button. */
    private record Control(boolean isButton, Map<String, String> attributes, Map<String, String> form, String label) {
        String get(String name) {
            return attributes.getOrDefault(name, "");
        }

        boolean submits() {
            return isButton && form != null && !get("type").equals("button");
        }
    }

    /** Logs in as the administrator. */
    Browser(Server server) throws Exception {
        origin = URI.create("http://" + server.address());
        open("/console/login").type("username", Server.USER).type("password", Server.PASSWORD).press("Sign in");
    }

    Browser open(String path) throws Exception {
        return load(HttpRequest.newBuilder(origin.resolve(path)));
    }

    /** Returns the text of the page's main part. */
    String text() {
        return textOf(html.substring(html.indexOf("<main"), html.indexOf("</main>")));
    }

    /** Replaces the value of the fields with a name. */
    Browser type(String name, String value) {
        find("field " + name, c -> !c.isButton && c.get("name").equals(name)).forEach(c -> c.attributes.put("value", value));
        return this;
    }

    /** Ticks the checkbox whose accessible name contains a text. */
    Browser tick(String text) {
        Predicate<Control> isWanted = c -> c.get("type").equals("checkbox") && c.get("aria-label").contains(text);
        find("checkbox for " + text, isWanted).get(0).attributes.put("checked", "");
        return this;
    }

    /** Presses the first button whose accessible name starts with `label`, and opens the response. */
    Browser press(String label) throws Exception {
        Control button = find("button " + label, c -> c.submits() && c.attributes.getOrDefault("aria-label", c.label).startsWith(label))
                .get(0);
        StringJoiner body = new StringJoiner("&");
        for (Control c : controls) {
            boolean isUnticked = c.get("type").equals("checkbox") && !c.attributes.containsKey("checked");
            boolean isSent = c.isButton ? c == button : c.form == button.form && !isUnticked;
            if (isSent && !c.get("name").isEmpty()) {
                body.add(c.get("name") + "=" + URLEncoder.encode(c.get("value"), StandardCharsets.UTF_8));
            }
        }
        String action = button.attributes.getOrDefault("formaction", button.form.get("action"));
        return load(HttpRequest.newBuilder(origin.resolve(action)).header("Origin", origin.toString())
                .header("Content-Type", "application/x-www-form-urlencoded").POST(HttpRequest.BodyPublishers.ofString(body.toString())));
    }

    private List<Control> find(String what, Predicate<Control> isWanted) {
        List<Control> found = controls.stream().filter(isWanted).toList();
        if (found.isEmpty()) {
            throw new AssertionError("no " + what + " on the page that says: " + text());
        }
        return found;
    }

    private Browser load(HttpRequest.Builder request) throws Exception {
        request.header("Accept", "text/html").timeout(Duration.ofMillis(Checks.LIMIT));
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        html = response.body();
        if (response.statusCode() != 200) {
            throw new IOException(response.uri() + " has the status " + response.statusCode() + ": " + textOf(html));
        }
        readControls();
        return this;
    }

    private void readControls() {
        controls.clear();
        Map<String, Map<String, String>> formsById = new HashMap<>(); // a control can name a form that follows it
        Map<String, String> enclosing = null;
        for (MatchResult tag : TAG.matcher(html).results().toList()) {
            Map<String, String> attributes = new HashMap<>();
            ATTRIBUTE.matcher(tag.group(2)).results()
                    .forEach(a -> attributes.put(a.group(1), a.group(2) == null ? "" : unescape(a.group(2))));
            switch (tag.group(1)) {
                case "form" -> {
                    String id = attributes.getOrDefault("id", "#" + tag.start());
                    enclosing = formsById.computeIfAbsent(id, unused -> new HashMap<>());
                    enclosing.putAll(attributes);
                }
                case "/form" -> enclosing = null;
                default -> {
                    boolean isButton = tag.group(1).equals("button");
                    String owner = attributes.get("form");
                    Map<String, String> form = owner == null ? enclosing : formsById.computeIfAbsent(owner, unused -> new HashMap<>());
                    String label = isButton ? textOf(html.substring(tag.end(), html.indexOf("</button>", tag.end()))) : "";
                    controls.add(new Control(isButton, attributes, form, label));
                }
            }
        }
    }

    private static String textOf(String html) {
        return unescape(html.replaceAll("<[^>]*>", " ").replaceAll("\\s+", " ").strip());
    }

    private static String unescape(String html) {
        return html.replace("&lt;", "<").replace("&gt;", ">").replace("&#34;", "\"").replace("&#39;", "'").replace("&amp;", "&");
    }
}
