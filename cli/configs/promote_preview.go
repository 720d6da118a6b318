package configs

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/excerpt"
)

// preview prints the pending changes and the warnings for each target stage of a promotion, followed by the ID of the plan.
func (c *PromoteCmd) preview(env *command.Env, w io.Writer, a *apitypes.PromotionAnswer, warnings *reviewWarnings) error {
	for _, t := range a.Targets {
		title := output.Printable(a.Name + " → " + t.Name)
		switch {
		case t.Error != "" && len(t.Files) == 0:
			continue
		case t.Pending == 0:
			fmt.Fprintf(w, "%s: nothing is pending. %s\n", title, c.describeLeftOut(t.LeftOut))
		case t.Approval:
			fmt.Fprintf(w, "%s: %d pending, approval required\n", title, t.Pending)
		default:
			fmt.Fprintf(w, "%s: %d pending\n", title, t.Pending)
		}
		if err := c.printFiles(env, w, t.Files); err != nil {
			return err
		}
		warnings.print(w, t.Warnings...)
	}
	warnings.printRest(w)
	_, err := fmt.Fprintf(w, "Plan: %s\n", output.Printable(a.Plan))
	return err
}

// describeLeftOut returns the text that follows "nothing is pending". It lists what was not compared, and counts the
// differences that a promotion leaves alone.
func (c *PromoteCmd) describeLeftOut(l apitypes.LeftOut) string {
	var left []string
	add := func(n int, one, many string) {
		if n > 0 {
			left = append(left, output.Plural(n, one, many))
		}
	}
	add(l.MissingFiles, "file that the target lacks", "files that the target lacks")
	add(l.MissingKeys, "key that the target lacks", "keys that the target lacks")
	add(l.Differences, "other difference", "other differences")
	text := "Not compared: hidden values, comments, the order of keys, deleted files"
	if l.SecretFiles > 0 {
		text += ", " + output.Plural(l.SecretFiles, "secret file", "secret files")
	}
	if l.Unviewable {
		text += ", files that you may not view"
	}
	if left == nil {
		return text + "."
	}
	text += ".\nLeft out: " + strings.Join(left, ", ") + "."
	if c.listsAll() {
		return text
	}
	return text + " --all lists them."
}

func (c *PromoteCmd) printFiles(env *command.Env, w io.Writer, files []apitypes.StageFile) error {
	if len(files) == 0 {
		return nil
	}
	table := output.NewColumns(w, "FILE", "KEY", "TARGET", "SOURCE", "CHANGED", "ACTION")
	var details, partners []string
	var leftRows [][]any // They come last, so that they don't hide what arrives.
	for _, f := range files {
		name := strings.TrimPrefix(f.Group+"/"+f.DataID, "DEFAULT_GROUP/")
		if f.New {
			table.Row(name, "(new file)", "-", "-", describeStageChange(f.Keys[0].Change), actionOnNew(&f))
		}
		for _, k := range f.Keys {
			isLeft := k.Answer == "leave" && !k.Selected && k.Decision != "take"
			// The table's row for the new file already covers this key, so the key gets no row of its own.
			if f.New && (isLeft || k.Key == "" && k.Caution == "") {
				continue
			}
			key := cmp.Or(k.Key, "(content)")
			if k.Profile != "" {
				key += " (" + k.Profile + ")"
			}
			target, source := valuesOf(&k)
			action := actionOn(&f, &k) + describeRemoved(&k)
			if k.Selected && c.setsValueOf(&f, &k) {
				action = "carry with your value"
			}
			row := []any{name, key, excerpt.Shorten(target, valueWidth), excerpt.Shorten(source, valueWidth), describeStageChange(k.Change), action}
			if isLeft {
				leftRows = append(leftRows, row)
			} else {
				table.Row(row...)
			}
			if k.Partners != nil && slices.Equal(k.Partners, partners) {
				// The same related keys were already printed for an earlier key, so don't repeat them.
				k.Partners = nil
			} else if k.Partners != nil {
				partners = k.Partners
			}
			if !isLeft && k.Decision != "skip" && k.Decision != "keep" {
				details = append(details, detailsOf(name+":"+key, &k)...)
			}
		}
	}
	for _, row := range leftRows {
		table.Row(row...)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	for _, line := range details {
		fmt.Fprintln(w, output.Printable(line))
	}
	if partners != nil && slices.ContainsFunc(files, func(f apitypes.StageFile) bool { return f.Waits }) {
		fmt.Fprintln(w, "Give the keys that would stay behind a value with --set, or --skip them. --include FILE: publishes the rest without them.")
	}
	for _, f := range files {
		if f.WaitsFor != nil {
			fmt.Fprintln(w, output.Printable(f.TargetDataID+" belongs with "+strings.Join(f.WaitsFor, ", ")+"."))
		}
		if f.Waits {
			fmt.Fprintf(w, "%s waits for a decision, and is not changed.\n", output.Printable(f.TargetDataID))
		}
		if f.OpenRequest != 0 {
			fmt.Fprintf(w, "Request %d already changes %s.\n", f.OpenRequest, f.TargetDataID)
		}
		// The diff is also printed without --diff if the table can't show the change: for a file without keys, and for
		// values from --set or --from-file.
		if c.Diff || f.Keys[0].Key == "" || len(c.Set)+len(c.FromFile) > 0 {
			if err := writeDiff(env, w, f.Diff); err != nil {
				return err
			}
		}
	}
	return nil
}

// setsValueOf reports whether --set or --from-file supplies the value of a key.
func (c *PromoteCmd) setsValueOf(f *apitypes.StageFile, k *apitypes.StageKey) bool {
	names := []string{k.Key, f.DataID + ":" + k.Key, f.Group + "/" + f.DataID + ":" + k.Key}
	return slices.ContainsFunc(slices.Concat(c.Set, c.FromFile), func(flag string) bool {
		name, _, _ := strings.Cut(flag, "=")
		return slices.Contains(names, name)
	})
}

// valueWidth is the maximum width of a value in the table, in characters.
const valueWidth = 40

// valuesOf returns the values of a key in the target and in the source, shortened to the part where they differ. If the
// promotion adds items to a list, `source` has only these items. The results can still be wider than a cell of the table.
func valuesOf(k *apitypes.StageKey) (target, source string) {
	if k.Added != nil {
		return excerpt.Shorten(oneLine(k.Target), valueWidth), "+ " + strings.Join(k.Added, ", ")
	}
	return excerpt.Pair(oneLine(k.Target), oneLine(k.Source), valueWidth)
}

func oneLine(value *string) string {
	if value == nil {
		return "-"
	}
	return cmp.Or(strings.ReplaceAll(*value, "\n", `\n`), `""`)
}

// detailsOf returns extra lines about a key that don't fit into the table: long values, the proposed value, and related
// keys that would not be promoted with it.
func detailsOf(name string, k *apitypes.StageKey) (lines []string) {
	target, source := valuesOf(k)
	if excerpt.Shorten(target, valueWidth) != target || excerpt.Shorten(source, valueWidth) != source {
		lines = append(lines, "  target: "+target, "  source: "+source)
	}
	if k.Proposed != nil && k.Added == nil {
		lines = append(lines, "  would get: "+oneLine(k.Proposed))
	}
	if k.Partners != nil {
		lines = append(lines, "  would arrive without: "+strings.Join(k.Partners, ", "))
	}
	if lines == nil {
		return nil
	}
	return append([]string{name}, lines...)
}

func describeStageChange(ch *apitypes.StageChange) string {
	if ch == nil || ch.AtMs == 0 {
		return "-"
	}
	text := strings.TrimSpace(output.LocalTime(ch.AtMs) + " " + ch.Operator)
	if ch.Incident != "" {
		text += ", followed by an incident"
	}
	return text
}

var (
	stateTexts = map[string]string{
		"own": "own value", "undone": "undone in the target", "hotFix": "changed only in the target", "lasting": "lasting difference",
		"missing": "missing in the target", "kept": "kept", "unknown": "the content is secret",
	}
	leftChangeTexts = map[string]string{
		"own": "own value, changed in the source", "lasting": "changed back in the source", "missing": "missing in the target, changed in the source",
	}
	cautionTexts = map[string]string{
		"secret": "has a secret", "stage": "names the source's stage", "address": "address that the target doesn't use", "removal": "removal",
		"blocked": "another key is in the way", "changedAgain": "changed again since", "invalid": "one side has a syntax error",
		"conflict": "the target changed it, too", "list": "the lists can't be merged", "ambiguous": "several spellings fit",
		"order":  "its place among the target's items is uncertain",
		"noBase": "no common earlier value", "moved": "renamed, and would get the target's value", "reversal": "the source went back to an earlier value",
		"partial": "a part of its change would stay behind", "old": "old change, which may be the end of a trial", "notImported": "the latest import lacks the file",
		"failed": "an internal error stopped the comparison; see the server's log",
	}
)

func actionOn(f *apitypes.StageFile, k *apitypes.StageKey) string {
	switch {
	case k.Selected && k.Overwrites:
		return "overwrite"
	case k.Selected && k.MovedFrom != "" && k.Target != nil:
		return "respell " + k.MovedFrom
	case k.Selected && k.MovedFrom != "":
		return "carry with the target's value of " + k.MovedFrom
	case k.Selected && k.Source == nil:
		return "remove"
	case k.Selected:
		return "carry"
	case k.Decision == "skip" || k.Decision == "keep":
		return k.Decision
	case k.Decision == "take" || k.Answer == "carry":
		if f.Waits {
			return "wait"
		}
		return "refused"
	case k.Answer == "leave" && k.SecretChanged && k.State != "kept":
		return "leave: the source changed this secret"
	case k.LeftChange:
		return "leave: " + cmp.Or(leftChangeTexts[k.State], stateTexts[k.State], k.State)
	case k.Answer == "leave":
		return "leave: " + cmp.Or(stateTexts[k.State], k.State)
	case k.State == "unknown" && k.Caution == "secret":
		return "decide: " + stateTexts[k.State]
	case k.Caution == "":
		return "skip"
	case k.Caution == "moved" && k.Target != nil:
		return "decide: new spelling of " + k.MovedFrom
	case k.Caution == "blocked" && k.InTheWay != "":
		return "decide: " + k.InTheWay + " is in the way"
	case k.Caution == "removal" && k.Removed != nil:
		// The table shows "decide" without a reason, because describeRemoved supplies it: the list items that the
		// promotion would remove.
		return "decide"
	}
	return "decide: " + cmp.Or(cautionTexts[k.Caution], k.Caution)
}

// describeRemoved names the items that a list in the target loses if the key is promoted. The table's columns for values
// are too narrow to show these items.
func describeRemoved(k *apitypes.StageKey) string {
	isOpen := k.Answer == "decide" && k.Decision == ""
	if k.Removed == nil || !k.Selected && !isOpen {
		return ""
	}
	return ", removes " + strings.Join(k.Removed, ", ")
}

func actionOnNew(f *apitypes.StageFile) string {
	switch first := f.Keys[0]; {
	case slices.ContainsFunc(f.Keys, func(k apitypes.StageKey) bool { return k.Selected }):
		return "create"
	case slices.ContainsFunc(f.Keys, func(k apitypes.StageKey) bool {
		return k.Caution == "notImported" && k.Answer == "decide" && k.Decision == ""
	}):
		return "decide: --include " + f.DataID + ": creates it"
	case f.WaitsFor != nil:
		return "wait"
	case f.Problem != "":
		return "decide on its keys"
	case first.State == "pending":
		return actionOn(f, &apitypes.StageKey{State: first.State, Decision: first.Decision})
	default:
		return actionOn(f, &apitypes.StageKey{Answer: "leave", State: first.State, Decision: first.Decision})
	}
}
