package nacre.dubbo;

import static nacre.sdk.Checks.LIMIT;
import static nacre.sdk.Checks.until;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.dubbo.config.ReferenceConfig;

/** Keeps calling all three interfaces, each with both kinds of discovery. It doesn't retry, because a retry would hide a failed call. */
final class Traffic implements AutoCloseable {
    private static final int PAUSE_MS = 50;

    private final List<ReferenceConfig<?>> references = new ArrayList<>();
    /** The callers by their names. Each returns the name of the provider that it has reached. */
    private final Map<String, Supplier<String>> callers = new TreeMap<>();
    private final Map<String, String> failures = new ConcurrentHashMap<>();
    /** One entry for each time that all callers have called: the provider that each one has reached. */
    private final List<Map<String, String>> rounds = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    Traffic() {
        for (String discovery : List.of("FORCE_INTERFACE", "FORCE_APPLICATION")) {
            add(Greeter.class, discovery, greeter -> greeter.greet("hello").replace("hello from ", ""));
            add(Prices.class, discovery, Prices::quotedBy);
            add(Stock.class, discovery, Stock::countedBy);
        }
        thread.scheduleWithFixedDelay(this::callAll, 0, PAUSE_MS, TimeUnit.MILLISECONDS);
    }

    private <T> void add(Class<T> type, String discovery, Function<T, String> call) {
        ReferenceConfig<T> reference = new ReferenceConfig<>();
        reference.setInterface(type);
        reference.setRetries(0);
        reference.setParameters(new HashMap<>(Map.of("migration.step", discovery)));
        references.add(reference);
        T proxy = reference.get();
        callers.put(type.getSimpleName() + " with " + discovery, () -> call.apply(proxy));
    }

    private void callAll() {
        Map<String, String> round = new HashMap<>();
        callers.forEach((name, call) -> {
            try {
                round.put(name, call.get());
            } catch (RuntimeException e) {
                failures.putIfAbsent(name, e.toString());
            }
        });
        rounds.add(round);
    }

    /** Waits until each caller has made 30 more calls, and returns the callers that have reached a provider with them. */
    Set<String> callersOf(String provider) throws Exception {
        int from = rounds.size() + 1, to = from + 30; // one round may have begun already
        until(LIMIT, true, () -> rounds.size() >= to);
        Set<String> found = new TreeSet<>(callers.keySet());
        List<Map<String, String>> latest = List.copyOf(rounds).subList(from, to);
        found.removeIf(caller -> latest.stream().noneMatch(round -> provider.equals(round.get(caller))));
        return found;
    }

    Set<String> callers() {
        return callers.keySet();
    }

    /** Returns the first error of each caller that has had one. */
    Map<String, String> failures() {
        return failures;
    }

    @Override
    public void close() throws InterruptedException {
        thread.shutdown();
        thread.awaitTermination(LIMIT, TimeUnit.MILLISECONDS);
        references.forEach(ReferenceConfig::destroy);
    }
}
