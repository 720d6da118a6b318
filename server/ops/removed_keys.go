package ops

import (
	"bytes"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

// This file warns about changes that remove keys. On a refresh, Spring applies only the keys that a file still has. So a running
// application keeps a removed key's old value in its beans, maps and log levels.

// laterDocument matches the prefix, such as "---[1].", that a flattened key has if it isn't in the first document of its file.
var laterDocument = regexp.MustCompile(`^---\[\d+\]\.?`)

// removedKeys returns the keys that have a non-empty value in `before` and are missing from `after`. It returns nil if
// either content is secret or can't be parsed. A list is one key, because Spring replaces it as a whole.
func removedKeys(before, after Content) (keys []string) {
	isSecret := before.IsSecret() || after.IsSecret()
	if before.v == nil || isSecret || keepsAllKeys(before, after) {
		return nil
	}
	old, err := before.plain().Settings()
	if err != nil || len(old) == 0 {
		return nil
	}
	var now []format.Setting
	if len(bytes.TrimSpace(after.clear())) > 0 {
		now, err = after.plain().Settings()
	}
	if err != nil {
		return nil
	}
	seen := make(map[string]bool, len(now))
	for _, s := range now {
		seen[withoutIndexes(s.Name)] = true
	}
	for _, s := range old {
		name := withoutIndexes(s.Name)
		hasValue := !slices.Contains([]string{"", "{}", "[]"}, s.Value)
		if hasValue && name != "" && !seen[name] { // a list at the top level has no key that Spring could bind
			seen[name] = true
			keys = append(keys, withoutIndexes(laterDocument.ReplaceAllString(s.Key, "")))
		}
	}
	return keys
}

// keepsAllKeys reports whether a change certainly removes no key. It returns no key, so it can skip the hiding of secrets, which would
// parse both texts whole.
func keepsAllKeys(before, after Content) bool {
	if after.v == nil || after.keyType() != before.keyType() || !after.keyType().HasTree() {
		return false
	}
	parsed, t := after.v.parsed, after.keyType()
	changes, err := diff.KeysOf(parsed.Of(t, before.clear()), parsed.Of(t, after.clear()))
	return err == nil && len(changes.Removed) == 0
}

// withoutIndexes returns the key of the list that has a value, such as hosts for hosts[0].
func withoutIndexes(key string) string {
	if !strings.Contains(key, "[") {
		return key
	}
	return listIndex.ReplaceAllString(key, "")
}

// isJava reports whether a client is a Java SDK.
func isJava(c delivery.Client) bool { return strings.HasPrefix(c.SDK, "Nacos-Java-Client") }

// keptValues returns a warning if a change removes keys that running Java clients have loaded, because these clients may keep the
// old values. No person would see a warning about a request through the APIs of Nacos, so those get none.
func (o Configs) keptValues(ctx context.Context, by *authority, ch *candidate) []Disturbance {
	c := by.caller
	if !by.applies(ruleKeptValues, ch) || c.usesNacosAPI() || o.d.Nodes == nil {
		return nil
	}
	receivers := ch.gray()
	if ch.kind == kindPromoteCanary || o.current(ch.Key, receivers).v == nil {
		receivers = ""
	}
	// Stopping a canary that has already ended removes no keys.
	if ch.kind == kindStopCanary && receivers == "" {
		return nil
	}
	var after Content
	switch {
	case ch.kind == kindStopCanary:
		after = o.current(ch.Key, "")
	case !ch.Remove:
		after = o.proposed(&ch.PublishRequest)
	}
	keys := removedKeys(o.current(ch.Key, receivers).Using(ch.Parsed), after.Using(ch.Parsed))
	if keys == nil || !c.May(auth.View, auth.OfConfig(ch.Key)) {
		return nil
	}
	startsCanary := !ch.changesPublished() && ch.Rollout == nil && receivers == ""
	ctx, cancel := context.WithTimeout(ctx, max(recallTimeout, o.d.MinTimeout)) // An unresponsive node must not delay an undo.
	defer cancel()
	// Deleting a file also ends its canaries, so a deletion affects the clients of all versions.
	deletes := ch.Remove && ch.kind != kindStopCanary
	var addresses []string
	listeners, missing := o.d.Nodes.OfConfig(ctx, ch.Key)
	for _, l := range listeners {
		isSkipped := startsCanary && !ch.Gray.Rule.Matches(canary.Client{IP: l.Client.IP, Tag: l.Client.Tag, Labels: l.Client.Labels})
		if (deletes || l.Gray == receivers) && isJava(l.Client) && !isSkipped {
			addresses = append(addresses, l.Client.IP)
		}
	}
	if len(addresses)+len(missing) == 0 {
		return nil
	}
	slices.Sort(addresses)
	addresses = slices.Compact(addresses)
	d := Disturbance{Key: ch.Key, Kind: OfClients, Effect: Kept, Keys: keys, Deletes: deletes, Clients: len(addresses), Missing: missing}
	d.Addresses = addresses[:min(len(addresses), maxRestarts)]
	return []Disturbance{d}
}

// usesNacosAPI reports whether a request comes from an SDK or another tool that uses the APIs of Nacos. Such clients don't show Nacre's
// warnings.
func (c Caller) usesNacosAPI() bool {
	return c.from.SDK || slices.Contains([]string{journal.ByGRPC, journal.ByV1, journal.ByV2, journal.ByV3}, c.from.Via)
}

// maxRestarts is how many addresses a warning about removed keys names.
const maxRestarts = 20

func (d Disturbance) whatIsKept() string {
	name := d.Key.DataID
	values, one := "the value of the removed key", "a value"
	if len(d.Keys) > 1 {
		values, one = "the values of the removed keys", "values"
	}
	if d.Deletes {
		return fmt.Sprintf("%s: restart the Java processes on %s after the deletion, because they may keep %s %s", name, d.hosts(), values, d.KeyList())
	}
	if d.Effect == NeedsRestart {
		return fmt.Sprintf("%s: restart the Java processes on %s to drop %s %s, or set %s", name, d.hosts(), values, d.KeyList(), one)
	}
	return fmt.Sprintf("%s: set %s, or restart the Java processes, because they may keep %s %s", name, one, values, d.KeyList())
}
