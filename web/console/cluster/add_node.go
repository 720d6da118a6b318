package cluster

import (
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/quorum"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	views "github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
	"github.com/nacre-server/nacre/web/console/page/snippets"
)

const (
	pathAddNode = page.PathCluster + "/add"
	// unknownHost is the placeholder in commands until the user enters a host.
	unknownHost = "HOST"
	// portStep is the distance between the suggested ports of nodes on the same machine.
	portStep = 10
)

func replaceURL(id string) string { return pathAddNode + "?" + url.Values{"replace": {id}}.Encode() }

// addition contains the state of the page that adds a node or replaces a member.
type addition struct {
	*clusterview.State
	members []cluster.Member
	oldID   string                                  // ID of the member to replace, "" for none
	old     *clusterquery.Answer[clusterquery.Node] // state of the member to replace, nil if it is no longer a member
	gone    bool                                    // the member to replace doesn't respond
	at      cluster.Entry                           // address of the new node
}

// addNode shows how to add a node, and the progress once the node joins. If the query parameter "replace"
// contains a member's ID, it shows how to replace that member.
func (v *view) addNode() error {
	if v.Members == nil {
		return v.beginCluster()
	}
	w := views.AddTextsIn(v.Words)
	state, err := clusterview.Query(v.Request)
	if err != nil {
		return err
	}
	j := &addition{State: state, oldID: v.Ctx.Query("replace")}
	j.members = slices.DeleteFunc(v.Members(), func(m cluster.Member) bool { return state.IsRemoved(m.ID) })
	if i := slices.IndexFunc(j.Answers, func(a clusterquery.Answer[clusterquery.Node]) bool { return a.ID == j.oldID }); i >= 0 {
		j.old = &j.Answers[i]
		j.gone = j.old.Err != nil
	}
	m := v.addPage(w.Add, w.AddLead)
	database := j.Here.Database
	switch {
	case j.old != nil:
		name := j.old.DisplayName()
		m = v.addPage(w.Replace+" "+name, i18n.Fill(w.ReplaceLead, name))
		switch {
		case j.gone && database != "":
			m.Lead = i18n.Fill(w.ReplaceLost, name)
		case j.inheritedName() != "":
			m.Lead = i18n.Fill(w.ReplaceNamed, name)
		case j.gone:
			m.Lead = i18n.Fill(w.ReplaceGone, name)
		case database != "":
			m.Lead = i18n.Fill(w.ReplaceShared, name)
		}
	case database != "":
		m.Lead = i18n.Fill(w.AddShared, database)
	}
	m.ReplacedID = j.oldID
	field := components.Field{Name: "at", Label: w.Address, Hint: w.AddressHint, Value: j.proposedAddress()}
	if j.gone {
		field.Hint = w.AddressOldHint
	}
	j.at = v.addressField(&field)
	m.Fields = []components.Field{field}
	v.addQuorum(&m, j)
	if isLoopback(j.at.Host) {
		m.Alerts = append(m.Alerts, w.Loopback)
	}
	list := v.settingsFor(j.at, v.dataDir(j), j.memberList())
	if name := j.inheritedName(); name != "" {
		list = append(list, setting{"node-name", name})
	}
	m.Requirements, m.Snippets = v.requirements(database), v.startSnippets(list)
	m.Ports = []views.Ports{v.openPorts(w.NewNode, v.defaultPorts(j.at))}
	for _, x := range j.members {
		if x.ID != "" && x.Addr() != j.at.Addr() {
			m.Ports = append(m.Ports, v.openPorts(x.Addr(), x))
		}
	}
	m.Progress = v.progress(j)
	m.ProgressURL = v.hereWith("at", field.Value) // keep the address, because the suggestion changes once the node has joined
	return v.Render(views.AddPage(m))
}

// inheritedName returns the node-name that the new node must take over, or "". The leader replaces a lost node that has a name only
// by a node with that name, whatever their addresses.
func (j *addition) inheritedName() string {
	if !j.gone {
		return ""
	}
	return j.old.NodeName
}

// hasJoined reports whether a voter other than the replaced one responds at the address of the new node.
func (j *addition) hasJoined() bool {
	return slices.ContainsFunc(j.Answers, func(a clusterquery.Answer[clusterquery.Node]) bool {
		isNew := a.Name == j.at.Addr() && a.ID != j.oldID
		return isNew && a.Err == nil && slices.Contains(j.Voters, a.ID)
	})
}

// hereWith returns the URL of this page with one query parameter changed.
func (v *view) hereWith(name, value string) string {
	path, query, _ := strings.Cut(v.Here(), "?")
	q, _ := url.ParseQuery(query) // can't fail, because Here has encoded the query
	q.Set(name, value)
	return path + "?" + q.Encode()
}

func (v *view) addPage(heading, lead string) views.AddNode {
	return views.AddNode{Page: v.Frame(heading, page.PathCluster), Words: v.Words, Heading: heading, Lead: lead,
		Crumbs: []components.Crumb{{Href: page.PathCluster, Text: views.TextsIn(v.Words).Title}, {Text: heading}}}
}

// proposedAddress suggests an address for the new node. When replacing a member that doesn't respond, it suggests
// that member's address. If all nodes run on this machine, it suggests the same host with a higher port. Otherwise
// it returns "".
func (j *addition) proposedAddress() string {
	if j.gone && j.old.Name == j.old.ID { // the address is unknown
		return ""
	}
	if j.gone {
		return j.old.Name
	}
	next := cluster.Entry{}
	for _, m := range j.members {
		if !isLoopback(m.Host) {
			return ""
		}
		next = cluster.Entry{Host: m.Host, Port: max(next.Port, m.Port+portStep)}
	}
	return next.Addr()
}

// addressField reads a node address from the query. If the address is missing or invalid, it returns
// unknownHost with the default ports.
func (v *view) addressField(f *components.Field) cluster.Entry {
	if typed := strings.TrimSpace(v.Ctx.Query(f.Name)); typed != "" {
		f.Value = typed
	}
	unknown := cluster.Entry{Host: unknownHost, Port: v.Port, PeerPort: v.Port + settings.PeerOffset}
	if f.Placeholder = "10.0.0.4:" + strconv.Itoa(v.Port); f.Value == "" {
		return unknown
	}
	e, err := cluster.ParseEntry(f.Value, v.Port)
	if err != nil || !page.PlainHost.MatchString(f.Value) || e.Port+settings.RaftOffset < 1 || e.Port+settings.PeerOffset > 65535 {
		f.Error = views.AddTextsIn(v.Words).AddressWrong
		return unknown
	}
	return e
}

// memberList returns the member list for the new node's settings. It omits the replaced node unless no other
// member is left.
func (j *addition) memberList() (list []string) {
	for _, m := range j.members {
		if m.ID != "" && m.ID != j.oldID && m.Addr() != j.at.Addr() {
			list = append(list, memberEntry(m))
		}
	}
	if len(list) == 0 && j.old != nil && !j.gone {
		list = append(list, j.old.Name)
	}
	return append(list, j.at.Addr())
}

// dataDir suggests the data directory of the new node. It is the same as on this node, unless both nodes run
// on the same machine.
func (v *view) dataDir(j *addition) string {
	for _, m := range j.members {
		if m.ID != "" && m.Host == j.at.Host {
			return siblingDir(v.Settings.DataDir, j.at.Port)
		}
	}
	return v.Settings.DataDir
}

// siblingDir returns a directory next to dir for a node on another port.
func siblingDir(dir string, port int) string {
	return strings.TrimRight(dir, string(filepath.Separator)) + "-" + strconv.Itoa(port)
}

// requirements lists what the new machine needs before the node can start.
func (v *view) requirements(database string) []components.Fact {
	w, s := views.AddTextsIn(v.Words), &v.Settings
	key := components.Fact{Name: w.Key, Value: w.KeyNone}
	if s.ClusterKeyFile != "" {
		key.Value = i18n.Fill(w.KeyFile, s.ClusterKeyFile)
	} else if s.ClusterKey != "" {
		key.Value = w.KeyVariable
	}
	facts := []components.Fact{{Name: w.Program, Value: i18n.Fill(w.ProgramText, v.Version)}, key, {Name: w.Folder, Value: w.FolderText}}
	if database != "" {
		facts = append(facts, components.Fact{Name: w.Database, Value: i18n.Fill(w.DatabaseText, database, settings.Env(v.Settings.Database().Setting))})
	}
	facts = append(facts, v.certificate()...)
	facts = append(facts, v.otherSettings()...)
	return append(facts, components.Fact{Name: w.List, Value: i18n.Fill(w.ListText, v.memberLists())})
}

// certificate lists the TLS files that the new machine needs, if TLS is enabled.
func (v *view) certificate() []components.Fact {
	w, s := views.AddTextsIn(v.Words), &v.Settings
	if s.TLSCertFile == "" {
		return nil
	}
	return []components.Fact{{Name: w.Certificate, Value: i18n.Fill(w.CertificateText, s.TLSCertFile, s.TLSKeyFile)}}
}

// openPorts lists the ports of a member that must be reachable for applications and other nodes.
func (v *view) openPorts(name string, m cluster.Member) views.Ports {
	nodes := []string{strconv.Itoa(m.PeerPort)}
	if m.RaftPort != 0 {
		nodes = append(nodes, strconv.Itoa(m.RaftPort))
	}
	nodes = append(nodes, i18n.Fill(views.AddTextsIn(v.Words).OpenBoth, strconv.Itoa(m.GossipPort)))
	return views.Ports{Node: name, Apps: strconv.Itoa(m.Port) + ", " + strconv.Itoa(m.GRPCPort), Nodes: strings.Join(nodes, ", ")}
}

// progress shows the state of all nodes, including the joining one.
func (v *view) progress(j *addition) *views.Progress {
	w := views.AddTextsIn(v.Words)
	l, coming := &views.Progress{}, 0
	name := ""
	if j.at.Host != unknownHost {
		name = j.at.Addr()
		l.State = components.State{Kind: "off", Text: i18n.Fill(w.WaitingFor, name)}
	}
	for i := range j.Answers {
		a := &j.Answers[i]
		x := views.JoiningNode{Name: a.DisplayName()}
		in := false
		x.State, x.Reason, in = v.nodeProgress(j.State, a)
		if !in && a.Err == nil && !j.IsRemoved(a.ID) {
			coming++
		}
		if l.Nodes = append(l.Nodes, x); a.Name != name || a.ID == j.oldID || a.Err != nil {
			continue
		}
		if !in {
			l.State = components.State{Kind: "wait", Text: i18n.Fill(w.Joins, name)}
			continue
		}
		l.State = components.State{Kind: "good", Text: i18n.Fill(w.Done, name)}
	}
	for _, m := range j.members { // configured members that were never reached or were rejected
		if m.ID == "" || m.State == cluster.Isolation {
			x := views.JoiningNode{Name: m.Addr(), State: components.State{Kind: "off", Text: w.Offline}, Reason: m.Reason}
			if m.State == cluster.Isolation {
				x.State = components.State{Kind: "bad", Text: w.Refused}
			}
			l.Nodes = append(l.Nodes, x)
		}
	}
	if name == "" {
		if l.State = (components.State{Kind: "off", Text: w.NoneJoining}); coming > 0 {
			l.State = components.State{Kind: "wait", Text: i18n.Fill(w.Joining, v.Count(coming))}
		}
	}
	v.addRemoval(l, j)
	return l
}

// nodeProgress describes a node's progress in joining the cluster. The last result reports whether the node has
// joined: it must be a voter or, with an external database, ready.
func (v *view) nodeProgress(s *clusterview.State, a *clusterquery.Answer[clusterquery.Node]) (state components.State, why string, in bool) {
	w, n := views.AddTextsIn(v.Words), &a.Value
	voter := s.Here.Database == "" && slices.Contains(s.Voters, a.ID)
	switch {
	case s.IsRefused(a.ID):
		return components.State{Kind: "bad", Text: w.Refused}, "", false
	case s.IsRemoved(a.ID):
		return components.State{Kind: "off", Text: views.RemoveTextsIn(v.Words).State}, "", false
	case a.Err != nil:
		return components.State{Kind: "bad", Text: w.Offline}, "", false
	case voter:
		return components.State{Kind: "good", Text: w.Voter}, n.NotReady, true
	case s.Here.Database != "" && n.NotReady == "":
		return components.State{Kind: "good", Text: w.Online}, "", true
	case s.Leader != nil && slices.ContainsFunc(s.Leader.Servers, func(x clusterquery.ServerState) bool { return x.ID == a.ID }):
		return components.State{Kind: "wait",
			Text: i18n.Fill(w.Copying, v.Words.Number(int64(n.AppliedIndex)), v.Words.Number(int64(s.Leader.CommitIndex)))}, "", false
	case s.Here.Database == "" && n.LastLog == 0:
		return components.State{Kind: "wait", Text: w.Requesting}, n.NotReady, false
	}
	return components.State{Kind: "wait", Text: w.Starting}, n.NotReady, false
}

// addRemoval offers to remove the replaced node once the new one has joined, or at once if it is down, which never lowers the
// fault tolerance. Otherwise, it explains why the old node can't be removed yet.
func (v *view) addRemoval(l *views.Progress, j *addition) {
	w := views.AddTextsIn(v.Words)
	switch {
	case j.oldID == "":
	case j.old == nil:
		l.Removal = w.OldDone
	case j.Here.Database != "":
		l.Removal = w.OldShared
	case j.inheritedName() != "" && !j.hasJoined(), j.gone && j.old.NodeName == "" && j.at.Addr() == j.old.Name:
		l.Removal = w.OldItself
	case j.Leader == nil:
		l.Removal = w.OldNoLeader
	case !j.gone && !j.hasJoined():
		l.Removal = w.OldWait
	default:
		sure := v.removal(j.State, j.old)
		l.Removal, l.Remove = sure.Text, &sure
	}
}

// beginCluster shows how to turn this standalone server into the first node of a cluster.
func (v *view) beginCluster() error {
	w := views.AddTextsIn(v.Words)
	m := v.addPage(w.SingleTitle, w.SingleLead)
	database := v.Ops.Nodes.Readiness().Database
	if database != "" {
		m.Lead, m.Changes = w.SingleShared, w.ChangesShared
	} else {
		m.Changes, m.QuorumRows = growth{now: quorum.Count{Voters: 1, Up: 1}}.describe(&v.Format)
	}
	host, _, _ := net.SplitHostPort(v.Settings.HTTPAddr)
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = snippets.ClientHost(v.Request)
	}
	here := components.Field{Name: "this", Label: w.ThisAddress, Hint: w.ThisAddressHint, Value: net.JoinHostPort(host, strconv.Itoa(v.Port))}
	this := v.addressField(&here)
	there := components.Field{Name: "at", Label: w.Address, Hint: w.AddressHint}
	if isLoopback(this.Host) {
		m.Alerts = append(m.Alerts, w.Loopback)
		there.Value = cluster.Entry{Host: this.Host, Port: this.Port + portStep}.Addr()
	} else if !v.Settings.Auth && !v.Settings.Insecure {
		m.Alerts = append(m.Alerts, w.LoginFrom)
	}
	at := v.addressField(&there)
	m.Fields = []components.Field{here, there}
	dir := v.Settings.DataDir
	if at.Host == this.Host {
		dir = siblingDir(dir, at.Port)
	}
	list := []string{this.Addr(), at.Addr()}
	if v.Settings.ClusterKey == "" {
		m.Snippets = append(m.Snippets, config.Snippet{ID: "key", Title: w.KeyNew, Note: w.KeyNewText, Code: "nacre cluster new-key > " + defaultKeyFile})
	}
	m.Snippets = append(m.Snippets,
		v.command("first", i18n.Fill(w.CommandThis, this.Addr()), v.settingsFor(this, v.Settings.DataDir, list, keptSettings...)),
		v.command("next", i18n.Fill(w.CommandOther, at.Addr()), v.settingsFor(at, dir, list)))
	m.Requirements = []components.Fact{{Name: w.Program, Value: i18n.Fill(w.ProgramText, v.Version)}, {Name: w.Folder, Value: w.FolderThis}}
	if database != "" {
		m.Requirements = append(m.Requirements, components.Fact{Name: w.Database, Value: i18n.Fill(w.DatabaseText, database, settings.Env(v.Settings.Database().Setting))})
	} else if v.Settings.ClusterKey == "" {
		m.Requirements = append(m.Requirements, components.Fact{Name: w.Tokens, Value: i18n.Fill(w.TokensText, filepath.Join(v.Settings.DataDir, "token.key"))})
	}
	m.Requirements = slices.Concat(m.Requirements, v.certificate(), v.otherSettings())
	ports := v.defaultPorts(this)
	if v.Settings.GRPCAddr != "" {
		ports.GRPCPort = v.GRPCPort
	}
	m.Ports = []views.Ports{v.openPorts(this.Addr(), ports), v.openPorts(at.Addr(), v.defaultPorts(at))}
	return v.Render(views.AddPage(m))
}
