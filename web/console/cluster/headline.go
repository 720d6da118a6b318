package cluster

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/quorum"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// headline returns the summary at the top of the cluster page: the cluster's state and, for a working cluster, how many more
// node failures it tolerates. If this node is unready for a reason other than a missing leader, the headline describes only
// this node, because the other nodes may still work, unless all of them lack the database.
func headline(f *page.Format, c page.Condition) cluster.Headline {
	w, health := cluster.TextsIn(f.Words), f.Health(c)
	say := func(title string, sentences ...string) cluster.Headline {
		return cluster.Headline{Kind: health.Kind, Title: title, Text: strings.TrimSpace(strings.Join(sentences, " "))}
	}
	up := i18n.Fill(w.NodesUp, f.Count(c.Up), f.Count(c.Members))
	if c.Up == 1 {
		up = i18n.Fill(w.OneNodeUp, f.Count(c.Members))
	}
	switch {
	case c.Removed:
		return say(cluster.RemoveTextsIn(f.Words).IsRemoved, health.Text)
	case c.RefusesReads:
		return say(w.IsNotReady, asSentence(c.NotReady))
	case c.Leaderless && !c.Count().HasQuorum():
		return say(w.HasNoQuorum, up, i18n.Fill(w.WritesNeed, f.Count(c.Count().Needed())), health.Text)
	case c.Leaderless:
		return say(w.HasNoLeader, up, health.Text)
	case c.NotReady != "" && c.ReadOnly && c.DatabaseLost && c.Members > 1:
		return say(w.HasNoDatabase, asSentence(c.NotReady), health.Text)
	case c.NotReady != "" && c.ReadOnly:
		return say(w.IsReadOnly, asSentence(c.NotReady), health.Text)
	case c.NotReady != "":
		return say(w.IsNotReady, asSentence(c.NotReady))
	case c.Members == 1 && len(c.Problems) > 0:
		return say(w.ServerNeedsAttention, w.OnlyNode)
	case c.Members == 1:
		return say(w.ServerIsHealthy, w.OnlyNode)
	case c.Up < c.Members:
		return say(w.IsDegraded, up, tolerance(f, c.Count()))
	case len(c.Problems) > 0:
		return say(w.NeedsAttention, up, tolerance(f, c.Count()))
	}
	return say(w.IsHealthy, up, tolerance(f, c.Count()))
}

// tolerance returns the sentence that says how many more nodes can fail before writes stop. It returns "" if fewer nodes
// than the quorum are up, because the page's list of cluster problems then says whether writes still work.
func tolerance(f *page.Format, c quorum.Count) string {
	w := cluster.TextsIn(f.Words)
	switch spare := c.Tolerance(); {
	case !c.HasQuorum():
		return ""
	case spare == 0 && c.Up < c.Voters:
		return w.AtRisk
	case spare == 0:
		return w.ToleratesNone
	case c.SharesDatabase:
		return w.ToleratesAll
	case spare == 1:
		return w.ToleratesOne
	default:
		return i18n.Fill(w.Tolerates, f.Count(spare))
	}
}

// asSentence turns the text of an error into a sentence.
func asSentence(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(text[size:], ".") + "."
}
