package ops

// An emergency is a change that skips a required approval or rollout. It needs the permission e, and the caller must ask for
// it by name, with Origin.Reason. A comment isn't enough, because scripts of administrators have comments, too.

import (
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

// HeaderReason is the HTTP and gRPC header for Origin.Reason.
const HeaderReason = "Nacre-Reason"

// Because returns a copy of c with this Origin.Reason.
func (c Caller) Because(reason string) Caller {
	c.from.Reason = reason
	return c
}

func (c Caller) reason() string { return strings.TrimSpace(c.from.Reason) }

// namesEmergency reports whether the caller has asked to skip what a namespace requires. Dubbo and Sentinel can't ask, so
// their records count as asked for.
func (o Configs) namesEmergency(c Caller, ch *Change) bool {
	return c.reason() != "" || o.writerOf(c, ch) != ""
}

// lacksReason returns the refusal for a caller who may skip a requirement, but hasn't asked to. `requirement` says what is
// required, and how to meet that.
func (c Caller) lacksReason(code fault.Code, requirement string) error {
	if c.from.Via == journal.ByConsole {
		return fault.New(fault.Invalid, "%s; to skip it in an emergency, enter the reason", requirement).WithCode(code)
	}
	const how = "%s; to skip it in an emergency, give the reason with --emergency REASON, the header %s or the SDK label nacre_reason"
	return fault.New(fault.Denied, how, requirement, HeaderReason).WithCode(code)
}

// markEmergency records in the note of a change that it is an emergency, and why.
func (c Caller) markEmergency(ch *Change) error {
	if ch.Note.Emergency { // it skips both the approval and the rollout
		return nil
	}
	ch.Note.Emergency = true
	ch.Note.Comment = withReason(ch.Note.Comment, c.reason())
	return config.CheckRemoval(ch.Key, "", ch.Note)
}

// withReason returns a comment followed by the reason of an emergency. It shortens the comment if both don't fit.
func withReason(comment, reason string) string {
	if reason == "" {
		return comment
	}
	suffix := apitypes.EmergencySeparator + reason
	room := config.MaxComment - utf8.RuneCountInString(suffix)
	comment = strings.TrimSpace(comment)
	if comment == "" || comment == reason || room < minComment {
		return reason
	}
	return excerpt.Shorten(comment, room) + suffix
}

// minComment is the number of characters below which a shortened comment says nothing.
const minComment = 10

// warnOfSkip warns an administrator that the rows of an archive have changed a protected namespace. They need no reason,
// because moving or recovering a whole server must not stop at its own policies.
func (o Requests) warnOfSkip(c Caller, namespace string) {
	c.warn("published without the approval or rollout that namespace %s requires", namespace)
}
