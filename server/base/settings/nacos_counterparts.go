package settings

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// limitProperties maps the properties that set a limit in Nacos to the matching settings of Nacre. A property is only
// applied if it raises Nacre's default, because a lower limit would delete history or refuse requests without the
// operator having chosen that for Nacre.
var limitProperties = []struct{ key, setting string }{
	{"nacos.config.retention.days", "history-retention"},
	{"nacos.remote.server.grpc.sdk.max-inbound-message-size", "grpc-max-message"},
	{"nacos.remote.server.grpc.maxinbound.message.size", "grpc-max-message"},
	{"defaultClusterQuota", "quota-cluster"},
	{"defaultGroupQuota", "quota-group"},
	{"defaultTenantQuota", "quota-namespace"},
	{"defaultMaxSize", "quota-max-size"},
}

// untranslated lists the properties of Nacos that Nacre doesn't apply. Each causes a warning that names the setting of
// Nacre to use instead. There is no warning if the property has the value in the field `neutral`, such as "false" for
// server.ssl.enabled, because Nacre behaves that way by default.
var untranslated = []struct{ key, neutral, setting, consequence string }{
	{"server.address", "0.0.0.0", "http-addr", "the server listens on all addresses"},
	{"server.ssl.enabled", "false", "tls-cert-file", "HTTP is served without TLS"},
	{"server.ssl.key-store", "", "tls-cert-file", "TLS needs PEM files instead of a key store"},
	{"nacos.remote.server.rpc.tls.enableTls", "false", "tls-cert-file", "gRPC is served without TLS"},
	{"nacos.core.member.lookup.type", "file", "address-server", "no address server is asked for the members"},
	{"isCapacityLimitCheck", "false", "capacity-check", "quotas are not enforced"},
}

// take returns the value of a property from the Java options, the environment or the files, and marks the property as read.
func (f *nacosFiles) take(key string) placedValue {
	found := cmp.Or(f.outsideFiles(key), f.peek(key))
	if found.value != "" {
		delete(f.fileOf, key)
	}
	return found
}

// readCounterparts handles the properties of Nacos that have a matching setting in Nacre, but no variable in the Docker
// image of Nacos. It translates limits. For the other properties, it adds a warning that names the setting to use.
func (f *nacosFiles) readCounterparts() {
	for _, p := range limitProperties {
		if given := f.take(p.key); given.value != "" && f.own(p.setting) == "" && f.values[p.setting] == "" {
			f.raiseLimit(p.setting, given)
		}
	}
	for _, p := range untranslated {
		given := f.take(p.key)
		if given.value != "" && !strings.EqualFold(given.value, p.neutral) && f.own(p.setting) == "" {
			f.note("no effect of %s: %s; set %s", given.origin, p.consequence, Env(p.setting))
		}
	}
}

func (f *nacosFiles) raiseLimit(setting string, given placedValue) {
	defaults := Default()
	for _, r := range ranges {
		if r.name != setting {
			continue
		}
		limit, err := strconv.ParseInt(given.value, 10, 64)
		if err != nil || limit < r.get(&defaults) {
			f.note("no effect of %s: %s stays %s instead of %q; to change it, set %s", given.origin, setting, r.show(r.get(&defaults)), given.value, Env(setting))
			return
		}
		if limit > r.max {
			f.note("%s is %d, but %s is at most %s", given.origin, limit, setting, r.show(r.max))
		}
		f.set(setting, plain(min(limit, r.max)), given.origin)
		f.origins[given.origin] = given.origin
	}
}

var memberLine = regexp.MustCompile(`(?m)^\s*[^#\s]`)

// clusterConf returns the path of cluster.conf, the member list of Nacos. It returns "" if the file can't be read or lists
// no member.
func (n *nacosEnv) clusterConf() string {
	path := filepath.Join(n.home(), "conf", "cluster.conf")
	content, err := os.ReadFile(path)
	if os.IsPermission(err) {
		n.note("no effect of %s: %v", path, err)
	}
	if !memberLine.MatchString(decodeText(content)) {
		return ""
	}
	return path
}
