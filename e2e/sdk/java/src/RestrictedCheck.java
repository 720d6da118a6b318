package nacre.sdk;

import static nacre.sdk.Checks.LIMIT;
import static nacre.sdk.Checks.same;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingFactory;
import com.alibaba.nacos.api.naming.NamingService;
import java.net.URLEncoder;
import java.util.Properties;

/** A client whose user may read all of the default namespace, and change those of its configurations whose names begin with own-. */
final class RestrictedCheck {
    private static final String NAME = "reader";
    private static final String PASSWORD = "may read & not write";
    private static final String ROLE = "readers";

    private final Server server;
    private final Object configsSay;

    /** A client of a version from 2 on returns false when a configuration may not be changed, and logs why. */
    RestrictedCheck(Server server, String version) {
        this.server = server;
        configsSay = version.startsWith("1.") ? (Object) NacosException.NO_RIGHT : false;
    }

    void run() throws Exception {
        server.post("/nacos/v3/auth/user", "username=" + NAME + "&password=" + URLEncoder.encode(PASSWORD, "UTF-8"));
        server.post("/nacos/v3/auth/role", "role=" + ROLE + "&username=" + NAME);
        server.post("/nacos/v3/auth/permission", "role=" + ROLE + "&resource=public:*:*&action=r");
        server.post("/nacos/v3/auth/permission", "role=" + ROLE + "&resource=public:DEFAULT_GROUP:config/own-*&action=w");
        Properties p = Server.properties(server.address());
        p.put("username", NAME);
        p.put("password", PASSWORD);
        p.put("configLongPollTimeout", "10000");
        ConfigService configs = NacosFactory.createConfigService(p);
        NamingService services = NamingFactory.createNamingService(p);
        try {
            same(server.publish("told-all", "one", ""), 200);
            same(configs.getConfig("told-all", Server.GROUP, LIMIT), "one");
            Check.Seen seen = new Check.Seen();
            configs.addListener("told-all", Server.GROUP, seen);
            server.awaitListener("told-all", "");
            same(server.publish("told-all", "two", ""), 200);
            seen.until("two", LIMIT);
            same(configs.publishConfig("own-x", "DEFAULT_GROUP", "mine"), true);
            same(refusal(() -> configs.publishConfig("told-all", Server.GROUP, "mine")), configsSay);
            same(refusal(() -> configs.removeConfig("told-all", Server.GROUP)), configsSay);
            same(refusal(() -> {
                services.registerInstance("restricted", "10.0.0.1", 80);
                return "registered";
            }), NacosException.NO_RIGHT);
            same(server.read("told-all"), "two");
        } finally {
            configs.shutDown(); // the other one may take ten seconds to close
        }
    }

    /** Returns the code of the exception that a client throws, or else what it returns. */
    private static Object refusal(Checks.Value act) throws Exception {
        try {
            return act.get();
        } catch (NacosException e) {
            return e.getErrCode();
        }
    }
}
