package services

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
)

func (v *view) checkers() [][2]string {
	w := &v.Words.Services
	return [][2]string{{naming.CheckTCP, w.CheckTCP}, {naming.CheckHTTP, w.CheckHTTP}, {naming.CheckMySQL, w.CheckMySQL},
		{naming.CheckGRPC, w.CheckGRPC}, {naming.CheckNone, w.CheckNone}}
}

func (v *view) checkerName(kind string) string {
	for _, c := range v.checkers() {
		if c[0] == kind {
			return c[1]
		}
	}
	return kind
}

// clusterValues returns the settings of a cluster as its form shows them.
func (v *view) clusterValues(c *naming.Cluster) formValues {
	number := func(n int) string {
		if n == 0 {
			return ""
		}
		return strconv.Itoa(n)
	}
	x := &c.Checker
	f := formValues{
		"checker": x.Type, "ownPort": "", "port": number(c.CheckPort), "metadata": v.hiddenMetadata(c.Metadata),
		"path": x.Path, "headers": x.Headers, "expected": number(x.Expected), "user": x.User, "password": "", "command": x.Command,
	}
	if c.UseInstancePort {
		f["ownPort"] = "true"
	}
	return f
}

func (v *view) newCluster() error {
	return v.showNewCluster(fiber.StatusOK, "", newForm(v.clusterValues(naming.DefaultClusterOf(v.key, ""))), nil)
}

// showNewCluster shows the form that adds a cluster.
func (v *view) showNewCluster(status int, cluster string, f *editedForm, wrong fieldErrors) error {
	w := &v.Words.Services
	title, hidden := w.NewCluster, keyFields(v.key, [2]string{fieldShown, f.shown})
	name := components.Field{Name: "cluster", Label: w.Cluster, Value: cluster, Hint: w.ClusterHint, Error: wrong["cluster"], MaxLength: "64"}
	settings := components.Crumb{Href: page.ServiceURL(pathServiceSettings, v.key), Text: views.TextsIn(v.Words).Settings}
	m := views.FormPage{
		Page: v.Frame(title, page.PathServices), Crumbs: append(v.crumbs(v.key), settings), Title: title, Lead: w.ClustersText,
		Form: views.Form{
			Action: pathServiceCluster, Button: v.Words.Parts.Save, CSRF: v.CSRF(), Hidden: hidden, Problem: wrong[""],
			Fields: append([]views.FormField{{Field: name}}, v.clusterFields(f, wrong)...),
		},
	}
	if status == fiber.StatusOK && !v.canWrite(v.key) {
		m.Form.Button = ""
	}
	return v.RenderStatus(status, views.FormOnly(m))
}

func (v *view) clusterFields(f *editedForm, wrong fieldErrors) []views.FormField {
	w := &v.Words.Services
	var kinds []string
	for _, k := range v.checkers() {
		kinds = append(kinds, k[0], k[1])
	}
	typed := func(field components.Field) components.Field {
		field.Value, field.Error = f.get(field.Name), wrong[field.Name]
		return field
	}
	password := components.Field{
		Name: "password", Label: w.CheckPassword, Type: "password", Hint: w.CheckPasswordHint, Autocomplete: "new-password",
	}
	return []views.FormField{
		{Field: components.Field{Name: "checker", Label: w.Checker}, Options: options(f.get("checker"), kinds...)},
		{Field: components.Field{Name: "ownPort", Label: w.UseInstancePort}, Check: true, Checked: f.get("ownPort") == "true", Only: "check"},
		{Field: typed(components.Field{Name: "port", Label: w.CheckPort, Hint: w.CheckPortHint}), Only: "port"},
		{Field: typed(components.Field{Name: "path", Label: w.CheckPath, Placeholder: "/health"}), Only: "http"},
		{Field: typed(components.Field{Name: "headers", Label: w.CheckHeaders, Hint: w.CheckHeadersHint}), Only: "http"},
		{Field: typed(components.Field{Name: "expected", Label: w.CheckExpected, Placeholder: "200"}), Only: "http"},
		{Field: typed(components.Field{Name: "user", Label: w.CheckUser, Autocomplete: "off"}), Only: "mysql"},
		{Field: password, Only: "mysql"},
		{Field: typed(components.Field{Name: "command", Label: w.CheckCommand, Placeholder: "SELECT 1"}), Only: "mysql"},
		{Field: typed(components.Field{Name: "metadata", Label: w.Metadata, Hint: w.ServiceMetadataHint, Placeholder: "{}"}), Rows: "3"},
	}
}

// readCluster sets the settings of a cluster to those of the form, and returns the errors by field.
func (v *view) readCluster(f *editedForm, c *naming.Cluster) fieldErrors {
	w, wrong := &v.Words.Services, fieldErrors{}
	var err error
	c.UseInstancePort = f.get("ownPort") == "true"
	if c.CheckPort, err = strconv.Atoi(cmp.Or(f.get("port"), "0")); err != nil || c.CheckPort < 0 || c.CheckPort > 65535 {
		wrong["port"] = w.PortBad
	} else if c.CheckPort == 0 && !c.UseInstancePort && f.get("checker") != naming.CheckNone {
		wrong["port"] = w.CheckPortMissing
	}
	c.Metadata, wrong = v.readMetadata(f.get("metadata"), wrong)
	x := naming.Checker{Type: f.get("checker")}
	switch x.Type {
	case naming.CheckHTTP:
		x.Path, x.Headers = f.get("path"), f.get("headers")
		x.Expected, err = strconv.Atoi(cmp.Or(f.get("expected"), "0")) // 0 means the default
		if f.entered("expected") && (err != nil || x.Expected < 100 || x.Expected > 599) {
			wrong["expected"] = w.CheckExpectedBad
		}
	case naming.CheckMySQL:
		x.User, x.Command, x.Password = f.get("user"), f.get("command"), cmp.Or(v.Ctx.FormValue(f.prefix+"password"), c.Checker.Password)
	}
	c.Checker = x
	if !slices.ContainsFunc(v.checkers(), func(k [2]string) bool { return k[0] == x.Type }) {
		wrong[""] = v.ErrorText(errFormInvalid)
	}
	for _, p := range v.clusterFields(f, nil) {
		isOfOtherType := (p.Only == "http" || p.Only == "mysql") && !strings.EqualFold(p.Only, x.Type)
		if name := p.Field.Name; f.entered(name) && isOfOtherType {
			wrong[""] = i18n.Fill(w.CheckFieldUnused, p.Field.Label)
			f.values[name] = f.current[name] // the page hides the field, so the user couldn't reset it
		}
	}
	return wrong
}

// addCluster saves all fields. If the cluster exists with other settings than the defaults, the form shows a conflict first.
func (v *view) addCluster() error {
	name := cmp.Or(strings.TrimSpace(v.Ctx.FormValue("cluster")), resource.DefaultCluster)
	current := v.reader.Cluster(name)
	f, wrong := v.readEdits("", v.clusterValues(&current), true), fieldErrors{}
	err := v.change()
	if err == nil {
		err = v.writer.UpdateCluster(v.Ctx.UserContext(), name, func(c *naming.Cluster) error {
			f = v.readEdits("", v.clusterValues(c), true)
			wrong = v.readCluster(f, c)
			return v.checkEdits(f, v.clusterValues(c), v.clusterFields(f, nil), wrong)
		})
	}
	if err == nil {
		return v.Done(page.ServiceURL(pathServiceSettings, v.key), i18n.Fill(v.Words.Services.ClusterSaved, name), "")
	}
	status := v.addError(err, wrong)
	if status == 0 {
		return err
	}
	return v.showNewCluster(status, name, f, wrong)
}
