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

// levelOf returns a set of actions without auth.Emergency, which combines with every level.
func levelOf(actions string) string { return strings.ReplaceAll(actions, auth.Emergency, "") }

// levelName names the access to configurations.
func levelName(w *views.AccessTexts, level string) string {
	return map[string]string{"": w.None, auth.View: w.View, auth.Read: w.Read, auth.Write: w.Write, auth.ViewWrite: w.EditHidden, auth.ReadWrite: w.Edit}[level]
}

// actionsName names a set of actions. For resources without secrets, viewing is the same as reading.
func (v *view) actionsName(actions string, hasNoSecrets bool) string {
	w, level := views.TextsIn(v.Words), levelOf(actions)
	name := levelName(views.AccessTextsIn(v.Words), level)
	if hasNoSecrets && level != "" {
		name = accessText(w, strings.Replace(level, auth.View, auth.Read, 1))
	}
	return textOf(w, actions, map[string]string{level: name})
}

// kindName names a kind of resources.
func kindName(w *views.Texts, kind auth.Kind) string {
	return map[auth.Kind]string{"": w.Everything, auth.Configs: w.Configs, auth.Services: w.Services, auth.Locks: w.Locks, auth.AI: w.AI}[kind]
}

// textOf returns the text for an action. auth.Emergency is described separately because it combines with all others.
func textOf(w *views.Texts, action string, texts map[string]string) string {
	rest := levelOf(action)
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
