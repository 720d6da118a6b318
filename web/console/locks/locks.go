// Package locks implements the console page for distributed locks.
package locks

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/locks"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

// Section is the console section for locks.
var Section = page.Section{
	Path: page.PathLocks, Title: func(w *i18n.Words) string { return views.TextsIn(w).Title },
	Icon: "locks", In: page.PathApplications, Access: page.Members, Routes: routes,
	Shown: func(r *page.Request) bool { return r.Ops.Locks.Any(r.Caller()) },
}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{r} })
	r.Get(page.PathLocks, on(func(v *view) error { return v.list("") }))
	r.Post(pathRelease, on((*view).release))
}

type view struct{ *page.Request }

const pathRelease = page.PathLocks + "/release"

// byLock compares locks for each sortable column.
var byLock = map[string]func(a, b ops.HeldLock) int{
	"lock": func(a, b ops.HeldLock) int { return strings.Compare(a.Key, b.Key) },
	"holder": func(a, b ops.HeldLock) int {
		return strings.Compare(cmp.Or(a.Owner, a.Client), cmp.Or(b.Owner, b.Client))
	},
	"since": func(a, b ops.HeldLock) int { return cmp.Compare(a.SinceMs, b.SinceMs) },
	"left":  func(a, b ops.HeldLock) int { return cmp.Compare(a.Remaining, b.Remaining) },
}

// list shows the locks. problem is the reason why a lock couldn't be released, "" for none.
func (v *view) list(problem string) error {
	w := views.TextsIn(v.Words)
	text, pageNo := strings.TrimSpace(v.Ctx.Query("text")), paging.Number(v.Ctx, "page")
	found := v.Ops.Locks.Find(v.Caller(), text)
	q := url.Values{"text": {text}}
	order := paging.OrderOf(v.Ctx, page.PathLocks, q, slices.Collect(maps.Keys(byLock))...)
	paging.SortBy(order, found, byLock)
	here := v.Here()
	if v.IsWrite() { // auto-refresh can't repeat a form submission
		here = page.PathLocks
	}
	m := views.List{
		Page: v.Frame(w.Title, page.PathLocks), Texts: w, Live: clients.Refresh{URL: here, IntervalMs: page.PaceWarm, AlsoSelector: clients.AnswerSelector},
		Text: text, Problem: problem,
		Pager: paging.ShortLinks(v.Request, page.PathLocks, q, pageNo, len(found)),
		Empty: components.Empty{Icon: "locks", Title: w.None, Text: w.NoneText},
	}
	if held := len(v.Ops.Locks.Find(v.Caller(), "")); held > 0 {
		m.Answer = []components.State{{Text: i18n.Fill(w.Held, v.Count(held))}}
	}
	if text != "" {
		m.Empty = components.Empty{Icon: "search", Title: w.NoneFound, Text: w.Searched, Href: page.PathLocks, Action: w.ShowAll}
	}
	for _, l := range paging.Rows(found, pageNo) {
		r := v.row(l)
		m.Rows, m.HasTokens = append(m.Rows, r), m.HasTokens || r.Token != ""
	}
	m.Columns = []components.Column{order.Column("lock", w.Lock, ""), order.Column("holder", w.Holder, ""), {Text: w.User},
		order.Column("since", w.Since, ""), order.Column("left", w.ExpiresIn, "")}
	if m.HasTokens {
		m.Columns = append(m.Columns, components.Column{Text: w.Token, Class: "number", Hint: w.TokenHint})
	}
	m.Columns = append(m.Columns, clients.ActionsColumn(v.Words))
	return v.Render(views.ListPage(m))
}

func (v *view) row(l ops.HeldLock) views.Row {
	w := views.TextsIn(v.Words)
	lease := v.Words.Time.For(time.Duration(l.LeaseMs) * time.Millisecond)
	r := views.Row{
		ID: strconv.FormatUint(xxhash.Sum64String(l.Key), 36), Key: l.Key,
		Holder: cmp.Or(l.Owner, l.Client, w.Unnamed), Unnamed: l.Owner+l.Client == "", Client: strings.TrimSpace(l.User + " " + l.IP),
		Since: v.Moment(l.SinceMs), Remaining: v.Words.Time.For(l.Remaining.Round(time.Second)), Lease: i18n.Fill(w.Lease, lease),
	}
	if l.Remaining < time.Second {
		r.Remaining = w.Expiring
	}
	if l.Renewals > 0 {
		r.Lease = i18n.Fill(w.Renewed, lease, v.Words.Number(int64(l.Renewals)))
	}
	if l.Token != 0 {
		r.Token = strconv.FormatUint(l.Token, 10)
	}
	if r.MayRelease = l.ReleaseToken != 0; !r.MayRelease {
		return r
	}
	r.Release = components.Confirm{
		ID: "release-" + r.ID, Title: i18n.Fill(w.ReleaseTitle, l.Key), Text: i18n.Fill(w.ReleaseText, r.Holder), Unaffected: w.ReleaseStays, Action: pathRelease, Button: w.Release,
		Hidden: [][2]string{{"key", l.Key}, {"token", strconv.FormatUint(l.ReleaseToken, 10)}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
	}
	return r
}

// release releases a lock, unless another client has acquired it since the page was loaded.
func (v *view) release() error {
	key := v.Ctx.FormValue("key")
	token, err := v.PositiveCondition("token")
	if err != nil {
		return err
	}
	released := false
	holder, err := v.Ops.Locks.Holder(v.Caller())
	if err == nil {
		released, err = holder.Release(v.Ctx.UserContext(), key, token)
	}
	if fault.KindOf(err) == fault.Denied {
		v.Ctx.Status(fiber.StatusForbidden)
		return v.list(fault.TextOf(err))
	} else if err != nil {
		return err
	}
	if !released {
		v.Ctx.Status(fiber.StatusConflict)
		return v.list(i18n.Fill(views.TextsIn(v.Words).NotHeld, key))
	}
	return v.Done(page.PathLocks, i18n.Fill(views.TextsIn(v.Words).Released, key), "")
}
