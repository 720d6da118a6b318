package page

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
)

// Refresh intervals of pages in ms.
const (
	PaceHot  = "300"  // right after a publish
	PaceWarm = "1000" // while clients are out of date, and on pages that change often
	PaceCalm = "3000" // other pages
)

// PaceByCost returns the refresh interval, in milliseconds, of a page that can be expensive to build. It is 20 times the
// time that this request has taken so far, but at least 2 seconds and at most a minute.
func (r *Request) PaceByCost() string {
	return strconv.FormatInt(min(max(2000, 20*r.Clock.Now().Sub(r.Now).Milliseconds()), 60_000), 10)
}

// ClientsCounted returns a sentence that says when the clients were counted, if there are so many that the count is
// cached. Otherwise it returns nil. Call it after reading the clients.
func (r *Request) ClientsCounted() []components.State {
	ms := r.Ops.Clients.CountedMs()
	if ms == 0 {
		return nil
	}
	return []components.State{{Text: i18n.Fill(cluster.TextsIn(r.Words).ClientsCounted, r.Moment(ms).Clock)}}
}

// Format formats values in the user's language.
type Format struct {
	// Words are the texts in the user's language.
	Words *i18n.Words
	// Now is the time of the request.
	Now time.Time
	// Zone is the viewer's time zone, nil for UTC.
	Zone *time.Location
}

// Count formats a number with thousands separators.
func (f *Format) Count(n int) string { return f.Words.Number(int64(n)) }

// Moment formats a time in ms since 1970. It returns the zero Moment for 0.
func (f *Format) Moment(ms int64) components.Moment {
	if ms == 0 {
		return components.Moment{}
	}
	at := f.Local(ms)
	_, offset := at.Zone()
	full := at.Format(time.DateTime)
	return components.Moment{
		Relative: f.Words.Time.Ago(f.Now.Sub(at)), Absolute: at.UTC().Format(time.RFC3339), Local: full + " " + offsetName(offset),
		Clock: strings.TrimPrefix(full, f.Local(f.Now.UnixMilli()).Format(time.DateOnly)+" "),
	}
}

// RecentMoment is like Moment, but times within the last minute are given in seconds.
func (f *Format) RecentMoment(ms int64) components.Moment {
	m := f.Moment(ms)
	if m.Absolute != "" && f.Now.UnixMilli()-ms < 60_000 {
		m.Relative = i18n.Fill(f.Words.Clients.Ago, f.Since(ms))
	}
	return m
}

// Since formats the time that has elapsed since the given Unix time in ms.
func (f *Format) Since(ms int64) string { return f.Words.Time.For(f.Now.Sub(time.UnixMilli(ms))) }

// WithToken appends the name of the API token that the author used. If `token` is "", it appends nothing.
func WithToken(author, token string) string { return strings.TrimSuffix(author+" · "+token, " · ") }

// Subject returns the user who made a change, or the IP address if the user is unknown.
func (f *Format) Subject(user, ip string) string {
	return cmp.Or(user, ip, history.TextsIn(f.Words).Unknown)
}

// RevisionName formats a revision. Changes that another program made directly in the database have no revision.
// Such a change is shown as "N" followed by the row ID of its history entry. The version it replaced is shown as
// "<N" followed by the same ID.
func RevisionName(revision uint64) string {
	switch id, replaced := config.HistoryRowID(revision); {
	case id == 0:
		return strconv.FormatUint(revision, 10)
	case replaced:
		return "<N" + strconv.FormatInt(id, 10)
	default:
		return "N" + strconv.FormatInt(id, 10)
	}
}

// AbsentNodes returns a notice naming the nodes that didn't respond, "" if all did.
func (f *Format) AbsentNodes(list []clusterquery.MissingNode) string {
	if len(list) == 0 {
		return ""
	}
	return i18n.Fill(f.Words.Clients.MissingNodes, clusterquery.NamesOf(list))
}

// ClientCount formats a number of clients. While nodes are missing, it is only a lower bound, such as "8+". The page must then also
// show AbsentNodes, and says that the clients are unknown if it knows none.
func (f *Format) ClientCount(n int, missing []clusterquery.MissingNode) string {
	if len(missing) > 0 {
		return f.Count(n) + "+"
	}
	return f.Count(n)
}

// UnknownClients replaces the empty state of a list of clients while nodes are missing.
func (f *Format) UnknownClients() components.Empty {
	return components.Empty{Icon: "clients", Title: f.Words.Clients.ClientsUnknown, Text: f.Words.Clients.ClientsUnknownText}
}
