package ops

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
)

// Limits of one comparison of secrets: the different secrets, and the size of the contents that are parsed for them.
const (
	maxComparedSecrets     = 200
	maxComparedSecretBytes = 4 << 20
)

// SameSecrets says where else the secrets of some selected keys are.
type SameSecrets struct {
	// Keys has the other keys whose value is one of these secrets.
	Keys []Selected
	// Others are the configurations that have one where no key can be set: within a longer value, in a text without keys, in a canary,
	// or in a content that is hidden as a whole.
	Others []config.Key
	// IsPartial means that there was too much to compare.
	IsPartial bool
}

// SameSecrets finds the secrets of the selected keys in the namespace `within` or, for "", in all. It takes secrets from, and looks for
// them in, only the configurations whose secrets the caller may read. So its result is empty for other callers.
func (o Configs) SameSecrets(ctx context.Context, c Caller, selected []Selected, within string) (same SameSecrets, _ error) {
	secrets, isSelected := o.selectedSecrets(c, selected)
	values := slices.Sorted(maps.Keys(secrets))
	same.IsPartial = len(values) > maxComparedSecrets
	isCompared := make(map[config.Key]bool)
	left := maxComparedSecretBytes
	for _, value := range values[:min(len(values), maxComparedSecrets)] {
		firstLine, _, _ := strings.Cut(strings.TrimSpace(value), "\n")
		q := search.Query{Terms: search.Terms{Words: []string{firstLine}}, Within: within, Keep: c.configs(auth.Read, within)}
		found, err := o.d.Search.FindAll(ctx, q, maxSet)
		if err != nil {
			return SameSecrets{}, err
		}
		same.IsPartial = same.IsPartial || found.More || found.Total > len(found.Items)
		for _, row := range found.Items {
			if isCompared[row.Key] || !c.reads(row.Key) {
				continue
			}
			if left < 0 {
				same.IsPartial = true
				return same, nil
			}
			isCompared[row.Key] = true
			left -= o.addSameSecrets(c, &same, row, secrets, isSelected)
		}
	}
	return same, nil
}

// keyOfConfig is a key in a configuration.
type keyOfConfig struct {
	config config.Key
	path   string
}

// selectedSecrets returns the hidden values of the selected keys that the caller may read, and all selected keys.
func (o Configs) selectedSecrets(c Caller, selected []Selected) (secrets map[string]bool, isSelected map[keyOfConfig]bool) {
	secrets, isSelected = make(map[string]bool), make(map[keyOfConfig]bool)
	for _, s := range selected {
		isHidden, hasAlias := make(map[string]bool), false
		for _, h := range s.Hits {
			if h.IsKey && h.Gray == "" {
				isSelected[keyOfConfig{s.Key, h.Path}] = true
				hasAlias = hasAlias || strings.HasPrefix(h.Value, "*")
				if mask.Has([]byte(h.Value)) {
					isHidden[h.Path] = true
				}
			}
		}
		now := o.current(s.Key, "")
		if now.v == nil || !c.reads(s.Key) {
			continue
		}
		if hasAlias { // its match shows the name of the anchor instead of the value
			shown, _ := format.Flatten(now.keyType(), now.MaskedToRead())
			for _, p := range shown {
				if isSelected[keyOfConfig{s.Key, p.Key}] && mask.Has([]byte(p.Value)) {
					isHidden[p.Key] = true
				}
			}
		}
		if len(isHidden) == 0 {
			continue
		}
		pairs, _ := format.Flatten(now.keyType(), now.clear()) // no key of a content with errors can be set
		for _, p := range pairs {
			if isHidden[p.Key] && strings.TrimSpace(p.Value) != "" {
				secrets[p.Value] = true
			}
		}
	}
	return secrets, isSelected
}

// addSameSecrets compares one configuration with the secrets, and returns the number of bytes that it has parsed.
func (o Configs) addSameSecrets(c Caller, same *SameSecrets, row search.Row, secrets map[string]bool, isSelected map[keyOfConfig]bool) int {
	hasSecret := func(text []byte) bool {
		for value := range secrets {
			if bytes.Contains(text, []byte(value)) {
				return true
			}
		}
		return false
	}
	isElsewhere := slices.ContainsFunc(row.Item.Grays, func(g *config.Gray) bool { return hasSecret(g.Content) })
	now := o.current(row.Key, "")
	var pairs, maskedPairs []format.Pair
	if now.v != nil && !now.IsSecret() && now.keyType().HasTree() {
		pairs, _ = format.Flatten(now.keyType(), now.clear())
		maskedPairs, _ = format.Flatten(now.keyType(), now.MaskedToRead())
	}
	isElsewhere = isElsewhere || pairs == nil && hasSecret(now.clear())
	shown := make(map[string][]byte, len(maskedPairs))
	for _, p := range maskedPairs {
		shown[p.Key] = []byte(p.Value)
	}
	keys := Selected{Key: row.Key, Revision: now.Revision()}
	for _, p := range pairs {
		switch value := shown[p.Key]; {
		case isSelected[keyOfConfig{row.Key, p.Key}]:
		case secrets[p.Value]:
			if string(value) == p.Value { // the caller can look this value up, and then knows the secret
				c.reveal(revealRecord(row.Key), func() bool { return true })
			}
			keys.Hits = append(keys.Hits, search.Hit{Path: p.Key, ContentMatch: search.ContentMatch{IsKey: true}})
		case mask.Has(value) && !IsPlaceholder(mask.Plain(value)) && hasSecret([]byte(p.Value)): // such as the password in a URL
			isElsewhere = true
		}
	}
	if len(keys.Hits) > 0 {
		same.Keys = append(same.Keys, keys)
	}
	if isElsewhere {
		same.Others = append(same.Others, row.Key)
	}
	return now.Size()
}
