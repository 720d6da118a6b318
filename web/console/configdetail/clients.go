package configdetail

import (
	"bytes"
	"encoding/csv"
	"net/url"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	configviews "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

const (
	pathListenersCSV = page.PathConfig + "/" + page.TabClients + ".csv"
	pathAgain        = page.PathConfig + "/" + page.TabClients + "/again"
)

// Values of the query parameter "state", in addition to page.StateBehind and the values of delivery.State.
const (
	stateCanary = "canary"
)

func filter(state, text string) delivery.ListenerFilter {
	w := delivery.ListenerFilter{Text: text}
	switch state {
	case page.StateBehind:
		w.NotInSync = true
	case stateCanary:
		w.Gray = true
	default:
		w.State = delivery.State(state)
	}
	return w
}

// listeners shows the clients that listen to a configuration. After a publish, the query parameter
// "published" contains the new revision.
func (v *view) listeners() error {
	k := v.key
	item := v.Item(k)
	state, text, pageNo := v.Ctx.Query("state"), v.Ctx.Query("text"), paging.Number(v.Ctx, "page")
	x, err := v.Ops.Clients.Listeners(v.Ctx.UserContext(), v.Caller(), k, filter(state, text), pageNo, paging.PerPage)
	if last := paging.LastPage(pageNo, x.Total); err == nil && last < pageNo {
		x, err = v.Ops.Clients.Listeners(v.Ctx.UserContext(), v.Caller(), k, filter(state, text), last, paging.PerPage)
	}
	if err != nil {
		return err
	}
	w := &v.Words.Clients
	m := views.Tab{
		Head: v.head(k, item, page.TabClients), Texts: w, NotifyURL: pathAgain, Hidden: append(page.KeyFields(k), [2]string{"back", v.Here()}),
		CSV: pathListenersCSV + page.KeyQuery(k, "state", state, "text", text),
		Pager: paging.ShortLinks(v.Request, page.PathConfig+"/"+page.TabClients,
			url.Values{"ns": {k.Namespace}, "group": {k.Group}, "dataId": {k.DataID}, "state": {state}, "text": {text}}, pageNo, x.Total),
		Filter: views.Filter{
			Texts: w, Action: page.PathConfig + "/" + page.TabClients, Hidden: page.KeyFields(k), Text: text,
			Select: "state", SelectLabel: w.StateLegend, Options: v.stateOptions(state),
		},
	}
	m.Bar, m.Live = v.syncBar(x.Listeners, item), views.Refresh{URL: v.Here(), IntervalMs: v.refreshPace(x.Listeners), MissingNodes: v.AbsentNodes(x.Missing)}
	connected := 0
	var applications clientview.Applications
	for i := range x.Rows {
		r := &x.Rows[i]
		r.Client.App = applications.Of(v.Request, k.Namespace, &r.Client)
		row := views.Row{ClientInfo: clientview.Listener(v.Request, &r.Client, r.Connected, r.Node), Delivery: clientview.Delivery(v.Request, &r.Listening)}
		if v.broken && row.Kind == "good" { // nothing about a harmful change is green
			row.Kind = "off"
		}
		if r.State != delivery.InSync && r.Client.Transport == delivery.GRPC && v.canWrite() {
			row.NotifyLabel = i18n.Fill(w.NotifyClient, row.Address)
			connected++
		}
		m.Rows = append(m.Rows, row)
	}
	if connected > 0 {
		m.NotifyAll = i18n.Fill(w.NotifyAll, v.Count(x.All.Behind))
	}
	if texts := configviews.TextsIn(v.Words); x.All.Listeners == 0 && v.status().loss.Total() > 0 {
		m.Empty = components.Empty{Icon: "warning", Title: texts.AllLost, Text: texts.AllLostText}
	} else if x.All.Listeners == 0 {
		m.Empty = components.Empty{Icon: "clients", Title: w.NoListeners, Text: w.NoListenersText, Href: page.ConfigURL(k, page.TabSnippets), Action: w.NoListenersAction}
	} else {
		m.Empty = components.Empty{Icon: "search", Title: w.NoneFound, Text: w.NoneFoundText, Href: page.ConfigURL(k, page.TabClients), Action: w.ShowAll}
	}
	return v.Render(views.ListenersPage(m))
}

func newestRevision(i *ops.Item) (rev uint64) {
	if i == nil {
		return 0
	}
	if i.Formal != nil {
		rev = i.Formal.Revision
	}
	for _, g := range i.Grays {
		rev = max(rev, g.Revision)
	}
	return rev
}

func (v *view) stateOptions(chosen string) []components.Option {
	w, p := &v.Words.Clients, &v.Words.Parts
	options := []components.Option{
		{Value: "", Text: w.AllStates}, {Value: page.StateBehind, Text: w.NotInSync}, {Value: string(delivery.InSync), Text: p.InSync},
		{Value: string(delivery.Looping), Text: p.Looping}, {Value: string(delivery.NeverAcked), Text: p.NeverAcked}, {Value: stateCanary, Text: w.OnlyCanary},
	}
	for i := range options {
		options[i].Selected = options[i].Value == chosen
	}
	return options
}

// refreshPace returns the refresh interval, which is shortest right after a publish.
func (v *view) refreshPace(x delivery.Listeners) string {
	switch {
	case x.All.Behind == 0:
		return page.PaceCalm
	case v.Revision("published") > 0 && v.Now.UnixMilli()-x.ChangedMs < 30_000:
		return page.PaceHot
	}
	return page.PaceWarm
}

// syncBar shows how many listeners are in sync with the newest revision.
func (v *view) syncBar(x delivery.Listeners, it *ops.Item) views.SyncBar {
	now, texts := v.status(), configviews.TextsIn(v.Words)
	lost := now.loss.Total()
	x.All.Listeners += lost
	w, all, inSync := &v.Words.Clients, v.Count(x.All.Listeners), v.Count(x.All.InSync)
	published, newest := v.Revision("published"), newestRevision(it)
	b := views.SyncBar{InSync: strconv.Itoa(x.All.InSync), All: strconv.Itoa(x.All.Listeners)}
	switch {
	case x.All.Listeners == 0:
		b.State, b.All = components.State{Kind: "off", Text: v.Words.Parts.Nobody}, ""
		if published > 0 {
			b.Note = w.PublishedNoClients
		}
	case x.All.Behind > 0:
		b.State = components.State{Kind: "wait", Text: i18n.Fill(w.SomeInSync, inSync, all)}
		b.Note = i18n.Fill(w.BehindNow, v.Count(x.All.Behind), v.Since(x.BehindMs))
	case lost > 0:
		b.State.Text = i18n.Fill(w.SomeInSync, inSync, all)
	case x.All.Listeners == 1: // "all" would sound odd
		b.State = components.State{Kind: "good", Text: i18n.Fill(w.SomeInSync, inSync, all)}
	case published > 0 && x.ChangedMs > 0 && x.SyncedMs >= x.ChangedMs:
		b.State = components.State{Kind: "good", Text: i18n.Fill(w.AllInSyncAfter, all, seconds(w, x.SyncedMs-x.ChangedMs))}
	default:
		b.State = components.State{Kind: "good", Text: i18n.Fill(w.AllInSync, all)}
	}
	if formal := now.Versions[""]; it.Published() != nil && formal.Listeners < now.Listeners {
		b.InSync, b.Text = strconv.Itoa(formal.InSync), i18n.Fill(texts.HaveRevision, v.Count(formal.InSync), all, strconv.FormatUint(it.Formal.Revision, 10))
		b.Text += " " + i18n.Fill(texts.KeepCanary, v.Count(now.Listeners-formal.Listeners))
	}
	if lost > 0 {
		b.Kind, b.Note = "bad", strings.TrimSpace(i18n.Fill(texts.Lost, v.Count(lost))+" "+b.Note)
	} else if len(now.Missing) > 0 {
		b.Kind = "wait"
	} else if v.broken && b.Kind == "good" {
		b.Kind = "off"
	}
	if published == 0 {
		return b
	}
	number := strconv.FormatUint(published, 10)
	switch {
	case newest > published:
		b.Published = w.Superseded
	case x.ChangedMs > 0:
		b.Published = i18n.Fill(w.PublishedSince, number, v.Since(x.ChangedMs))
	default:
		b.Published = i18n.Fill(w.Published, number)
	}
	return b
}

// seconds formats ms as seconds, with two decimals below 0.1 s and one otherwise.
func seconds(w *i18n.Clients, ms int64) string {
	digits := 1
	if ms < 100 {
		digits = 2
	}
	return i18n.Fill(w.Seconds, strconv.FormatFloat(float64(ms)/1000, 'f', digits, 64))
}

// listenersCSV exports all listeners that match the filter.
func (v *view) listenersCSV() error {
	k := v.key
	w, p := &v.Words.Clients, &v.Words.Parts
	b := bytes.NewBufferString(nacos.ByteOrderMark)
	out := csv.NewWriter(b)
	_ = out.Write([]string{w.ID, w.CSVClient, w.CSVAddress, w.App, w.SDK, w.Labels, w.Transport, w.CSVConnected,
		w.State, w.CSVBehindFor, w.MD5, w.CSVExpectedMD5, p.Revision, w.OnlyCanary, w.Push, w.Ack, w.Node})
	at := func(ms int64) string { return v.Moment(ms).Absolute }
	x, err := v.Ops.Clients.Listeners(v.Ctx.UserContext(), v.Caller(), k, filter(v.Ctx.Query("state"), v.Ctx.Query("text")), 1, ops.AllListeners)
	if err != nil {
		return err
	}
	for _, r := range x.Rows {
		who, behind := clientview.Listener(v.Request, &r.Client, r.Connected, r.Node), ""
		if r.SinceMs > 0 {
			behind = strconv.FormatInt(max(v.Now.UnixMilli()-r.SinceMs, 0)/1000, 10)
		}
		row := []string{
			r.Client.ID, r.Client.Remote, r.Client.IP, r.Client.App, r.Client.SDK, strings.Join(who.Labels, " "), r.Client.Transport, at(r.Client.ConnectedMs),
			string(r.State), behind, r.MD5, r.WantMD5, strconv.FormatUint(r.Revision, 10), r.Gray, at(r.PushedMs), at(r.AckedMs), r.Node.Name,
		}
		for i := range row {
			row[i] = nacos.NoFormula(row[i])
		}
		_ = out.Write(row)
	}
	out.Flush() // can't fail: it writes to memory
	page.SetSecurityHeaders(v.Ctx, "")
	v.Ctx.Set(fiber.HeaderCacheControl, "no-store")
	v.Ctx.Set(fiber.HeaderContentType, "text/csv; charset=utf-8")
	v.Ctx.Set(fiber.HeaderContentDisposition, "attachment; filename*=UTF-8''"+url.PathEscape(k.DataID+"-clients.csv"))
	return v.Ctx.Send(b.Bytes())
}

// retry sends another notification to the client selected in the form or, if none is selected, to all clients
// that are out of date.
func (v *view) retry() error {
	k := v.key
	text := v.Words.Clients.NotifiedNone
	n, err := v.Ops.Clients.Renotify(v.Ctx.UserContext(), v.Caller(), k, v.Value("client"))
	if err != nil {
		return err
	}
	if n > 0 {
		text = i18n.Fill(v.Words.Clients.Notified, v.Count(n))
	}
	back := page.LocalPath(v.Value("back"))
	if back == page.PathHome {
		back = page.ConfigURL(k, page.TabClients)
	}
	return v.Done(back, text, "")
}
