// Package switches has the registry settings that can be changed at runtime, with the names and checks of Nacos.
package switches

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Values are the registry settings that can be changed at runtime. A value of this type is immutable.
type Values struct {
	// ClientBeatInterval is the time between two heartbeats of a client, in ms.
	ClientBeatInterval int64
	LightBeatEnabled   bool
	// PushEnabled allows pushes to subscribers. While it is false, changes stay pending.
	PushEnabled bool
	// HealthCheckEnabled turns on health checks of persistent instances. CheckTimes is how many results in a
	// row must agree before the health changes.
	HealthCheckEnabled bool
	CheckTimes         int64
	// HTTPHealth, TCPHealth and MySQLHealth are the intervals at which persistent instances are probed.
	HTTPHealth, TCPHealth, MySQLHealth HealthParams
	// DefaultPushCacheMs and DefaultCacheMs are the times after which clients poll again, with and without
	// pushes, in ms.
	DefaultPushCacheMs, DefaultCacheMs int64
	DefaultInstanceEphemeral           bool
	// OverriddenServerStatus is the status that the server reports, "" for its real one.
	OverriddenServerStatus string
	// Limited lists the blocked URL prefixes, longest first.
	Limited []Limited
	// Texts are the values of all switches as text, including those that have the default value.
	Texts map[string]string
}

// HealthParams determine the interval between two probes of an instance. The interval is a moving average of
// the instance's response times, limited to the range from Min to Max, in ms. Factor, from 0 to 1, is the
// weight of the previous interval: the larger it is, the more slowly the interval changes.
type HealthParams struct {
	Max, Min int64
	Factor   float64
}

// Limited is a URL prefix that is blocked, and the HTTP status of the response to blocked requests.
type Limited struct {
	URL    string
	Status int
}

// kinds has the default value of each known switch, and the function that checks a new value.
var kinds = map[string]struct {
	def   string
	check func(value string) error
}{
	"clientBeatInterval": {"5000", checkInteger(1)}, "pushCacheMillis": {"10000", checkInteger(10_000)}, "defaultCacheMillis": {"3000", checkInteger(1_000)},
	"healthCheckTimes": {"3", checkInteger(1)}, "distroServerExpiredMillis": {"10000", checkInteger(0)},
	"serviceStatusSynchronizationPeriodMillis": {"5000", checkInteger(5_000)}, "serverStatusSynchronizationPeriodMillis": {"2000", checkInteger(1_000)},
	"distroThreshold": {"0.7", checkFraction}, "distro": {"true", acceptAny}, "check": {"true", acceptAny}, "pushEnabled": {"true", acceptAny},
	"disableAddIP": {"false", acceptAny}, "sendBeatOnly": {"false", acceptAny}, "lightBeatEnabled": {"true", acceptAny},
	"autoChangeHealthCheckEnabled": {"true", acceptAny}, "defaultInstanceEphemeral": {"true", acceptAny},
	"masters": {"", checkText}, "limitedUrlMap": {"", checkLimited}, "overriddenServerStatus": {"", checkText}, "healthCheckWhiteList": {"", checkText},
	"httpHealthParams": {`{"max":5000,"min":500,"factor":0.85}`, checkHealthParams}, "tcpHealthParams": {`{"max":5000,"min":1000,"factor":0.75}`, checkHealthParams},
	"mysqlHealthParams": {`{"max":3000,"min":2000,"factor":0.65}`, checkHealthParams},
	"pushVersion.java":  {"0.1.0", checkText}, "pushVersion.go": {"0.1.0", checkText}, "pushVersion.python": {"0.4.3", checkText},
	"pushVersion.c": {"1.0.12", checkText}, "pushVersion.csharp": {"0.9.0", checkText},
}

// CodeInvalid means that the value of a switch is invalid.
const CodeInvalid fault.Code = "namingSwitch"

func badSwitch(format string, args ...any) error {
	return fault.New(fault.Invalid, format, args...).WithCode(CodeInvalid)
}

func checkInteger(minimum int64) func(string) error {
	return func(v string) error {
		n, err := strconv.ParseInt(v, 10, 64)
		switch {
		case err != nil:
			return badSwitch("For input string: %q", v)
		case n < minimum:
			return badSwitch("min cache time for http or tcp is too small(<%d)", minimum)
		}
		return nil
	}
}

func checkFraction(v string) error {
	if f, err := strconv.ParseFloat(v, 64); err != nil || !(f > 0) {
		return badSwitch("distroThreshold can not be zero or negative: %s", v)
	}
	return nil
}

func checkHealthParams(v string) error {
	var x HealthParams
	if err := json.Unmarshal([]byte(v), &x); err != nil || x.Min <= 0 || x.Max < x.Min || x.Factor < 0 || x.Factor > 1 {
		return badSwitch("invalid value, it must be like {\"max\":5000,\"min\":500,\"factor\":0.85}: %.200s", v)
	}
	return nil
}

func checkLimited(v string) error {
	if err := checkText(v); err != nil {
		return err
	}
	_, err := parseLimited(v)
	return err
}

// parseLimited parses url:status,url:status.
func parseLimited(v string) (list []Limited, err error) {
	for one := range strings.SplitSeq(v, ",") {
		one = strings.TrimSpace(one)
		i := strings.LastIndexByte(one, ':')
		switch {
		case one == "":
			continue
		case i < 0:
			return nil, badSwitch("invalid input for limited urls: %.200s", one)
		case i == 0:
			return nil, badSwitch("url can not be empty, url: %.200s", one)
		}
		status, err := strconv.Atoi(one[i+1:])
		if err != nil {
			return nil, badSwitch("For input string: %q", one[i+1:])
		}
		if status < 200 || status > 599 { // 1xx and unknown codes can't be the status of a final response
			return nil, badSwitch("illegal normal status code: %d", status)
		}
		list = append(list, Limited{one[:i], status})
	}
	slices.SortStableFunc(list, func(a, b Limited) int { return len(b.URL) - len(a.URL) })
	return list, nil
}

// acceptAny accepts any value. Any value other than true means false, as in Nacos.
func acceptAny(string) error { return nil }

func checkText(v string) error {
	if len(v) > 8192 {
		return badSwitch("the value has %d bytes, at most 8192 are allowed", len(v))
	}
	return nil
}

// Table has the values that are set for the cluster and on this node.
type Table struct {
	current atomic.Pointer[Values]

	mu      sync.Mutex
	cluster map[string]string // values for the whole cluster
	local   map[string]string // values for this node only
}

func (x *Table) Get() *Values { return x.current.Load() }

// SetCluster sets the values for the whole cluster.
func (x *Table) SetCluster(values map[string]string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.cluster = values
	x.rebuild()
}

// ClearLocal removes the value that is set only on this node, so that the value of the cluster applies.
func (x *Table) ClearLocal(entry string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.local, entry)
	x.rebuild()
}

// SetLocal sets a value for this node only, until it restarts.
func (x *Table) SetLocal(entry, value string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.local == nil {
		x.local = make(map[string]string)
	}
	x.local[entry] = value
	x.rebuild()
}

func (x *Table) rebuild() {
	texts := make(map[string]string, len(kinds))
	for entry, k := range kinds {
		texts[entry] = k.def
	}
	maps.Copy(texts, x.cluster)
	maps.Copy(texts, x.local)
	number := func(entry string) int64 {
		n, err := strconv.ParseInt(texts[entry], 10, 64)
		if err != nil {
			n, _ = strconv.ParseInt(kinds[entry].def, 10, 64)
		}
		return n
	}
	on := func(entry string) bool { return strings.EqualFold(texts[entry], "true") }
	params := func(entry string) (p HealthParams) {
		_ = json.Unmarshal([]byte(texts[entry]), &p) // can't fail: only valid values are set
		return p
	}
	limited, _ := parseLimited(texts["limitedUrlMap"]) // only valid values are set; "" blocks nothing
	x.current.Store(&Values{
		Limited:            limited,
		ClientBeatInterval: number("clientBeatInterval"), LightBeatEnabled: on("lightBeatEnabled"), PushEnabled: on("pushEnabled"),
		HealthCheckEnabled: on("check"), CheckTimes: number("healthCheckTimes"),
		HTTPHealth: params("httpHealthParams"), TCPHealth: params("tcpHealthParams"), MySQLHealth: params("mysqlHealthParams"), DefaultPushCacheMs: number("pushCacheMillis"),
		DefaultCacheMs: number("defaultCacheMillis"), DefaultInstanceEphemeral: on("defaultInstanceEphemeral"),
		OverriddenServerStatus: texts["overriddenServerStatus"], Texts: texts,
	})
}

// Check validates a request to set a switch, and returns the entry and value normalized as in Nacos. It returns ""
// for an unknown entry, which Nacos ignores, and an Invalid fault with CodeInvalid if the value is invalid.
func Check(entry, value string) (known, text string, err error) {
	if entry == "pushVersion" {
		language, version, ok := strings.Cut(value, ":")
		if !ok || kinds["pushVersion."+language].check == nil {
			return "", "", badSwitch("illegal type, must match [java|python|c|go|csharp]:x.y.z: %.100s", value)
		}
		entry, value = "pushVersion."+language, version
	}
	if entry == "healthCheckEnabled" { // Nacos accepts both names
		entry = "check"
	}
	kind, ok := kinds[entry]
	if !ok {
		return "", "", nil
	}
	if entry == "overriddenServerStatus" && value == "null" {
		value = ""
	}
	if value != "" || kind.def != "" {
		err = kind.check(value)
	}
	return entry, value, err
}

// IsValid reports whether a stored value is valid for a known entry.
func IsValid(entry, value string) bool {
	kind, known := kinds[entry]
	return known && value != "" && kind.check(value) == nil
}
