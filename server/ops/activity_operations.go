package ops

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// audience says who sees the row of an operation.
type audience int

const (
	viewersOfService audience = iota + 1
	viewersOfConfig
	viewersOfNamespace
	viewersOfAll
	administrators
)

// audiences maps each audited action that is stored as a timeline.Operation to the users who may see it in the feed. Actions such
// as publishing are absent, because the feed gets them from other records. Logins, reads, and changes of a user's password or
// second factor are only in the audit log.
var audiences = func() map[string]audience {
	all := make(map[string]audience)
	for who, actions := range map[audience][]string{
		viewersOfService: {
			timeline.WeightChanged, timeline.MetadataChanged, "instance.register", "instance.remove",
			"service.create", "service.update", "service.remove", "service.cluster",
		},
		viewersOfConfig: {"config.keep"},
		viewersOfNamespace: {
			"namespace.create", "namespace.update", "namespace.remove", "namespace.access", "namespace.stage",
			"namespace.approvalOn", "namespace.approvalOff", "namespace.rolloutOn", "namespace.rolloutOff",
			"namespace.productionOn", "namespace.productionOff",
		},
		viewersOfAll: {
			"rule.save", "rule.delete", "instance.endHold", "naming.switch",
			"server.lead", "server.remove", "server.clients", "server.log", "server.restore",
		},
		administrators: {
			"user.create", "user.remove", "role.give", "role.take", "permission.give", "permission.take", "token.create", "token.revoke",
			"twofactor.require", "secrets.rotate", "lock.release", "notify.save", "notify.remove", "server.follow", "server.forget",
		},
	} {
		for _, name := range actions {
			all[name] = who
		}
	}
	return all
}()

// IsOperation reports whether an audited action, such as "user.create", is of a kind that the feed shows as an operation.
func IsOperation(action string) bool { return audiences[action] != 0 }

// IsOperatorInterface reports whether an interface, such as journal.ByConsole, is one that people use and applications don't.
func IsOperatorInterface(via string) bool { return via == journal.ByConsole || via == journal.ByOwnAPI }

// RecordOperations takes the audit records of a successful command, and stores in the timeline those that the activity
// feed shows, such as "user.create"; see IsOperation. It does nothing unless the caller is the server itself.
func (o Activity) RecordOperations(ctx context.Context, c Caller, records []journal.AuditRecord) {
	if c.mode == system {
		o.store(ctx, o.operationsOf(journal.TokenOf(ctx), records...))
	}
}

func (o Activity) operationsOf(token string, records ...journal.AuditRecord) (done timeline.Actions) {
	for _, r := range records {
		isFirstUser := r.Action == "user.create" && r.Name == cmp.Or(r.User, r.Name)
		// An import writes a "config.keep" record without a name when it notes which files were missing from its archive.
		isPartOfImport := r.Action == "config.keep" && r.Name == ""
		isImplied := isFirstUser || isPartOfImport
		if r.Err != nil || !IsOperation(r.Action) || isImplied {
			continue
		}
		done.AtMs = cmp.Or(done.AtMs, clock.Millis(o.d.Clock))
		op := timeline.Operation{
			Action: r.Action, AtMs: done.AtMs, User: r.User, From: r.IP, Token: token,
			Key: naming.Key{Namespace: r.Namespace, Group: r.Group, Name: r.Name},
		}
		// r.Part has details, such as an instance's address. Store it only for operations on services, and for those that
		// only administrators see. Elsewhere, it could reveal something that the reader may not view, such as the name of
		// another namespace.
		if who := audiences[r.Action]; who == viewersOfService || who == administrators {
			op.Part = r.Part
		}
		done.Operations = append(done.Operations, op)
	}
	return done
}

// operationRows returns rows for the operations in `minutes` that the scope selects, newest first.
func (s *activityScope) operationRows(minutes []*timeline.Minute) (rows []ActivityRow) {
	var targets rowTargets
	for _, m := range minutes {
		for _, op := range m.Operations {
			if !s.hasOperation(&op) {
				continue
			}
			if len(rows) == 0 || !extends(rows[len(rows)-1].Operations, op, targets) {
				rows, targets = append(rows, ActivityRow{Kind: kindOfOperation(&op)}), newRowTargets()
			}
			targets.add(op.Key, addressOf(&op))
			r := &rows[len(rows)-1]
			r.Ms, r.Operations = op.AtMs, append(r.Operations, op)
		}
	}
	slices.Reverse(rows)
	return rows
}

// extends reports whether `next` can join a row of operations. It must follow the row's last operation within actionGapMs, and be
// the same operation on another part of the object, such as another instance of the service or another service of the instance.
func extends(row []timeline.Operation, next timeline.Operation, targets rowTargets) bool {
	last := row[len(row)-1]
	isSoon := next.AtMs-last.AtMs <= actionGapMs
	isOtherPart := (next.Part != last.Part || next.Key != last.Key) && targets.overlaps(next.Key, addressOf(&next))
	next.AtMs, next.Key, next.Part = last.AtMs, last.Key, last.Part
	return isSoon && isOtherPart && next == last
}

// addressOf returns the address of the instance that an operation has changed, or "" if it has changed something else.
func addressOf(op *timeline.Operation) string {
	switch op.Action {
	case timeline.WeightChanged, timeline.MetadataChanged, "instance.register", "instance.remove":
		return op.Part
	}
	return ""
}

func kindOfOperation(op *timeline.Operation) RowKind {
	switch {
	case audiences[op.Action] == viewersOfService:
		return RowInstances
	case strings.HasPrefix(op.Action, "server."):
		return RowNode
	}
	return RowSetting
}

func (s *activityScope) hasOperation(op *timeline.Operation) bool {
	k := op.Key
	if !s.wants(kindOfOperation(op)) || !s.inPeriod(op.AtMs) || !s.hasAuthor(op.User, k.Name, k.Group, op.Part) {
		return false
	}
	isAboutAll := s.uses == nil
	switch audiences[op.Action] {
	case viewersOfService:
		return s.hasService(k)
	case viewersOfConfig:
		return s.hasConfig(config.Key{Namespace: k.Namespace, Group: k.Group, DataID: k.Name}, op.AtMs)
	case viewersOfNamespace:
		return isAboutAll && s.inNamespace(k.Namespace) && s.c.SeesNamespace(k.Namespace)
	case viewersOfAll:
		return isAboutAll && s.c.ViewsAll()
	}
	return isAboutAll && s.c.IsAdmin()
}
