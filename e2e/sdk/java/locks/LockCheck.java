package nacre.sdk;

import static nacre.sdk.Checks.LIMIT;
import static nacre.sdk.Checks.same;
import static nacre.sdk.Checks.until;

import com.alibaba.nacos.api.lock.LockService;
import com.alibaba.nacos.api.lock.NacosLockFactory;
import com.alibaba.nacos.api.lock.model.LockInstance;
import com.alibaba.nacos.client.lock.core.NLockFactory;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Checks locks, which clients of version 3 have: with two clients, as locks are for those who don't know each other. */
public final class LockCheck {
    private static final long LEASE = 600_000;

    public static void run(Check check) throws Exception {
        Properties p = Server.properties(check.server.address());
        LockService one = NacosLockFactory.createLockService(p);
        LockService two = NacosLockFactory.createLockService(p);
        try {
            same(one.lock(lock("a", LEASE)), true);
            same(two.lock(lock("a", LEASE)), false);
            same(one.remoteTryLock(lock("a", LEASE)), false); // not reentrant
            same(two.lock(lock("b", LEASE)), true);
            same(one.unLock(lock("a", LEASE)), true);
            same(one.unLock(lock("a", LEASE)), false);
            same(two.remoteTryLock(lock("a", LEASE)), true);
            same(two.remoteReleaseLock(lock("a", LEASE)), true);

            // A lease ends by itself, and not before.
            long start = System.nanoTime();
            same(one.lock(lock("short", 1500)), true);
            until(LIMIT, true, () -> two.lock(lock("short", LEASE)));
            long held = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            if (held < 1500) {
                throw new AssertionError("a lease of 1500 ms ended after " + held + " ms");
            }
            same(two.lock(NLockFactory.getLock("without a time")), true);

            exclude(one, two);

            // Locks outlive the server.
            check.server.end(true);
            check.server.start();
            until(LIMIT, false, () -> one.lock(lock("b", LEASE)));
            until(LIMIT, true, () -> two.unLock(lock("b", LEASE)));
            same(one.lock(lock("b", LEASE)), true);
        } finally {
            one.shutdown();
            two.shutdown();
        }
    }

    private static LockInstance lock(String key, long leaseMs) {
        return NLockFactory.getLock(key, leaseMs);
    }

    /** Has both clients work under one lock: never two at a time, and both in the end. */
    private static void exclude(LockService one, LockService two) throws Exception {
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger together = new AtomicInteger();
        AtomicInteger done = new AtomicInteger();
        ExecutorService threads = Executors.newFixedThreadPool(4);
        for (int i = 0; i < 4; i++) {
            LockService mine = i % 2 == 0 ? one : two;
            threads.submit(() -> {
                for (int n = 0; n < 20;) {
                    if (!mine.lock(lock("work", LEASE))) {
                        Thread.sleep(1);
                        continue;
                    }
                    if (inside.incrementAndGet() != 1) {
                        together.incrementAndGet();
                    }
                    Thread.sleep(1);
                    inside.decrementAndGet();
                    same(mine.unLock(lock("work", LEASE)), true);
                    done.incrementAndGet();
                    n++;
                }
                return null;
            });
        }
        threads.shutdown();
        same(threads.awaitTermination(60, TimeUnit.SECONDS), true);
        same(together.get(), 0);
        same(done.get(), 80);
    }
}
