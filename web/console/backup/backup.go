// Package backup implements the console page with the backup, the support bundle and the encryption of stored contents.
package backup

import (
	"archive/zip"
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// Section is the tab of the settings.
var Section = page.Section{
	Path: page.PathBackup, Title: func(w *i18n.Words) string { return cluster.TextsIn(w).BackupTab },
	Icon: "download", In: page.PathSettings, Access: page.Admins, Routes: routes,
}

func routes(r *page.Router) {
	bundling := &sync.Mutex{}
	on := page.With(func(r *page.Request) *view { return &view{r, bundling} })
	r.Get(page.PathBackup, on((*view).show))
	r.Get(pathBackup, page.Download(on((*view).backup)))
	r.Get(pathSupport, page.Download(on((*view).support)))
	r.Post(pathRotateKey, on((*view).rotateKey))
}

type view struct {
	*page.Request
	bundling *sync.Mutex // held while a support bundle is created
}

const (
	pathBackup  = page.PathCluster + "/backup"
	pathSupport = page.PathCluster + "/support"
	// fileTime is the time format used in file names.
	fileTime = "20060102150405"
)

var unsafeInNames = regexp.MustCompile(`[^A-Za-z0-9.]+`)

func (v *view) show() error {
	m := cluster.Backups{
		Page: v.Frame(cluster.TextsIn(v.Words).BackupTab, page.PathBackup), Backup: pathBackup, Support: pathSupport, Encryption: v.encryption(),
		BackupManual: v.ManualLink(page.HelpBackup), SupportManual: v.ManualLink(page.HelpSupport),
	}
	m.Files, m.Answer = v.files()
	m.Answer = append(m.Answer, v.findings()...)
	return v.Render(cluster.BackupPage(m))
}

// backup sends a consistent backup of all data, like `nacre export --everything`. During an outage, it sends what this
// node has.
func (v *view) backup() error {
	f, size, err := v.Ops.Backups.Create(v.Ctx.UserContext(), v.Caller(), backup.CreateOptions{})
	name := "nacre_everything_"
	if fault.KindOf(err) == fault.Unavailable {
		name = "nacre_possibly_out_of_date_"
		f, size, err = v.Ops.Backups.Create(v.Ctx.UserContext(), v.Caller(), backup.CreateOptions{Stale: true})
	}
	if err != nil {
		return err
	}
	v.Log.Info("backup created", "bytes", size, "user", v.User.Name, "ip", v.ClientIP(v.Ctx))
	v.attach("application/gzip", name+v.Now.Format(fileTime)+".gz")
	return v.Ctx.SendStream(f, int(size)) // the framework closes f after sending it
}

func (v *view) attach(contentType, name string) {
	v.Ctx.Set(fiber.HeaderContentType, contentType)
	v.Ctx.Set(fiber.HeaderContentDisposition, `attachment; filename="`+name+`"`)
}

// support sends a support bundle with diagnostic files from every node.
func (v *view) support() error {
	if !v.bundling.TryLock() {
		return fault.New(fault.Limited, "another support bundle is being created; try again in a few seconds")
	}
	defer v.bundling.Unlock()
	reports, err := v.Ops.Nodes.Reports(v.Ctx.UserContext(), v.Caller())
	if err != nil {
		return err
	}
	b, err := bundle(v.Version, v.Now, reports)
	if err != nil {
		return err
	}
	v.attach("application/zip", "nacre_support_"+v.Now.Format(fileTime)+".zip")
	return v.Ctx.Send(b)
}

// bundle returns a ZIP file with one directory per node and a list of the nodes that didn't respond.
func bundle(version string, at time.Time, reports []clusterquery.Answer[[]clusterquery.File]) ([]byte, error) {
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	add := func(name, text string) error {
		w, err := z.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: at})
		if err == nil {
			_, err = w.Write([]byte(text))
		}
		return err
	}
	var list strings.Builder
	fmt.Fprintf(&list, "Nacre %s, as of %s. Each node that answered has a folder.\n\n", version, at.Format(time.RFC3339))
	for i := range reports {
		r := &reports[i]
		folder := fmt.Sprintf("%d-%s", i+1, strings.Trim(unsafeInNames.ReplaceAllString(r.Name, "-"), "-"))
		if r.Err != nil {
			fmt.Fprintf(&list, "%s  %s  DID NOT ANSWER: %s\n", folder, r.ID, fault.TextOf(r.Err))
			continue
		}
		fmt.Fprintf(&list, "%s  %s  answered\n", folder, r.ID)
		for _, f := range r.Value {
			if err := add(folder+"/"+f.Name, f.Text); err != nil {
				return nil, err
			}
		}
	}
	if err := add("nodes.txt", list.String()); err != nil {
		return nil, err
	}
	if err := z.Close(); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}
