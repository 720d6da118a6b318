package auth

import (
	"context"
	"crypto/sha256"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/lockout"
)

const (
	// repeatLogInterval is the minimum time between identical log entries.
	repeatLogInterval = 10 * time.Minute
	// maxRemembered is the maximum number of remembered log entries. Further entries aren't logged.
	maxRemembered = 1000
	// maxLoggedText is the maximum length in bytes of client input and of errors in the logs.
	maxLoggedText = 300
)

// SecurityLog writes rejected logins, denied requests and account changes to the log and the audit log.
type SecurityLog struct {
	clock  clock.Clock
	logger *slog.Logger
	audit  func(via string, d journal.AuditRecord, err error) // see Options.Denied

	logLimit, auditLimit logLimiter
	// policyLimit is separate, so that a fleet of refused instances can't keep failed logins out of the audit log.
	policyLimit logLimiter
}

// logLimiter prevents repeated log entries about rejected requests. Applications repeat such requests every
// few seconds.
type logLimiter struct {
	mu         sync.Mutex
	lastLogged map[[sha256.Size]byte]time.Time // keyed by digest, because texts from clients can be long
}

// due reports whether text should be logged now.
func (n *logLimiter) due(text string, now time.Time) bool {
	key := sha256.Sum256([]byte(text))
	n.mu.Lock()
	defer n.mu.Unlock()
	if now.Sub(n.lastLogged[key]) < repeatLogInterval {
		return false
	}
	if len(n.lastLogged) >= maxRemembered {
		for k, at := range n.lastLogged {
			if now.Sub(at) >= repeatLogInterval {
				delete(n.lastLogged, k)
			}
		}
		if len(n.lastLogged) >= maxRemembered {
			return false
		}
	}
	if n.lastLogged == nil {
		n.lastLogged = make(map[[sha256.Size]byte]time.Time)
	}
	n.lastLogged[key] = now
	return true
}

// Attempt is a rejected login or request.
type Attempt struct {
	// Name is the user name that the client sent. IP is the client's address.
	Name, IP string
	// Request is the request, such as POST /nacos/v1/cs/configs. Resource is the requested resource. Both are
	// empty for a login.
	Request  string
	Resource Resource
}

// RecordDenial records a rejected login or request in the audit log. It is only for requests that were
// rejected before they became a command, because the journal records commands. Identical rejections are
// recorded at most once in ten minutes.
func (l *SecurityLog) RecordDenial(ctx context.Context, a Attempt, err error) {
	if fault.CodeOf(err) == CodeMayNot {
		l.record(ctx, &l.auditLimit, actionDenied, a, err)
		return
	}
	a.Resource = Resource{}
	l.record(ctx, &l.auditLimit, actionFailedLogin, a, err)
}

// RecordRefusal is like RecordDenial for a write that a policy has refused, such as a required approval.
func (l *SecurityLog) RecordRefusal(ctx context.Context, a Attempt, err error) {
	l.record(ctx, &l.policyLimit, actionDenied, a, err)
}

const (
	actionDenied      = "access.denied"
	actionFailedLogin = "login.failed"
)

func (l *SecurityLog) record(ctx context.Context, limit *logLimiter, action string, a Attempt, err error) {
	if l.audit == nil {
		return
	}
	d := journal.AuditRecord{
		Action: action, User: truncateForLog(a.Name), IP: a.IP, Part: truncateForLog(a.Request), Token: journal.TokenOf(ctx),
		Namespace: a.Resource.Namespace, Group: a.Resource.Group, Name: a.Resource.Name,
	}
	same := []string{action, d.User, lockout.Network(a.IP), string(fault.CodeOf(err)), d.Part, a.Resource.String()}
	if limit.due(strings.Join(same, "\x00"), l.clock.Now()) {
		l.audit(journal.SourceOf(ctx), d, err)
	}
}

// RecordSSOFailure records a failed single sign-on in the log and the audit log. Identical failures are
// recorded at most once in ten minutes.
func (l *SecurityLog) RecordSSOFailure(ctx context.Context, ip string, err error) {
	if l.logLimit.due("provider\x00"+lockout.Network(ip)+"\x00"+fault.TextOf(err), l.clock.Now()) {
		l.logger.Warn("single sign-on failed", "address", ip, "why", truncateForLog(err.Error()))
	}
	l.RecordDenial(ctx, Attempt{IP: ip, Request: "single sign-on"}, err)
}

// LogAllowed logs that a request with invalid credentials was accepted because authentication is off. err is
// the error that the login would have returned. Identical entries are logged at most once in ten minutes.
func (l *SecurityLog) LogAllowed(name, ip string, err error) {
	l.logRejection("unauthenticated application request allowed because auth is off", name, ip, err)
}

func (l *SecurityLog) logRejection(message, name, ip string, err error) {
	name, code, reason := truncateForLog(name), fault.CodeOf(err), truncateForLog(fault.TextOf(err))
	same := message + "\x00" + name + "\x00" + lockout.Network(ip) + "\x00" + string(code)
	if code == CodeMayNot {
		// Log rejections for different missing permissions separately. Leave out the text of other faults,
		// because it can contain the remaining lock time, which always changes.
		same += reason
	}
	if l.logLimit.due(same, l.clock.Now()) {
		l.logger.Warn(message, "user", name, "address", ip, "why", reason)
	}
}

// truncateForLog truncates a text from a client for the log.
func truncateForLog(s string) string { return excerpt.LimitBytes(s, maxLoggedText) }

// logChange logs a change by an administrator.
func (l *SecurityLog) logChange(by Actor, message string, more ...any) {
	l.logger.Info(message, append([]any{"by", by.User, "from", by.IP}, more...)...)
}

// denyNonAdmin records in the audit log that a user who isn't an administrator tried to change an account. It
// returns a Denied fault.
func (l *SecurityLog) denyNonAdmin(ctx context.Context, by Actor, request, user string) error {
	err := adminRequired(by.User)
	l.RecordDenial(ctx, Attempt{Name: by.User, IP: by.IP, Request: request, Resource: Resource{Name: user}}, err)
	return err
}

// logPlaceholder logs why an account can't log in, at most once in ten minutes. The client receives the same
// response as for a wrong password.
func (l *SecurityLog) logPlaceholder(name, ip string) {
	if l.logLimit.due("placeholder\x00"+name+"\x00"+lockout.Network(ip), l.clock.Now()) {
		l.logger.Warn("login refused: the account has a placeholder password from Nacos; set a new password to enable it", "user", name, "address", ip)
	}
}

// logDefaultPassword logs a warning about a login with the default password of Nacos, at most once in ten
// minutes.
func (l *SecurityLog) logDefaultPassword(name, password string) {
	if password == defaultPassword && l.logLimit.due("default password", l.clock.Now()) {
		l.logger.Warn("user logs in with the default password of Nacos; change it", "user", name)
	}
}
