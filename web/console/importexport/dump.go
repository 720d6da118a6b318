package importexport

import (
	"bytes"
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/sqldump"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/transfer"
	"github.com/nacre-server/nacre/web/console/page"
)

// An SQL dump is imported one namespace at a time, because each has its own permissions, confirmation and approval.

const (
	pathDump    = page.PathImportExport + "/dump"
	pathDialect = page.PathImportExport + "/dialect"
)

// dumpPart is the state of an upload that is an SQL dump.
type dumpPart struct {
	// Home is the namespace in which the user uploaded it, and Source the dump's namespace that is being imported.
	Home, Source string
	// Listed means that the user chooses from a list of namespaces.
	Listed bool
	// Dialect is the SQL dialect, MySQL or PostgreSQL, that the user has chosen because it couldn't be detected from the dump.
	Dialect sqldump.Dialect
}

func dumpURL(u *upload) string {
	return pathDump + "?" + url.Values{"ns": {u.Dump.Home}, "id": {u.File}}.Encode()
}

func (v *view) openDump(u *upload) (*importexport.Dump, error) {
	limits := v.Ops.Configs.Limits()
	limits.Encoding = u.Encoding
	return importexport.OpenDump(bytes.NewReader(u.content), int64(len(u.content)), u.Dump.Dialect, limits)
}

// withDump calls f with the session's dump.
func (v *view) withDump(f func(*upload, *importexport.Dump) error) error {
	return v.withUpload(func(u *upload) error {
		if !u.Dump.Listed {
			return v.expired()
		}
		dump, err := v.openDump(u)
		if fault.CodeOf(err) == importexport.CodeDialect {
			return v.askDialect(u)
		}
		if err != nil {
			return err
		}
		return f(u, dump)
	})
}

func (v *view) askDialect(u *upload) error {
	w := views.TextsIn(v.Words)
	m := views.Dump{Import: v.importPage(u, u.Name, w.DialectText), ID: u.File}
	return v.Render(views.DialectPage(m))
}

// chooseDialect reads the dump in the dialect that the user has chosen.
func (v *view) chooseDialect() error {
	return v.withUpload(func(u *upload) error {
		dialect := sqldump.Dialect(v.Value("dialect"))
		if dialect != sqldump.MySQL && dialect != sqldump.Postgres {
			return v.askDialect(u)
		}
		u.Dump.Dialect = dialect
		return v.accept(u)
	})
}

func (v *view) exists(namespace string) bool {
	return namespace == resource.DefaultNamespace || v.Ops.Namespaces.Exists(v.Caller(), namespace)
}

// listDump shows the namespaces of a dump.
func (v *view) listDump() error {
	return v.withDump(func(u *upload, dump *importexport.Dump) error { return v.showDump(fiber.StatusOK, u, dump, "") })
}

func (v *view) showDump(status int, u *upload, dump *importexport.Dump, problem string) error {
	w := views.TextsIn(v.Words)
	u.Namespace = u.Dump.Home
	m := views.Dump{Import: v.importPage(u, u.Name, w.DumpText), ID: u.File, Problem: problem}
	if len(dump.Unread) > 0 {
		m.Unread = i18n.Fill(w.Unread, strings.Join(dump.Unread, ", "))
	}
	if more := len(dump.Namespaces) - maxRows; more > 0 {
		m.More = i18n.Fill(w.MoreRows, v.Count(more))
	}
	var imported []string
	if err := v.load(stashImported+u.File, &imported); err != nil {
		return err
	}
	hasOne := len(dump.Filled()) == 1
	for _, n := range dump.Namespaces[:min(len(dump.Namespaces), maxRows)] {
		r := v.dumpRow(n, imported)
		if hasOne && n.Len() > 0 && n.ID != u.Dump.Home {
			r.Here = i18n.Fill(w.PreviewIn, v.NamespaceName(u.Dump.Home))
		}
		m.Rows = append(m.Rows, r)
	}
	return v.RenderStatus(status, views.DumpPage(m))
}

func (v *view) dumpRow(n *importexport.DumpNamespace, imported []string) views.DumpRow {
	w := views.TextsIn(v.Words)
	r := views.DumpRow{ID: n.ID, Name: n.Name, Configs: v.Count(n.Len()), State: components.State{Kind: "off", Text: w.Exists}}
	switch {
	case !v.exists(n.ID):
		r.State, r.Action = components.State{Kind: "warn", Text: w.Missing}, w.CreateAndPreview
		if n.Len() == 0 {
			r.Action = w.CreateNamespace
		}
	case !v.CanWriteSome(auth.Resource{Namespace: n.ID, Kind: auth.Configs}):
		r.State.Text = w.Denied
	case n.Len() > 0:
		r.Action = w.Preview
	}
	if slices.Contains(imported, n.ID) {
		r.State = components.State{Kind: "good", Text: w.Imported}
	}
	return r
}

// chooseNamespace starts the import of one namespace of a dump, and creates that namespace if it is missing.
func (v *view) chooseNamespace() error {
	return v.withDump(func(u *upload, dump *importexport.Dump) error {
		here := v.Value("here")
		n := dump.Namespace(cmp.Or(here, v.Value("source")))
		if n == nil {
			return v.NotFound()
		}
		next := &upload{ID: page.NewSecret(), Name: u.Name, Namespace: n.ID, File: u.File, Encoding: u.Encoding, Dump: u.Dump}
		next.Dump.Source = n.ID
		if here != "" {
			next.Namespace = u.Dump.Home
		} else if !v.exists(n.ID) {
			_, err := v.Ops.Namespaces.Create(v.Ctx.UserContext(), v.Caller(), ops.NamespaceChange{ID: n.ID, Name: n.Name, Desc: n.Desc}, false)
			if err != nil {
				return v.showDump(page.StatusOf(err), u, dump, v.ErrorText(err))
			}
			if note := v.HoldersNote(n.ID); note != "" {
				v.SetFlash(page.Flash{Text: note})
			}
		}
		if n.Len() == 0 {
			return v.Redirect(dumpURL(u))
		}
		if err := v.keepFile(u); err != nil {
			return err
		}
		if err := v.store(stashUpload+next.ID, next); err != nil {
			return err
		}
		return v.Redirect(importURL(next))
	})
}

// inspect checks a new upload, and returns the address of its first page.
func (v *view) inspect(u *upload) (string, error) {
	if !importexport.IsDump(u.Name, bytes.NewReader(u.content), int64(len(u.content))) {
		_, changes, err := v.unpack(u)
		if err == nil {
			err = v.finishIfUnchanged(u.Namespace, changes)
		}
		return importURL(u), err
	}
	u.Dump = dumpPart{Home: u.Namespace, Dialect: u.Dump.Dialect}
	dump, err := v.openDump(u)
	isOnlyHere := err == nil && len(dump.Namespaces) == 1 && dump.Namespaces[0].ID == u.Namespace
	// The page for choosing a namespace is skipped if the SQL dump has only the current namespace. The page is still
	// shown if it must warn that the dump has tables which won't be imported, such as users.
	if isOnlyHere && len(dump.Unread) == 0 {
		u.Dump.Source = u.Namespace
		return importURL(u), nil
	}
	u.Dump.Listed = true
	// An unknown SQL dialect isn't an error here, because the next page asks the user for the dialect.
	if fault.CodeOf(err) == importexport.CodeDialect {
		err = nil
	}
	return dumpURL(u), err
}
