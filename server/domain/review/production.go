package review

import (
	"context"
	"strings"

	"github.com/nacre-server/nacre/server/domain/review/reviewpb"
)

// KindProduction is the command kind of SetProduction.
const KindProduction = firstKind + 50

// rowProduction starts the names of the rows that mark namespaces. The marks aren't part of the namespaces' own rows,
// because Nacos shares these, and because the default namespace and those that were never created have none.
const rowProduction = "production "

// ProductionNamespace returns the namespace that a row marks. ok is false for other rows.
func (r *Row) ProductionNamespace() (namespace string, ok bool) {
	return strings.TrimPrefix(r.Name, rowProduction), r.Production != nil
}

// Production reports whether a namespace is marked as production. It returns byDefault if it has no mark.
func (s *State) Production(namespace string, byDefault bool) bool {
	if row := s.row(rowProduction + namespace); row != nil && row.Production != nil {
		return *row.Production
	}
	return byDefault
}

// SetProduction marks a namespace as production or not.
func (s *Service) SetProduction(ctx context.Context, by Actor, namespace string, production bool) error {
	if err := CheckPolicy(namespace); err != nil {
		return err
	}
	_, err := s.submit(ctx, KindProduction, &reviewpb.Production{Namespace: namespace, Production: production, User: by.User, Ip: by.IP})
	return err
}
