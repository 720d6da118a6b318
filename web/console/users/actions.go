package users

import (
	"cmp"
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/users"
	"github.com/nacre-server/nacre/web/console/page"
)

// accessText describes the action of a permission.
func accessText(w *views.Texts, action string) string {
	return textOf(w, action, map[string]string{auth.Read: w.Read, auth.Write: w.Write, auth.ReadWrite: w.ReadWrite, auth.View: w.View, auth.ViewWrite: w.ViewWrite})
}

// namespaceAccessText describes the access to a whole namespace.
func namespaceAccessText(w *views.Texts, action string) string {
	return textOf(w, action, map[string]string{auth.Read: w.CanRead, auth.Write: w.Write, auth.ReadWrite: w.CanEdit, auth.View: w.CanView, auth.ViewWrite: w.CanEditMasked})
}

// textOf returns the text for an action. auth.Emergency is described separately because it combines with all others.
func textOf(w *views.Texts, action string, texts map[string]string) string {
	rest := strings.ReplaceAll(action, auth.Emergency, "")
	switch {
	case rest == action:
		return cmp.Or(texts[action], action)
	case rest == "":
		return w.Emergency
	}
	return cmp.Or(texts[rest], rest) + " + " + w.Emergency
}

// actionOptions returns the options for a dropdown of actions.
func actionOptions(w *views.Texts, selected string, actions ...string) []components.Option {
	all := make([]components.Option, len(actions))
	for i, action := range actions {
		all[i] = components.Option{Value: action, Text: accessText(w, action)}
	}
	return page.Select(selected, all...)
}
