package configs

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/server/content/mask"
)

// preview has the old and the new content of a publication without their secrets. In the new one, changedSecret stands for a
// secret that differs, or that can't be compared.
type preview struct {
	before, after string
	// isWhole means that the contents are secret as a whole, including their keys.
	isWhole bool
	// isCompared means that the stored secrets are known.
	isCompared bool
	rules      *mask.Rules
}

const changedSecret = "((hidden-changed))"

var numberedPlaceholder = regexp.MustCompile(`\(\(hidden-\d+\)\)`)

// hideSecrets returns the preview of p. Placeholders in the new content stand for the stored values, as on the server.
func (p *publication) hideSecrets(ctx context.Context, server *client.Client, rules *mask.Rules) *preview {
	stored := cmp.Or(p.before, &client.Config{})
	v := &preview{rules: rules, isCompared: storedSide("", stored.Content, stored.MD5).hidden == ""}
	if v.isWhole = len(keepSecret(nil, slices.Concat(stored.Tags, p.tags()))) > 0; v.isWhole {
		v.after = mask.Placeholder
		if stored.Content != "" {
			v.before = mask.Placeholder
		}
		if stored.Content != "" && p.content != stored.Content && strings.TrimSpace(p.content) != mask.Placeholder {
			v.after = changedSecret
		}
		return v
	}
	before := mask.VersionOf(p.key, "", stored.Revision, stored.Type, []byte(stored.Content))
	after := mask.VersionOf(p.key, "", 0, p.storedType(), []byte(p.content))
	if v.isCompared && mask.Has(after.Text) {
		past := func(n mask.Ref) (mask.Version, error) {
			if n.Revision() == before.Revision {
				return before, nil
			}
			var old client.Config
			err := server.Version(ctx, p.key, n.Revision(), &old)
			return mask.VersionOf(p.key, "", n.Revision(), old.Type, []byte(old.Content)), err
		}
		if filled, err := rules.Resolve(mask.Edit{Version: after, Now: before, Past: past, Reads: true}); err == nil {
			after.Text = filled
		} // otherwise the server refuses the content, and says why
	}
	a, b := rules.HidePair(before, after, "")
	inBefore, inAfter := rules.Values(before), rules.Values(after)
	a, b = hideMoved(a, b, inAfter, inBefore), hideMoved(b, a, inBefore, inAfter)
	v.before = numberedPlaceholder.ReplaceAllLiteralString(string(a), mask.Placeholder)
	v.after = numberedPlaceholder.ReplaceAllLiteralString(string(b), mask.Placeholder)
	return v
}

// minMovedSecret is the length from which a text is unlikely to equal a secret by chance.
const minMovedSecret = 4

// hideMoved hides the secrets of the other version in a masked text that shows them, as after a key was renamed. A value that the
// other version shows, too, stays visible: a placeholder there would say what the secret is.
func hideMoved(masked, other []byte, otherSecrets, ownSecrets map[string]mask.Presence) []byte {
	longestFirst := func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) }
	for _, value := range slices.SortedFunc(maps.Keys(otherSecrets), longestFirst) {
		isMoved := len(value) >= minMovedSecret && ownSecrets[value] == mask.Absent && !hasPlaceholders(value)
		if isMoved && bytes.Contains(masked, []byte(value)) && !bytes.Contains(other, []byte(value)) {
			masked = bytes.ReplaceAll(masked, []byte(value), []byte(mask.Placeholder))
		}
	}
	return masked
}
