package nacos

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// The functions below parse the forms of the naming API, which are the same in v2 and v3. Their errors are
// Refusals.

// Field returns a form field, or byDefault if it is blank or missing. The string is valid until the handler
// returns.
func (p *Params) Field(name, byDefault string) string {
	v, _ := p.View(name)
	if Blank(v) {
		return byDefault
	}
	return v
}

// MissingField returns the Refusal for a missing form field of the given Java type.
func MissingField(name, kind string) *Refusal {
	return Missing("Required parameter '" + name + "' type " + kind + " is not present")
}

// MissingArgument returns the Refusal for a missing parameter that is not part of a form.
func MissingArgument(name, kind string) *Refusal {
	return Missing("Required request parameter '" + name + "' for method parameter type " + kind + " is not present")
}

// Argument returns a parameter that is not part of a form. It is required, but may be blank. `kind` is its Java
// type, for the error message.
func (p *Params) Argument(name, kind string) (string, error) {
	v, ok := p.Get(name)
	if !ok {
		return "", MissingArgument(name, kind)
	}
	return v, nil
}

// RequireArguments returns MissingArgument for the first of the parameters that the request doesn't have.
func (p *Params) RequireArguments(kind string, names ...string) error {
	for _, name := range names {
		if !p.Has(name) {
			return MissingArgument(name, kind)
		}
	}
	return nil
}

// RequireFields returns MissingField for the first of the form fields that is blank or missing.
func (p *Params) RequireFields(kind string, names ...string) error {
	for _, name := range names {
		if p.Field(name, "") == "" {
			return MissingField(name, kind)
		}
	}
	return nil
}

func invalid(text string) *Refusal { return Refuse(fiber.StatusBadRequest, ParameterInvalid, text) }

// NumberField returns an integer form field, or byDefault if it is blank or missing.
func (p *Params) NumberField(name string, byDefault int) (int, error) {
	text := p.Field(name, "")
	if text == "" {
		return byDefault, nil
	}
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
	if err != nil {
		return 0, invalid("Parameter '" + name + "' is not a number: \"" + text + "\"")
	}
	return int(n), nil
}

// BoolField returns a boolean form field, or byDefault if it is blank or missing.
func (p *Params) BoolField(name string, byDefault bool) (bool, error) {
	word := p.Field(name, "")
	if word == "" {
		return byDefault, nil
	}
	yes, known := ParseBool(word)
	if !known {
		return false, invalid("Parameter '" + name + "' is neither true nor false: \"" + word + "\"")
	}
	return yes, nil
}

// WeightField returns the instance weight in a form, or byDefault if it is blank or missing.
func (p *Params) WeightField(byDefault string) (float64, error) {
	text := p.Field("weight", byDefault)
	w, bad := Weight(text)
	switch bad {
	case "":
		return w, nil
	case WeightRange:
		return 0, Refuse(fiber.StatusBadRequest, WeightError, bad)
	}
	return 0, invalid("Parameter 'weight' is not a number: \"" + text + "\"")
}

// ServiceField returns the service that a form names. Its strings are valid until the handler returns.
func (p *Params) ServiceField() (naming.Key, error) {
	name := p.Field("serviceName", "")
	if name == "" {
		return naming.Key{}, MissingField("serviceName", "String")
	}
	return p.KeyOf(name)
}

// ServiceArgument returns the same as ServiceField, for requests whose parameters are not part of a form.
func (p *Params) ServiceArgument() (naming.Key, error) {
	name, ok := p.View("serviceName")
	if !ok {
		return naming.Key{}, MissingArgument("serviceName", "String")
	}
	return p.KeyOf(name)
}

// KeyOf returns the key of the service with that name, in the request's namespace and group. A group in the
// name takes precedence.
func (p *Params) KeyOf(name string) (naming.Key, error) {
	k, bad := GroupedKey(p.Field("namespaceId", ""), p.Field("groupName", ""), name)
	if bad != "" {
		return k, invalid(bad)
	}
	return k, nil
}

// IDField returns the ID of the instance that a form names. Its cluster is "" if the form names none.
func (p *Params) IDField() (id naming.InstanceID, err error) {
	if id.IP = p.Field("ip", ""); id.IP == "" {
		return id, MissingField("ip", "String")
	}
	if p.Field("port", "") == "" {
		return id, MissingField("port", "Integer")
	}
	id.Cluster = p.Field("clusterName", "")
	id.Port, err = p.NumberField("port", 0)
	return id, err
}

// InstanceForm parses the description of an instance into f. The last argument is the default for the `ephemeral`
// field.
func (d Services) InstanceForm(c *fiber.Ctx, p *Params, f *InstanceForm, ephemeral bool) (err error) {
	if f.Service, err = d.Change(c, p, (*Params).ServiceField); err != nil {
		return err
	}
	id, err := p.IDField()
	if err != nil {
		return err
	}
	i := &f.Instance
	i.IP, i.Port, i.Cluster = id.IP, id.Port, cmp.Or(id.Cluster, resource.DefaultCluster)
	for _, one := range [...]struct {
		name      string
		to        *bool
		byDefault bool
	}{{"healthy", &i.Healthy, true}, {"enabled", &i.Enabled, true}, {"ephemeral", &f.Ephemeral, ephemeral}} {
		if *one.to, err = p.BoolField(one.name, one.byDefault); err != nil {
			return err
		}
	}
	f.KindUnspecified, f.HasEnabled = p.Field("ephemeral", "") == "", p.Field("enabled", "") != ""
	if i.Weight, err = p.WeightField("1"); err != nil {
		return err
	}
	i.Metadata, err = d.Metadata(p.Field("metadata", ""))
	return err
}

// PatchForm parses the changes to an instance. Missing fields keep their values.
func (d Services) PatchForm(p *Params) (patch naming.Patch, err error) {
	if text := p.Field("metadata", ""); text != "" {
		patch.ReplaceMetadata = true
		if patch.Metadata, err = d.Metadata(text); err != nil {
			return patch, err
		}
	}
	if p.Field("weight", "") != "" {
		w, err := p.WeightField("")
		if err != nil {
			return patch, err
		}
		patch.Weight = &w
	}
	if p.Field("enabled", "") != "" {
		enabled, err := p.BoolField("enabled", true)
		if err != nil {
			return patch, err
		}
		patch.Enabled = &enabled
	}
	return patch, nil
}

// ServiceForm parses the settings of a service.
func (d Services) ServiceForm(p *Params) (s naming.Service, err error) {
	threshold := p.Field("protectThreshold", "0")
	if s.ProtectThreshold, err = strconv.ParseFloat(threshold, 32); err != nil {
		return s, invalid("Parameter 'protectThreshold' is not a number: \"" + threshold + "\"")
	}
	if s.Ephemeral, err = p.BoolField("ephemeral", false); err != nil {
		return s, err
	}
	if s.Metadata, err = d.Metadata(p.Field("metadata", "")); err != nil {
		return s, err
	}
	s.Selector, err = SelectorOf(p.Field("selector", ""))
	return s, err
}

// UpdateHealth sets the health of an instance from a form.
func (d Services) UpdateHealth(c *fiber.Ctx, p *Params) error {
	if p.Field("healthy", "") == "" {
		return MissingField("healthy", "Boolean")
	}
	healthy, err := p.BoolField("healthy", true)
	if err != nil {
		return err
	}
	w, err := d.Change(c, p, (*Params).ServiceField)
	if err != nil {
		return err
	}
	id, err := p.IDField()
	if err != nil {
		return err
	}
	return d.SetHealth(c, w, id, healthy)
}

// UpdateSwitch sets a switch of the registry from a form. With the parameter debug=true, it changes the
// switch only on this node.
func (d Services) UpdateSwitch(c *fiber.Ctx, p *Params) error {
	if err := p.RequireFields("String", "entry", "value"); err != nil {
		return err
	}
	localOnly, err := p.BoolField("debug", false)
	if err != nil {
		return err
	}
	return d.SetSwitch(c, p, localOnly)
}

// UpdateMetadata changes the metadata of several instances from a form. If drop is true, it removes the
// given keys instead.
func (d Services) UpdateMetadata(c *fiber.Ctx, p *Params, drop bool) (Updated, error) {
	w, err := d.Change(c, p, (*Params).ServiceField)
	if err != nil {
		return Updated{}, err
	}
	text := p.Field("metadata", "")
	if text == "" {
		return Updated{}, MissingField("metadata", "String")
	}
	m, err := d.Metadata(text)
	if err != nil {
		return Updated{}, err
	}
	done, err := d.ChangeMetadata(c, w, p.Field("instances", ""), m, drop)
	return Updated{Updated: done}, err
}

// ServiceWithFilter returns the request's service together with the address filter from the `ip` and `port`
// parameters. Its arguments are the results of Services.Read. A non-nil err is returned
// unchanged.
func (p *Params) ServiceWithFilter(s ops.Service, err error) (ops.Service, AddressFilter, error) {
	if err != nil {
		return s, AddressFilter{}, err
	}
	port, err := p.NumberField("port", -1)
	return s, AddressFilter{p.Field("ip", ""), port}, err
}

// AddressFilter filters by address. An empty ip matches any IP address, and a negative port matches any port.
type AddressFilter struct {
	ip   string
	port int
}

// Matches reports whether the filter matches an address.
func (c AddressFilter) Matches(ip string, port int) bool {
	return (c.ip == "" || c.ip == ip) && (c.port < 0 || c.port == port)
}
