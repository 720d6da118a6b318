package auth

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor/twofactorpb"
)

// OutageConfig connects an Outage to its node.
type OutageConfig struct {
	// ReadOnly reports whether the node serves reads, but refuses writes.
	ReadOnly func() bool
	// Share passes an update to Outage.Receive on the peers that respond.
	Share func(ctx context.Context, update []byte)
	// File keeps used codes and logouts across restarts.
	File string
}

// Outage lets users sign in and out while the journal refuses writes. Its sessions are valid only as long as that lasts,
// so they can't write, and don't outlive a revocation that this node has missed. Used codes and logouts are written to
// the journal afterwards.
type Outage struct {
	*store
	log       *SecurityLog
	twoFactor *TwoFactor
	cfg       OutageConfig

	mu       sync.Mutex // acquired before State.mu
	unstored unstored
}

// unstored has what the journal couldn't store. It is also the form of updates and of the file.
type unstored struct {
	Sessions []outageSession `json:"sessions,omitempty"`
	// Ended has the IDs of sessions whose users signed out.
	Ended []string   `json:"ended,omitempty"`
	Codes []usedCode `json:"codes,omitempty"`
}

type outageSession struct {
	Session
	// Hash is User.Hash at the login.
	Hash string
}

// usedCode has the fields of twofactorpb.UseCode.
type usedCode struct {
	User, Recovery, IP string
	EnabledMs, Step    int64
}

// isSpentIn reports whether the journal would reject the code. f may be nil.
func (c usedCode) isSpentIn(f *twofactor.Factor) bool {
	if f == nil || f.EnabledMs != c.EnabledMs {
		return true
	}
	return c.Step <= f.Step && !slices.Contains(f.Recovery, c.Recovery)
}

// isSpentBy reports whether the use of an earlier code rules out this one.
func (c usedCode) isSpentBy(earlier usedCode) bool {
	sameFactor := c.User == earlier.User && c.EnabledMs == earlier.EnabledMs
	return sameFactor && c.Recovery == earlier.Recovery && c.Step <= earlier.Step
}

var errCodeUsed = fault.New(fault.Denied, "this code has already been used; wait for the next one").WithCode(CodeCode)

// Use enables logins in outages. Call it once, before serving.
func (o *Outage) Use(c OutageConfig) {
	o.cfg = c
	b, err := os.ReadFile(c.File)
	if err == nil {
		err = json.Unmarshal(b, &o.unstored)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		o.log.logger.Warn("reading the used codes and logouts of an outage failed", "file", c.File, "error", err)
	}
}

// caused reports whether a write failed because of an outage.
func (o *Outage) caused(err error) bool {
	return err != nil && fault.KindOf(err) == fault.Unavailable && o.isActive()
}

func (o *Outage) isActive() bool { return o.cfg.ReadOnly != nil && o.cfg.ReadOnly() }

// Receive applies the update of a peer. A load balancer may send each request of a user to another node.
func (o *Outage) Receive(update []byte) error {
	var u unstored
	if err := json.Unmarshal(update, &u); err != nil {
		return fault.Wrap(fault.Invalid, err, "invalid update of logins")
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.addLocked(u)
	return nil
}

// add applies an update here and on the peers. It returns errCodeUsed if it has a code that is spent.
func (o *Outage) add(ctx context.Context, u unstored) error {
	o.mu.Lock()
	if slices.ContainsFunc(u.Codes, o.isSpentLocked) {
		o.mu.Unlock()
		return errCodeUsed
	}
	o.addLocked(u)
	o.mu.Unlock()
	update, _ := json.Marshal(u) // has only numbers and texts
	o.cfg.Share(ctx, update)
	return nil
}

func (o *Outage) addLocked(u unstored) {
	all := &o.unstored
	all.Sessions = slices.Concat(u.Sessions, all.Sessions) // newest first, so that the limits end the oldest
	perUser := make(map[string]int)
	all.Sessions = slices.DeleteFunc(all.Sessions[:min(len(all.Sessions), maxSessions)], func(n outageSession) bool {
		perUser[n.User]++
		return perUser[n.User] > maxSessionsPerUser || slices.Contains(u.Ended, n.ID)
	})
	for _, id := range u.Ended {
		if o.state.userOf(id) != "" {
			all.Ended = append(all.Ended, id)
		}
	}
	for _, c := range u.Codes {
		all.Codes = slices.DeleteFunc(all.Codes, func(earlier usedCode) bool { return earlier.isSpentBy(c) })
		all.Codes = append(all.Codes, c)
	}
	if len(u.Ended)+len(u.Codes) > 0 {
		o.saveLocked()
	}
}

func (o *Outage) saveLocked() {
	b, _ := json.Marshal(unstored{Ended: o.unstored.Ended, Codes: o.unstored.Codes}) // has only numbers and texts
	if err := atomicfile.Write(o.cfg.File, b); err != nil {
		o.log.logger.Warn("saving the used codes and logouts of an outage failed, a restart forgets them", "error", err)
	}
}

func (o *Outage) isSpentLocked(c usedCode) bool {
	return c.isSpentIn(o.twoFactor.Factor(c.User)) || slices.ContainsFunc(o.unstored.Codes, c.isSpentBy)
}

// useCode marks a correct code as used: in the journal or, in an outage, here.
func (o *Outage) useCode(ctx context.Context, c usedCode) error {
	o.mu.Lock()
	spent := slices.ContainsFunc(o.unstored.Codes, c.isSpentBy)
	o.mu.Unlock()
	if spent {
		return errCodeUsed
	}
	err := o.storeCode(ctx, c)
	if o.caused(err) {
		return o.add(ctx, unstored{Codes: []usedCode{c}})
	}
	return err
}

func (o *Outage) storeCode(ctx context.Context, c usedCode) error {
	m := &twofactorpb.UseCode{User: c.User, EnabledMs: c.EnabledMs, Step: c.Step, Recovery: c.Recovery, Ip: c.IP}
	_, err := o.twoFactor.submitFactor(ctx, twofactor.KindUseCode, m)
	if fault.CodeOf(err) == twofactor.CodeUsed {
		return errCodeUsed
	}
	return err
}

// open opens a session for an authenticated user.
func (o *Outage) open(ctx context.Context, n *authpb.Session, hash string) error {
	o.audit(ctx, "login", sessionOf(n))
	return o.add(ctx, unstored{Sessions: []outageSession{{*sessionOf(n), hash}}})
}

// admit submits a single sign-on. In an outage, it admits known users with their stored roles, unless they have lost one.
func (o *Outage) admit(ctx context.Context, m *authpb.Admit) error {
	_, err := o.submit(ctx, KindAdmit, m)
	if !o.caused(err) {
		return err
	}
	u := o.state.User(m.Session.User)
	if u == nil || WithoutRoleRecord(u.Hash) != m.Hash || u.losesRole(m.Managed, m.Roles) {
		return err
	}
	return o.open(ctx, m.Session, u.Hash)
}

// losesRole reports whether u has a role that a provider manages and no longer assigns.
func (u *User) losesRole(managed, assigned []string) bool {
	return slices.ContainsFunc(u.Roles, func(role string) bool { return slices.Contains(managed, role) && !slices.Contains(assigned, role) })
}

// end ends a session of either kind.
func (o *Outage) end(ctx context.Context, n *Session) error {
	o.audit(ctx, "logout", n)
	return o.add(ctx, unstored{Ended: []string{n.ID}})
}

func (o *Outage) audit(ctx context.Context, action string, n *Session) {
	if o.log.audit != nil {
		o.log.audit(journal.SourceOf(ctx), journal.AuditRecord{Action: action, User: n.User, IP: n.IP, Name: n.User, Part: "during an outage"}, nil)
	}
}

// find is State.useSession with the sessions and logouts of an outage.
func (o *Outage) find(id []byte, used bool) (*User, *Session, bool) {
	now := clock.Millis(o.clock)
	n, ended := o.lookUp(id)
	switch {
	case ended:
		return nil, nil, false
	case n == nil || n.ExpiresMs <= now || !o.isActive():
		return o.state.useSession(id, now, used)
	}
	u := o.state.User(n.User)
	if u == nil || u.Hash != n.Hash {
		return nil, nil, false
	}
	return u, &n.Session, true
}

func (o *Outage) lookUp(id []byte) (_ *outageSession, ended bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if i := slices.IndexFunc(o.unstored.Sessions, func(n outageSession) bool { return n.ID == string(id) }); i >= 0 {
		n := o.unstored.Sessions[i]
		return &n, false
	}
	return nil, slices.ContainsFunc(o.unstored.Ended, func(x string) bool { return x == string(id) })
}

// Run cleans up after outages until ctx ends.
func (o *Outage) Run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(time.Second):
		}
		if err := o.finish(ctx); err != nil {
			o.log.logger.Debug("storing the used codes and logouts of an outage failed, retrying", "error", err)
		}
	}
}

// finish ends the sessions of an outage that is over, and writes its used codes and logouts to the journal.
func (o *Outage) finish(ctx context.Context) error {
	if o.isActive() || o.state.empty() { // the users may not be loaded yet
		return nil
	}
	o.mu.Lock()
	o.unstored.Sessions = nil
	codes := slices.Clone(o.unstored.Codes)
	ended := slices.Clone(o.unstored.Ended)
	o.mu.Unlock()
	if len(codes)+len(ended) == 0 {
		return nil
	}
	for _, c := range codes {
		if c.isSpentIn(o.twoFactor.Factor(c.User)) {
			continue // a peer has stored it
		}
		if err := o.storeCode(ctx, c); err != nil {
			return err
		}
	}
	for _, id := range ended {
		if user := o.state.userOf(id); user != "" {
			if _, err := o.submit(ctx, KindEnd, &authpb.End{Id: id, Actor: &authpb.Actor{User: user}}); err != nil {
				return err
			}
		}
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.unstored.Codes = slices.DeleteFunc(o.unstored.Codes, func(c usedCode) bool { return slices.Contains(codes, c) })
	o.unstored.Ended = slices.DeleteFunc(o.unstored.Ended, func(id string) bool { return slices.Contains(ended, id) })
	o.saveLocked()
	return nil
}
