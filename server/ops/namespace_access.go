package ops

import (
	"context"
	"net/netip"
	"strings"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/review"
)

// CodeNetwork means that an instance is outside the networks of its namespace.
const CodeNetwork fault.Code = "instanceNetwork"

func (d *Deps) accessOf(namespace string) review.Access {
	if d.Requests == nil {
		return review.Access{}
	}
	return d.Requests.Access(namespace)
}

// Access returns what applications may do in a namespace. It is empty if the caller doesn't see the namespace.
func (o Namespaces) Access(c Caller, id string) review.Access {
	if !c.SeesNamespace(id) {
		return review.Access{}
	}
	return o.d.accessOf(id)
}

// SetAccess changes what applications may do in a namespace. It needs a signed-in administrator.
func (o Namespaces) SetAccess(ctx context.Context, c Caller, id string, ch review.AccessChange) error {
	if err := c.allowAdmin(); err != nil {
		return err
	}
	if !o.d.Namespaces.Exists(id) && !Requests(o).Requires(id) {
		return fault.New(fault.NotFound, "namespace %q not found", id)
	}
	return o.d.Requests.SetAccess(ctx, c.reviewActor(), id, ch)
}

// writerOf returns the framework that makes such a change by itself, "" for none. The old content must fit, too, so
// that a person's file with such a name stays protected.
func (o Configs) writerOf(c Caller, ch *Change) apprecords.Writer {
	if ch.Gray != nil || ch.Rollout != nil || c.from.Via == journal.ByConsole {
		return ""
	}
	if !ch.Remove && !apprecords.Fits(ch.Key, ch.Content) {
		return ""
	}
	if it := o.d.Configs.Item(ch.Key); it != nil {
		if len(it.Grays) > 0 || it.Formal != nil && !apprecords.Fits(ch.Key, it.Formal.Content) {
			return ""
		}
	}
	return apprecords.WriterOf(ch.Key)
}

func notExempt(namespace string, w apprecords.Writer) error {
	return fault.New(fault.Denied, "changes in namespace %s require an approval; an administrator can exempt what %s writes, "+
		"on the namespace's page or with PATCH /nacre/v1/access", namespace, w).WithCode(CodeApproval)
}

// checkNetworks refuses an instance outside the networks of its namespace. The client's address must be inside, too,
// unless it registers the IP address of a persistent instance, as operators do from elsewhere.
func (w ServiceWriter) checkNetworks(i *naming.Instance, ephemeral bool) error {
	access := w.d.accessOf(w.key.Namespace)
	if len(access.Networks) == 0 {
		return nil
	}
	address, _ := netip.ParseAddr(strings.Trim(i.IP, "[]")) // invalid for a host name
	if address.IsValid() && !access.Contains(address) {
		return w.outside("the instance's address", i.IP)
	}
	fromAnywhere := address.IsValid() && !ephemeral
	if client, _ := netip.ParseAddr(w.peer); !fromAnywhere && !access.Contains(client) {
		return w.outside("the client's address", w.peer)
	}
	w.d.Diagnosis.InsideNetworks(w.sender, w.key)
	return nil
}

func (w ServiceWriter) outside(what, ip string) error {
	w.d.Diagnosis.OutsideNetworks(w.sender, w.key, strings.Trim(ip, "[]"))
	refusal := fault.New(fault.Denied, "%s %s is outside the networks from which namespace %s accepts instances; "+
		"use another namespace, or ask an administrator to add the network", what, ip, w.key.Namespace).WithCode(CodeNetwork)
	return w.caller.refused(auth.OfService(w.key), refusal)
}
