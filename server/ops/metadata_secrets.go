package ops

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// The instances, overrides and settings of a Service have their real metadata. An edge that sends metadata passes it through
// Service.Show or one of its variants, which hide secrets by the same rules as in contents.

// readsMetadata reports whether the caller may read the secrets in the metadata of a service.
func (c Caller) readsMetadata(k naming.Key) bool {
	a, ok := c.access(auth.Read)
	return ok && a.May(auth.ReadMetadata, c.deciding(auth.OfService(k)))
}

// getsMetadata is like readsMetadata, but false for a console login, which must ask for secrets.
func (c Caller) getsMetadata(k naming.Key) bool { return c.from.Session == "" && c.readsMetadata(k) }

func (s Service) hides() bool { return !s.showsSecrets && !s.caller.getsMetadata(s.key) }

// MayReveal reports whether Reveal would succeed.
func (s Service) MayReveal() bool { return s.caller.readsMetadata(s.key) }

// Reveal returns a service that also shows secrets to a console login. It needs the permission r.
func (s Service) Reveal() (Service, error) {
	if !s.MayReveal() {
		const refusal = "permission denied: the permission v hides the secrets in the metadata of %s, and reading them needs r"
		err := fault.New(fault.Denied, refusal, s.key).WithCode(auth.CodeMayNot)
		s.caller.audit(s.revealRecord(), err)
		return s, err
	}
	s.showsSecrets = true
	return s, nil
}

func (s Service) revealRecord() journal.AuditRecord {
	return journal.AuditRecord{Action: "service.reveal", Namespace: s.key.Namespace, Group: s.key.Group, Name: s.key.Name}
}

// Show returns metadata of the service, a cluster, an instance or an override as the caller may see it. If it has secrets for the
// caller, that is a reveal.
func (s Service) Show(m naming.Metadata) naming.Metadata {
	if len(m) == 0 {
		return m
	}
	hidden, hasSecrets := s.d.hideMetadata(m)
	if !hasSecrets || s.hides() {
		return hidden
	}
	s.caller.reveal(s.revealRecord(), func() bool { return true })
	return m
}

// ShowInstances is like Show for instances.
func (s Service) ShowInstances(list []*naming.Instance) []*naming.Instance {
	if s.hides() {
		list, _ = s.d.hideInstances(list)
		return list
	}
	s.caller.reveal(s.revealRecord(), func() bool {
		_, hasSecrets := s.d.hideInstances(list)
		return hasSecrets
	})
	return list
}

// Deliver is like ShowInstances for the routes of applications, which record no reveal.
func (s Service) Deliver(list []*naming.Instance) []*naming.Instance {
	if s.hides() {
		list, _ = s.d.hideInstances(list)
	}
	return list
}

// DeliverView is like Deliver for the result of Lookup.
func (s Service) DeliverView(v *naming.View) *naming.View {
	if !s.hides() {
		return v
	}
	return s.d.hideView(v)
}

// Hide returns metadata with placeholders for its secrets, or m itself if it has none.
func (s Services) Hide(m naming.Metadata) naming.Metadata {
	m, _ = s.d.hideMetadata(m)
	return m
}

func (d *Deps) hideMetadata(m naming.Metadata) (hidden naming.Metadata, hasSecrets bool) {
	hidden = m
	for n, p := range m {
		var shown string
		search := func() bool {
			shown = d.Naming.Secrets().HideValue(p.Key, p.Value)
			return shown != p.Value
		}
		if !d.reveals.hasSecret(d.reveals.hash(p.Key, p.Value), search) {
			continue
		}
		if !hasSecrets {
			hidden, hasSecrets = slices.Clone(m), true
		}
		hidden[n].Value = shown
	}
	return hidden, hasSecrets
}

func (d *Deps) hideInstances(list []*naming.Instance) (hidden []*naming.Instance, hasSecrets bool) {
	hidden = list
	var last, shown naming.Metadata // the instances of a service often have the same metadata
	differs := false
	for n, i := range list {
		if !slices.Equal(i.Metadata, last) {
			last = i.Metadata
			shown, differs = d.hideMetadata(last)
		}
		if !differs {
			continue
		}
		if !hasSecrets {
			hidden, hasSecrets = slices.Clone(list), true
		}
		own := *i
		own.Metadata, hidden[n] = shown, &own
	}
	return hidden, hasSecrets
}

func (d *Deps) hideView(v *naming.View) *naming.View {
	if hosts, hasSecrets := d.hideInstances(v.Hosts); hasSecrets {
		return v.WithHosts(hosts)
	}
	return v
}

func hasPlaceholder(p naming.Pair) bool { return strings.Contains(p.Value, mask.Placeholder) }

// fillMetadata replaces the placeholders in edited metadata with the secrets that their keys have in `stored`. It returns an
// Invalid fault for a placeholder that stands for none.
func (d *Deps) fillMetadata(edited, stored naming.Metadata) (naming.Metadata, error) {
	if !slices.ContainsFunc(edited, hasPlaceholder) {
		return edited, nil
	}
	filled := slices.Clone(edited)
	for n, p := range filled {
		if !hasPlaceholder(p) {
			continue
		}
		was, _ := stored.Get(p.Key)
		value, ok := d.Naming.Secrets().RestoreValue(p.Key, p.Value, was)
		if !ok {
			const refusal = "the metadata key %.100q has no secret that %s stands for; enter the value itself"
			return nil, fault.New(fault.Invalid, refusal, p.Key, mask.Placeholder).WithCode(mask.CodeHidden)
		}
		filled[n].Value = value
	}
	return filled, nil
}

// fillPatch is fillMetadata for a change of an override. A secret that the instance has registered isn't copied into its override,
// where it would outlast the application's next password.
func (s Service) fillPatch(id naming.InstanceID, p *naming.Patch) (err error) {
	if !slices.ContainsFunc(p.Metadata, hasPlaceholder) {
		return nil
	}
	var registered, overridden naming.Metadata
	if i := s.Registered(id); i != nil {
		registered = i.Metadata
	}
	if o := s.Override(id); o != nil {
		overridden = o.Metadata
	}
	hidden, _ := s.d.hideMetadata(registered)
	edited := slices.DeleteFunc(slices.Clone(p.Metadata), func(x naming.Pair) bool {
		_, isOverridden := overridden.Get(x.Key)
		return hasPlaceholder(x) && !isOverridden && slices.Contains(hidden, x)
	})
	p.Metadata, err = s.d.fillMetadata(edited, overridden.MergeOver(registered))
	return err
}

// fillInstance is fillMetadata for an instance that is registered again.
func (s Service) fillInstance(i *naming.Instance) (err error) {
	if !slices.ContainsFunc(i.Metadata, hasPlaceholder) {
		return nil
	}
	var stored naming.Metadata
	if before := s.Registered(s.Resolve(i.Of())); before != nil {
		stored = before.Metadata
	}
	i.Metadata, err = s.d.fillMetadata(i.Metadata, stored)
	return err
}
