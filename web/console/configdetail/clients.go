package configdetail

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	configviews "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clientview"
)

const (
	pathListeners    = page.PathConfig + "/" + page.TabClients
	pathListenersCSV = pathListeners + ".csv"
	pathAgain        = pathListeners + "/again"
)

// Values of the query parameter "state", in addition to page.StateBehind and the values of delivery.State.
const (
	stateCanary = "canary"
)

func filter(state string) (w delivery.ListenerFilter) {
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

// refreshPace returns the refresh interval, which is shortest while clients are behind right after a publish.
func (v *view) refreshPace(behind int, changedMs int64) string {
	switch {
	case behind == 0:
		return page.PaceCalm
	case v.Revision("published") > 0 && v.Now.UnixMilli()-changedMs < 30_000:
		return page.PaceHot
	}
	return page.PaceWarm
}

// addDelivery makes the head say how many clients have received the newest revision. This replaces the count of the outcome.
func (v *view) addDelivery(h *configviews.Head, it *ops.Item) {
	now, w, texts := v.status(), &v.Words.Clients, configviews.TextsIn(v.Words)
	var timing delivery.Listeners
	published := v.Revision("published")
	if published > 0 {
		x, _ := v.Ops.Clients.Listeners(v.Ctx.UserContext(), v.Caller(), v.key, filter(page.StateBehind), 1, 1) // the page checks the access
		timing = x.Listeners
		h.StatusURL += "&published=" + strconv.FormatUint(published, 10)
	}
	if now.Behind > 0 {
		h.PaceMs = v.refreshPace(now.Behind, timing.ChangedMs)
	}
	add := func(applies bool, kind, text string) {
		if applies {
			h.Delivery = append(h.Delivery, components.State{Kind: kind, Text: text})
		}
	}
	lost, formal := now.loss.Total(), now.Versions[""]
	hasCanary := it.Published() != nil && formal.Listeners < now.Listeners
	if hasCanary {
		revision := strconv.FormatUint(it.Formal.Revision, 10)
		received := texts.HaveRevision
		if formal.InSync == 1 {
			received = texts.OneHasRevision
		}
		add(true, "", i18n.Fill(received, v.Count(formal.InSync), v.ClientCount(now.Listeners+lost, now.Missing), revision))
		add(true, "", i18n.Fill(texts.KeepCanary, v.ClientCount(now.Listeners-formal.Listeners, now.Missing)))
	}
	if now.Behind > 0 || !hasCanary && now.Listeners+lost > 0 {
		h.Delivery = append(h.Delivery, v.receivedState(&timing))
	}
	add(lost > 0, "bad", i18n.Fill(texts.Lost, v.Count(lost)))
	add(published > 0 && now.Listeners+lost+len(now.Missing) == 0 && !v.mayBeRead(), "", w.PublishedNoClients)
	add(published > 0 && newestRevision(it) > published, "", w.Superseded)
	if len(h.Outcomes) == 0 || now.Listeners+lost == 0 {
		return
	}
	parts, here := h.Outcomes[0].Parts, page.ConfigURL(v.key, page.TabClients)
	if at := slices.IndexFunc(parts, func(p outcome.Part) bool { return p.Href == here }); at >= 0 {
		h.DeliveryHint = parts[at].Title
		h.Outcomes[0].Parts = slices.Delete(parts, at, at+1)
	}
}

// receivedState counts the clients that have received their version. It never says "all" while clients are lost, or a node doesn't
// respond. `timing` is empty unless the user has just published.
func (v *view) receivedState(timing *delivery.Listeners) components.State {
	now, w, texts := v.status(), &v.Words.Clients, views.TextsIn(v.Words)
	lost := now.loss.Total()
	all := v.ClientCount(now.Listeners+lost, now.Missing)
	some := i18n.Fill(w.SomeInSync, v.Count(now.InSync), all)
	switch {
	case now.Behind == 1:
		return components.State{Kind: "wait", Text: i18n.Fill(texts.OneLacking, all)}
	case now.Behind > 1:
		return components.State{Kind: "wait", Text: i18n.Fill(texts.Lacking, v.Count(now.Behind), all)}
	case len(now.Missing) > 0:
		return components.State{Kind: "wait", Text: some}
	case lost > 0, now.Listeners == 1:
		return components.State{Text: some}
	case timing.ChangedMs > 0 && timing.SyncedMs >= timing.ChangedMs:
		return components.State{Text: i18n.Fill(w.AllInSyncAfter, all, seconds(w, timing.SyncedMs-timing.ChangedMs))}
	}
	return components.State{Text: i18n.Fill(w.AllInSync, all)}
}

// seconds formats ms as seconds, with two decimals below 0.1 s and one otherwise.
func seconds(w *i18n.Clients, ms int64) string {
	digits := 1
	if ms < 100 {
		digits = 2
	}
	return i18n.Fill(w.Seconds, strconv.FormatFloat(float64(ms)/1000, 'f', digits, 64))
}

// listenersCSV exports all listeners that match the filter. Each node that did not respond gets a last row, and changes the name of
// the file.
func (v *view) listenersCSV() error {
	k := v.key
	w, p := &v.Words.Clients, &v.Words.Parts
	b := bytes.NewBufferString(nacos.ByteOrderMark)
	out := csv.NewWriter(b)
	columns := []string{w.ID, w.CSVClient, w.CSVAddress, w.App, w.SDK, w.Labels, w.Transport, w.CSVConnected,
		w.State, w.CSVBehindFor, w.MD5, w.CSVExpectedMD5, p.Revision, w.OnlyCanary, w.Push, w.Ack, w.Node}
	_ = out.Write(columns)
	at := func(ms int64) string { return v.Moment(ms).Absolute }
	x, err := v.namedListeners(v.Ctx.Query("state"))
	if err != nil {
		return err
	}
	for _, r := range withText(x.Rows, v.Ctx.Query("text")) {
		labels, behind := strings.Join(clientview.Labels(&r.Client), " "), ""
		if r.SinceMs > 0 {
			behind = strconv.FormatInt(max(v.Now.UnixMilli()-r.SinceMs, 0)/1000, 10)
		}
		row := []string{
			r.Client.ID, r.Client.Remote, r.Client.IP, r.Client.App, r.Client.SDK, labels, r.Client.Transport, at(r.Client.ConnectedMs),
			string(r.State), behind, r.MD5, r.WantMD5, strconv.FormatUint(r.Revision, 10), r.Gray, at(r.PushedMs), at(r.AckedMs), r.Node.Name,
		}
		for i := range row {
			row[i] = nacos.NoFormula(row[i])
		}
		_ = out.Write(row)
	}
	name := k.DataID + "-clients.csv"
	for _, node := range x.Missing {
		name = k.DataID + "-clients-incomplete.csv"
		row := make([]string, len(columns))
		row[0], row[len(row)-1] = v.AbsentNodes([]clusterquery.MissingNode{node}), nacos.NoFormula(node.Name)
		_ = out.Write(row)
	}
	out.Flush() // can't fail: it writes to memory
	page.SetSecurityHeaders(v.Ctx, "")
	v.Ctx.Set(fiber.HeaderCacheControl, "no-store")
	v.Ctx.Set(fiber.HeaderContentType, "text/csv; charset=utf-8")
	v.Ctx.Set(fiber.HeaderContentDisposition, "attachment; filename*=UTF-8''"+url.PathEscape(name))
	return v.Ctx.Send(b.Bytes())
}

// retry sends another notification to the client selected in the form or, if none is selected, to all clients
// that are out of date.
func (v *view) retry() error {
	k := v.key
	n, missing, err := v.Ops.Clients.Renotify(v.Ctx.UserContext(), v.Caller(), k, v.Value("client"))
	if err != nil {
		return err
	}
	text := v.AbsentNodes(missing)
	if n > 0 {
		text = strings.TrimSpace(i18n.Fill(v.Words.Clients.Notified, v.Count(n)) + " " + text)
	}
	back := page.LocalPath(v.Value("back"))
	if back == page.PathHome {
		back = page.ConfigURL(k, page.TabClients)
	}
	return v.Done(back, cmp.Or(text, v.Words.Clients.NotifiedNone), "")
}
