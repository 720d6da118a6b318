package page

import (
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/views/layout"
)

// The number of configurations and of applications that Edited returns.
const maxEditedFiles, maxEditedApps = 6, 2

// FileShortcut returns the shortcut to a configuration.
func (r *Request) FileShortcut(k config.Key) layout.Shortcut {
	return layout.Shortcut{Text: k.DataID, Where: r.NamespaceName(k.Namespace), Href: ConfigURL(k, TabContent), Icon: "config"}
}

// ApplicationShortcut returns the shortcut to an application in all namespaces.
func ApplicationShortcut(name string) layout.Shortcut {
	return layout.Shortcut{Text: name, Href: ApplicationIn("", name), Icon: "clients"}
}

// Edited returns the configurations that the user has changed last, in any browser, and then their applications.
func (r *Request) Edited(ctx context.Context) []layout.Shortcut {
	ctx, cancel := r.WithTimeout(ctx, time.Second)
	defer cancel()
	var files, apps []layout.Shortcut
	for _, edit := range r.Ops.Configs.OwnEdits(ctx, r.Caller(), maxEditedFiles) {
		files = append(files, r.FileShortcut(edit.Key))
		name, isKnown := r.Ops.Configs.AppOf(r.Caller(), edit.Key)
		if app := ApplicationShortcut(name); isKnown && len(apps) < maxEditedApps && !slices.Contains(apps, app) {
			apps = append(apps, app)
		}
	}
	return append(files, apps...)
}
