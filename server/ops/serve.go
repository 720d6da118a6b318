package ops

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/fuzzy"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/aescipher"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

// Served is what an application gets of a configuration.
type Served struct {
	// Found means that the client gets a content. Exists is also true if there are only canaries for other clients.
	Found, Exists bool
	// Key is the stored key, which remains valid after the request.
	Key config.Key
	// Content is the clear text. It must not be modified.
	Content []byte
	// MD5 is the digest of Delivered.
	MD5, EncryptedDataKey string
	// Type is "" unless the configuration is published.
	Type       string
	ModifiedMs int64
	Revision   uint64
	// Gray and Rule are those of the canary that matched. Rule is nil if none did.
	Gray  string
	Rule  *canary.Rule
	Stamp Stamp

	sealing config.Sealing
}

// Stamp is equal for two results of Serve only if they are the same, so that it can validate a cached response.
type Stamp struct {
	formal *config.Entry
	gray   *config.Gray
}

// Published reports whether the configuration has a content besides its canaries.
func (s *Served) Published() bool { return s.Stamp.formal != nil }

// Delivered returns Content for SDKs. It is encrypted if their plugin expects that.
func (s *Served) Delivered() []byte { return s.sealing.Delivered(s.EncryptedDataKey, s.Content) }

// Digest returns the MD5 of Content.
func (s *Served) Digest() string {
	if s.sealing.Plugin {
		return config.MD5(s.Content)
	}
	return s.MD5
}

// Serve returns the version that the application at the caller's address gets, in clear text. It needs the permission
// to read, and records the caller as a reader. It doesn't retain its arguments, allocates only for a reader's first read of the day,
// and blocks only after the process was paused.
func (o Configs) Serve(c Caller, k config.Key, to canary.Client) (s Served, _ error) {
	if err := c.allow(auth.Read, auth.OfConfig(k)); err != nil {
		return s, err
	}
	trust := o.d.trustForRead(c)
	if trust.Reads != nil {
		return s, trust.Reads
	}
	it := o.d.Configs.Item(k)
	s.Exists = it != nil
	if !s.Exists {
		return s, trust.Missing
	}
	to.IP = c.from.IP
	e, g := it.Formal, it.Match(to)
	s.Found = e != nil || g != nil
	if !s.Found {
		return s, trust.Missing
	}
	s.Stamp = Stamp{e, g}
	if e != nil {
		s.Key, s.Content, s.MD5, s.EncryptedDataKey, s.Type = e.Key, e.Content, e.MD5, e.EncryptedDataKey, e.Type
		s.ModifiedMs, s.Revision, s.sealing = e.ModifiedMs, e.Revision, e.Sealing
	}
	if g != nil {
		s.Key, s.Content, s.MD5, s.EncryptedDataKey, s.Gray, s.Rule = g.Key, g.Content, g.MD5, g.EncryptedDataKey, g.Name, &g.Rule
		s.ModifiedMs, s.Revision, s.sealing = g.ModifiedMs, g.Revision, g.Sealing
	}
	switch {
	case c.from.Session == "":
		c.noteRead(s.Key, s.Revision)
	case g != nil:
		c.revealed(o.grayContent(it, g))
	case e != nil:
		c.revealed(o.formalContent(e))
	}
	return s, nil
}

// CheckRead returns Nacos' message if clients can't read or listen under these names, otherwise "".
func (o Configs) CheckRead(namespace, dataID, group string) string {
	return o.d.Configs.CheckRead(namespace, dataID, group)
}

var errNoneReadable = fault.New(fault.Denied, "permission denied: none of the configurations may be read").WithCode(auth.CodeMayNot)

// listen subscribes to the configurations that the caller may read, and returns the indexes in ws of those that have
// changed. It skips forbidden configurations, so that one missing permission doesn't stop all notifications. It also
// skips invalid names, because Dubbo listens for data IDs with commas and asterisks. It fails if all configurations are
// forbidden or if `subscribe` fails. It returns auth.ErrMustWait if a request that must not block would have to wait
// for the latest permissions.
func listen(c Caller, ws []delivery.Watch, subscribe func([]delivery.Watch) ([]int, error)) ([]int, error) {
	if !slices.ContainsFunc(ws, func(w delivery.Watch) bool { return !c.reads(w.Key) }) {
		for _, w := range ws {
			c.noteAccess(auth.Read, auth.OfConfig(w.Key), nil)
		}
		return c.d.subscribeValid(ws, subscribe)
	}
	outOfDate := c.catchUp()
	if errors.Is(outOfDate, auth.ErrMustWait) {
		return nil, outOfDate
	}
	var readable []delivery.Watch
	var index []int
	for i, w := range ws {
		denial := c.denial(auth.Read, auth.OfConfig(w.Key))
		c.noteAccess(auth.Read, auth.OfConfig(w.Key), denial)
		if denial == nil {
			readable, index = append(readable, w), append(index, i)
		}
	}
	if len(readable) == 0 {
		return nil, cmp.Or(outOfDate, error(errNoneReadable))
	}
	c.noteAccess(auth.Read, auth.OfConfig(readable[0].Key), nil) // a success counts only after a refusal
	changed, err := c.d.subscribeValid(readable, subscribe)
	for i, at := range changed {
		changed[i] = index[at]
	}
	return changed, err
}

// subscribeValid subscribes to the configurations with valid names, and returns the indexes in ws of those that have changed.
func (d *Deps) subscribeValid(ws []delivery.Watch, subscribe func([]delivery.Watch) ([]int, error)) ([]int, error) {
	isInvalid := func(w delivery.Watch) bool {
		return d.Configs.CheckRead(w.Key.Namespace, w.Key.DataID, w.Key.Group) != ""
	}
	if !slices.ContainsFunc(ws, isInvalid) {
		return subscribe(ws)
	}
	var valid []delivery.Watch
	var index []int
	for i, w := range ws {
		if !isInvalid(w) {
			valid, index = append(valid, w), append(index, i)
		}
	}
	changed, err := subscribe(valid)
	for i, at := range changed {
		changed[i] = index[at]
	}
	return changed, err
}

// Subscriptions are the configurations that a connected client listens to; see delivery.Session.
type Subscriptions interface {
	Listens(config.Key) bool
	Unlisten([]config.Key)
	Served(k config.Key, md5 string)
	TakePending(dst []delivery.Push, most int) []delivery.Push
	Acked(k config.Key, revision uint64)
	PushFailed(k config.Key, revision uint64)
	Close()
}

// Listener is a connected client.
type Listener struct {
	Subscriptions
	session *delivery.Session
}

// Fetched records that the client was served a configuration, or one of its canaries.
func (l *Listener) Fetched(k config.Key, canary bool) { l.session.Fetched(k, canary) }

// Published records that the client publishes a configuration.
func (l *Listener) Published() { l.session.Published() }

// Interim replaces the content of s if the client must first get another text with the same values, and reports
// whether it did; see delivery.Session.Interim.
func (l *Listener) Interim(s *Served) bool {
	if !s.Found || s.EncryptedDataKey != "" {
		return false
	}
	text, md5 := l.session.Interim(s.Key, s.Type, s.Content, s.MD5)
	if text == nil {
		return false
	}
	s.Content = text
	s.MD5 = md5
	return true
}

// Connect adds a client that has no subscriptions yet. n is notified of changes. They are withheld while the result of
// `caller`, which must not block, may not read them.
func (o Configs) Connect(client delivery.Client, n delivery.Notifier, caller func() Caller) *Listener {
	s := o.d.Delivery.Open(client, n)
	d := o.d
	s.SetReadCheck(func(k config.Key) bool { return d.mayNotify(k) && (!d.Auth || caller().reads(k)) })
	return &Listener{s, s}
}

// Listen subscribes to those configurations that the caller may read, and fails if there are only others. It returns
// the indexes of those that the client must read again. A node that can't confirm that it is up to date accepts the
// subscriptions, but replaces no content until it can. Listen modifies ws.
func (l *Listener) Listen(ctx context.Context, c Caller, to canary.Client, ws []delivery.Watch) ([]int, error) {
	return listen(c, ws, func(ws []delivery.Watch) ([]int, error) {
		if _, err := c.d.withhold(ctx, c, to, l.session, ws); err != nil {
			return nil, err
		}
		return l.session.Listen(ws)
	})
}

// Poll is like Listener.Listen for a polling client, which must call EndPoll. If all its changes are withheld, Poll fails, so
// that the client tries another node.
func (o Configs) Poll(ctx context.Context, c Caller, p delivery.Poller, ws []delivery.Watch) (client *delivery.PollClient, changed []int, err error) {
	to := canary.Client{IP: p.IP, Tag: p.Tag}
	changed, err = listen(c, ws, func(ws []delivery.Watch) (changed []int, err error) {
		for i, w := range ws {
			if !aescipher.Applies(w.Key.DataID) {
				continue
			}
			// Polling clients get as clear text what SDKs get encrypted.
			if v, ok := o.d.Configs.Read(w.Key, to); ok && v.Digest() == w.MD5 {
				ws[i].MD5 = v.MD5
			}
		}
		withheld, err := o.d.withhold(ctx, c, to, nil, ws)
		if err != nil {
			return nil, err
		}
		isPermitted := func(w delivery.Watch) bool { return !w.Withheld && o.d.differs(w, to) }
		if withheld != nil && !slices.ContainsFunc(ws, isPermitted) {
			return nil, withheld
		}
		client, changed, err = o.d.Delivery.Poll(p, ws)
		if err == nil && withheld != nil && len(changed) == 0 { // the permitted change was undone meanwhile
			client.EndPoll(false)
			return nil, withheld
		}
		return changed, err
	})
	return client, changed, err
}

// PollAnswer returns the function that makes the response to a waiting poll. That is nil, as if nothing had changed,
// for a configuration that the caller may no longer read, or that this node wouldn't serve.
func (o Configs) PollAnswer(c Caller, encode func(config.Key) []byte) func(config.Key) []byte {
	if c.mode == anonymous && c.d.Freshness == nil && c.d.doubt() == nil {
		return encode
	}
	d, mode, user := c.d, c.mode, c.user // less than c, because many polls wait
	return func(k config.Key) []byte {
		if !d.mayNotify(k) || !(Caller{d: d, mode: mode, user: user}).reads(k) {
			return nil
		}
		return encode(k)
	}
}

// Watch starts a fuzzy watch for the names of configurations; see fuzzy.Index.Watch. It needs the permission to read
// all that can match.
func (o Configs) Watch(c Caller, p fuzzy.Pattern, known []config.Key, initial bool, notify func()) (fuzzy.Watch[config.Key], bool, error) {
	if err := c.allow(auth.Read, auth.OfPattern(auth.Configs, p.String())); err != nil {
		return nil, false, err
	}
	if err := o.d.trust().Reads; err != nil {
		return nil, false, err
	}
	if doubt := o.d.doubt(); doubt != nil && slices.ContainsFunc(known, o.d.mayHaveLost) {
		return nil, false, doubt
	}
	if o.d.Freshness != nil && len(known) > 0 { // known names that this node lacks are reported as deleted
		if err := o.d.Freshness.Confirm(context.Background()); err != nil {
			return nil, false, err
		}
	}
	return o.d.ConfigNames.Watch(p, known, initial, o.d.Configs.EachName, notify)
}

// CheckPush returns a Denied fault if the caller may no longer get the messages of a fuzzy watch.
func (o *Ops) CheckPush(c Caller, kind auth.Kind, p fuzzy.Pattern) error {
	return c.denial(auth.Read, auth.OfPattern(kind, p.String()))
}
