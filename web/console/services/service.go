package services

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/confirm"
)

func (v *view) deleteService() error {
	k := v.key
	if err := confirm.RequireTyped(v.Request, k.Namespace); err != nil {
		return err
	}
	shown, err := v.Condition(fieldShown)
	if err == nil {
		err = v.writer.RemoveAsShown(v.Ctx.UserContext(), shown)
	}
	if err != nil {
		return v.refuse(page.ServiceURL(page.PathService, k), err)
	}
	return v.Done(v.listURL(), i18n.Fill(v.Words.Services.Deleted, k.Name), "")
}

// containsFold reports whether at least one of the strings contains text, ignoring case.
func containsFold(text string, in ...string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(in, func(s string) bool { return strings.Contains(strings.ToLower(s), text) })
}

// changedBy inserts the user and the time of a change into text.
func (v *view) changedBy(text, user, ip string, ms int64) string {
	return i18n.Fill(text, v.Subject(user, ip), v.Moment(ms).Relative)
}

// serviceValues returns the settings of a service, which may be nil, as its form shows them.
func (v *view) serviceValues(d *naming.Service) formValues {
	d = cmp.Or(d, &naming.Service{})
	return formValues{
		"threshold": formatFloat(d.ProtectThreshold), "owner": d.Owner(), "metadata": v.hiddenMetadata(d.Metadata.Without(naming.OwnerKey)),
		"selector": cmp.Or(d.Selector.Type, naming.SelectorNone), "expression": d.Selector.Expression,
	}
}

// readMetadata parses a JSON object whose values are strings, numbers or booleans. Empty text means no metadata. It
// adds any errors to `wrong` and returns the updated map.
func (v *view) readMetadata(text string, wrong fieldErrors) (naming.Metadata, fieldErrors) {
	if strings.TrimSpace(text) == "" {
		return nil, wrong
	}
	held := map[string]string{}
	var read map[string]any
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	bad := d.Decode(&read) != nil || d.More() || read == nil
	for k, x := range read {
		switch x := x.(type) {
		case string:
			held[k] = x
		case json.Number:
			held[k] = x.String()
		case bool:
			held[k] = strconv.FormatBool(x)
		default:
			bad = true
		}
	}
	if bad {
		wrong["metadata"] = v.Words.Services.MetadataBad
		return nil, wrong
	}
	m := naming.MetadataOf(held)
	if naming.CheckMetadata(m, v.Ops.Services.MaxMetadata()) != nil {
		wrong["metadata"] = i18n.Fill(v.Words.Services.MetadataLong, v.Count(v.Ops.Services.MaxMetadata()))
	}
	return m, wrong
}

// hiddenMetadata is like formatMetadata, with placeholders for secrets.
func (v *view) hiddenMetadata(m naming.Metadata) string {
	return formatMetadata(v.Ops.Services.Hide(m))
}

// formatMetadata returns metadata as indented JSON, "" for none.
func formatMetadata(m naming.Metadata) string {
	if len(m) == 0 {
		return ""
	}
	b := &strings.Builder{}
	e := json.NewEncoder(b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	_ = e.Encode(m.Map()) // encoding a map of strings can't fail
	return strings.TrimSpace(b.String())
}
