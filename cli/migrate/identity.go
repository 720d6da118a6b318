package migrate

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/resource"
)

// Nacos has no ID, and the command may not write one. So a server is recognized by samples: configurations with their
// row IDs and times. Without any, it is recognized by its address or those of its nodes.
const maxSamples = 8

// likeness is the result of comparing a server with samples.
type likeness int

const (
	undecided likeness = iota // there are no samples, or all were changed or deleted there
	sameServer
	otherServer
)

// identity returns what distinguishes a configuration from one with the same name elsewhere, "" if Nacos doesn't tell.
// Only its row ID outlasts a change: as the time of creation, Nacos returns that of the last change.
func (s *sourceConfig) identity() string {
	if s.CreateTime == 0 {
		return ""
	}
	return fmt.Sprintf("%s@%d", bytes.Trim(s.ID, `"`), s.CreateTime)
}

// sameRow reports whether two identities have the same row ID.
func sameRow(a, b string) bool {
	a, _, _ = strings.Cut(a, "@")
	b, _, _ = strings.Cut(b, "@")
	return a == b
}

func keyOfSample(s apitypes.BridgeSample) resource.ConfigKey {
	return resource.ConfigKey{Namespace: s.Namespace, Group: s.Group, DataID: s.DataID}
}

// compare compares the source with samples.
func (s *nacosSource) compare(ctx context.Context, samples []apitypes.BridgeSample) (likeness, error) {
	var missing []resource.ConfigKey
	for _, sample := range slices.Backward(samples) {
		c, err := s.config(ctx, keyOfSample(sample))
		switch {
		case hasStatus(err, http.StatusForbidden): // this user may not read it
		case err != nil:
			return undecided, err
		case c != nil && c.identity() == sample.Identity:
			return sameServer, nil
		case c == nil || !sameRow(c.identity(), sample.Identity):
			missing = append(missing, keyOfSample(sample))
		}
	}
	for _, k := range missing {
		versions, err := s.versions(ctx, k)
		if hasStatus(err, http.StatusNotFound) { // r-nacos has no history here
			break
		}
		if err != nil {
			return undecided, err
		}
		if !slices.ContainsFunc(versions, func(v *sourceVersion) bool { return v.op() == "D" }) {
			return otherServer, nil
		}
	}
	return undecided, nil
}

// findIn returns the record of the source, or a new one. A record with its address is returned even if another server
// answers there now: link.verify reports that.
func (l *link) findIn(ctx context.Context, records []apitypes.Bridge, members []string) (_ apitypes.Bridge, found bool, _ error) {
	s := l.source
	var twins []string
	for _, r := range records {
		if slices.Contains(r.Source.Addresses, s.base) {
			return r, true, nil
		}
	}
	for _, r := range records {
		result, err := s.compare(ctx, r.Source.Samples)
		if err != nil {
			return r, false, err
		}
		sharesMember := slices.ContainsFunc(members, func(m string) bool { return slices.Contains(r.Source.Members, m) })
		hasOtherNodes := !sharesMember && len(members) > 0 && len(r.Source.Members) > 0
		switch {
		case result == sameServer && hasOtherNodes: // servers that were loaded from one dump have the same samples
			twins = append(twins, r.Source.Addresses...)
		case result == sameServer, result == undecided && sharesMember:
			return r, true, nil
		}
	}
	if len(twins) > 0 {
		twin := twins[len(twins)-1]
		l.server.Warn(fmt.Sprintf("%s has data of %s but other nodes, so it counts as another server. "+
			"If it replaces that one, run `%s`, and follow it once with --overwrite", s.base, twin, l.server.Command("migrate", "forget", twin)))
	}
	return apitypes.Bridge{ID: fmt.Sprintf("%.6x", sha256.Sum256([]byte(s.base)))}, false, nil
}

// members returns the addresses of the source's nodes, or none if it doesn't reveal them.
func (s *nacosSource) members(ctx context.Context) ([]string, error) {
	var nodes []struct{ Address string }
	path := s.path("/v1/core/cluster/nodes", "/v3/admin/core/cluster/node/list")
	status, body, err := s.fetch(ctx, path, nil)
	if err != nil {
		return nil, err
	}
	_, _ = s.decode(status, body, path, &nodes) // not all servers and users have this request
	var all []string
	for _, n := range nodes {
		all = append(all, n.Address)
	}
	slices.Sort(all)
	return all, nil
}

// awaitProbe reports whether the source lists the namespace of the probe. It allows for a replica that lags.
func (s *nacosSource) awaitProbe(ctx context.Context, name string) (bool, error) {
	for range 6 {
		all, err := s.namespaces(ctx)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(all, func(n sourceNamespace) bool { return n.ID == apitypes.ProbeNamespace && n.Name == name }) {
			return true, nil
		}
		sleep(ctx, 500*time.Millisecond)
	}
	return false, ctx.Err()
}

// verify returns an error if the source is another server than the recorded one, or has lost its data.
func (l *link) verify(ctx context.Context) error {
	record, _ := l.state()
	result, err := l.source.compare(ctx, record.Source.Samples)
	if err != nil || result != otherServer {
		return err
	}
	return fmt.Errorf("%s is another server than the one that was followed there, or has lost its data. "+
		"To let its configurations replace the copies, run `%s`", l.source.base, l.server.Command("migrate", "forget", l.source.base))
}

// updateSamples replaces the samples that are no longer among the source's configurations, and adds missing ones.
// `identities` has the configurations with their identities, which are "" for those that weren't read.
func (l *link) updateSamples(ctx context.Context, identities map[resource.ConfigKey]string) error {
	record, recorded := l.state()
	if !recorded || l.readOnly {
		return nil
	}
	var samples []apitypes.BridgeSample
	taken := make(map[resource.ConfigKey]bool)
	for _, s := range record.Source.Samples {
		if identity, exists := identities[keyOfSample(s)]; exists {
			s.Identity = cmp.Or(identity, s.Identity)
			samples = append(samples, s)
			taken[keyOfSample(s)] = true
		}
	}
	for k, identity := range identities {
		if len(samples) >= maxSamples {
			break
		}
		if identity != "" && !taken[k] {
			samples = append(samples, apitypes.BridgeSample{Namespace: k.Namespace, Group: k.Group, DataID: k.DataID, Identity: identity})
		}
	}
	slices.SortFunc(samples, func(a, b apitypes.BridgeSample) int {
		return strings.Compare(keyOfSample(a).String(), keyOfSample(b).String())
	})
	if slices.Equal(samples, record.Source.Samples) {
		return nil
	}
	sameRows := slices.EqualFunc(samples, record.Source.Samples, func(a, b apitypes.BridgeSample) bool {
		return keyOfSample(a) == keyOfSample(b) && sameRow(a.Identity, b.Identity)
	})
	if !sameRows {
		if err := l.verify(ctx); err != nil {
			return err
		}
	}
	record.Source.Samples = samples
	if err := l.save(ctx, record); err != nil && client.StatusCode(err) != http.StatusForbidden {
		return err
	}
	return nil
}
