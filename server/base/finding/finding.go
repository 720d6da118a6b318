// Package finding describes the results of the server's checks. The same findings appear in nacre doctor, the console,
// the metrics, the log and notifications.
package finding

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/advice"
)

// Severity says how urgent a finding is.
type Severity string

// The severities. nacre doctor fails only for errors.
const (
	Warning Severity = "warning"
	Error   Severity = "error"
)

// Text is a problem and its fix in one language, as complete sentences.
type Text struct {
	Problem string `json:"problem"`
	Fix     string `json:"fix"`
}

// Kind is a problem that a check can find.
type Kind struct {
	// ID is a stable name, such as "disk-low". Check is the line of nacre doctor and the label of the metric.
	ID       string   `json:"id"`
	Check    string   `json:"check"`
	Severity Severity `json:"severity"`
	// EN and ZH have the placeholders {1}, {2} and so on for the arguments of New.
	EN Text `json:"en"`
	ZH Text `json:"zh"`
	// Commands are those that the fix suggests, with the same placeholders.
	Commands []advice.Command `json:"commands,omitempty"`
	// Quiet findings are not logged or notified: they have an event of their own, or are normal during maintenance.
	Quiet bool `json:"quiet,omitempty"`
	// External findings are about applications or other programs, and don't make the server degraded. They belong
	// to no node, and are listed once if several nodes report them.
	External bool `json:"external,omitempty"`
}

// Finding is one occurrence of a problem. It has its finished texts, so that nodes of other versions can show it.
type Finding struct {
	Kind
	// Subject tells findings of one kind and node apart. It must not change while the problem lasts.
	Subject string `json:"subject,omitempty"`
	// NodeID and Node are the ID and address of the affected node, "" for the whole cluster. A standalone server has
	// only an ID.
	NodeID string `json:"nodeId,omitempty"`
	Node   string `json:"node,omitempty"`
	// NodeName is the setting node-name of that node, or "".
	NodeName string `json:"nodeName,omitempty"`
}

// DisplayName returns the node-name of the affected node, or else its address.
func (f Finding) DisplayName() string { return cmp.Or(f.NodeName, f.Node) }

// New returns a finding of this kind. Arguments of the type time.Time are printed in UTC.
func (k Kind) New(subject string, args ...any) Finding {
	var pairs []string
	for i, arg := range args {
		if t, ok := arg.(time.Time); ok {
			arg = t.UTC().Format("2006-01-02 15:04 UTC")
		}
		pairs = append(pairs, fmt.Sprintf("{%d}", i+1), fmt.Sprint(arg))
	}
	fill := strings.NewReplacer(pairs...).Replace
	k.EN = Text{fill(k.EN.Problem), fill(k.EN.Fix)}
	k.ZH = Text{fill(k.ZH.Problem), fill(k.ZH.Fix)}
	var commands []advice.Command
	for _, c := range k.Commands {
		words := slices.Clone(c.Args)
		for i := range words {
			words[i] = fill(words[i])
		}
		commands = append(commands, advice.New(words...))
	}
	k.Commands = commands
	return Finding{Kind: k, Subject: subject}
}

// Key identifies a finding for as long as the problem lasts.
func (f Finding) Key() string { return f.ID + " " + f.NodeID + " " + f.Subject }

// In returns the text for a language tag, such as "en" or "zh-CN".
func (f Finding) In(language string) Text {
	if strings.HasPrefix(language, "zh") {
		return f.ZH
	}
	return f.EN
}

// MiB formats a size for the text of a finding.
func MiB(bytes uint64) string { return fmt.Sprintf("%d MiB", bytes>>20) }

// Passed is a check that found no problem.
type Passed struct {
	Check string `json:"check"`
	Text  string `json:"text"`
}

// DiskFull starts the reason in a FolderUnusable finding if the folder is intact, but has no space.
const DiskFull = "the disk of the data folder is full"

const (
	// NotChecked is the phrase that appears in the result text of a diagnostic check if a part of the check was skipped.
	NotChecked = "not checked"
	// NotCheckedOn starts the list of skipped nodes at the end of a check's result text, as in " (not checked on 10.0.0.2:8848)".
	NotCheckedOn = " (" + NotChecked + " on "
)
