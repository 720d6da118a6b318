// Package services implements the console pages for applications, their services and instances.
package services

import (
	"cmp"
	"strconv"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
)

// Section has the console pages of services and instances. Its root path shows the same list as the menu item Applications.
var Section = page.Section{
	Path: page.PathServices, Title: func(w *i18n.Words) string { return w.Services.Title },
	Icon: "services", Key: "s", In: page.PathApplications, NoTab: true,
	Scoped: true, PerNamespace: true, Access: page.Members, Needs: auth.Services, Routes: routes,
}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{Request: r} })
	r.Get(page.PathServices, on((*view).list))
	r.Get(pathServiceNew, on((*view).newService))
	r.Get(page.PathHost, on(instancePage((*instanceView).host)))
	r.Post(page.PathHost, on(instancePage((*instanceView).changeHost)))
	r.Post(pathInstanceReveal, on(instancePage((*instanceView).revealMetadata)))
	r.For(page.Admins).Post(pathEndHold, on((*view).endHold))

	service := r.For(page.ServiceAccess)
	service.Get(page.PathService, on(withKey((*view).servicePage)))
	service.Get(pathServiceSettings, on(withService((*view).serviceSettings)))
	service.Get(pathServiceCluster, on(withService((*view).newCluster)))
	service.Get(pathInstanceAdd, on(withService(instancePage((*instanceView).newInstance))))
	service.Get(page.PathInstance, on(instancePage((*instanceView).instanceDetail)))
	service.Post(pathServiceDelete, on(withWriter((*view).deleteService)))
	service.Post(pathInstances, on(withWriter(instancePage((*instanceView).changeInstances))))
	service.Post(pathInstancesDrain, on(withWriter(instancePage((*instanceView).askDrain))))
	service.Post(pathInstanceReset, on(withWriter(instancePage((*instanceView).resetInstance))))
	service.Post(pathInstanceUndo, on(withWriter(instancePage((*instanceView).undo))))
	service.Post(pathInstanceRemove, on(withWriter(instancePage((*instanceView).removeInstance))))

	// The handlers of these forms show a refusal themselves, so that the user doesn't lose the typed values.
	r.Post(pathServiceNew, on((*view).addService))
	r.Post(pathServiceSettings, on(withService((*view).saveSettings)))
	r.Post(pathServiceCluster, on(withService((*view).addCluster)))
	r.Post(pathInstanceAdd, on(withKey(instancePage((*instanceView).addInstance))))
	r.Post(page.PathInstance, on(instancePage((*instanceView).saveOverride)))
}

type view struct {
	*page.Request
	key        naming.Key                       // set by withKey and withService
	reader     ops.Service                      // set by read and change
	writer     ops.ServiceWriter                // set by change
	isRevealed bool                             // set by revealMetadata
	service    naming.Summary                   // set by withService
	health     map[naming.Key]ops.ServiceHealth // set by problems
}

// instanceView handles the pages and forms about the instances of one service.
type instanceView struct{ *view }

func instancePage(serve func(*instanceView) error) func(*view) error {
	return func(v *view) error { return serve(&instanceView{v}) }
}

// withKey reads the service key from the request before it calls serve. The service may not exist.
func withKey(serve func(*view) error) func(*view) error {
	return func(v *view) (err error) {
		if v.key, err = v.readKey(); err != nil {
			return err
		}
		return serve(v)
	}
}

// withWriter is like withKey, and calls serve only if the user may change the service.
func withWriter(serve func(*view) error) func(*view) error {
	return withKey(func(v *view) error {
		if err := v.change(); err != nil {
			return err
		}
		return serve(v)
	})
}

// withService loads the service before it calls serve. If it doesn't exist, the page offers to create it.
func withService(serve func(*view) error) func(*view) error {
	return withKey(func(v *view) error {
		if err := v.read(); err != nil {
			return err
		}
		var ok bool
		if v.service, ok = v.reader.Summary(); !ok {
			return v.missing()
		}
		return serve(v)
	})
}

const (
	pathServiceNew = page.PathServices + "/new"

	pathServiceSettings = page.PathService + "/settings"
	pathServiceCluster  = page.PathService + "/cluster"
	pathServiceDelete   = page.PathService + "/delete"
	pathInstances       = page.PathService + "/instances"
	pathInstanceAdd     = page.PathService + "/add"
	pathInstanceReset   = page.PathInstance + "/reset"
	pathInstanceUndo    = page.PathInstance + "/undo"
	pathInstanceReveal  = page.PathInstance + "/reveal"
	pathInstanceRemove  = page.PathInstance + "/remove"
)

// Values of the query parameter "show", in addition to page.ShowUnhealthy.
const (
	showFilled = "filled"
)

// read sets the reader for v.key.
func (v *view) read() (err error) {
	v.reader, err = v.Ops.Services.Read(v.Caller(), v.key)
	return err
}

// change sets the writer for v.key.
func (v *view) change() (err error) {
	if v.writer, err = v.Ops.Services.Change(v.Caller(), v.key); err == nil {
		v.reader = v.writer.Service
	}
	return err
}

// canWrite reports whether the user may change a service and its instances.
func (v *view) canWrite(k naming.Key) bool { return v.Caller().May(auth.Write, auth.OfService(k)) }

// readKey reads the service key from the request and selects its namespace for the page. It returns an
// Invalid fault if the key is malformed.
func (v *view) readKey() (naming.Key, error) {
	k := v.formKey()
	v.Namespace = k.Namespace
	if err := resource.CheckServiceKey(k); err != nil {
		return k, fault.Wrap(fault.Invalid, err, "%s", err.Error()).WithCode(naming.CodeName)
	}
	return k, nil
}

func (v *view) formKey() naming.Key {
	return naming.Key{Namespace: cmp.Or(v.Value("ns"), resource.DefaultNamespace), Group: cmp.Or(v.Value("group"), resource.DefaultGroup), Name: v.Value("name")}
}

func keyFields(k naming.Key, more ...[2]string) [][2]string {
	return append([][2]string{{"ns", k.Namespace}, {"group", k.Group}, {"name", k.Name}}, more...)
}

// listURL returns the address of the list of applications. `more` has query parameters as alternating names and values.
func (v *view) listURL(more ...string) string {
	return page.PathApplications + "?" + v.ScopeQuery(more...).Encode()
}

func (v *view) listCrumb() []components.Crumb {
	return []components.Crumb{{Href: v.listURL(), Text: v.Words.Clients.AppsAndServices}}
}

// crumbs returns the breadcrumbs of the pages below a service.
func (v *view) crumbs(k naming.Key) []components.Crumb {
	return append(v.listCrumb(), components.Crumb{Href: page.ServiceURL(page.PathService, k), Text: k.Name})
}

// options builds select options from alternating values and texts.
func options(chosen string, valuesAndTexts ...string) (out []components.Option) {
	for i := 0; i+1 < len(valuesAndTexts); i += 2 {
		out = append(out, components.Option{Value: valuesAndTexts[i], Text: valuesAndTexts[i+1], Selected: valuesAndTexts[i] == chosen})
	}
	return out
}

func formatFloat(n float64) string { return strconv.FormatFloat(n, 'f', -1, 64) }

func (v *view) newService() error {
	if err := v.Ops.Services.AllowCreate(v.Caller(), v.Namespace); err != nil {
		return err
	}
	return v.showNewService(fiber.StatusOK,
		naming.Key{Namespace: v.Namespace, Group: cmp.Or(v.Ctx.Query("group"), resource.DefaultGroup), Name: v.Ctx.Query("name")},
		newForm(v.serviceValues(nil)), nil)
}

// fieldErrors maps form fields to their errors. The key "" is for errors of the whole form.
type fieldErrors map[string]string

func (v *view) showNewService(status int, k naming.Key, f *editedForm, wrong fieldErrors) error {
	w := &v.Words.Services
	kind := cmp.Or(v.Ctx.FormValue("kind"), "ephemeral")
	m := views.FormPage{
		Page: v.Frame(w.New, page.PathServices), Crumbs: v.listCrumb(), Title: w.New,
		Form: views.Form{
			Action: pathServiceNew, Button: w.Create, CSRF: v.CSRF(), Hidden: [][2]string{{"ns", k.Namespace}}, Problem: wrong[""],
			Fields: append([]views.FormField{
				{Field: components.Field{Name: "name", Label: w.Name, Value: k.Name, Hint: w.NameHint,
					Error: wrong["name"], Required: true, MaxLength: "512", Autofocus: true}},
				{Field: components.Field{Name: "group", Label: w.Group, Value: k.Group, Hint: w.GroupHint,
					Error: wrong["group"], Required: true, MaxLength: "128"}},
				{Field: components.Field{Name: "kind", Label: w.KindLabel},
					Options: options(kind, "ephemeral", w.Ephemeral+": "+w.EphemeralHint, "persistent", w.Persistent+": "+w.PersistentHint)},
			}, v.fields(f, wrong)...),
		},
	}
	return v.RenderStatus(status, views.FormOnly(m))
}

func (v *view) fields(f *editedForm, wrong fieldErrors) []views.FormField {
	w := &v.Words.Services
	return []views.FormField{
		{Field: components.Field{Name: "threshold", Label: w.ThresholdLabel, Value: cmp.Or(f.get("threshold"), "0"),
			Hint: w.ThresholdHint, Error: wrong["threshold"], Type: "text"}},
		{Field: components.Field{Name: "owner", Label: v.Words.Parts.Owner, Value: f.get("owner"), Hint: w.OwnerHint,
			Error: wrong["owner"]}},
		{Field: components.Field{Name: "metadata", Label: w.Metadata, Value: f.get("metadata"), Hint: w.ServiceMetadataHint,
			Error: wrong["metadata"], Placeholder: "{}"}, Rows: "4"},
		{Field: components.Field{Name: "selector", Label: w.Selector},
			Options: options(f.get("selector"), naming.SelectorNone, w.SelectorNone, naming.SelectorLabel, w.SelectorLabel)},
		{Field: components.Field{Name: "expression", Label: w.Expression, Value: f.get("expression"), Hint: w.SelectorHint,
			Error: wrong["expression"]}, Only: "label"},
	}
}

// description converts the form to a service and returns the errors by field.
func (v *view) description(k naming.Key, f *editedForm) (naming.Service, fieldErrors) {
	w, wrong := &v.Words.Services, fieldErrors{}
	d := naming.Service{Key: k, Selector: naming.Selector{Type: naming.SelectorNone}}
	var err error
	d.ProtectThreshold, err = strconv.ParseFloat(cmp.Or(f.get("threshold"), "0"), 64)
	if err != nil || !(d.ProtectThreshold >= 0 && d.ProtectThreshold <= 1) {
		wrong["threshold"] = w.ThresholdBad
	}
	d.Metadata, wrong = v.readMetadata(f.get("metadata"), wrong)
	if owner, other := f.get("owner"), d.Owner(); owner != "" && other != "" && other != owner {
		wrong["owner"] = i18n.Fill(w.OwnerTwice, other)
	} else if owner != "" {
		d.Metadata = naming.Metadata{{Key: naming.OwnerKey, Value: owner}}.MergeOver(d.Metadata)
	}
	if f.get("selector") == naming.SelectorLabel {
		d.Selector = naming.Selector{Type: naming.SelectorLabel, Expression: f.get("expression")}
		if _, err := d.Selector.Labels(); err != nil {
			wrong["expression"] = w.SelectorBad
		}
	} else if kind := f.get("selector"); kind != "" && kind != naming.SelectorNone {
		wrong[""] = v.ErrorText(errFormInvalid)
	} else if f.entered("expression") {
		wrong["expression"] = w.ExpressionUnused
	}
	return d, wrong
}

// addError adds err to the form errors and returns the response status. For errors that the form can't show,
// it returns 0 and the caller must return err.
func (v *view) addError(err error, wrong fieldErrors) (status int) {
	if len(wrong) > 0 { // err stands for the errors that the form has already
		return page.StatusOf(err)
	}
	w := &v.Words.Services
	switch fault.CodeOf(err) {
	case naming.CodeServiceExists:
		wrong["name"] = w.Exists
		return fiber.StatusConflict
	case naming.CodeWeight:
		wrong["weight"] = w.WeightBad
	case naming.CodePort:
		wrong["port"] = w.PortBad
	case naming.CodeKind:
		wrong[""] = w.WrongKind
	case mask.CodeHidden:
		wrong["metadata"] = views.InstanceTextsIn(v.Words).TypeSecret
	case naming.CodeMetadata:
		wrong["metadata"] = i18n.Fill(w.MetadataLong, v.Count(v.Ops.Services.MaxMetadata()))
	case ops.CodeNotAsShown:
		wrong[""] = w.NotAsShown
		return fiber.StatusConflict
	case naming.CodeName, naming.CodeCluster, naming.CodeBeats, naming.CodeSelector, naming.CodeLimit, namespace.CodeAbsent:
		wrong[""] = v.ErrorText(err)
	default:
		if kind := fault.KindOf(err); kind != fault.Unavailable && kind != fault.Limited && kind != fault.Denied {
			return 0
		}
		wrong[""] = v.ErrorText(err) // the user can retry, or copy what was typed
		return page.StatusOf(err)
	}
	return fiber.StatusBadRequest
}

func (v *view) addService() error {
	k, err := v.readKey()
	f := v.readEdits("", v.serviceValues(nil), true)
	d, wrong := v.description(k, f)
	kind := cmp.Or(v.Ctx.FormValue("kind"), "ephemeral")
	if d.Ephemeral = kind == "ephemeral"; !d.Ephemeral && kind != "persistent" {
		return errFormInvalid
	}
	if err != nil {
		wrong["name"] = v.Words.Services.BadName
	}
	if len(wrong) > 0 {
		return v.showNewService(fiber.StatusBadRequest, k, f, wrong)
	}
	v.key = k
	if err = v.change(); err == nil {
		err = v.writer.Create(v.Ctx.UserContext(), d)
	}
	if err != nil {
		if status := v.addError(err, wrong); status != 0 {
			return v.showNewService(status, k, f, wrong)
		}
		return err
	}
	return v.Done(page.ServiceURL(page.PathService, k), i18n.Fill(v.Words.Services.Created, k.Name), "")
}
