package nacre.sdk;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A Nacre process on a free pair of ports P and P+1000, which a check may stop, kill and start again. */
public final class Server implements AutoCloseable {
    /** The group of all that checks publish. */
    public static final String GROUP = "sdk";
    /** Whom servers make at their first start, and clients log in as. */
    public static final String USER = "nacos";
    public static final String PASSWORD = System.getenv("NACRE_ADMIN_PASSWORD");

    public final int port;
    private final String host;
    private final String[] args;
    private final File dir;
    private volatile Process process;

    public Server() throws Exception {
        this("127.0.0.1", freePort());
    }

    /** Returns a port that is free, with all that belong to it. */
    public static int freePort() {
        Random random = new Random();
        while (true) {
            int p = 10000 + random.nextInt(21000); // below the ports that connections are given
            if (free(p) && free(p + 1000) && free(p + 1001) && free(p - 1000) && free(p - 999)) {
                return p;
            }
        }
    }

    /** Starts a server at a port, with arguments besides those that all have. */
    public Server(String host, int port, String... args) throws Exception {
        this.host = host;
        this.port = port;
        this.args = args;
        dir = Files.createTempDirectory("nacre-sdk-java").toFile();
        // A program that is ended from outside leaves no server behind.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> process.destroyForcibly()));
        start();
    }

    private static boolean free(int port) {
        try (ServerSocket s = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    public String address() {
        return host + ":" + port;
    }

    /** What a client needs to know to reach servers, and to log in. */
    public static Properties properties(String addresses) {
        Properties p = Recipe.properties(System.getProperty("check.scheme", "") + addresses);
        p.put("username", USER);
        p.put("password", PASSWORD);
        // On a busy machine, the JVM itself can take longer than the 3 seconds that the SDK gives a call. The SDK then reconnects, or returns false.
        for (String call : new String[] {"timeout", "server.check.timeout", "health.timeout", "channel.capability.negotiation.timeout"}) {
            p.put("nacos.remote.client.grpc." + call, String.valueOf(Checks.LIMIT));
        }
        return p;
    }

    public void start() throws Exception {
        List<String> command = new ArrayList<>(Arrays.asList(System.getenv("NACRE"), "serve", "--data-dir", dir + "/data", "--http-addr", address(),
                "--auth", "on", "--access-log", "off", "--log-level", "warn"));
        command.addAll(Arrays.asList(args));
        process = new ProcessBuilder(command).inheritIO().start();
        Checks.until(Checks.LIMIT, 200, () -> ((HttpURLConnection) new URL("http://" + address() + "/readyz").openConnection()).getResponseCode());
        get("/nacos/v2/core/loader/current"); // the first password check is slow, and clients give a login only a few seconds
    }

    /** Waits until a client listens to a configuration. */
    void awaitListener(String dataId, String namespace) throws Exception {
        String path = "/nacos/v1/cs/configs/listener?dataId=" + dataId + "&group=" + GROUP + "&tenant=" + namespace;
        Checks.until(Checks.LIMIT, true, () -> get(path).contains("\"lisentersGroupkeyStatus\":{\""));
    }

    /** Stops the server in order, or by force, and waits until it has ended. */
    public void end(boolean force) throws InterruptedException {
        if (force) {
            process.destroyForcibly();
        } else {
            process.destroy();
        }
        if (!process.waitFor(Checks.LIMIT, TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException("the server did not end");
        }
    }

    @Override
    public void close() throws Exception {
        end(true);
        try (Stream<java.nio.file.Path> all = Files.walk(dir.toPath())) {
            all.sorted(Comparator.reverseOrder()).forEach(f -> f.toFile().delete());
        }
    }

    /** Begins a request that the administrator sends. */
    private HttpURLConnection open(String path) throws IOException {
        HttpURLConnection c = (HttpURLConnection) new URL("http://" + address() + path).openConnection();
        c.setRequestProperty("Authorization", "Basic " + Base64.getEncoder().encodeToString((USER + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8)));
        return c;
    }

    /** Publishes over HTTP; the header, given as name and value, may be left out. */
    public int publish(String dataId, String content, String more, String... header) throws IOException {
        HttpURLConnection c = open("/nacos/v1/cs/configs");
        c.setRequestMethod("POST");
        c.setDoOutput(true);
        if (header.length == 2) {
            c.setRequestProperty(header[0], header[1]);
        }
        String form = "dataId=" + dataId + "&group=" + GROUP + "&content=" + URLEncoder.encode(content, "UTF-8") + more;
        c.getOutputStream().write(form.getBytes(StandardCharsets.UTF_8));
        return c.getResponseCode();
    }

    /** Reads a whole number of a JSON answer. */
    long number(String path, String name) throws IOException {
        String body = get(path);
        java.util.regex.Matcher m = java.util.regex.Pattern.compile("\"" + name + "\":(\\d+)").matcher(body);
        if (!m.find()) {
            throw new IOException(body);
        }
        return Long.parseLong(m.group(1));
    }

    /** Reads a header of a configuration over HTTP. */
    String header(String dataId, String name) throws IOException {
        return open("/nacos/v1/cs/configs?dataId=" + dataId + "&group=" + GROUP).getHeaderField(name);
    }

    /** Reads a configuration over HTTP. */
    String read(String dataId) throws IOException {
        return get("/nacos/v1/cs/configs?dataId=" + dataId + "&group=" + GROUP);
    }

    /** Returns what a path answers. */
    public String get(String path) throws IOException {
        return new String(open(path).getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Counts the registered instances of a service. Right after a restart, consumers also get the last known ones. */
    public int registered(String group, String service) throws IOException {
        return registered("public", group, service);
    }

    /** Counts the registered instances of a service in a namespace. */
    public int registered(String namespace, String group, String service) throws IOException {
        try {
            return get("/nacre/v1/naming/instances?namespace=" + namespace + "&group=" + group + "&service=" + service).split("\"ephemeral\":").length - 1;
        } catch (java.io.FileNotFoundException unknownService) {
            return 0;
        }
    }

    /** Sends a form by PUT and returns the answer. */
    public String put(String path, String form) throws IOException {
        return send("PUT", path, form);
    }

    /** Sends a form by POST and returns the answer. */
    String post(String path, String form) throws IOException {
        return send("POST", path, form);
    }

    /** Sends a form and returns the answer. */
    public String send(String method, String path, String form) throws IOException {
        HttpURLConnection c = open(path);
        c.setRequestMethod(method);
        c.setRequestProperty("Content-Type", "application/x-www-form-urlencoded");
        c.setDoOutput(true);
        c.getOutputStream().write(form.getBytes(StandardCharsets.UTF_8));
        return new String(c.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
