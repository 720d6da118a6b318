package golden

import (
	"fmt"
	"maps"
	"slices"
)

// grpcException describes how a response or push deliberately differs from the recording.
type grpcException struct {
	why string
	// `is` overrides fields of the body. A nil value removes the field.
	is map[string]any
	// `info` overrides fields of serviceInfo. `hosts` derives the expected instances from the recorded ones.
	info  map[string]any
	hosts func([]any) []any
}

const (
	stale    = "a query right after a publish shows what was published"
	outlived = "gray versions do not outlive the formal content"
	others   = "services of the other transcripts are not there"
	cleaned  = "services without instances stay for a minute, which a replay does not wait"
	once     = "an address, port and cluster are listed once"
	defaults = "a namespace or a group that is not named is the default one"
	ranged   = "addresses and weights are checked"
	vanished = "services without instances are not there for watches"
	departed = "the instances of a connection go with it"
	closed   = "locks are for those who logged in"
	spelled  = "each listener is told with the namespace as it wrote it"
	kept     = "an update without a type keeps it"
	partly   = "deregistering one instance of a batch keeps the others"
)

// grpcExceptions is keyed by "transcript connection/stream" for responses and by "transcript
// connection#requestId" for pushes.
var grpcExceptions = map[string]grpcException{
	"raw 2/41":    {why: outlived, is: map[string]any{"resultCode": 500.0, "errorCode": 404.0, "success": false, "message": "there is no gray version beta of raw.a"}},
	"raw 8/19":    {why: outlived, is: map[string]any{"resultCode": 500.0, "errorCode": 404.0, "success": false, "message": "there is no gray version beta of raw.b"}},
	"raw 1#58":    {why: spelled, is: map[string]any{"tenant": "public"}},
	"raw 23/17":   {why: stale, is: found("1", "c4ca4238a0b923820dcc509a6f75849b")},
	"raw 23/21":   {why: stale, is: found("2", "c81e728d9d4c2f636f067f89cc14862c")},
	"raw 23/25":   {why: stale, is: found("3", "eccbc87e4b5ce2fe28308fd9f2a7baf3")},
	"raw 8/41":    {why: kept, is: map[string]any{"contentType": "html"}},
	"go 1/17":     {why: kept, is: map[string]any{"contentType": "yaml"}},
	"go 1/23":     {why: kept, is: map[string]any{"contentType": "yaml"}},
	"go 1/29":     {why: kept, is: map[string]any{"contentType": "yaml"}},
	"python 1/17": {why: kept, is: map[string]any{"contentType": "yaml"}},
	"python 1/23": {why: kept, is: map[string]any{"contentType": "yaml"}},
	"python 1/29": {why: kept, is: map[string]any{"contentType": "yaml"}},
	"java2 3/27":  {why: others, is: services(2, "g2.perm", "g2.svc")},
	"java2 3/29":  {why: others, is: services(2)},
	"java3 3/27":  {why: others, is: services(2, "g3.perm", "g3.svc")},
	"java3 3/29":  {why: others, is: services(2)},
	"go 4#47":     {why: partly, hosts: withRestOfBatch},
	"go 3#48":     {why: partly, hosts: withRestOfBatch},
	"go 3/15":     {why: others, is: services(1, "gg.svc")},
	"raw 22/5":    {why: cleaned, is: services(9, rawServices...)},
	"raw 22/9":    {why: cleaned, is: services(9, rawServices...)},
	"raw 22/11":   {why: cleaned, is: services(9, rawServices...)},

	"raw 3/39":       {why: once, hosts: dropDuplicateHost},
	"raw 3/43":       {why: once, hosts: dropDuplicateHost},
	"raw 3/45":       {why: defaults, hosts: fixedHosts(host("G@@raw.s", "10.5.0.1", 80, nil), host("G@@raw.s", "10.5.0.4", 83, map[string]any{"metadata": map[string]any{"dup": "1"}, "instanceIdGenerator": nil}), ownID)},
	"raw 3/47":       {why: defaults, info: map[string]any{"groupName": "DEFAULT_GROUP"}},
	"raw 3/11":       {why: ranged, is: refused},
	"raw 3/33":       {why: ranged, is: services(0)},
	"raw 3/35":       {why: ranged, is: services(0)},
	"raw 22/23":      {why: ranged, is: refused},
	"raw 22/25":      {why: ranged, hosts: fixedHosts(host("G@@raw.n", "10.5.0.1", 80, map[string]any{"instanceId": "10.5.0.1#80##G@@raw.n", "weight": 2.0, "metadata": map[string]any{"n": "5", "b": "true"}, "instanceIdGenerator": nil}))},
	"raw 22/29":      {why: stale, hosts: withZeroWeights},
	"raw 22/31":      {why: ranged, is: refused},
	"raw 22/33":      {why: ranged, hosts: withZeroWeights},
	"java3-auth 4/7": {why: departed, hosts: fixedHosts()},
	"raw-auth 2/15":  {why: closed, is: noLock("Code: 401, Message: User not found! Please check user exist or password is right!.")},
	"raw-auth 2/27":  {why: closed, is: noLock("Code: 401, Message: token invalid!.")},
	"raw-auth 1/37":  {why: stale, is: found("x", "9dd4e461268c8034f5c8564e155c67a6")},
	"raw-auth 1/39":  {why: stale, is: map[string]any{"changedConfigs": []any{map[string]any{"dataId": "raw.auth", "group": "G", "tenant": ""}}}},

	"java3 12/9": {why: stale, hosts: fixedHosts(host("DEFAULT_GROUP@@g3.reset", "10.9.2.1", 1, nil))},
	"java3 7#37": {why: vanished, is: map[string]any{"contexts": []any{map[string]any{"serviceKey": "public@@DEFAULT_GROUP@@g3.s1", "changedType": "ADD_SERVICE"}}}},
}

var rawServices = []any{"raw.s", "rawf.b", "rawf.p", "rawf.q0", "rawf.q1", "rawf.q2", "rawf.s1", "rawf.s2", "rawg.p"}

// refused overrides the fields of a response to a rejected registration.
var refused = map[string]any{"resultCode": 500.0, "errorCode": 400.0, "success": false, "message": "why", "type": nil}

// noLock returns the field overrides for an unauthenticated lock request.
func noLock(message string) map[string]any {
	return map[string]any{"resultCode": 500.0, "errorCode": 403.0, "success": false, "message": message, "result": nil}
}

// host returns an instance with default values, overridden by the fields in `more`. A nil value removes the field.
func host(service, ip string, port float64, more map[string]any) any {
	h := map[string]any{
		"instanceId": fmt.Sprintf("%s#%v#null#%s", ip, port, service), "ip": ip, "port": port, "weight": 1.0, "healthy": true, "enabled": true, "ephemeral": true,
		"clusterName": "DEFAULT", "serviceName": service, "metadata": map[string]any{}, "instanceHeartBeatInterval": 5000.0,
		"instanceHeartBeatTimeOut": 15000.0, "ipDeleteTimeout": 30000.0, "instanceIdGenerator": "simple",
	}
	grpcException{is: more}.apply(h)
	return h
}

var ownID = host("G@@raw.s", "10.5.0.2", 81, map[string]any{
	"instanceId": "own-id", "weight": 0.5, "healthy": false, "clusterName": "C1", "instanceHeartBeatTimeOut": 20000.0,
	"metadata": map[string]any{"a": "b", "preserved.heart.beat.timeout": "20000"}, "instanceIdGenerator": nil,
})

func fixedHosts(list ...any) func([]any) []any {
	return func([]any) []any { return append([]any{}, list...) }
}

// dropDuplicateHost drops the first of the two instances with port 83.
func dropDuplicateHost(list []any) []any {
	return slices.DeleteFunc(list, func(h any) bool {
		m := h.(map[string]any)
		return m["port"] == 83.0 && len(m["metadata"].(map[string]any)) == 0
	})
}

func withRestOfBatch(list []any) []any {
	return append(list, host("DEFAULT_GROUP@@gg.svc", "10.8.0.4", 8004, map[string]any{"instanceId": "10.8.0.4#8004##DEFAULT_GROUP@@gg.svc"}))
}

func withZeroWeights(list []any) []any {
	for _, h := range list {
		h.(map[string]any)["weight"] = 0.0
	}
	return list
}

func services(count float64, names ...any) map[string]any {
	return map[string]any{"count": count, "serviceNames": append([]any{}, names...)}
}

func found(content, md5 string) map[string]any {
	return map[string]any{
		"resultCode": 200.0, "errorCode": 0.0, "success": true, "message": nil, "content": content, "md5": md5,
		"encryptedDataKey": "", "contentType": "text", "lastModified": 1.0,
	}
}

func (e grpcException) apply(body map[string]any) {
	for name, v := range e.is {
		if v == nil {
			delete(body, name)
		} else {
			body[name] = v
		}
	}
	if info, ok := body["serviceInfo"].(map[string]any); ok {
		maps.Copy(info, e.info)
		if e.hosts != nil {
			info["hosts"] = e.hosts(info["hosts"].([]any))
		}
	}
}

// extraPushes lists pushes that are allowed although the recording lacks them, mostly because the connection
// closed right after the change, before Nacos could send them.
var extraPushes = map[string]bool{
	"go 1 ConfigChangeNotifyRequest gg.later DEFAULT_GROUP":                  true,
	"java3 6 ConfigFuzzyWatchChangeNotifyRequest g3.f1+DEFAULT_GROUP+public": true,
	"java3 6 ConfigFuzzyWatchChangeNotifyRequest g3.f2+DEFAULT_GROUP+public": true,
	// The provider of this service disconnects just before its watcher.
	"java3 7 NamingFuzzyWatchChangeNotifyRequest public@@DEFAULT_GROUP@@g3.s1": true,
	// The client doesn't listen again after a listen response has reported a change.
	"raw-auth 1 ConfigChangeNotifyRequest raw.auth G": true,
	"raw 1 ConfigChangeNotifyRequest raw.none G":      true,
	// Nacre pushes removals again, because the Java SDK ignores them in the initial sync.
	"raw 9 NamingFuzzyWatchChangeNotifyRequest public@@G@@rawf.s9": true,
	// Nacos doesn't start a watch if receivedGroupKeys is missing.
	"raw 9 NamingFuzzyWatchSyncRequest public>>G>>nomatch*":  true,
	"raw 24 NamingFuzzyWatchSyncRequest public>>G>>nomatch*": true,
}

// omittedPushes lists recorded pushes that Nacre doesn't send, with the reason.
var omittedPushes = map[string]string{
	"raw 3#71": "registrations that change nothing",
}

// probeDependent lists queries whose result depends on a health probe. They are retried until they match.
var probeDependent = map[string]bool{"raw 9/73": true}
