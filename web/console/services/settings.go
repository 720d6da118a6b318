package services

import (
	"maps"
	"net/url"
	"slices"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/namespaces"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
)

// fieldClusters names the clusters whose fields the form of a service's settings has.
const fieldClusters = "clusters"

// clusterPrefix returns what the names of a cluster's fields start with in the settings of a service.
func clusterPrefix(name string) string { return "cluster." + name + "." }

// settingsPart is the part of the settings' form for the service or for one cluster, with its errors.
type settingsPart struct {
	*editedForm
	wrong fieldErrors
}

// settingsForm has the parts of the form by the name of their cluster. The name of the service's part is "".
type settingsForm map[string]*settingsPart

func (v *view) serviceSettings() error { return v.showSettings(fiber.StatusOK, nil) }

// showSettings shows the settings. The parts that are not in `typed` show their current values.
func (v *view) showSettings(status int, typed settingsForm) error {
	w, address := &v.Words.Services, page.ServiceURL(pathServiceSettings, v.key)
	m := views.Settings{
		Page: v.Frame(views.TextsIn(v.Words).Settings, page.PathServices), Crumbs: v.crumbs(v.key), Note: w.ClustersText,
		Form: views.Form{Action: pathServiceSettings, Back: address, CSRF: v.CSRF(), Hidden: keyFields(v.key)},
	}
	stored := url.Values{} // for the script that shows the bar
	add := func(name, prefix string, current formValues) *settingsPart {
		p := typed[name]
		if p == nil {
			p = &settingsPart{editedForm: newForm(current)}
		}
		for field, text := range current {
			stored.Set(prefix+field, text)
		}
		m.Form.Hidden = append(m.Form.Hidden, [2]string{prefix + fieldShown, p.shown})
		return p
	}
	service := add("", "", v.serviceValues(v.reader.Settings()))
	m.Form.Fields, m.Form.Problem = v.fields(service.editedForm, service.wrong), service.wrong[""]
	for _, c := range v.reader.Clusters() {
		p := add(c.Name, clusterPrefix(c.Name), v.clusterValues(&c))
		row := views.Cluster{
			Name: c.Name, Title: i18n.Fill(w.ClusterOf, c.Name), Check: v.checkerName(c.Checker.Type),
			Fields: v.clusterFields(p.editedForm, p.wrong), Open: len(p.edited) > 0,
		}
		if problem := p.wrong[""]; problem != "" && m.Form.Problem == "" {
			m.Form.Problem = row.Title + ": " + problem
		}
		for i := range row.Fields {
			row.Fields[i].Field.Name = clusterPrefix(c.Name) + row.Fields[i].Field.Name
		}
		m.Clusters, m.Form.Hidden = append(m.Clusters, row), append(m.Form.Hidden, [2]string{fieldClusters, c.Name})
	}
	m.Form.Hidden = append(m.Form.Hidden, [2]string{"stored", stored.Encode()})
	if v.canWrite(v.key) {
		m.New = clients.Link{Href: page.ServiceURL(pathServiceCluster, v.key), Name: w.NewCluster}
	}
	if v.canWrite(v.key) || status != fiber.StatusOK { // a refused form keeps its input
		m.Form.Button = namespaces.TextsIn(v.Words).Save
	}
	if v.service.Ephemeral {
		m.Note = w.EphemeralChecks
	}
	if d := v.reader.Settings(); d != nil {
		m.LastChange = v.changedBy(w.SettingsBy, d.User, d.IP, d.ModifiedMs)
	}
	return v.RenderStatus(status, views.SettingsPage(m))
}

// saveSettings saves the edited fields of a service and its clusters. It saves nothing if a field has an error or a conflict.
func (v *view) saveSettings() error {
	f := settingsForm{"": {}}
	for _, name := range v.Values(fieldClusters) {
		f[name] = &settingsPart{}
	}
	names := slices.Sorted(maps.Keys(f))
	failed, err := "", v.change()
	for _, name := range names {
		if refused := v.checkPart(name, f[name]); err == nil && refused != nil {
			failed, err = name, refused
		}
	}
	for _, name := range names {
		if err == nil && len(f[name].edited) > 0 {
			failed, err = name, v.savePart(name, f[name])
		}
	}
	if err == nil {
		return v.Done(page.ServiceURL(pathServiceSettings, v.key), v.Words.Services.Saved, "")
	}
	status := v.addError(err, f[failed].wrong)
	if status == 0 {
		return err
	}
	return v.showSettings(status, f)
}

// checkPart reads a part of the form, and checks it against the current settings.
func (v *view) checkPart(cluster string, p *settingsPart) error {
	if cluster != "" {
		c := v.reader.Cluster(cluster)
		return v.editCluster(p, &c)
	}
	var d naming.Service
	if current := v.reader.Settings(); current != nil {
		d = *current
	}
	return v.editService(p, &d)
}

// savePart merges a part of the form with the newest settings, and saves them.
func (v *view) savePart(cluster string, p *settingsPart) error {
	if cluster != "" {
		return v.writer.UpdateCluster(v.Ctx.UserContext(), cluster, func(c *naming.Cluster) error { return v.editCluster(p, c) })
	}
	return v.writer.Update(v.Ctx.UserContext(), func(d *naming.Service) error { return v.editService(p, d) })
}

// editService applies the edited fields to d. A part without edits isn't checked, because Nacos' APIs accept settings that the
// form refuses.
func (v *view) editService(p *settingsPart, d *naming.Service) error {
	p.editedForm, p.wrong = v.readEdits("", v.serviceValues(d), false), fieldErrors{}
	if len(p.edited) == 0 {
		return nil
	}
	*d, p.wrong = v.description(v.key, p.editedForm)
	return v.checkEdits(p.editedForm, v.serviceValues(d), v.fields(p.editedForm, nil), p.wrong)
}

// editCluster is like editService for a cluster.
func (v *view) editCluster(p *settingsPart, c *naming.Cluster) error {
	p.editedForm, p.wrong = v.readEdits(clusterPrefix(c.Name), v.clusterValues(c), false), fieldErrors{}
	if len(p.edited) == 0 {
		return nil
	}
	p.wrong = v.readCluster(p.editedForm, c)
	return v.checkEdits(p.editedForm, v.clusterValues(c), v.clusterFields(p.editedForm, nil), p.wrong)
}
