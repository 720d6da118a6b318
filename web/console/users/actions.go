package users

import (
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/users"
)

// levelOf returns a set of actions without auth.Emergency, which combines with every level.
func levelOf(actions string) string { return strings.ReplaceAll(actions, auth.Emergency, "") }

// levelName names the access to configurations.
func levelName(w *views.AccessTexts, level string) string {
	return map[string]string{"": w.None, auth.View: w.View, auth.Read: w.Read, auth.Write: w.Write, auth.ViewWrite: w.EditHidden, auth.ReadWrite: w.Edit}[level]
}

// actionsName names a set of actions. For resources without secrets, viewing is the same as reading.
func (v *view) actionsName(actions string, hasNoSecrets bool) string {
	w, level := views.TextsIn(v.Words), auth.AddActions(levelOf(actions))
	name := levelName(views.AccessTextsIn(v.Words), level)
	if hasNoSecrets && level != "" {
		names := map[string]string{auth.Read: w.Read, auth.Write: w.Write, auth.ReadWrite: w.ReadWrite}
		name = names[strings.Replace(level, auth.View, auth.Read, 1)]
	}
	switch {
	case !strings.Contains(actions, auth.Emergency):
		return name
	case level == "":
		return w.Emergency
	}
	return name + " + " + w.Emergency
}

// kindName names a kind of resources.
func kindName(w *views.Texts, kind auth.Kind) string {
	return map[auth.Kind]string{
		"": w.Everything, auth.Configs: w.Configs, auth.Services: w.Services, auth.Locks: w.Locks, auth.AI: w.AI, kindCustom: w.CustomPattern,
	}[kind]
}

// kindOptions returns the options for a dropdown of kinds.
func kindOptions(w *views.Texts, kinds ...auth.Kind) (options []components.Option) {
	for _, kind := range kinds {
		options = append(options, components.Option{Value: string(kind), Text: kindName(w, kind)})
	}
	return options
}
