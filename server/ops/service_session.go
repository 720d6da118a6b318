package ops

import (
	"github.com/nacre-server/nacre/server/base/fuzzy"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// ServiceSession is a connected client of the registry. It comes from Services.Open, and has the methods of
// naming.Session that need no permission. Service and ServiceWriter have the others.
type ServiceSession interface {
	RecordActivity()
	SetSilent(silent bool)
	Publishes() bool
	Subscribes(k naming.Key, clusters string) bool
	PushCurrent(k naming.Key)
	Unsubscribe(k naming.Key) bool

	TakePending(dst []naming.Push, limit int) []naming.Push
	Requeue(views []naming.Push)
	Acked(v *naming.View)
	PushFailed(v *naming.View)
	DropPending(v *naming.View)

	MarkMoving()
	Disconnect()
	Abandon()
	Close(reason string)
	CloseSilent()
}

// Recipient is the edge's end of a ServiceSession.
type Recipient interface {
	naming.Notifier
	// Reader returns the caller who gets the pushes. It must not block or call an operation.
	Reader() Caller
}

// Open starts the session of a client. A push is withheld for as long as the recipient may not read its service.
func (s Services) Open(client naming.Client, to Recipient) ServiceSession {
	session := s.d.Naming.Open(client, to)
	if s.d.Auth {
		session.SetPushFilter(func(v *naming.View) *naming.View {
			switch c := to.Reader(); {
			case c.getsMetadata(v.Key):
				return v
			case c.May(auth.Read, auth.OfService(v.Key)):
				return s.d.hideView(v)
			}
			return nil
		})
	}
	return session
}

// Subscribe returns the instances in some clusters, and from then on pushes their changes to a session.
func (s Service) Subscribe(to ServiceSession, clusters string) (*naming.View, error) {
	v, err := to.(*naming.Session).Subscribe(s.key, clusters)
	if err != nil {
		return v, err
	}
	return s.DeliverView(v), nil
}

// RegisterIn registers an instance that lives as long as a session.
func (w ServiceWriter) RegisterIn(session ServiceSession, i naming.Instance) error {
	if err := w.checkNetworks(&i, true); err != nil {
		return err
	}
	return w.noteRegistration(session.(*naming.Session).Register(w.key, i))
}

// RegisterBatchIn replaces all instances of a session in the service.
func (w ServiceWriter) RegisterBatchIn(session ServiceSession, list []naming.Instance) error {
	for n := range list {
		if err := w.checkNetworks(&list[n], true); err != nil {
			return err
		}
	}
	return w.noteRegistration(session.(*naming.Session).RegisterBatch(w.key, list))
}

// DeregisterIn undoes RegisterIn, also for an earlier session of the same client.
func (w ServiceWriter) DeregisterIn(session ServiceSession, i naming.Instance) {
	session.(*naming.Session).DeregisterInstance(w.key, i)
}

// Watch starts a fuzzy watch for the names of services. It needs the permission to read all that can match.
func (s Services) Watch(c Caller, p fuzzy.Pattern, known []naming.Key, initial bool, notify func()) (fuzzy.Watch[naming.Key], bool, error) {
	if err := c.allow(auth.Read, auth.OfPattern(auth.Services, p.String())); err != nil {
		return nil, false, err
	}
	return s.d.Naming.Watch(p, known, initial, notify)
}
