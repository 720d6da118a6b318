package emptyguard

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/ops/backup"
)

// Report is what a node tells its peers.
type Report struct {
	Settled bool `json:"settled,omitzero"`
	// Backup is the path of the node's newest backup that may have data, "" if there is none.
	Backup string `json:"backup,omitzero"`
	// Unreadable names the node's backup-dir and says why it can't be read, or is "".
	Unreadable string `json:"unreadable,omitzero"`
}

// Report returns the state of this node for its peers.
func (g *Guard) Report(ctx context.Context) Report {
	if g.current.Load().phase == Settled {
		return Report{Settled: true}
	}
	report, _ := g.readFolder(ctx)
	return report
}

// evidence is what messages name of a Survey.
type evidence struct {
	backup, unreadable string
	// onPeer is set if the backup is in the folder of another node.
	onPeer bool
	// silent describes the members whose reports are missing.
	silent string
}

// survey looks into this node's backup folder, and asks its peers. servesSince is zero until the node admits clients.
func (g *Guard) survey(ctx context.Context, servesSince time.Time) (Survey, evidence) {
	own, files := g.readFolder(ctx)
	found := evidence{backup: own.Backup, unreadable: own.Unreadable}
	var s Survey
	for _, f := range files {
		s.Predates = s.Predates || f.State == backup.FileUnreadable || f.MadeMs < servesSince.UnixMilli()
	}
	serves := !servesSince.IsZero()
	if serves && own == (Report{}) {
		return s, found
	}
	reports, silent := g.cfg.Peers(ctx)
	for _, peer := range reports {
		s.PeerIsSettled = s.PeerIsSettled || peer.Settled
		if serves { // a peer tells its own doubt through the shared data
			continue
		}
		if found.backup == "" && peer.Backup != "" {
			found.backup = peer.Backup
			found.onPeer = true
		}
		if peer.Unreadable != "" {
			found.unreadable = cmp.Or(found.unreadable, peer.Unreadable+" on another node")
		}
	}
	found.silent = strings.Join(silent, "; ")
	s.Backup = found.backup != ""
	s.Unreadable = found.unreadable != ""
	s.MemberIsSilent = len(silent) > 0
	if s.PeerIsSettled || s.Backup {
		s.CaughtUp = g.catchUp(ctx) == nil
	}
	return s, found
}

func (g *Guard) catchUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	return g.cfg.Facts.CatchUp(ctx)
}

// readFolder returns the report on this node's folder, and the backups that may have data, up to the newest that has.
func (g *Guard) readFolder(ctx context.Context) (report Report, suspects []backup.File) {
	files, err := g.cfg.Backups.Files()
	if ofPath, ok := errors.AsType[*fs.PathError](err); ok {
		err = ofPath.Err
	}
	if err != nil {
		return Report{Unreadable: g.cfg.Backups.Dir() + " (" + err.Error() + ")"}, nil
	}
	for _, f := range files {
		f = g.cfg.Backups.Describe(ctx, f.Path)
		if f.State == backup.FileEmpty {
			continue
		}
		suspects = append(suspects, f)
		if f.State == backup.FileOK {
			return Report{Backup: f.Path}, suspects
		}
		report.Backup = cmp.Or(report.Backup, f.Path)
	}
	return report, suspects
}
