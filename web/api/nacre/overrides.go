package nacre

import (
	"cmp"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// overrideBody is an operator's override of an instance. It applies to whichever client registers the
// instance.
type overrideBody struct {
	Enabled  *bool             `json:"enabled" doc:"null for no override"`
	Weight   *float64          `json:"weight" doc:"null for no override"`
	Metadata map[string]string `json:"metadata" doc:"merged over the registered metadata"`
	Drain    *drainBody        `json:"drain" doc:"null if not draining"`
	User     string            `json:"user" doc:"user of the last change"`
	From     string            `json:"from" doc:"IP address of the last change"`
	AtMs     int64             `json:"atMs"`
}

// drainBody is the progress of draining an instance.
type drainBody struct {
	State     string `json:"state" enum:"sinking,waiting,offline" doc:"sinking: the weight is decreasing; waiting: the weight is 0 and in-flight requests can complete; offline: hidden from applications"`
	FromMs    int64  `json:"fromMs"`
	UntilMs   int64  `json:"untilMs" doc:"time when the weight reaches 0"`
	OfflineMs int64  `json:"offlineMs" doc:"time when the instance goes offline"`
}

func (a servicesAPI) overrideOf(s ops.Service, o *naming.Override) overrideBody {
	b := overrideBody{Enabled: o.Enabled, Weight: o.Weight, Metadata: s.Show(o.Metadata).Map(), User: o.User, From: o.IP, AtMs: o.AtMs}
	if d := o.Drain; d != (naming.Drain{}) {
		b.Drain = &drainBody{State: "sinking", FromMs: d.FromMs, UntilMs: d.UntilMs, OfflineMs: d.OfflineMs}
		switch now := a.Ops.Services.DrainTime(o); {
		case now >= d.OfflineMs:
			b.Drain.State = "offline"
		case now >= d.UntilMs:
			b.Drain.State = "waiting"
		}
	}
	return b
}

// overrideRow is an override with the instance it applies to.
type overrideRow struct {
	IP      string `json:"ip"`
	Port    int    `json:"port"`
	Cluster string `json:"cluster"`
	overrideBody
	Shown *instanceBody `json:"shown" doc:"values that applications receive, null if not registered"`

	OfflineForMs  int64              `json:"offlineForMs,omitempty" doc:"if offline: time since the last service at the address and port was taken offline; not in lists"`
	OtherServices *otherServicesBody `json:"otherServices,omitempty" doc:"other services at the address and port, if they differ from this one; not in lists"`
}

func (a servicesAPI) overrideRowOf(s ops.Service, o *naming.Override) overrideRow {
	row := overrideRow{IP: o.Of.IP, Port: o.Of.Port, Cluster: o.Of.Cluster, overrideBody: a.overrideOf(s, o)}
	if i := s.Instance(o.Of); i != nil {
		shown := a.instanceOf(s, i, nil)
		row.Shown = &shown
	}
	return row
}

type overridesIn struct{ serviceIn }

type overrideList struct {
	Overrides []overrideRow `json:"overrides" doc:"by address, port and cluster"`
}

func (a servicesAPI) overrides(c *fiber.Ctx, in *overridesIn) (*overrideList, error) {
	service, err := a.Ops.Services.Read(a.Caller(c), in.serviceKey())
	if err != nil {
		return nil, err
	}
	out := &overrideList{Overrides: []overrideRow{}}
	for _, o := range service.Overrides() {
		out.Overrides = append(out.Overrides, a.overrideRowOf(service, o))
	}
	return out, nil
}

// forceIn is the parameter of the requests that can take an instance out of service.
type forceIn struct {
	Force bool `query:"force" empty:"allowed" doc:"also take out the last serving instance of a service in a production namespace"`
}

type setOverrideIn struct {
	instanceIn
	forceIn
	operatorIn
	Body setOverrideBody `body:"true"`
}

type setOverrideBody struct {
	Enabled         *bool             `json:"enabled" optional:"true" doc:"false takes the instance offline; true online; null keeps the current value"`
	Weight          *float64          `json:"weight" optional:"true" doc:"0 to 10000; null keeps the current value"`
	Metadata        map[string]string `json:"metadata" optional:"true" doc:"keys to add to the metadata override"`
	ReplaceMetadata bool              `json:"replaceMetadata" optional:"true" doc:"replace the whole metadata override"`
	DropKeys        []string          `json:"dropKeys" optional:"true" doc:"keys to remove from the metadata override"`
}

func (a servicesAPI) setOverride(c *fiber.Ctx, in *setOverrideIn) (*overrideRow, error) {
	w, err := a.Ops.Services.Change(a.CallerAs(c, in.Operator), in.serviceKey())
	if err != nil {
		return nil, err
	}
	id, b := in.instanceID(), &in.Body
	for _, key := range b.DropKeys {
		if _, isSet := b.Metadata[key]; isSet {
			return nil, fault.New(fault.Invalid, "the key %.100q is both in metadata and in dropKeys; remove it from one of them", key)
		}
	}
	err = w.WithForce(in.Force).SetOverride(c.UserContext(), id, naming.Patch{
		Enabled: b.Enabled, Weight: b.Weight, Metadata: naming.MetadataOf(b.Metadata), ReplaceMetadata: b.ReplaceMetadata, DropKeys: b.DropKeys,
	})
	if err != nil {
		return nil, err
	}
	changed := ops.Compared{State: b.Enabled != nil, Weight: b.Weight != nil}
	return a.withOtherServices(c, w.Key(), a.currentOverride(w.Service, id), changed), nil
}

// currentOverride returns the override of an instance after a change.
func (a servicesAPI) currentOverride(s ops.Service, id naming.InstanceID) *overrideRow {
	id = s.Resolve(id)
	o := s.Override(id)
	if o == nil { // the change cleared the override, or another request removed it
		o = &naming.Override{Key: s.Key(), Of: id}
	}
	row := a.overrideRowOf(s, o)
	return &row
}

type clearOverrideIn struct {
	instanceIn
	forceIn
	operatorIn
}

func (a servicesAPI) clearOverride(c *fiber.Ctx, in *clearOverrideIn) (*existedAnswer, error) {
	w, err := a.Ops.Services.Change(a.CallerAs(c, in.Operator), in.serviceKey())
	if err != nil {
		return nil, err
	}
	existed, err := w.WithForce(in.Force).ClearOverride(c.UserContext(), in.instanceID())
	if err == nil { // the answer has no field for them, so only a warning names them
		a.Ops.Services.OtherServices(a.Caller(c), w.Key(), in.instanceID(), ops.Compared{State: true, Weight: true})
	}
	return &existedAnswer{Existed: existed}, err
}

// rampIn has the durations of a drain.
type rampIn struct {
	Over string `query:"over" doc:"duration of the ramp-down to weight 0, up to 168h; default: 60s" example:"60s"`
	Wait string `query:"wait" doc:"grace period between weight 0 and offline, up to 168h; default: 10s" example:"10s"`
}

func (in rampIn) ramp() (r naming.Ramp, err error) {
	if r.Over, err = durationOf("over", cmp.Or(in.Over, naming.DefaultDrainOver.String())); err == nil {
		r.Wait, err = durationOf("wait", cmp.Or(in.Wait, naming.DefaultDrainWait.String()))
	}
	return r, err
}

type drainIn struct {
	instanceIn
	rampIn
	forceIn
	operatorIn
}

// drain starts to drain a registered instance.
func (a servicesAPI) drain(c *fiber.Ctx, in *drainIn) (*overrideRow, error) {
	w, err := a.Ops.Services.Change(a.CallerAs(c, in.Operator), in.serviceKey())
	if err != nil {
		return nil, err
	}
	id := in.instanceID()
	ramp, err := in.ramp()
	if err != nil {
		return nil, err
	}
	var ids []naming.InstanceID
	for _, i := range w.Find(c.UserContext(), id) {
		ids = append(ids, i.Of())
	}
	if len(ids) == 0 {
		return nil, noInstance(w.Key(), w.Resolve(id))
	}
	if err := w.WithForce(in.Force).Drain(c.UserContext(), ramp, ids...); err != nil {
		return nil, err
	}
	return a.withOtherServices(c, w.Key(), a.currentOverride(w.Service, id), ops.Compared{State: true}), nil
}

func durationOf(name, text string) (time.Duration, error) {
	d, ok := clock.ParseDuration(text)
	if !ok {
		return 0, fault.New(fault.Invalid, "parameter %q is %q, must be a duration such as 90s or 5m", name, text)
	}
	return d, nil
}

type drainStateIn struct{ instanceIn }

func (a servicesAPI) drainState(c *fiber.Ctx, in *drainStateIn) (*overrideRow, error) {
	service, err := a.Ops.Services.Read(a.Caller(c), in.serviceKey())
	if err != nil {
		return nil, err
	}
	id := in.instanceID()
	for _, o := range service.OverridesAt(id) {
		if o.Drain != (naming.Drain{}) {
			row := a.overrideRowOf(service, o)
			return a.withOtherServices(c, service.Key(), &row, ops.Compared{State: true}), nil
		}
	}
	return nil, fault.New(fault.NotFound, "instance %s of %s is not draining", service.Resolve(id), service.Key())
}

type stopDrainIn struct {
	instanceIn
	operatorIn
}

func (a servicesAPI) stopDrain(c *fiber.Ctx, in *stopDrainIn) (*existedAnswer, error) {
	w, err := a.Ops.Services.Change(a.CallerAs(c, in.Operator), in.serviceKey())
	if err != nil {
		return nil, err
	}
	existed, err := w.StopDrain(c.UserContext(), in.instanceID())
	if err == nil { // the answer has no field for them, so only a warning names them
		a.Ops.Services.OtherServices(a.Caller(c), w.Key(), in.instanceID(), ops.Compared{State: true})
	}
	return &existedAnswer{Existed: existed}, err
}
