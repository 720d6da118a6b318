package promotion

// This file makes old changes need the user's decision before they are promoted. Suppose that the source tried a value and then
// undid it. If the retained history begins between these two edits, the undo looks like a real change. So a change is promoted
// without a decision only while it lies in the newer half of the history, both by time and by the number of versions.

// AskIfOlder stops an old change from being promoted by default: if the difference's oldest pending change was made
// before the time limitMs, its answer changes from Carry to Decide, so that the user is asked.
func (d *Difference) AskIfOlder(limitMs int64) {
	if d.Answer == Carry && d.firstChangeMs < limitMs {
		d.Ask(Old)
	}
}

// checkAge makes a difference need a decision if too many versions of the source or the target file were published after its oldest pending
// change. It also records the time of that change for AskIfOlder.
func (d *Difference) checkAge(source, target *File) {
	if len(d.Changes) == 0 {
		return
	}
	first := &source.Versions[d.Changes[0]]
	d.firstChangeMs = first.AtMs
	if d.Answer == Carry && (source.hasOutlived(first) || target.hasOutlived(first)) {
		d.Ask(Old)
	}
}

// hasOutlived reports whether the file has at least MaxVersions/2 versions that are newer than `change`. It returns false if
// MaxVersions is 0, which means no limit.
func (f *File) hasOutlived(change *Version) bool {
	middle := len(f.Versions) - (f.MaxVersions+1)/2
	return f.MaxVersions > 0 && middle >= 0 && f.Versions[middle].isAfter(change)
}
